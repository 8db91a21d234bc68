/** A znode's data as text, JSON or bytes, to be read and changed. */
import type { Bytes, SetRequest, StatFacts, ZnodeAnswer } from "@rookery/admin/internal/console";
import { useMemo, useState } from "preact/hooks";
import { treeHash } from "../shared/address.ts";
import { focus, useFocusReturn } from "../shared/focus.ts";
import { Empty } from "../shared/notes.tsx";
import { post } from "../shared/server.ts";
import { useUnsaved } from "../shared/unsaved.ts";
import { useNarrow } from "../shared/use-narrow.ts";
import { withLogin } from "../shared/user.tsx";
import { bytes, counted } from "../shared/words.ts";
import { Choices, Confirm, Conflict, useBase, useChange } from "./change.tsx";
import {
  bestForm,
  bytesIn,
  excerptOf,
  type Form,
  formsOf,
  fromEditorText,
  hexRows,
  pretty,
  SHOWN_MAX,
  toEditorText,
} from "./data.ts";
import { formatOf, storedText } from "./stored-text.ts";

export interface DataTabProps {
  readonly path: string;
  /** Undefined while the znode cannot be shown. */
  readonly znode: ZnodeAnswer | undefined;
  /** The display form that the URL selects. */
  readonly form: string | null;
  onDone(): Promise<void>;
}

interface Readable {
  readonly data: Bytes;
  readonly stat: StatFacts;
}

export function DataTab({ path, znode, form: said, onDone }: DataTabProps) {
  const [isEditing, setEditing] = useState(false);
  const current = znode?.data && { data: znode.data, stat: znode.stat };
  const [base, rebase] = useBase<Readable>(isEditing, current);
  const button = useFocusReturn(isEditing);
  const edit = () => withLogin(() => setEditing(true));
  const formOf = (data: Bytes) => formsOf(data).find((each) => each === said) ?? bestForm(data);
  const unreadable = znode !== undefined && current === undefined && (
    <Empty>The ACL does not allow you to read this. Try other credentials.</Empty>
  );
  if (base !== undefined)
    return (
      <>
        {unreadable}
        <Editor
          path={path}
          base={base}
          form={formOf(base.data)}
          isReadable={current !== undefined}
          onCancel={() => setEditing(false)}
          onRebase={rebase}
          onDone={() => onDone().then(() => setEditing(false))}
        />
      </>
    );
  if (current === undefined) return unreadable;
  const { data, stat } = current;
  const possible = formsOf(data);
  const form = formOf(data);
  return (
    <section class="data">
      <p class="actions">
        <span class="forms">
          {possible.map((each) => (
            <a key={each} href={treeHash(path, { as: each })} aria-current={each === form}>
              {each === "hex" ? "Bytes" : each === "text" ? "Text" : each}
            </a>
          ))}
        </span>
        <button ref={button} type="button" onClick={edit}>
          Edit …
        </button>
        {stat.bytes > 0 && <Download path={path} data={data} />}
      </p>
      {stat.bytes === 0 ? <Empty>It has no data.</Empty> : <Shown data={data} form={form} />}
    </section>
  );
}

function Shown({ data, form }: { readonly data: Bytes; readonly form: Form }) {
  const isNarrow = useNarrow(560);
  const { rows, text, left, format } = useMemo(() => {
    if (form === "hex") {
      const all = bytesIn(data);
      return {
        rows: hexRows(all.subarray(0, SHOWN_MAX / 16), isNarrow ? 8 : 16),
        text: "",
        left: all.length - SHOWN_MAX / 16,
      };
    }
    const stored = storedText(bytesIn(data));
    const plain = stored?.text ?? "";
    const whole = form === "JSON" ? (pretty(plain) ?? plain) : plain;
    return {
      rows: [],
      text: whole.slice(0, SHOWN_MAX),
      left: whole.length - SHOWN_MAX,
      format: stored && formatOf(stored),
    };
  }, [data, form, isNarrow]);
  return (
    <>
      {form === "hex" ? (
        <section class="hex" aria-label="Bytes">
          <pre class="quiet">{rows.map(({ at }) => at).join("\n")}</pre>
          <pre>{rows.map(({ hex }) => hex).join("\n")}</pre>
          <pre class="quiet">{rows.map(({ text }) => text).join("\n")}</pre>
        </section>
      ) : (
        <pre class="text">{text}</pre>
      )}
      {format !== undefined && <p class="quiet">{format}. An edit keeps that.</p>}
      {left > 0 && <p class="quiet">{bytes(left)} more are not shown. Download has all.</p>}
    </>
  );
}

