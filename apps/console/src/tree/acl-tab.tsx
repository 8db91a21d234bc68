/** Who may do what with a znode, in words, and a form to change it. */
import type { AclEntry, AclRequest, ZnodeAnswer, ZnodeState } from "@rookery/admin/internal/console";
import { useState } from "preact/hooks";
import { useFocusReturn } from "../shared/focus.ts";
import { post } from "../shared/server.ts";
import { useUnsaved } from "../shared/unsaved.ts";
import { askForLogin, withLogin } from "../shared/user.tsx";
import { ALL, identityText, PERMISSIONS, permissionsText } from "./acl-words.ts";
import { Choices, Confirm, Conflict, useBase, useChange } from "./change.tsx";

export interface AclTabProps {
  readonly path: string;
  /** Undefined while the znode cannot be shown. */
  readonly znode: ZnodeAnswer | undefined;
  onDone(): Promise<void>;
}

export function AclTab({ path, znode, onDone }: AclTabProps) {
  const [isEditing, setEditing] = useState(false);
  // Other users get the ACL without its digests, and saving that would lock everybody out.
  const [base, rebase] = useBase<ZnodeState>(isEditing, znode?.mayAdminister === true ? znode : undefined);
  const button = useFocusReturn(isEditing);
  const edit = () => withLogin(() => setEditing(true));
  if (base !== undefined)
    return (
      <AclEditor
        path={path}
        base={base}
        isReadable={znode !== undefined}
        onRebase={rebase}
        onCancel={() => setEditing(false)}
        onDone={() => onDone().then(() => setEditing(false))}
      />
    );
  if (znode === undefined) return null;
  const { acl } = znode;
  return (
    <section class="acl">
      <p class="actions">
        <button ref={button} type="button" onClick={edit}>
          Edit …
        </button>
      </p>
      {isEditing && (
        <p role="alert">
          <span class="look">▲</span> The ACL does not allow you to change it.{" "}
          <button type="button" onClick={askForLogin}>
            Use other credentials
          </button>
        </p>
      )}
      <AclTable acl={acl} />
      {acl.some(({ scheme, perms }) => scheme === "world" && perms === ALL) && (
        <p class="quiet">Every client that reaches the server may change this znode.</p>
      )}
    </section>
  );
}

function AclTable({ acl }: { readonly acl: readonly AclEntry[] }) {
  return (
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
  );
}

interface EditorProps {
  readonly path: string;
  readonly base: ZnodeState;
  readonly isReadable: boolean;
  onRebase(base: ZnodeState): void;
  onDone(): Promise<void>;
  onCancel(): void;
}

function AclEditor({ path, base, isReadable, onRebase, onDone, onCancel }: EditorProps) {
  const { czxid, aversion } = base.stat;
  const [entries, setAll] = useState(base.acl);
  const change = useChange();
  const theirs = change.refusal?.current?.mayAdminister === true ? change.refusal.current : undefined;
  const isWarned = change.refusal?.code === "unconfirmed";
  const isUnsaved = entries !== base.acl;
  useUnsaved(isUnsaved);
  // A warning holds only for the entries that it was about.
  const setEntries = (next: readonly AclEntry[]) => {
    setAll(next);
    if (isWarned) change.forget();
  };
  const put = (at: number, part: Partial<AclEntry>) =>
    setEntries(entries.map((entry, each) => (each === at ? { ...entry, ...part } : entry)));
  const save = (event: SubmitEvent) => {
    event.preventDefault();
    const request: AclRequest = { path, acl: entries, czxid, aversion, isConfirmed: isWarned };
    void change.run(async () => {
      await post("acl", request);
      await onDone();
    });
  };
  if (!isReadable && !isUnsaved) return null;
  return (
    <form class="acl-editor" onSubmit={save}>
      {theirs !== undefined && (
        <Conflict mine={base.stat} theirs={theirs.stat}>
          <AclTable acl={theirs.acl} />
          <Choices
            onChoose={(whose) => {
              onRebase(theirs);
              change.forget();
              if (whose === "theirs") setAll(theirs.acl);
            }}
          />
        </Conflict>
      )}
      {entries.map((entry, at) => (
        <fieldset key={at} disabled={change.isBusy}>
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
        <button
          type="button"
          disabled={change.isBusy}
          onClick={() => setEntries([...entries, { scheme: "auth", id: "", perms: ALL }])}
        >
          Add an entry
        </button>
      </p>
      <p class="quiet">
        Ids: <code>world anyone</code>, <code>auth</code> with none for your own login, <code>ip 10.0.0.0/8</code>,{" "}
        <code>digest user:hash</code>.
      </p>
      {theirs === undefined && (
        <Confirm change={change} label={isWarned ? "Save anyway" : "Save"} onCancel={onCancel}>
          {entries.some(({ perms }) => (perms & 16) !== 0)
            ? `Replaces the ACL of ${path}, version ${aversion}. Znodes below keep theirs.`
            : "Only the super user could change this ACL again."}
        </Confirm>
      )}
    </form>
  );
}
