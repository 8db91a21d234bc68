/** Members that became required in a release. Code from before it leaves them out, and later code relies on them. */
import type { AdminServer } from "@rookery/admin";
import type { Handler, ItemContext, Queue } from "@rookery/recipes";
import type { AdminPort } from "@rookery/server";
import type { AclList } from "@rookery/tree";

export function before(
  handler: Handler<string>,
  { path, signal, token }: ItemContext,
  admin: AdminServer,
  port: Omit<AdminPort, "finishUpgrade">,
): AclList {
  const context: ItemContext = { path, signal, token };
  handler("item", context);
  admin.attach(port);
  return { id: 1, bytes: new Uint8Array(), entries: [], world: 31, uses: 0, dirty: false };
}

export function after(queue: Queue<string>, port: AdminPort, acl: AclList): [number, boolean, string | undefined] {
  const log = (_: { readonly attempt: number }) => "retry" as const;
  const handler: Handler<string> = (_, { attempt }: ItemContext): number => attempt + 1;
  void queue.consume(handler);
  void queue.consume((_, context) => log(context), { onFailure: (_, context) => log(context) });
  return [acl.held, acl.committing && acl.unrecorded, port.finishUpgrade()];
}
