/** Who may do what with a znode, in words, and a form to change it. */
import type { AclEntry, AclRequest, ZnodeAnswer } from "@rookery/admin/internal/console";
import { useState } from "preact/hooks";
import { useFocusReturn } from "../shared/focus.ts";
import { Empty } from "../shared/notes.tsx";
import { post } from "../shared/server.ts";
import { useLoggedIn } from "../shared/user.tsx";
import { ALL, identityText, PERMISSIONS, permissionsText } from "./acl-words.ts";
import { Confirm, useChange } from "./change.tsx";

export interface AclTabProps {
  readonly znode: ZnodeAnswer;
  onDone(path: string): void;
}

export function AclTab({ znode, onDone }: AclTabProps) {
  const { path, acl, stat } = znode;
  const [edited, setEdited] = useState<{ readonly acl: readonly AclEntry[]; readonly aversion: number }>();
  const button = useFocusReturn(edited !== undefined);
  const edit = useLoggedIn(`ACL of ${path}`, () => {
    if (acl !== undefined) setEdited({ acl, aversion: stat.aversion });
  });
  if (acl === undefined) return <Empty>The ACL does not allow you to see it. Try other credentials.</Empty>;
  if (edited !== undefined)
    return (
      <AclEditor
        path={path}
        {...edited}
        onCancel={() => setEdited(undefined)}
        onDone={() => {
          setEdited(undefined);
          onDone(path);
        }}
      />
    );
  return (
    <section class="acl">
      <p class="actions">
        <button ref={button} type="button" onClick={edit}>
          Edit …
        </button>
      </p>
      <table>
        <thead>
          <tr>
            <th scope="col">Who</th>
            <th scope="col">May</th>
          </tr>
        </thead>
        <tbody>
          {acl.map((entry) => (
            <tr key={`${entry.scheme}:${entry.id}`}>
              <td title={`${entry.scheme}:${entry.id}`}>{identityText(entry)}</td>
              <td title={PERMISSIONS.map(([bit, , letter]) => ((entry.perms & bit) === 0 ? "" : letter)).join("")}>
                {permissionsText(entry.perms)}
              </td>
            </tr>
          ))}
        </tbody>
      </table>
      {acl.some(({ scheme, perms }) => scheme === "world" && perms === ALL) && (
        <p class="quiet">Every client that reaches the server may change this znode.</p>
      )}
    </section>
  );
}

interface EditorProps {
  readonly path: string;
  readonly acl: readonly AclEntry[];
  readonly aversion: number;
  onDone(): void;
  onCancel(): void;
}

function AclEditor({ path, acl, aversion, onDone, onCancel }: EditorProps) {
  const [entries, setEntries] = useState(acl);
  const change = useChange();
  const put = (at: number, part: Partial<AclEntry>) =>
    setEntries(entries.map((entry, each) => (each === at ? { ...entry, ...part } : entry)));
  const save = (event: SubmitEvent) => {
    event.preventDefault();
    const request: AclRequest = { path, acl: entries, aversion };
    void change.run(async () => {
      await post("acl", request);
      onDone();
    });
  };
  return (
    <form class="acl-editor" onSubmit={save}>
      {entries.map((entry, at) => (
        <fieldset key={at}>
          <legend class="hidden">Entry {at + 1}</legend>
          <label>
            Scheme
            <input value={entry.scheme} required onInput={(event) => put(at, { scheme: event.currentTarget.value })} />
          </label>
          <label class="wide">
            Id
            <input value={entry.id} onInput={(event) => put(at, { id: event.currentTarget.value })} />
          </label>
          <span class="perms">
            {PERMISSIONS.map(([bit, name]) => (
              <label key={bit}>
                <input
                  type="checkbox"
                  checked={(entry.perms & bit) !== 0}
                  onChange={(event) =>
                    put(at, { perms: event.currentTarget.checked ? entry.perms | bit : entry.perms & ~bit })
                  }
                />
                {name}
              </label>
            ))}
          </span>
          {entries.length > 1 && (
            <button type="button" onClick={() => setEntries(entries.filter((_, each) => each !== at))}>
              Remove
            </button>
          )}
        </fieldset>
      ))}
      <p class="actions">
        <button type="button" onClick={() => setEntries([...entries, { scheme: "auth", id: "", perms: ALL }])}>
          Add an entry
        </button>
      </p>
      <p class="quiet">
        Ids: <code>world anyone</code>, <code>auth</code> with none for your own login, <code>ip 10.0.0.0/8</code>,{" "}
        <code>digest user:hash</code>.
      </p>
      <Confirm change={change} label="Save" onCancel={onCancel}>
        {entries.some(({ perms }) => (perms & 16) !== 0)
          ? `Replaces the ACL of ${path}, version ${aversion}. Znodes below keep theirs.`
          : "Only the super user could change this ACL again."}
      </Confirm>
    </form>
  );
}
