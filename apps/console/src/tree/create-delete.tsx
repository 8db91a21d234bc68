/** Forms that make a znode and delete one. */
import type {
  ChangedAnswer,
  CreateRequest,
  DeleteRequest,
  ZnodeAnswer,
  ZnodeState,
} from "@rookery/admin/internal/console";
import { useState } from "preact/hooks";
import { go, treeHash } from "../shared/address.ts";
import { focus } from "../shared/focus.ts";
import { post } from "../shared/server.ts";
import { useUnsaved } from "../shared/unsaved.ts";
import { bytes, counted } from "../shared/words.ts";
import { join } from "./branches.ts";
import { Confirm, Conflict, useBase, useChange } from "./change.tsx";
import { excerptOf, type Form, fromEditorText } from "./data.ts";

export interface CreateProps {
  readonly parent: string;
  onDone(): void;
  onClose(): void;
}

export function CreateForm({ parent, onDone, onClose }: CreateProps) {
  const [name, setName] = useState("");
  const [data, setData] = useState("");
  const [form, setForm] = useState<Form>("text");
  const [kind, setKind] = useState<CreateRequest["kind"]>("persistent");
  const [sequential, setSequential] = useState(false);
  const [minutes, setMinutes] = useState(60);
  const change = useChange();
  useUnsaved(name !== "" || data !== "");
  const path = join(parent, name);
  const save = (event: SubmitEvent) => {
    event.preventDefault();
    const ttlMs = kind === "ttl" ? Math.round(minutes * 60_000) : undefined;
    void change.run(async () => {
      const request: CreateRequest = { path, data: fromEditorText(data, form), kind, sequential, ttlMs };
      const made = await post<ChangedAnswer>("create", request);
      onClose();
      onDone();
      go(treeHash(made.path));
    });
  };
  return (
    <form class="create" onSubmit={save}>
      <label>
        Name
        <input
          value={name}
          readOnly={change.isBusy}
          required={!sequential}
          pattern="[^\/]*"
          title="Without a slash"
          ref={focus}
          spellcheck={false}
          onInput={(event) => setName(event.currentTarget.value)}
        />
      </label>
      <label>
        Data
        <textarea
          readOnly={change.isBusy}
          rows={3}
          value={data}
          spellcheck={false}
          onInput={(event) => setData(event.currentTarget.value)}
        />
      </label>
      <label>
        Entered as
        <select value={form} onChange={(event) => setForm(event.currentTarget.value as Form)}>
          <option value="text">text, stored as UTF-8</option>
          <option value="hex">bytes in hexadecimal, such as 00 ff 7a</option>
        </select>
      </label>
      <label>
        Kind
        <select value={kind} onChange={(event) => setKind(event.currentTarget.value as CreateRequest["kind"])}>
          <option value="persistent">persistent: stays until it is deleted</option>
          <option value="container">container: deleted after its last child</option>
          <option value="ttl">with a time to live</option>
        </select>
      </label>
      {kind === "ttl" && (
        <label>
          Minutes without a change
          <input
            type="number"
            min="0.1"
            step="any"
            value={minutes}
            onInput={(event) => setMinutes(event.currentTarget.valueAsNumber)}
          />
        </label>
      )}
      <label class="check">
        <input type="checkbox" checked={sequential} onChange={(event) => setSequential(event.currentTarget.checked)} />
        Sequential: ten digits that go up end it
      </label>
      <Confirm change={change} label="Create" onCancel={onClose}>
        Creates <code>{path}</code>
        {sequential && <code>0000000000</code>}, which everybody may read and change.
      </Confirm>
    </form>
  );
}

export interface DeleteProps {
  readonly znode: ZnodeAnswer | undefined;
  onDone(): void;
  onCancel(): void;
}

export function DeleteForm({ znode, onDone, onCancel }: DeleteProps) {
  const change = useChange();
  const [base, rebase] = useBase<ZnodeState>(true, znode);
  if (znode === undefined || base === undefined) return null;
  const { path, stat } = znode;
  const { czxid, version, bytes: size } = base.stat;
  const theirs = change.refusal?.current;
  const remove = (event: SubmitEvent) => {
    event.preventDefault();
    const request: DeleteRequest = { path, czxid, version };
    void change.run(async () => {
      await post("delete", request);
      onDone();
    });
  };
  if (stat.children > 0)
    return (
      <p class="delete">
        <span class="look">▲</span> It has {counted(stat.children, "child", "children")}, which must be deleted first.{" "}
        <code>rookery shell</code> has <code>deleteall</code> for that.{" "}
        <button type="button" onClick={onCancel}>
          Close
        </button>
      </p>
    );
  if (theirs !== undefined)
    return (
      <div class="delete">
        <Conflict mine={base.stat} theirs={theirs.stat}>
          <pre class="text">{excerptOf(theirs.data)}</pre>
          <h2>What you saw</h2>
          <pre class="text">{excerptOf(base.data)}</pre>
          <p class="actions">
            <button
              type="button"
              onClick={() => {
                rebase(theirs);
                change.forget();
              }}
            >
              Delete their version …
            </button>
            <button type="button" onClick={onCancel}>
              Cancel
            </button>
          </p>
        </Conflict>
      </div>
    );
  return (
    <form class="delete" onSubmit={remove}>
      <Confirm change={change} label="Delete" onCancel={onCancel}>
        Deletes <code>{path}</code> with its {bytes(size)} of data, version {version}. Nothing brings it back.
      </Confirm>
    </form>
  );
}
