/** The address from which a request comes, for the commands and the console alike. */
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

/** Whether a proxy has relayed the request, and {@link callerAddress} is that of the proxy. */
export function isRelayed({ req }: Context<AdminEnv>, { behindProxy }: Pick<AdminOptions, "behindProxy">): boolean {
  return req.header("x-forwarded-for") === undefined ? req.header("forwarded") !== undefined : behindProxy !== true;
}
