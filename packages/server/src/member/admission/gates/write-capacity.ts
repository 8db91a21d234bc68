/**
 * Holds back clients with requests in flight while the log or the state commits have more than they keep up with. The
 * reply to one of those requests wakes the client. A client with nothing in flight always passes.
 */
import type { Configuration } from "@rookery/consensus";
import type { Client } from "../../clients/client.ts";
import type { Connections } from "../../clients/connections.ts";
import type { InFlight } from "../../clients/in-flight-writes.ts";
import type { MemberContext } from "../../context.ts";
import type { Replication } from "../../replication/replication.ts";
import type { Gate, Verdict } from "../gate.ts";

/**
 * A light client has fewer requests in flight than `LIGHT_REQUESTS`, and than one of `LIGHT_SHARES` of
 * `globalOutstandingLimit`. Its last write had at most `LIGHT_BYTES`.
 */
const LIGHT_REQUESTS = 10;
const LIGHT_SHARES = 100;
const LIGHT_BYTES = 4096;

export class WriteCapacityGate implements Gate {
  readonly waitList = undefined;
  readonly isPacing = false;
  /** The configuration whose voters were counted last, and their number. */
  private counted: Configuration | undefined;
  private voters = 1;

  constructor(
    private readonly base: MemberContext,
    private readonly connections: Connections,
    private readonly inFlight: InFlight,
    private readonly replication: Replication,
  ) {}

  check(client: Client): Verdict {
    if (client.waiting.length === 0) return "pass";
    if (this.base.isOverfull || this.connections.heldBytes > this.base.bounds.allHeldBytesMax) return "wait";
    return this.isSaturated && !this.isLight(client) ? "wait" : "pass";
  }

  /**
   * Whether the client has only a few small requests in flight. Holding it back would limit it to one request per round
   * trip.
   */
  private isLight({ waiting }: Client): boolean {
    const { options, bounds } = this.base;
    // Thousands of light clients are a flood, too, and no other bound limits their memory.
    if (this.inFlight.undecided >= bounds.undecidedMax || waiting.length >= LIGHT_REQUESTS) return false;
    // mutation: light-clients
    return waiting.length * LIGHT_SHARES < options.globalOutstandingLimit && waiting.writeBytes <= LIGHT_BYTES;
  }

  /** Whether more requests are in flight than this member allows. */
  private get isSaturated(): boolean {
    const { options, bounds } = this.base;
    return (
      this.inFlight.own.size * this.limitShares >= options.globalOutstandingLimit ||
      2 * this.inFlight.forwardedBytes > bounds.forwardedBytesMax ||
      this.replication.uncommittedBytes > bounds.uncommittedBytesMax
    );
  }

  /**
   * Into how many shares `globalOutstandingLimit` is divided. As in ZooKeeper, that is one less than the current number
   * of voters.
   */
  private get limitShares(): number {
    const newest = this.replication.core.configurations.at(-1);
    if (newest !== this.counted) {
      this.counted = newest;
      this.voters = newest?.members.filter(({ role }) => role === "participant").length ?? 1;
    }
    return Math.max(1, this.voters - 1);
  }
}
