import { type Stream, stream } from "@rookery/stage";
import { Violation } from "../violation.ts";
import type { SimulatedClient } from "./client.ts";
import { hex } from "./model.ts";
import type { MembersPlan, OverloadPlan } from "./plan.ts";
import { TIGHT_WATCH_BYTES, Watcher, type WatcherHost } from "./watcher.ts";

export interface OverloadHost extends WatcherHost {
  readonly now: number;
  readonly clients: readonly SimulatedClient[];
  addClient(): SimulatedClient;
}

/** How often a flood is topped up, in microseconds, and the chance that it loses its connection instead. */
const TOP_UP_US = 5000;
const SEVERING = 0.02;

/** The servers with an even id cannot restore the watcher's watches. */
export function overloadOptionsOf({ overload }: MembersPlan, sid: number): { readonly watchBytesMax?: number } {
  return overload !== undefined && sid % 2 === 0 ? { watchBytesMax: TIGHT_WATCH_BYTES } : {};
}

export class Overload {
  private readonly chance: Stream;
  private readonly watcher: Watcher;
  private floods: SimulatedClient[] = [];
  /** A flood that keeps its connection. One that reconnects waits for the reserved share itself, and so pauses. */
  private steady: SimulatedClient | undefined;

  constructor(
    private readonly host: OverloadHost,
    private readonly plan: MembersPlan,
    private readonly overload: OverloadPlan,
  ) {
    this.chance = stream(plan.seed, "overload");
    this.watcher = new Watcher(host, stream(plan.seed, "watcher"), plan.sessionTicks * plan.tickMs);
  }

  start(): void {
    this.floods = Array.from({ length: this.overload.floods + 1 }, () => this.host.addClient());
    for (const flood of this.floods) flood.quiet = true;
    this.watcher.start();
    this.topUp();
  }

  /** Must be called when the ensemble is healthy. Calls back when the floods have ended. */
  finish(then: () => void): void {
    const { host, plan } = this;
    // One flood dies with its backlog, and so does an ordinary client.
    const dead = [this.floods.pop(), host.clients.find(({ state }) => state === "connected")];
    const sessions = dead.map((client) => client?.session ?? 0n);
    for (const client of dead) client?.crash(this.chance.happens(0.5));
    this.steady = this.floods[0];
    const newcomer = host.addClient();
    // The server that it has chosen must meet the bound. The client's own timeout may be shorter than a healthy
    // follower's lag.
    newcomer.isPatient = true;
    // A tick for session expiry, half a tick for a follower's report, and the rest for the log.
    const boundMs = (plan.sessionTicks + 2) * plan.tickMs + 1000;
    const beganUs = host.now;
    // Counted from the last send. A backlog excuses its client for three quarters of a timeout and two checks.
    const expiryMs = boundMs + (0.75 * plan.sessionTicks + 0.25) * plan.tickMs;
    let hasSession = false;
    const poll = (): void => {
      const living = sessions.filter((session) => host.model.sessions.has(session));
      hasSession ||= newcomer.session !== 0n;
      if (living.length === 0 && hasSession) {
        this.floods = [];
        this.watcher.stop();
        then();
      } else if (living.length > 0 && host.now >= beganUs + 1000 * expiryMs)
        throw new Violation("expiry", `${living.map(hex).join(" and ")} outlived its last send by ${expiryMs} ms`);
      else if (!hasSession && host.now >= beganUs + 1000 * boundMs)
        throw new Violation("starvation", `client ${newcomer.number} has no session after ${boundMs} ms`);
      else host.after(10_000, poll);
    };
    poll();
  }

  private topUp(): void {
    const { chance, overload } = this;
    for (const flood of this.floods) {
      if (flood.state !== "connected") continue;
      if (chance.happens(SEVERING) && flood !== this.steady) {
        flood.sever(false);
        continue;
      }
      // A lock recipe searches like this for a znode whose create has lost its reply.
      if (flood.outstanding.length === 0) {
        if (chance.happens(0.5)) flood.ask({ type: "sync", path: "/" });
        flood.ask({ type: "getChildren", path: "/", watch: false });
      }
      const path = `/f${flood.number}`;
      for (let left = overload.pipeline - flood.outstanding.length; left > 0; left--) {
        const set = { type: "setData", path, data: `${left}`, version: -1 } as const;
        if (chance.happens(0.1)) flood.ask({ type: "create", path, data: "0", flags: 0 });
        else flood.ask({ type: "multi", operations: Array.from({ length: overload.operations }, () => set) });
      }
    }
    if (this.floods.length > 0) this.host.after(TOP_UP_US, () => this.topUp());
  }
}
