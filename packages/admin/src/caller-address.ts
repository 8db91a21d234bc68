/** The address from which a request comes, for the commands and the console alike. */
import { isLocalCaller } from "@rookery/server/internal";
import type { Context } from "hono";
import type { AdminOptions } from "./options.ts";
import type { AdminEnv } from "./route-context.ts";

export function callerAddress(
  { req, env }: Context<AdminEnv>,
  { behindProxy }: Pick<AdminOptions, "behindProxy">,
): string {
  // Only the last address, which the proxy appends, is trustworthy. The caller may have forged the others.
  const forwarded = behindProxy === true ? req.header("x-forwarded-for")?.split(",").at(-1) : undefined;
  return (forwarded ?? env.incoming.socket.remoteAddress ?? "").trim().replace(/^::ffff:/, "");
}

/**
 * Whether a proxy has relayed the request, so that a loopback address in {@link callerAddress} does not prove a local
 * caller. It is then the proxy's own, or one on the proxy's machine.
 */
export function isRelayed(context: Context<AdminEnv>, { behindProxy }: Pick<AdminOptions, "behindProxy">): boolean {
  const { req } = context;
  if (req.header("x-forwarded-for") === undefined) return req.header("forwarded") !== undefined;
  return behindProxy !== true || !isLocalCaller(callerAddress(context, { behindProxy: false }));
}
