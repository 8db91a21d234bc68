/**
 * The loaded part of the tree: pages of children below each opened znode, and the rows that they make. It holds only
 * what was viewed, never the whole tree.
 */
import type { ChildrenAnswer, ZnodeRow } from "@rookery/admin/internal/console";

export interface Branch {
  readonly rows: readonly ZnodeRow[];
  readonly total: number;
  /** The name after which the next page begins; undefined when all children are loaded. */
  readonly next: string | undefined;
  /** The first row is not the first child, because the user jumped to a name in the middle. */
  readonly isCut: boolean;
}

/** Where a page of children begins. */
export type Start = { readonly after: string } | { readonly from: string };

export type Line =
  | {
      readonly kind: "znode";
      readonly path: string;
      readonly depth: number;
      readonly row: ZnodeRow;
      readonly isOpen: boolean;
    }
  /** More children follow that have not been asked for. */
  | {
      readonly kind: "more";
      readonly path: string;
      readonly depth: number;
      readonly shown: number;
      readonly total: number;
    }
  /** Children before the first row shown. */
  | { readonly kind: "before"; readonly path: string; readonly depth: number }
  | { readonly kind: "note"; readonly path: string; readonly depth: number; readonly text: string };

export function join(path: string, name: string): string {
  return path === "/" ? `/${name}` : `${path}/${name}`;
}

export function parentOf(path: string): string {
  return path.slice(0, path.lastIndexOf("/")) || "/";
}

export function nameOf(path: string): string {
  return path.slice(path.lastIndexOf("/") + 1);
}

/** Every znode above this one, from the root on, without itself. */
export function ancestorsOf(path: string): readonly string[] {
  if (path === "/") return [];
  const parts = path.split("/").slice(1, -1);
  return ["/", ...parts.map((_, at) => `/${parts.slice(0, at + 1).join("/")}`)];
}

export class Branches {
  readonly open = new Set<string>(["/"]);
  private readonly branches = new Map<string, Branch>();
  private readonly problems = new Map<string, string>();
  /** No branch has the root's row. */
  private root: ZnodeRow = { name: "", kind: "persistent", bytes: 0, children: 0, version: 0 };

  get(path: string): Branch | undefined {
    return this.branches.get(path);
  }

  /** Replaces what was loaded of the branch with this page, which may begin in the middle. */
  begin(page: ChildrenAnswer, isCut = false): void {
    this.put(page, page.children, page.next, isCut);
  }

  /** Appends the page after the last row. */
  extend(page: ChildrenAnswer): void {
    const before = this.branches.get(page.path);
    if (before !== undefined) this.put(page, [...before.rows, ...page.children], page.next, before.isCut);
  }

  /**
   * Merges a reloaded part of a branch. The rows in its range are replaced, and the others stay. Returns the paths
   * whose data has changed.
   */
  refresh(start: Start, page: ChildrenAnswer): readonly string[] {
    const { path, children, next } = page;
    const before = this.branches.get(path);
    if (before === undefined) return [];
    const fresh = new Map(children.map((row) => [row.name, row]));
    const from = "after" in start ? before.rows.findIndex(({ name }) => name === start.after) + 1 : 0;
    const end = before.rows.findLastIndex(({ name }) => fresh.has(name));
    const head = before.rows.slice(0, from).filter(({ name }) => !fresh.has(name));
    const rest = next === undefined || end < from ? [] : before.rows.slice(end + 1);
    this.put(page, [...head, ...children, ...rest], rest.length === 0 ? next : before.next, before.isCut);
    return before.rows
      .filter(({ name, version }) => (fresh.get(name)?.version ?? version) !== version)
      .map(({ name }) => join(path, name));
  }

  private put({ path, parent }: ChildrenAnswer, rows: Branch["rows"], next: Branch["next"], isCut: boolean): void {
    if (path === "/") this.root = parent;
    this.problems.delete(path);
    this.branches.set(path, { rows, total: parent.children, next, isCut });
  }

  fail(path: string, text: string): void {
    this.branches.delete(path);
    this.problems.set(path, text);
  }

  /** Forgets what was loaded below a znode, since nothing keeps it current any more. */
  close(path: string): void {
    const prefix = join(path, "");
    for (const known of Array.from(this.open)) {
      if (known !== path && !known.startsWith(prefix)) continue;
      this.open.delete(known);
      this.branches.delete(known);
      this.problems.delete(known);
    }
  }

  /** The root, and the open branches that have a part in these lines. */
  inView(lines: readonly Line[]): readonly string[] {
    const paths = lines.flatMap(({ kind, path }) => (kind === "znode" ? [parentOf(path), path] : [path]));
    return [...new Set(["/", ...paths.filter((path) => this.open.has(path))])];
  }

  /** The part of a loaded branch that these lines show. */
  windowOf(path: string, lines: readonly Line[]): { readonly start: Start; readonly rows: number } {
    const { rows = [], isCut = false } = this.branches.get(path) ?? {};
    const shown = lines.filter((line) => line.kind === "znode" && line.path !== "/" && parentOf(line.path) === path);
    const first = nameOf(shown[0]?.path ?? "");
    const above = rows[rows.findIndex(({ name }) => name === first) - 1];
    const start = above === undefined ? { from: isCut ? (rows[0]?.name ?? "") : "" } : { after: above.name };
    return { start, rows: shown.length };
  }

  /** The rows in display order, from the root down. */
  lines(): readonly Line[] {
    const isOpen = this.open.has("/");
    const lines: Line[] = [{ kind: "znode", path: "/", depth: 0, row: this.root, isOpen }];
    if (isOpen) this.add(lines, "/", 1);
    return lines;
  }

  private add(lines: Line[], path: string, depth: number): void {
    const problem = this.problems.get(path);
    if (problem !== undefined) lines.push({ kind: "note", path, depth, text: problem });
    const branch = this.branches.get(path);
    if (branch === undefined) return;
    if (branch.isCut) lines.push({ kind: "before", path, depth });
    for (const row of branch.rows) {
      const child = join(path, row.name);
      const isOpen = this.open.has(child);
      lines.push({ kind: "znode", path: child, depth, row, isOpen });
      if (isOpen) this.add(lines, child, depth + 1);
    }
    if (branch.next !== undefined)
      lines.push({ kind: "more", path, depth, shown: branch.rows.length, total: branch.total });
  }
}
