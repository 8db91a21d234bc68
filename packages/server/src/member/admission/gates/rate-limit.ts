/**
 * Holds clients to the rates of their address, identity and chroot. Clients that share a rate take turns.
 * **Invariant**: no request waits here for longer than its session's timeout.
 */

import type { Timer } from "../../../runtime-interfaces.ts";
import type { Client } from "../../clients/client.ts";
import { type ClientLimits, isUnmetered } from "../../clients/client-limits.ts";
import type { Request } from "../../clients/inbox.ts";
import { reportRefusal } from "../../clients/limit-errors.ts";
import { WaitList, type Wakeups } from "../../clients/wakeups.ts";
import type { MemberContext } from "../../context.ts";
import type { Gate, Verdict } from "../gate.ts";

/** How often waiting requests are checked, in milliseconds. */
const RETRY_MS = 10;

export class RateLimitGate implements Gate {
  readonly waitList: WaitList;
  readonly isPacing = true;
  private timer: Timer | undefined;

  constructor(
    private readonly base: MemberContext,
    wakeups: Wakeups,
    private readonly limits: ClientLimits,
  ) {
    this.waitList = new WaitList(wakeups);
  }

  check(client: Client, request: Request): Verdict {
    const meter = this.limits.classify(client, request);
    if (meter.refusal !== undefined) return { close: meter.refusal };
    if (client.session === undefined || isUnmetered(request.opcode)) return "pass";
    const { nowMs } = this.base.turn;
    let isContended = false;
    for (const allowance of meter.allowances) {
      const rate = allowance.exhausted(nowMs);
      isContended ||= nowMs < allowance.contendedUntilMs;
      if (rate === undefined) continue;
      allowance.contendedUntilMs = nowMs + 2 * RETRY_MS;
      if (request.isQueued && !request.hasWaited) meter.report(allowance, rate);
      // mutation: backlog-closes
      if (request.isQueued && nowMs - request.arrivedMs > client.session.timeoutMs) {
        reportRefusal(this.base, client, "backlog", { requests: client.inbox.length });
        return { close: "its requests wait for its rate limit longer than its session's timeout" };
      }
      this.timer ??= this.base.runtime.after(RETRY_MS, this.retry);
      return "wait";
    }
    return isContended && !request.hasWaited ? "yield" : "pass";
  }

  private readonly retry = () => {
    this.timer = undefined;
    this.waitList.wakeAll();
  };
}
