/**
 * A single core. The test plays its peers and its disk: the core hears what the test says,
 * and its writes become durable when the test says so.
 */

import { encodeEpochStart, GENESIS_ROW, markedAt, rowOf } from "../src/epoch-table.ts";
import {
  type Configuration,
  Core,
  DEFAULT_LIMITS,
  type Entry,
  type EpochRow,
  type Fatal,
  GENESIS,
  type Limits,
  type LogReadRequest,
  type MemberSpec,
  type Message,
  type Position,
  type Promises,
  type Send,
  type StoreOperation,
  type Timeouts,
  timeoutsOf,
  type Zxid,
} from "../src/index.ts";
import {
  type AckEpoch,
  type Append,
  type AppendAck,
  ENTRY,
  type Heartbeat,
  type Join,
  type NewEpoch,
  type Notify,
} from "../src/types.ts";
import { chainOf, ensembleOf } from "./cluster.ts";

export interface LoneOptions {
  readonly sid: number;
  readonly members?: readonly MemberSpec[];
  /** The log at the start. All of it is durable. */
  readonly log?: readonly Entry[];
  /** The last index that the state has applied at the start. */
  readonly applied?: number;
  readonly commitHint?: number;
  readonly promises?: Partial<Promises>;
  readonly limits?: Partial<Limits>;
  readonly timeouts?: Timeouts;
  readonly priority?: number;
  readonly jitterSeed?: number;
  readonly vouched?: boolean;
  readonly autocreate?: boolean;
  readonly awaitsMembers?: boolean;
  readonly guests?: boolean;
  readonly replacesDisks?: boolean;
  /** The peers that have a connection from the start. By default all have one. */
  readonly links?: readonly number[];
}

export const TIMEOUTS = timeoutsOf(2000, 10, 5);
const BOOT_ID = 77;
/** In an acknowledgement: the disk with which its sender bootstrapped the ensemble. {@link Lone.hear} fills it in. */
const ITS_OWN = 1;

function diskOf(sid: number): number {
  return sid * 100 + 1;
}

export class Lone {
  forked: number | undefined;
  now = 1000;
  readonly core: Core;
  readonly sid: number;
  /** Messages sent since the last call of {@link taken}. */
  sent: Send[] = [];
  stores: StoreOperation[] = [];
  readonly reads: { readonly cookie: number; readonly index: number }[] = [];
  readonly failedReads: number[] = [];
  readonly logReads: LogReadRequest[] = [];
  readonly snapshots: number[] = [];
  readonly snapshotsCancelled: number[] = [];
  /** How many times the core has reported that there is capacity again. */
  capacityEffects = 0;
  deliveredTo = 0;
  fatal: Fatal | undefined;
  private readonly timeouts: Timeouts;
  private readonly peers: readonly number[];

  constructor(options: LoneOptions) {
    const { sid, members = ensembleOf(3), log = [], applied = 0, timeouts = TIMEOUTS } = options;
    this.sid = sid;
    this.timeouts = timeouts;
    const voters = members.filter((member) => member.role === "participant" && member.sid !== sid);
    this.peers = voters.map((member) => member.sid);
    const last = log.at(-1) ?? GENESIS;
    const configuration: Configuration = { version: { epoch: 0, counter: 0 }, members };
    this.core = new Core(
      {
        sid,
        configuration,
        guests: options.guests,
        replacesDisks: options.replacesDisks,
        timeouts,
        limits: { ...DEFAULT_LIMITS, ...options.limits },
        priority: options.priority ?? 0,
        configHash: 1,
        chainOf,
      },
      {
        promises: {
          acceptedEpoch: last.epoch,
          acceptedLeader: rowsOf(log).at(-1)?.leader ?? 0,
          nonce: diskOf(sid),
          founders: members.map((member) => ({ sid: member.sid, nonce: diskOf(member.sid) })),
          belongs: true,
          ...options.promises,
        },
        bootId: BOOT_ID,
        jitterSeed: options.jitterSeed ?? 1,
        firstIndex: 1,
        last,
        applied: log[applied - 1] ?? GENESIS,
        commitHint: options.commitHint,
        epochs: rowsOf(log),
        vouched: options.vouched ?? false,
        autocreate: options.autocreate,
        awaitsMembers: options.awaitsMembers,
      },
      this.now,
    );
    for (const peer of options.links ?? members.map((member) => member.sid)) {
      if (peer !== sid) this.core.linkUp(this.now, peer);
    }
    this.flush();
  }

  /** Collects everything that the core has produced. */
  flush(): void {
    for (;;) {
      const effects = this.core.takeEffects();
      if (effects === undefined) return;
      this.sent.push(...effects.sends);
      this.stores.push(...effects.stores);
      this.reads.push(...effects.reads);
      this.failedReads.push(...effects.failedReads);
      this.logReads.push(...effects.logReads);
      this.snapshots.push(...effects.snapshots);
      this.snapshotsCancelled.push(...effects.snapshotsCancelled);
      if (effects.room) this.capacityEffects++;
      this.forked = effects.forked ?? this.forked;
      this.fatal = effects.fatal ?? this.fatal;
      this.deliveredTo = Math.max(this.deliveredTo, effects.deliverTo);
    }
  }

  /** Delivers one message in a turn of its own. */
  hear(from: number, message: Message): void {
    const isFounder = message.type === "ackEpoch" && message.disk === ITS_OWN;
    this.core.receive(this.now, from, isFounder ? { ...message, disk: diskOf(from) } : message);
    this.flush();
  }

  /** Reports everything handed to the disk so far as durable. */
  persist(): void {
    const last = this.stores.at(-1);
    if (last === undefined) return;
    this.core.stored(this.now, last.sequence);
    this.flush();
  }

