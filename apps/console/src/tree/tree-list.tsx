/**
 * The tree as a virtualised list: only the visible rows are rendered, so that a hundred thousand scroll as fast as ten.
 */
import { useCallback, useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { treeHash } from "../shared/address.ts";
import { bytes, count, counted } from "../shared/words.ts";
import { type Line, nameOf, parentOf } from "./branches.ts";
import type { TreeView } from "./use-tree.ts";

export const TREE_ID = "tree-list";
const ROW_PX = 24;
/** How many rows are rendered outside the viewport. */
const OVERSCAN_ROWS = 12;

export interface TreeListProps {
  readonly tree: TreeView;
  readonly selected: string | undefined;
  onOpen(path: string): void;
}

export function TreeList({ tree, selected, onOpen }: TreeListProps) {
  const { lines, changed } = tree;
  const box = useRef<HTMLDivElement>(null);
  const [view, setView] = useState({ first: 0, last: 40 });
  const [cursor, setCursor] = useState<string>();
  const at = lines.findIndex((line) => line.kind === "znode" && line.path === (cursor ?? selected));

  const measure = useCallback(() => {
    const element = box.current;
    if (element === null) return;
    const first = Math.max(0, Math.floor(element.scrollTop / ROW_PX) - OVERSCAN_ROWS);
    const last = Math.ceil((element.scrollTop + element.clientHeight) / ROW_PX) + OVERSCAN_ROWS;
    setView((before) => (before.first === first && before.last === last ? before : { first, last }));
  }, []);
  useLayoutEffect(() => {
    measure();
    const observer = new ResizeObserver(measure);
    if (box.current !== null) observer.observe(box.current);
    return () => observer.disconnect();
  }, [measure]);

  const shown = lines.slice(view.first, view.last);
  useEffect(() => {
    tree.see(shown);
    for (const line of shown) {
      if (line.kind === "more") tree.more(line.path);
    }
  });

  const bring = useCallback((row: number) => {
    const element = box.current;
    if (element === null || row < 0) return;
    const top = row * ROW_PX;
    if (top < element.scrollTop) element.scrollTop = top;
    else if (top + ROW_PX > element.scrollTop + element.clientHeight)
      element.scrollTop = top + ROW_PX - element.clientHeight;
  }, []);
  // A znode that was opened by its URL is scrolled into view once its row exists.
  const brought = useRef<string>(undefined);
  useEffect(() => {
    if (selected === undefined || brought.current === selected) return;
    const row = lines.findIndex((line) => line.kind === "znode" && line.path === selected);
    if (row < 0) return;
    brought.current = selected;
    setCursor(undefined);
    bring(row);
  }, [selected, lines, bring]);

  const moveTo = (row: number, step: number) => {
    let next = row;
    while (next >= 0 && next < lines.length && lines[next]?.kind !== "znode") next += step;
    const line = lines[next];
    if (line === undefined) return;
    setCursor(line.path);
    bring(next);
  };
  const onKeyDown = (event: KeyboardEvent) => {
    if (event.ctrlKey || event.metaKey || event.altKey) return;
    const line = lines[at];
    const page = Math.floor((box.current?.clientHeight ?? 480) / ROW_PX) - 1;
    if (event.key === "ArrowDown") moveTo(at + 1, 1);
    else if (event.key === "ArrowUp") moveTo(at < 0 ? 0 : at - 1, -1);
    else if (event.key === "PageDown") moveTo(Math.min(lines.length - 1, at + page), -1);
    else if (event.key === "PageUp") moveTo(Math.max(0, at - page), 1);
    else if (event.key === "Home") moveTo(0, 1);
    else if (event.key === "End") moveTo(lines.length - 1, -1);
    else if (line?.kind !== "znode") return;
    else if (event.key === "Enter") onOpen(line.path);
    else if (event.key === "ArrowRight") {
      if (line.isOpen) moveTo(at + 1, 1);
      else if (line.row.children > 0) tree.toggle(line.path, true);
    } else if (event.key === "ArrowLeft") {
      if (line.isOpen) tree.toggle(line.path, false);
      else
        moveTo(
          lines.findIndex((each) => each.kind === "znode" && each.path === parentOf(line.path)),
          -1,
        );
    } else return;
    event.preventDefault();
  };

  // After a keyboard shortcut has led here, the arrow keys must work at once.
  useEffect(() => {
    if (document.activeElement === document.body && navigator.userActivation?.hasBeenActive === true)
      box.current?.focus();
  }, []);

  return (
    <div
      ref={box}
      id={TREE_ID}
      class="tree-list"
      role="tree"
      aria-label="Znodes"
      tabIndex={0}
      aria-activedescendant={at < 0 ? undefined : `row-${at}`}
      onScroll={measure}
      onKeyDown={onKeyDown}
      onFocus={(event) => {
        if (at < 0 && event.target === event.currentTarget) moveTo(0, 1);
      }}
    >
      <div class="rows" style={{ height: `${lines.length * ROW_PX}px` }}>
        {shown.map((line, place) => {
          const row = view.first + place;
          return (
            <RowOf
              key={`${line.kind} ${line.path}`}
              id={`row-${row}`}
              line={line}
              top={row * ROW_PX}
              isSelected={line.path === selected}
              isAt={row === at}
              isChanged={changed.has(line.path)}
              tree={tree}
              onPoint={setCursor}
            />
          );
        })}
      </div>
    </div>
  );
}

/** Deeper levels are indented by less and less, to leave space for their names. */
function indentOf(depth: number): number {
  return 4 + Math.min(depth, 6) * 16 + Math.min(Math.max(0, depth - 6), 18) * 3;
}

interface RowProps {
  readonly id: string;
  readonly line: Line;
  readonly top: number;
  readonly isSelected: boolean;
  readonly isAt: boolean;
  readonly isChanged: boolean;
  readonly tree: TreeView;
  onPoint(path: string | undefined): void;
}

function RowOf({ id, line, top, isSelected, isAt, isChanged, tree, onPoint }: RowProps) {
  const style = { top: `${top}px`, paddingLeft: `${indentOf(line.depth)}px` };
  if (line.kind === "more")
    return (
      <div class="row quiet" style={style}>
        {count(line.shown)} of {count(line.total)} shown, more follow …
      </div>
    );
  if (line.kind === "before")
    return (
      <div class="row quiet" style={style}>
        <button type="button" onClick={() => tree.first(line.path)}>
          show from the first child
        </button>
      </div>
    );
  if (line.kind === "note")
    return (
      <div class="row quiet" style={style} title={line.text}>
        {line.text}
      </div>
    );
  const { path, row, isOpen } = line;
  const name = nameOf(path) || "/";
  return (
    <div
      id={id}
      class={`row znode${isSelected ? " selected" : ""}${isAt ? " at" : ""}${isChanged ? " changed" : ""}`}
      style={style}
      role="treeitem"
      tabIndex={-1}
      aria-level={line.depth + 1}
      aria-selected={isSelected}
      aria-expanded={row.children > 0 ? isOpen : undefined}
    >
      <button
        type="button"
        class="twist"
        tabIndex={-1}
        aria-label={isOpen ? "Close" : "Open"}
        hidden={row.children === 0}
        onClick={() => tree.toggle(path)}
      >
        {isOpen ? "▾" : "▸"}
      </button>
      <a href={treeHash(path)} tabIndex={-1} title={path} onClick={() => onPoint(undefined)}>
        {name}
      </a>
      {row.children > 0 && (
        <span class="quiet" title={counted(row.children, "child", "children")}>
          ({count(row.children)})
        </span>
      )}
      <span class="facts">
        {row.kind !== "persistent" && <span title={KINDS[row.kind]}>{row.kind}</span>}
        {row.bytes > 0 && <span title="Data">{bytes(row.bytes)}</span>}
      </span>
    </div>
  );
}

const KINDS = {
  persistent: "Stays until somebody deletes it",
  ephemeral: "Goes with the session that made it",
  container: "Goes when its last child has gone",
  ttl: "Deleted when it has not changed for its TTL",
} as const;
