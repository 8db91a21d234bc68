/** The znodes that a change reads, for a prefetch. */
import type { Transaction } from "../writes/transaction.ts";
import type { Wanted } from "./prefetch.ts";

export function wantedByTransaction({ change }: Transaction): readonly Wanted[] {
  if (change.type === "closeSession") return change.paths.flatMap(withParent);
  return (change.type === "multi" ? change.operations : [change]).flatMap((one) => {
    if (one.type === "create" || one.type === "delete") return withParent(one.path);
    return "path" in one ? [{ path: one.path }] : [];
  });
}

/**
 * A create or a delete changes the parent too. The cache may hold the child, or a placeholder for it, without the
 * parent.
 */
export function withParent(path: string): readonly Wanted[] {
  // mutation: prefetch-parent
  return [{ path: path.slice(0, Math.max(1, path.lastIndexOf("/"))) }, { path }];
}
