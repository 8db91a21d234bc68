/** A znode's data as text, JSON or bytes, to be read and changed. */
import type { Bytes, SetRequest, ZnodeAnswer, ZnodeData } from "@rookery/admin/internal/console";
import { useMemo, useState } from "preact/hooks";
import { treeHash } from "../shared/address.ts";
import { focus, useFocusReturn } from "../shared/focus.ts";
import { Empty } from "../shared/notes.tsx";
import { post } from "../shared/server.ts";
import { useNarrow } from "../shared/use-narrow.ts";
import { useLoggedIn } from "../shared/user.tsx";
import { bytes, counted } from "../shared/words.ts";
import { Confirm, useChange } from "./change.tsx";
import {
  bestForm,
  bytesIn,
  type Form,
  formsOf,
  fromEditorText,
  hexRows,
  pretty,
  SHOWN_MAX,
  textIn,
  toEditorText,
} from "./data.ts";
import { formatOf, storedText } from "./stored-text.ts";

export interface DataTabProps {
  readonly znode: ZnodeAnswer;
  /** The display form that the URL selects. */
  readonly form: string | null;
  onDone(path: string): void;
}

export function DataTab({ znode, form: said, onDone }: DataTabProps) {
  const { path, data, stat } = znode;
  /** The stored data at the time when editing began. */
  const [base, setBase] = useState<ZnodeData>();
  const button = useFocusReturn(base !== undefined);
  const edit = useLoggedIn(`edit ${path}`, () => {
    if (data !== undefined) setBase({ data, stat });
  });
  if (data === undefined) return <Empty>The ACL does not allow you to read this. Try other credentials.</Empty>;
  const possible = formsOf(data);
  const form = possible.find((each) => each === said) ?? bestForm(data);
  if (base !== undefined)
    return (
      <Editor
        path={path}
        base={base}
        form={form}
        onCancel={() => setBase(undefined)}
        onRebase={setBase}
        onDone={() => {
          setBase(undefined);
          onDone(path);
        }}
      />
    );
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
  readonly base: ZnodeData;
  readonly form: Form;
  onRebase(data: ZnodeData): void;
  onDone(): void;
  onCancel(): void;
}

function Editor({ path, base, form: first, onRebase, onDone, onCancel }: EditorProps) {
  // The form belongs to the text in the field. It stays when somebody else stores another kind of data meanwhile.
  const [form, setForm] = useState(first);
  const [text, setText] = useState(() => toEditorText(base.data, form));
  const [wrong, setWrong] = useState<string>();
  const change = useChange();
  const { refusal } = change;
  const theirs = refusal?.code === "conflict" ? refusal.current : undefined;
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
    const request: SetRequest = { path, data, version: base.stat.version };
    void change.run(async () => {
      await post("set", request);
      onDone();
    });
  };
  return (
    <form class="editor" onSubmit={save}>
      {theirs !== undefined && (
        <div class="conflict" role="alert">
          <p>
            <span class="look">▲</span> Somebody has changed this znode while you were editing: version{" "}
            {theirs.stat.version}, yours is made from version {base.stat.version}. Nothing was saved.
          </p>
          <h2>There now</h2>
          <pre class="text">
            {textIn(theirs.data) !== undefined || form === "hex"
              ? toEditorText(theirs.data, form).slice(0, SHOWN_MAX)
              : "(bytes that are no text)"}
          </pre>
          <p class="actions">
            <button
              type="button"
              onClick={() => {
                onRebase(theirs);
                const next = formsOf(theirs.data).includes(form) ? form : bestForm(theirs.data);
                setForm(next);
                setText(toEditorText(theirs.data, next));
                change.forget();
              }}
            >
              Take theirs
            </button>
            <button
              type="button"
              onClick={() => {
                onRebase(theirs);
                change.forget();
              }}
            >
              Keep mine, and replace theirs when I save
            </button>
          </p>
          <h2>Yours</h2>
        </div>
      )}
      <textarea
        aria-label={`Data of ${path}`}
        value={text}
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
