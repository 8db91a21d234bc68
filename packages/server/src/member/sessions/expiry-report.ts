/** Reports an expired session: the leader does so for a global one, and its own server for a local one. */
import { sessionText } from "../../java-text.ts";
import type { MemberContext } from "../context.ts";

export function reportExpiry(
  { stats, logger }: Pick<MemberContext, "stats" | "logger">,
  { id, timeoutMs }: { readonly id: bigint; readonly timeoutMs: number },
): void {
  stats.metrics.stale_sessions_expired++;
  logger.info({ code: "SESSION_EXPIRED", session: sessionText(id), timeoutMs }, "session expired");
}
