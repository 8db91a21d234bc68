/**
 * An observer's synchronisation, from the leader's first answer until it is up to date. **Invariant**: nothing that it
 * receives is used before UPTODATE. A leader without a quorum sends its log, too, and the end of that log may still be
 * truncated.
 */

import { OpCode } from "@rookery/protocol/client";
import { STAT } from "@rookery/tree/internal";
import type { ZkTransaction } from "@rookery/zookeeper-files";
import { type Finishing, isGap, type Journal } from "@rookery/zookeeper-files/internal";
import { hex, refusal, TakeoverError } from "../takeover-error.ts";
import { CONFIG, effectiveText, idsIn, versionIn } from "./config-text.ts";
import { ack, PACKET, type Packet, ping, transactionIn } from "./packets.ts";
import { reconfigIn } from "./requests.ts";

/**
 * The server id under which the member sees the whole ZooKeeper ensemble. ZooKeeper forbids this id for its own servers
 * if TTL znodes are enabled.
 */
export const ZOOKEEPER = 255;
/**
 * How many bytes of transactions may wait for the member. The leader's own queue has no bound, so an observer
 * disconnects instead.
 */
export const BACKLOG_BYTES_MAX = 256 << 20;
/** The memory of a queued transaction, in addition to its body. */
const OVERHEAD_BYTES = 256;

/** What the observer has already. */
export interface ObserverPosition {
  /** The zxid of the last transaction. */
  readonly zxid: bigint;
  /** The text of `/zookeeper/config`. */
  readonly config: string;
}

/** The leader's full state, which is exact once it is finished with `how`. */
export interface SentState {
  readonly journal: Journal;
  readonly how: Finishing;
}

/** The result of the synchronisation: the full state, or the transactions that the observer lacked. */
export type SyncResult = ObserverPosition & (SentState | { readonly missed: readonly ZkTransaction[] });

export interface Joiner {
  readonly id: number;
  /** The leader's epoch. */
  readonly epoch: number;
  /** `reconfigEnabled`. */
  readonly isDynamic: boolean;
  readonly held: ObserverPosition | undefined;
  readonly backlogBytesMax: number;
  send(packet: Buffer): void;
}

export class Synchronizer {
  readonly #joiner: Joiner;
  #zxid: bigint;
  #config: string;
  #reported = "";
  #journal: Journal | undefined;
  readonly #missed: ZkTransaction[] = [];
  #bytes = 0;
  /** An observer is sent each proposal together with its commit. */
  #proposed: ZkTransaction | undefined;

  constructor(joiner: Joiner) {
    this.#joiner = joiner;
    this.#zxid = joiner.held?.zxid ?? 0n;
    this.#config = joiner.held?.config ?? "";
  }

  /** The state that has followed a SNAP. It may hold parts of the transactions that come next. */
  onState(journal: Journal, zxid: bigint): void {
    this.#journal = journal;
    this.#zxid = zxid;
    this.#config = journal.savedConfig;
  }

  /**
   * Handles any packet but SNAP. Returns the result once the observer is up to date.
   * @throws {@link TakeoverError} `STALE` if the full state is needed, and `REFUSED` if a server has the observer's id.
   */
  onPacket(packet: Packet): SyncResult | undefined {
    const { send, id, held } = this.#joiner;
    switch (packet.type) {
      case PACKET.diff:
        // A leader without any transactions sends a DIFF even to an observer that has no state.
        if (held === undefined) throw new Error("the leader has not begun yet");
        return undefined;
      case PACKET.trunc:
        throw new TakeoverError("STALE", `the leader's log ends at ${hex(packet.zxid)}, before the observer's`);
      case PACKET.proposal:
        this.#proposed = transactionIn(packet);
        return undefined;
      case PACKET.commit:
        if (this.#proposed?.zxid !== packet.zxid) throw new Error(`the leader commits ${hex(packet.zxid)} unproposed`);
        this.#take(this.#proposed);
        return undefined;
      case PACKET.inform:
      case PACKET.informAndActivate:
        this.#take(transactionIn(packet));
        return undefined;
      case PACKET.ping:
        // The leader takes the next packet for the answer to NEWLEADER, whatever it is.
        if (this.#reported !== "") send(ping(packet.zxid));
        return undefined;
      case PACKET.newLeader:
        this.#reported = packet.data.toString();
        refuseTaken(id, idsIn(this.#reported));
        send(ack(packet.zxid));
        return undefined;
      case PACKET.upToDate:
        return this.#end();
      default:
        throw new Error(`the leader sends a packet of type ${packet.type} to an observer that joins`);
    }
  }

  #take(transaction: ZkTransaction): void {
    if (!isNewTransaction(this.#zxid, transaction)) return;
    this.#zxid = transaction.zxid;
    if (transaction.type === OpCode.reconfig) this.#config = configBehind(transaction);
    if (this.#journal !== undefined) {
      this.#journal.apply(transaction);
      return;
    }
    this.#missed.push(transaction);
    this.#bytes += queuedBytesOf(transaction);
    if (this.#bytes > this.#joiner.backlogBytesMax) throw new TakeoverError("STALE", "the observer lacks too much");
  }

  #end(): SyncResult {
    const journal = this.#journal;
    const zxid = this.#zxid;
    const config = effectiveText(this.#config, this.#reported, { ...this.#joiner, zxid });
    if (journal === undefined) {
      if (config !== this.#config) throw new TakeoverError("STALE", "the leader has other server lines than before");
      return { zxid, config, missed: this.#missed };
    }
    const isRewritten = config !== this.#config;
    const visit: Finishing["visit"] = (path, node) => {
      if (!isRewritten || path !== CONFIG) return;
      node.data = Buffer.from(config);
      node.stored.writeBigInt64BE(versionIn(config), STAT.mzxid);
      node.stored.writeInt32BE(-1, STAT.version);
    };
    // A leader reports the start of its epoch to clients, which may then connect here with that zxid.
    const start = BigInt(this.#joiner.epoch) << 32n;
    journal.zxid = zxid > start ? zxid : start;
    return { zxid, config, journal, how: { countsQuotas: true, visit } };
  }
}

/** False for a transaction that has come before. @throws {@link TakeoverError} `STALE` if some are missing. */
export function isNewTransaction(last: bigint, { zxid }: ZkTransaction): boolean {
  if (zxid <= last) return false;
  if (isGap(last, zxid)) throw new TakeoverError("STALE", `the leader sends ${hex(zxid)} behind ${hex(last)}`);
  return true;
}

export function queuedBytesOf({ body }: ZkTransaction): number {
  return body.length + OVERHEAD_BYTES;
}

export function configBehind(reconfig: ZkTransaction): string {
  return Buffer.from(reconfigIn(reconfig).data ?? []).toString();
}

/**
 * Refuses an observer id that a server has. A leader counts any learner with a voter's id when it checks its quorum.
 * With an observer under that id, it would keep leading and commit nothing. The last byte of an id is also the first of
 * that server's session ids.
 */
export function refuseTaken(id: number, servers: readonly number[]): void {
  const taken = servers.find((server) => server % 256 === id);
  if (taken !== undefined)
    throw refusal(`The id ${id} is that of ZooKeeper's server.${taken}. Give the observer one that no server has.`);
}
