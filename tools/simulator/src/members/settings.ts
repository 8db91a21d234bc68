/** The options of each server in a run of tier 2. */
import { DEFAULT_OPTIONS, type ServerOptions } from "@rookery/server/internal";
import { overloadOptionsOf } from "./overload.ts";
import type { WorldView } from "./world-view.ts";

type Host = Pick<WorldView, "fleet" | "plan">;

/** How many ticks a state may be behind. */
export const SYNC_LIMIT = 5;

export class Settings {
  readonly options: Map<number, ServerOptions> = new Map();

  constructor(private readonly world: Host) {}

  optionsOf(sid: number): ServerOptions {
    let options = this.options.get(sid);
    if (options !== undefined) return options;
    const { voters, observers } = this.world.plan;
    const sids = Array.from({ length: voters + observers }, (_, at) => at + 1);
    // The lines of a server that is to be added name the others and itself.
    if (sid > sids.length) sids.push(sid);
    options = this.optionsWith(sid, sids);
    if (this.world.plan.isStandalone === true) options = { ...options, ensemble: undefined };
    this.options.set(sid, options);
    return options;
  }

  /** Gives a server these lines, from its next start on. */
  setLines(sid: number, sids: readonly number[]): void {
    this.options.set(sid, this.optionsWith(sid, sids));
  }

  /** The options of a server whose lines name these servers. */
  private optionsWith(sid: number, sids: readonly number[]): ServerOptions {
    const { world } = this;
    const { voters, observers, joiners, tickMs, electionMs, replaces, hasLocalSessions = false } = world.plan;
    const members = sids.map((each) => ({
      sid: each,
      role: each > voters && each <= voters + observers ? ("observer" as const) : ("participant" as const),
      host: `sim${each}`,
      peerPort: 2888,
      electionPort: 3888,
      clientHost: undefined,
      clientPort: undefined,
      weight: 1,
      group: 0,
    }));
    return {
      ...DEFAULT_OPTIONS,
      replaceDisks: replaces === true,
      ...overloadOptionsOf(world.plan, sid),
      ...world.fleet?.optionsOf(sid),
      // Only znodes that are not cached are prefetched.
      ...(world.plan.prefetchUs === undefined ? {} : { cacheBytesMax: 1 }),
      tickTimeMs: tickMs,
      containerCheckIntervalMs: 5000,
      globalOutstandingLimit: world.plan.outstandingLimit,
      reconfigEnabled: joiners !== undefined,
      skipAcl: joiners !== undefined,
      ensemble: {
        sid,
        members,
        initLimit: 10,
        syncLimit: SYNC_LIMIT,
        electionTimeoutMs: electionMs,
        listenOnAllIps: false,
        readOnly: false,
        localSessions: hasLocalSessions,
        localSessionsUpgrading: hasLocalSessions,
        leaderServes: true,
        vouched: false,
        // As the manual asks of an ensemble that may outgrow its lines.
        autocreate: joiners === undefined,
      },
    };
  }
}
