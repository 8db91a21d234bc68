/** Goes to a path, and completes it: one level at a time, as a shell does. */
import type { ChildrenAnswer } from "@rookery/admin/internal/console";
import { useEffect, useRef, useState } from "preact/hooks";
import { get } from "../shared/server.ts";
import { TREE_ID } from "./tree-list.tsx";

const SUGGESTED = 12;
const PAUSE_MS = 80;

export function PathBox({ path, onGo }: { readonly path: string | undefined; readonly onGo: (path: string) => void }) {
  const input = useRef<HTMLInputElement>(null);
  const [text, setText] = useState("");
  const [found, setFound] = useState<readonly string[]>([]);
  const [at, setAt] = useState(-1);
  const [isOpen, setOpen] = useState(false);
  useEffect(() => {
    if (!isOpen || !text.startsWith("/")) return setFound([]);
    const ending = new AbortController();
    const timer = setTimeout(async () => {
      const slash = text.lastIndexOf("/");
      const parent = text.slice(0, slash) || "/";
      const from = text.slice(slash + 1);
      try {
        const { children } = await get<ChildrenAnswer>(
          "children",
          { path: parent, from, limit: SUGGESTED },
          ending.signal,
        );
        const prefix = parent === "/" ? "/" : `${parent}/`;
        setFound(children.filter(({ name }) => name.startsWith(from)).map(({ name }) => `${prefix}${name}`));
        setAt(-1);
      } catch {
        if (!ending.signal.aborted) setFound([]);
      }
    }, PAUSE_MS);
    return () => {
      clearTimeout(timer);
      ending.abort();
    };
  }, [text, isOpen]);
  const leave = () => {
    setOpen(false);
    setFound([]);
  };
  /** The tree is hidden in a narrow window that shows a znode. */
  const toTree = () => {
    input.current?.blur();
    document.getElementById(TREE_ID)?.focus();
  };
  const visit = (target: string) => {
    leave();
    setText("");
    toTree();
    if (target !== "") onGo(`/${target.split("/").filter(Boolean).join("/")}`);
  };
  const onKeyDown = (event: KeyboardEvent) => {
    const step = event.key === "ArrowDown" ? 1 : event.key === "ArrowUp" ? -1 : 0;
    if (step !== 0) setAt((before) => Math.min(found.length - 1, Math.max(-1, before + step)));
    else if (event.key === "Tab" && found.length > 0 && !event.shiftKey) {
      const only = found[Math.max(0, at)] as string;
      setText(at < 0 && found.length > 1 ? longer(text, commonPrefix(found)) : `${only}/`);
    } else if (event.key === "Enter") visit(found[at] ?? text);
    else if (event.key === "Escape") {
      setText("");
      leave();
      toTree();
    } else return;
    event.preventDefault();
  };
  return (
    <div class="path-box">
      <input
        ref={input}
        id="path-box"
        type="text"
        role="combobox"
        aria-expanded={found.length > 0}
        aria-controls="path-found"
        aria-label="Go to a path"
        placeholder={path === undefined ? "Go to a path, as /app/config" : "Go to a path"}
        autocomplete="off"
        autocapitalize="off"
        spellcheck={false}
        value={text}
        onFocus={() => {
          setOpen(true);
          if (text === "") setText("/");
        }}
        onBlur={() => {
          if (text === "/") setText("");
          leave();
        }}
        onInput={(event) => setText(tidied(event.currentTarget, (event.data?.length ?? 0) > 1))}
        onKeyDown={onKeyDown}
      />
      <kbd title="This key brings you here">/</kbd>
      {found.length > 0 && (
        <div class="found" id="path-found" role="listbox">
          {found.map((each, place) => (
            <div
              key={each}
              role="option"
              tabIndex={-1}
              aria-selected={place === at}
              title={each}
              onPointerDown={(event) => {
                event.preventDefault();
                visit(each);
              }}
            >
              {each}
            </div>
          ))}
        </div>
      )}
    </div>
  );
}

/** The box has a slash when it gets the focus. A pasted path brings its own, and often a space at its end. */
function tidied(box: HTMLInputElement, isPasted: boolean): string {
  const text = (isPasted ? box.value.trimEnd() : box.value).replace(/^\/?\s*\/+/, "/");
  if (text !== box.value) box.value = text;
  return text;
}

/** The longest common prefix. */
function commonPrefix(texts: readonly string[]): string {
  let [common = ""] = texts;
  for (const text of texts) {
    while (!text.startsWith(common)) common = common.slice(0, -1);
  }
  return common;
}

function longer(one: string, other: string): string {
  return other.length > one.length ? other : one;
}
