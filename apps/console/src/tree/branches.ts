/**
 * The loaded part of the tree: pages of children below each opened znode, and the rows that they make. It holds only
 * what was viewed, never the whole tree.
 */
import type { ChildrenAnswer, ZnodeRow } from "@rookery/admin/internal/console";

export interface Branch {
  readonly rows: readonly ZnodeRow[];
  readonly total: number;
  readonly cversion: number;
  /** The name after which the next page begins; undefined when all children are loaded. */
  readonly next: string | undefined;
  /** The first row is not the first child, because the user jumped to a name in the middle. */
  readonly isCut: boolean;
}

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

  get(path: string): Branch | undefined {
    return this.branches.get(path);
  }

  /** Replaces what was loaded of the branch with this page, which may begin in the middle. */
  begin({ path, total, cversion, children, next }: ChildrenAnswer, isCut = false): void {
    this.problems.delete(path);
    this.branches.set(path, { rows: children, total, cversion, next, isCut });
  }

  /** Appends the page after the last row. */
  extend({ path, total, cversion, children, next }: ChildrenAnswer): void {
    const before = this.branches.get(path);
    if (before === undefined) return;
    const rows = [...before.rows, ...children];
    this.branches.set(path, { rows, total, cversion, next, isCut: before.isCut });
  }

  /**
   * Merges a reloaded part of a branch, which begins after the row `after`, or at the first row. The rows in its range
   * are replaced; later rows stay.
   */
  refresh(after: string | undefined, { path, total, cversion, children, next }: ChildrenAnswer): void {
    const before = this.branches.get(path);
    if (before === undefined) return;
    const from = after === undefined ? 0 : before.rows.findIndex(({ name }) => name === after) + 1;
    const names = new Set(children.map(({ name }) => name));
    const end = before.rows.findLastIndex(({ name }) => names.has(name));
    const rest = next === undefined || end < from ? [] : before.rows.slice(end + 1);
    const rows = [...before.rows.slice(0, from), ...children, ...rest];
    this.branches.set(path, {
      rows,
      total,
      cversion,
      next: rest.length === 0 ? next : before.next,
      isCut: before.isCut,
    });
  }

  fail(path: string, text: string): void {
    this.branches.delete(path);
    this.problems.set(path, text);
  }

  /** Updates a row's fields. */
  update(path: string, change: Partial<ZnodeRow>): void {
    const branch = this.branches.get(parentOf(path));
    const at = branch?.rows.findIndex(({ name }) => name === nameOf(path)) ?? -1;
    if (branch === undefined || at < 0) return;
    const rows = branch.rows.slice();
    rows[at] = { ...(rows[at] as ZnodeRow), ...change };
    this.branches.set(parentOf(path), { ...branch, rows });
  }

  /** Removes a deleted znode and its loaded descendants. */
  remove(path: string): void {
    const parent = this.branches.get(parentOf(path));
    if (parent !== undefined) {
      const rows = parent.rows.filter(({ name }) => name !== nameOf(path));
      this.branches.set(parentOf(path), { ...parent, rows, total: Math.max(0, parent.total - 1) });
    }
    for (const known of Array.from(this.branches.keys())) {
      if (known === path || known.startsWith(`${path}/`)) this.branches.delete(known);
    }
    this.open.delete(path);
  }

  /** The rows in display order, from the root down. */
  lines(): readonly Line[] {
    const lines: Line[] = [];
    this.add(lines, "/", 0);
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
