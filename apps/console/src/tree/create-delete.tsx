/** Forms that make a znode and delete one. */
import type { ChangedAnswer, CreateRequest, DeleteRequest, ZnodeAnswer } from "@rookery/admin/internal/console";
import { useState } from "preact/hooks";
import { go, treeHash } from "../shared/address.ts";
import { focus } from "../shared/focus.ts";
import { post } from "../shared/server.ts";
import { bytes, counted } from "../shared/words.ts";
import { join } from "./branches.ts";
import { Confirm, useChange } from "./change.tsx";

export interface CreateProps {
  readonly parent: string;
  onDone(path: string): void;
  onCancel(): void;
}

export function CreateForm({ parent, onDone, onCancel }: CreateProps) {
  const [name, setName] = useState("");
  const [data, setData] = useState("");
  const [kind, setKind] = useState<CreateRequest["kind"]>("persistent");
  const [sequential, setSequential] = useState(false);
  const [minutes, setMinutes] = useState(60);
  const change = useChange();
  const path = join(parent, name);
  const save = (event: SubmitEvent) => {
    event.preventDefault();
    const request: CreateRequest = {
      path,
      data: { form: "text", value: data },
      kind,
      sequential,
      ttlMs: kind === "ttl" ? Math.round(minutes * 60_000) : undefined,
    };
    void change.run(async () => {
      const made = await post<ChangedAnswer>("create", request);
      onDone(made.path);
      go(treeHash(made.path));
    });
  };
  return (
    <form class="create" onSubmit={save}>
      <label>
        Name
        <input
          value={name}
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
        <textarea rows={3} value={data} spellcheck={false} onInput={(event) => setData(event.currentTarget.value)} />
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
      <Confirm change={change} label="Create" onCancel={onCancel}>
        Creates <code>{path}</code>
        {sequential && <code>0000000000</code>}, which everybody may read and change.
      </Confirm>
    </form>
  );
}

export interface DeleteProps {
  readonly znode: ZnodeAnswer;
  onDone(): void;
  onCancel(): void;
}

export function DeleteForm({ znode: { path, stat }, onDone, onCancel }: DeleteProps) {
  const change = useChange();
  // The version that the user saw when opening the form. If the znode changes meanwhile, the delete must fail.
  const [{ version, size }] = useState({ version: stat.version, size: stat.bytes });
  const remove = (event: SubmitEvent) => {
    event.preventDefault();
    const request: DeleteRequest = { path, version };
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
  return (
    <form class="delete" onSubmit={remove}>
      <Confirm change={change} label="Delete" onCancel={onCancel}>
        Deletes <code>{path}</code> with its {bytes(size)} of data, version {version}. Nothing brings it back.
      </Confirm>
    </form>
  );
}