  apply(index: number = this.deliveredTo): void {
    this.core.applied(this.now, index);
    this.flush();
  }

  /** Moves the clock, and calls `tick` whenever something is due. */
  wait(ms: number): void {
    const end = this.now + ms;
    while (this.core.nextWakeup <= end) {
      this.now = Math.max(this.now, this.core.nextWakeup);
      this.core.tick(this.now);
      this.flush();
    }
    this.now = end;
  }

  /** The messages of one type that were sent since the last call. All others are forgotten, too. */
  taken<T extends Message["type"]>(type: T): { to: number; message: Extract<Message, { type: T }> }[] {
    const { sent } = this;
    this.sent = [];
    return sent.filter((send) => send.message.type === type) as ReturnType<typeof this.taken<T>>;
  }

  // ── Peers, played by the test ──────────────────────────────────────────────────────────────────────────────

  /** Makes this core follow `leader`, which leads an established epoch. */
  find(leader: number, epoch = 1): void {
    this.hear(leader, leading(leader, epoch));
  }

  /** Makes this core follow `leader` in `epoch`, with its promise durable. */
  led(leader: number, epoch: number, last: Position, established = true): void {
    this.find(leader, epoch);
    this.hear(leader, newEpoch(epoch, last, established));
    this.persist();
  }

  /**
   * Makes this core win an election by everybody's votes, and claim the next epoch with joins from `joining`. The claim
   * is durable.
   */
  claim(joining: readonly number[]): void {
    const own = this.taken("notify").at(-1)?.message;
    if (own === undefined) throw new Error("has said nothing of its vote");
    for (const from of this.peers) this.hear(from, own);
    for (const from of joining) this.hear(from, join());
    this.persist();
  }

  /** Makes this core lead an established epoch in which `followers` have acknowledged everything. */
  lead(followers: readonly number[]): number {
    this.claim(followers);
    const { acceptedEpoch } = this.core.promises;
    for (const from of followers) this.hear(from, ackEpoch(acceptedEpoch));
    this.persist();
    for (const from of followers) this.hear(from, ack(acceptedEpoch, this.core.last.index, this.now));
    this.apply();
    this.sent = [];
    return acceptedEpoch;
  }

  get heartbeatMs(): number {
    return this.timeouts.heartbeatMs;
  }

  get electionMs(): number {
    return this.timeouts.electionMs;
  }
}

/** A log of several epochs. Each has its start, followed by `writes` transactions. */
export function history(...epochs: readonly { epoch: number; leader: number; writes: number }[]): Entry[] {
  const log: Entry[] = [];
  for (const { epoch, leader, writes } of epochs) {
    for (let counter = 0; counter <= writes; counter++) {
      const start = counter === 0;
      const bare = {
        index: log.length + 1,
        epoch,
        counter,
        kind: start ? ENTRY.epochStart : ENTRY.transaction,
        payload: start ? encodeEpochStart(leader) : new TextEncoder().encode(`${epoch}/${counter}`),
      };
      log.push({ ...bare, chain: chainOf(log.at(-1)?.chain ?? 0, bare) });
    }
  }
  return log;
}

export function rowsOf(log: readonly Entry[]): EpochRow[] {
  const rows = [GENESIS_ROW, ...log.filter(({ kind }) => kind === ENTRY.epochStart).map(rowOf)];
  return log.filter(({ counter }) => counter === 1).reduce(markedAt, rows);
}

export function positionOf({ index, epoch, counter, chain }: Position): Position {
  return { index, epoch, counter, chain };
}

/** The notification of a server that looks for a leader and votes for `sid`. */
export function looking(sid: number, round: number, zxid: Zxid = { epoch: 0, counter: 0 }): Notify {
  const vote = { ...zxid, priority: 0, sid };
  return { type: "notify", state: "looking", round, vote, acceptedEpoch: 0, leader: 0, established: false };
}

export function leading(sid: number, epoch = 1, established = true): Notify {
  const vote = { epoch, counter: 0, priority: 0, sid };
  return { type: "notify", state: "leading", round: 0, vote, acceptedEpoch: epoch, leader: sid, established };
}

export function join(acceptedEpoch = 0, acceptedLeader = 0, last: Position = GENESIS): Join {
  return { type: "join", acceptedEpoch, acceptedLeader, last: positionOf(last) };
}

export function newEpoch(epoch: number, last: Position = GENESIS, established = true, leaderBoot = 5): NewEpoch {
  return { type: "newEpoch", epoch, leaderBoot, last: positionOf(last), established };
}

export function ackEpoch(epoch: number, log: readonly Entry[] = [], leaderBoot = BOOT_ID, commit = 0): AckEpoch {
  return {
    type: "ackEpoch",
    epoch,
    leaderBoot,
    last: positionOf(log.at(-1) ?? GENESIS),
    commit,
    epochs: rowsOf(log),
    disk: ITS_OWN,
  };
}

export function append(epoch: number, prev: Position, entries: readonly Entry[], commit = 0): Append {
  return { type: "append", epoch, prev: positionOf(prev), entries, commit, sentAt: 1 };
}

export function heartbeat(epoch: number, commit = 0, more: Partial<Heartbeat> = {}): Heartbeat {
  return {
    type: "heartbeat",
    epoch,
    commit,
    established: true,
    sentAt: 1,
    readSeq: 0,
    digestIndex: 0,
    digest: 0,
    levels: [],
    ...more,
  };
}

export function ack(epoch: number, durable: number, sentAt = 1, more: Partial<AppendAck> = {}): AppendAck {
  return { type: "appendAck", epoch, durable, applied: 0, sentAt, readSeq: 0, reject: undefined, ...more };
}
