/** The tree's state: loads pages as they come into view, and highlights changes. */
import type { ChildrenAnswer, VersionsAnswer } from "@rookery/admin/internal/console";
import { useCallback, useEffect, useMemo, useRef, useState } from "preact/hooks";
import { get, post, Refused } from "../shared/server.ts";
import { ancestorsOf, Branches, join, type Line, parentOf } from "./branches.ts";

const PAGE = 500;
/** How many rows are reloaded when the children of an open znode have changed. */
const REFRESHED = 100;
const POLL_MS = 2000;
/** How long a change is marked. */
const MARKED_MS = 2000;

export interface TreeView {
  readonly lines: readonly Line[];
  readonly isLoaded: boolean;
  readonly problem: Error | undefined;
  /** Paths that have changed a moment ago. */
  readonly changed: ReadonlySet<string>;
  toggle(path: string, open?: boolean): void;
  /** Loads the next page of a branch, or its beginning. */
  more(path: string): void;
  first(path: string): void;
  /** Expands a znode's ancestors, and loads its own row. */
  reveal(path: string): Promise<void>;
  /** Sets the visible rows, which are polled for changes. */
  see(lines: readonly Line[]): void;
  /** Reloads the branch of a znode that this page has changed. */
  touched(path: string): void;
}

export function useTree(onChanged: (path: string) => void): TreeView {
  const branches = useRef(new Branches()).current;
  const [version, setVersion] = useState(0);
  const [problem, setProblem] = useState<Error>();
  const [changed, setChanged] = useState<ReadonlySet<string>>(new Set());
  /** The request that is under way for each branch. */
  const busy = useRef(new Map<string, Promise<void>>()).current;
  const seen = useRef<readonly Line[]>([]);
  const latestOnChanged = useRef(onChanged);
  latestOnChanged.current = onChanged;
  const redraw = useCallback(() => setVersion((before) => before + 1), []);

  /** Does nothing while the branch is being loaded. */
  const ask = useCallback(
    async (path: string, start: Record<string, string | number>, take: (answer: ChildrenAnswer) => void) => {
      if (busy.has(path)) return;
      const request = get<ChildrenAnswer>("children", { path, limit: PAGE, ...start })
        .then((answer) => {
          take(answer);
          setProblem(undefined);
        })
        .catch((error: Error) => {
          if (path === "/") setProblem(error);
          if (error instanceof Refused && path !== "/") branches.fail(path, error.message);
        })
        .finally(() => {
          busy.delete(path);
          redraw();
        });
      busy.set(path, request);
      await request;
    },
    [branches, busy, redraw],
  );

  const load = useCallback((path: string) => ask(path, {}, (answer) => branches.begin(answer)), [ask, branches]);

  const toggle = useCallback(
    (path: string, open = !branches.open.has(path)) => {
      if (open) branches.open.add(path);
      else branches.open.delete(path);
      if (open && branches.get(path) === undefined) void load(path);
      redraw();
    },
    [branches, load, redraw],
  );

  const reveal = useCallback(
    async (path: string) => {
      for (const parent of ancestorsOf(path)) {
        branches.open.add(parent);
        while (busy.has(parent)) await busy.get(parent);
        if (branches.get(parent) === undefined) await load(parent);
        const next = path.slice(parent === "/" ? 1 : parent.length + 1).split("/", 1)[0] ?? "";
        const branch = branches.get(parent);
        // The row may be far from the loaded ones. The branch is then shown from that row on.
        if ((branch?.next !== undefined || branch?.isCut === true) && !branch.rows.some(({ name }) => name === next))
          await ask(parent, { from: next }, (answer) => {
            if (answer.children[0]?.name === next) branches.begin(answer, true);
          });
      }
      redraw();
    },
    [ask, branches, busy, load, redraw],
  );

  const refresh = useCallback(
    async (path: string) => {
      const branch = branches.get(path);
      if (branch === undefined) return;
      const first = seen.current.find((line) => line.kind === "znode" && parentOf(line.path) === path);
      const at = first === undefined ? 0 : branch.rows.findIndex(({ name }) => join(path, name) === first.path);
      const after = at <= 0 ? undefined : branch.rows[at - 1]?.name;
      const start = after === undefined ? {} : { after };
      // A branch that is shown from the middle on has no name to resume after.
      if (after === undefined && branch.isCut) return;
      await ask(path, { ...start, limit: REFRESHED }, (answer) => branches.refresh(after, answer));
    },
    [ask, branches],
  );

  useEffect(() => void load("/"), [load]);

  useEffect(() => {
    let timer: ReturnType<typeof setTimeout>;
    let marks: ReturnType<typeof setTimeout>;
    const pollVersions = async () => {
      const paths = document.hidden ? [] : watched(seen.current);
      if (paths.length > 0) {
        try {
          const { versions } = await post<VersionsAnswer>("versions", { paths });
          const found = new Set<string>();
          for (const [at, path] of paths.entries()) {
            const now = versions[at];
            const known =
              path === "/"
                ? undefined
                : branches.get(parentOf(path))?.rows.find(({ name }) => join(parentOf(path), name) === path);
            if (now === null || now === undefined) {
              if (known !== undefined) {
                branches.remove(path);
                latestOnChanged.current(path);
              }
              continue;
            }
            if (known !== undefined && known.version !== now.version) found.add(path);
            if (known !== undefined && (known.version !== now.version || known.cversion !== now.cversion))
              branches.update(path, { version: now.version, cversion: now.cversion, children: now.children });
            const branch = branches.get(path);
            if (branch !== undefined && branch.cversion !== now.cversion && branches.open.has(path)) void refresh(path);
          }
          if (found.size > 0) {
            setChanged(found);
            clearTimeout(marks);
            marks = setTimeout(() => setChanged(new Set()), MARKED_MS);
            for (const path of found) latestOnChanged.current(path);
          }
          redraw();
        } catch {
          // The banner already reports that the server does not answer.
        }
      }
      timer = setTimeout(pollVersions, POLL_MS);
    };
    timer = setTimeout(pollVersions, POLL_MS);
    return () => {
      clearTimeout(timer);
      clearTimeout(marks);
    };
  }, [branches, redraw, refresh]);

  // `branches` is mutated in place, so `version` triggers the recomputation.
  const lines = useMemo(() => branches.lines(), [branches, version]);
  return {
    lines,
    isLoaded: branches.get("/") !== undefined,
    problem,
    changed,
    toggle,
    more(path) {
      const next = branches.get(path)?.next;
      if (next !== undefined) void ask(path, { after: next }, (answer) => branches.extend(answer));
    },
    first: (path) => void load(path),
    reveal,
    see(visible) {
      seen.current = visible;
    },
    touched(path) {
      const parent = parentOf(path);
      void (branches.get(parent) === undefined ? load(parent) : refresh(parent));
    },
  };
}

/** The znodes that can be seen, and those above them, whose children may come and go. */
function watched(lines: readonly Line[]): string[] {
  const paths = new Set<string>(["/"]);
  for (const { path } of lines) {
    paths.add(path);
    if (path !== "/") paths.add(parentOf(path));
    if (paths.size >= 190) break;
  }
  return [...paths];
}
