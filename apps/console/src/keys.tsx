/** The global keyboard shortcuts, and the dialog that lists all shortcuts. */
import { useEffect, useRef } from "preact/hooks";
import { go, hashOf } from "./shared/address.ts";

const KEYS = [
  ["/", "go to a path, or find a session"],
  ["↑ ↓", "walk the tree"],
  ["→ ←", "open and close a znode's children"],
  ["Enter", "show the znode"],
  ["Tab", "complete a path"],
  ["Ctrl Enter", "save what is edited"],
  ["1 … 6", "Ensemble, Load, Tree, Sessions, Limits, Capacity"],
  ["?", "this list"],
  ["Esc", "close it"],
] as const;

const SCREENS = { "1": "ensemble", "2": "load", "3": "tree", "4": "sessions", "5": "limits", "6": "capacity" } as const;

export function Keys() {
  const dialog = useRef<HTMLDialogElement>(null);
  useEffect(() => {
    const onKeyDown = (event: KeyboardEvent) => {
      const { key, target } = event;
      const isTyping = target instanceof HTMLElement && target.matches("input, textarea, select");
      if (event.ctrlKey || event.metaKey || event.altKey || isTyping) return;
      if (key === "?") dialog.current?.showModal();
      else if (key === "/") {
        const box = document.getElementById("path-box");
        if (box === null) {
          go(hashOf("tree"));
          requestAnimationFrame(() => requestAnimationFrame(() => document.getElementById("path-box")?.focus()));
        } else box.focus();
      } else if (key in SCREENS) go(hashOf(SCREENS[key as keyof typeof SCREENS]));
      else return;
      event.preventDefault();
    };
    addEventListener("keydown", onKeyDown);
    return () => removeEventListener("keydown", onKeyDown);
  }, []);
  return (
    <>
      <button type="button" class="keys" onClick={() => dialog.current?.showModal()} title="Keyboard shortcuts (?)">
        Shortcuts
      </button>
      <dialog ref={dialog} aria-labelledby="keys-title">
        <h2 id="keys-title">Keyboard shortcuts</h2>
        <dl class="keys-list">
          {KEYS.map(([key, what]) => (
            <div key={key}>
              <dt>
                <kbd>{key}</kbd>
              </dt>
              <dd>{what}</dd>
            </div>
          ))}
        </dl>
        <p class="actions">
          <button type="button" class="main" onClick={() => dialog.current?.close()}>
            Close
          </button>
        </p>
      </dialog>
    </>
  );
}