function Download({ path, data }: { readonly path: string; readonly data: Bytes }) {
  const save = () => {
    const url = URL.createObjectURL(new Blob([bytesIn(data)], { type: "application/octet-stream" }));
    const link = document.createElement("a");
    link.href = url;
    link.download = path.split("/").at(-1) || "root";
    link.click();
    URL.revokeObjectURL(url);
  };
  return (
    <button type="button" onClick={save}>
      Download
    </button>
  );
}

interface EditorProps {
  readonly path: string;
  readonly base: Readable;
  readonly isReadable: boolean;
  readonly form: Form;
  onRebase(data: Readable): void;
  onDone(): Promise<void>;
  onCancel(): void;
}

function Editor({ path, base, form: first, isReadable, onRebase, onDone, onCancel }: EditorProps) {
  // The form belongs to the text in the field. It stays when somebody else stores another kind of data meanwhile.
  const [form, setForm] = useState(first);
  const [text, setText] = useState(() => toEditorText(base.data, form));
  const [wrong, setWrong] = useState<string>();
  const change = useChange();
  const { refusal } = change;
  const theirs = refusal?.code === "conflict" ? refusal.current : undefined;
  const isUnsaved = useMemo(() => text !== toEditorText(base.data, form), [text, form, base]);
  useUnsaved(isUnsaved);
  const formatted = useMemo(() => (form === "JSON" ? pretty(text) : undefined), [text, form]);
  const size = useMemo(() => {
    try {
      return bytesIn(fromEditorText(text, form, base.data)).length;
    } catch {
      return undefined;
    }
  }, [text, form, base]);
  const save = (event: SubmitEvent) => {
    event.preventDefault();
    let data: Bytes;
    try {
      data = fromEditorText(text, form, base.data);
    } catch (error) {
      setWrong((error as Error).message);
      return;
    }
    setWrong(undefined);
    const request: SetRequest = { path, data, czxid: base.stat.czxid, version: base.stat.version };
    void change.run(async () => {
      await post("set", request);
      await onDone();
    });
  };
  const choose = (whose: "theirs" | "mine") => {
    if (theirs === undefined) return;
    const { data = base.data, stat } = theirs;
    onRebase({ data, stat });
    change.forget();
    if (whose === "mine") return;
    const next = formsOf(data).includes(form) ? form : bestForm(data);
    setForm(next);
    setText(toEditorText(data, next));
  };
  // Only typed text is worth keeping on the screen when the stored data is gone or hidden.
  if (!isReadable && !isUnsaved) return null;
  return (
    <form class="editor" onSubmit={save}>
      {theirs !== undefined && (
        <Conflict mine={base.stat} theirs={theirs.stat}>
          <pre class="text">{excerptOf(theirs.data, form)}</pre>
          <Choices onChoose={choose} />
        </Conflict>
      )}
      {form === "JSON" && (
        <p class="actions">
          <button
            type="button"
            disabled={change.isBusy || formatted === undefined}
            onClick={() => setText(formatted ?? text)}
          >
            Format
          </button>
          {formatted === undefined && <span class="look">▲ This is not valid JSON. It is saved as typed.</span>}
        </p>
      )}
      <textarea
        aria-label={`Data of ${path}`}
        value={text}
        readOnly={change.isBusy}
        spellcheck={false}
        ref={focus}
        onInput={(event) => setText(event.currentTarget.value)}
        onKeyDown={(event) => {
          if (event.key === "Enter" && (event.ctrlKey || event.metaKey)) event.currentTarget.form?.requestSubmit();
        }}
      />
      {wrong !== undefined && (
        <p class="broken" role="alert">
          {wrong}
        </p>
      )}
      {theirs === undefined && (
        <Confirm change={change} label="Save" onCancel={onCancel}>
          {size === undefined
            ? "This cannot be saved yet."
            : `Replaces ${counted(base.stat.bytes, "byte", "bytes")} of version ${base.stat.version} by ${counted(size, "byte", "bytes")}.`}
        </Confirm>
      )}
    </form>
  );
}
