/** The tree's state: loads pages as they come into view, reloads the rows in view, and highlights changes. */
import type { ChildrenAnswer } from "@rookery/admin/internal/console";
import { useCallback, useEffect, useMemo, useRef, useState } from "preact/hooks";
import { usePoll } from "../shared/poll.ts";
import { get, isOutage, Refused } from "../shared/server.ts";
import { useUser } from "../shared/user.tsx";
import { ancestorsOf, Branches, type Line, type Start } from "./branches.ts";

const PAGE = 500;
/** How many rows are reloaded beyond those in view, so that new children fit. */
const SPARE_ROWS = 20;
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
  /** Reloads the visible rows now. */
  again(): void;
}

export function useTree(): TreeView {
  const user = useUser();
  // Another user starts over, since the ACLs may show other parts. `busy` has each branch's request that is under way.
  const { branches, busy } = useMemo(
    () => ({ branches: new Branches(), busy: new Map<string, Promise<unknown>>() }),
    [user],
  );
  const [version, setVersion] = useState(0);
  const [changed, setChanged] = useState<ReadonlySet<string>>(new Set());
  const seen = useRef<readonly Line[]>([]);
  const redraw = useCallback(() => setVersion((before) => before + 1), []);

  /** Does nothing while the branch is being loaded. Resolves to the error, if there is one. */
  const ask = useCallback(
    async (path: string, start: Start, limit: number, take: (answer: ChildrenAnswer) => void) => {
      if (busy.has(path)) return undefined;
      const request = get<ChildrenAnswer>("children", { path, limit, ...start })
        .then(
          (answer) => void take(answer),
          (error: Error) => {
            if (!isOutage(error)) branches.fail(path, error.message);
            return error;
          },
        )
        .then((error) => {
          busy.delete(path);
          // During an outage, a redraw would ask for the next page again at once.
          if (!isOutage(error)) redraw();
          return error;
        });
      busy.set(path, request);
      return await request;
    },
    [branches, busy, redraw],
  );

  const load = useCallback(
    (path: string) => ask(path, { from: "" }, PAGE, (answer) => branches.begin(answer)),
    [ask, branches],
  );

  /** Reloads the rows of a branch that are in view. Large znodes may take several pages. */
  const refresh = async (path: string, found: Set<string>): Promise<Error | undefined> => {
    while (busy.has(path)) await busy.get(path);
    if (branches.get(path) === undefined) return await load(path);
    const window = branches.windowOf(path, seen.current);
    let start: Start | undefined = window.start;
    for (let left = Math.max(1, window.rows); start !== undefined && left > 0;) {
      const from: Start = start;
      start = undefined;
      const error = await ask(path, from, left + SPARE_ROWS, (answer) => {
        for (const each of branches.refresh(from, answer)) found.add(each);
        left -= answer.children.length;
        start = answer.next === undefined ? undefined : { after: answer.next };
      });
      if (error !== undefined) return error;
    }
    return undefined;
  };

  const { data, problem, again } = usePoll("tree", POLL_MS, async () => {
    const found = new Set<string>();
    for (const path of branches.inView(seen.current)) {
      const error = await refresh(path, found);
      if (error !== undefined && !concernsBranch(error, path)) throw error;
    }
    if (found.size > 0) setChanged(found);
    return true;
  });

  useEffect(() => {
    if (changed.size === 0) return;
    const timer = setTimeout(() => setChanged(new Set()), MARKED_MS);
    return () => clearTimeout(timer);
  }, [changed]);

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
          await ask(parent, { from: next }, PAGE, (answer) => {
            if (answer.children[0]?.name === next) branches.begin(answer, true);
          });
      }
      redraw();
    },
    [ask, branches, busy, load, redraw],
  );

  // `branches` is mutated in place, so `version` triggers the recomputation.
  const lines = useMemo(() => branches.lines(), [branches, version]);
  return {
    lines,
    isLoaded: data !== undefined,
    problem,
    changed,
    toggle(path, open = !branches.open.has(path)) {
      if (open) {
        branches.open.add(path);
        void load(path);
      } else branches.close(path);
      redraw();
    },
    more(path) {
      const next = branches.get(path)?.next;
      if (next !== undefined) void ask(path, { after: next }, PAGE, (answer) => branches.extend(answer));
    },
    first: (path) => void load(path),
    reveal,
    see(visible) {
      seen.current = visible;
    },
    again,
  };
}

/** The refusal of a single branch is shown in its place, and the rest of the tree stays. */
function concernsBranch(error: Error, path: string): boolean {
  return error instanceof Refused && !isOutage(error) && (path !== "/" || error.refusal.code === "denied");
}
