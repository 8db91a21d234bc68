/**
 * An ensemble without sockets or delays: committed entries go straight into the logs of the connected servers. Logs,
 * states, transactions and backups are real. It records what a client would have seen at each point in time.
 */
import { encodeEpochStart } from "@rookery/consensus/internal";
import { chainOf, type LogEntry, type MemoryEngine, openMemoryEngine, TRANSACTION } from "@rookery/storage";
import { EPOCH_START } from "@rookery/storage/internal";
import { type Change, encodeTransaction, KIND, STATE_TABLES } from "@rookery/tree";
import { contentsOfState } from "@rookery/zookeeper-files/internal";
import type { Source } from "../src/directory/back-up.ts";
import type { Clock } from "../src/incarnation.ts";
import { replay } from "../src/replay.ts";
import { takeFull, takeIncremental } from "../src/take.ts";

/** The data of each znode by its path. */
export type Seen = ReadonlyMap<string, string>;

interface Server {
  readonly engine: MemoryEngine;
  /** Whether it is connected to the leader. */
  isConnected: boolean;
}

export class Ensemble {
  readonly servers: readonly Server[];
  readonly #entries: LogEntry[] = [];
  readonly #versions = new Map<string, number>();
  #last: LogEntry | undefined;
  #epoch = 0;
  /** The tree at each point in time, the oldest first. */
  readonly history: { readonly timeMs: number; readonly seen: Seen }[] = [];

  /** @param engines - One for each server, all with the same content. */
  private constructor(engines: readonly MemoryEngine[]) {
    this.servers = engines.map((engine) => ({ engine, isConnected: true }));
  }

  static async found(engines: readonly MemoryEngine[], nowMs: number): Promise<Ensemble> {
    const ensemble = new Ensemble(engines);
    const [first] = engines;
    if (first !== undefined && first.log.last.index > 0) {
      ensemble.#last = { ...first.log.last, kind: EPOCH_START, payload: new Uint8Array(0) };
      ensemble.#epoch = first.meta.acceptedEpoch;
      const seen = await seenIn(first);
      for (const path of seen.keys()) ensemble.#versions.set(path, 0);
      ensemble.history.push({ timeMs: nowMs, seen });
    }
    await ensemble.elect(1);
    return ensemble;
  }

  /** A new leader opens an epoch. */
  async elect(leader: number): Promise<void> {
    this.#epoch++;
    await this.#commit(EPOCH_START, encodeEpochStart(leader));
  }

  async write(path: string, data: string, timeMs: number): Promise<void> {
    const version = this.#versions.get(path);
    this.#versions.set(path, (version ?? -1) + 1);
    const change = changeOf(path, data, version);
    await this.#commit(TRANSACTION, encodeTransaction({ sessionHigh: 0, sessionLow: 0, xid: 0, timeMs, change }));
    const seen = new Map(this.history.at(-1)?.seen);
    this.history.push({ timeMs, seen: seen.set(path, data) });
  }

  seenAt(timeMs: number): Seen {
    return this.history.findLast((entry) => entry.timeMs <= timeMs)?.seen ?? new Map();
  }

  /** What `rookery backup` gets from a server at this moment. */
  sourceAt(server: number, nowMs: number): Source {
    const { engine, isConnected } = this.servers[server] as Server;
    return async (after) => {
      await this.#bringUp(server);
      return after === undefined
        ? takeFull(engine, nowMs, false, isConnected)
        : takeIncremental(engine, after, nowMs, isConnected);
    };
  }

  /** Trims each server's log to this many entries. */
  async trim(entriesKept: number): Promise<void> {
    for (const { engine } of this.servers) await engine.log.trim(engine.state.applied.index - entriesKept);
  }

  /** An entry that only this server has, as after a crash in the middle of a write. Returns its engine. */
  async writeAlone(server: number, path: string, data: string, timeMs: number): Promise<MemoryEngine> {
    const { engine } = this.servers[server] as Server;
    await this.#bringUp(server);
    const { index, epoch, counter, chain } = engine.log.last;
    const change = changeOf(path, data, this.#versions.get(path));
    const payload = encodeTransaction({ sessionHigh: 0, sessionLow: 0, xid: 0, timeMs, change });
    const entry = { index: index + 1, epoch, counter: counter + 1, kind: TRANSACTION, payload };
    await engine.log.append([{ ...entry, chain: chainOf(chain, entry) }], index);
    return engine;
  }

  /**
   * The leader logs writes that nobody else gets, and stops. Returns what `rookery backup` gets from its data
   * directory. Set `isConnected` when it comes back: it then discards them.
   */
  async crashWithTail(server: number, count: number, timeMs: number): Promise<(nowMs: number) => Source> {
    const crashed = this.servers[server] as Server;
    const { engine } = crashed;
    for (let at = 0; at < count; at++) {
      await this.writeAlone(server, `/never-${at}`, "never acknowledged", timeMs);
      crashed.isConnected = false;
    }
    return (nowMs) => async (after) =>
      after === undefined ? takeFull(engine, nowMs, true, false) : takeIncremental(engine, after, nowMs, false);
  }

  async #commit(kind: number, payload: Uint8Array): Promise<void> {
    const { index = 0, chain = 0, epoch = 0, counter = 0 } = this.#last ?? {};
    const entry = {
      index: index + 1,
      epoch: this.#epoch,
      counter: epoch === this.#epoch ? counter + 1 : 0,
      kind,
      payload,
    };
    this.#last = { ...entry, chain: chainOf(chain, entry) };
    this.#entries.push(this.#last);
  }

  async #bringUp(server: number): Promise<void> {
    const { engine, isConnected } = this.servers[server] as Server;
    if (!isConnected) return;
    if (engine.log.last.index > engine.state.applied.index) await engine.log.truncate(engine.state.applied.index);
    const { index } = engine.log.last;
    const first = this.#entries[0]?.index ?? index + 1;
    const missing = this.#entries.slice(index + 1 - first);
    if (missing.length > 0) await engine.log.append(missing, missing.at(-1)?.index ?? index);
    await replay(engine, engine.log.last.index);
  }
}

/** @param version - Undefined if the znode does not exist yet. */
function changeOf(path: string, text: string, version: number | undefined): Change {
  const data = Buffer.from(text);
  if (version !== undefined) return { type: "setData", path, data, version: version + 1 };
  const acl = new Uint8Array(0);
  return { type: "create", path, data, acl, kind: KIND.persistent, ttlMs: 0, parentCversion: 0, withStat: false };
}

export async function seenIn(engine: MemoryEngine): Promise<Seen> {
  const snapshot = engine.state.snapshot();
  const seen = new Map<string, string>();
  for await (const { path, data } of contentsOfState(snapshot).znodes()) {
    if (path !== "/" && !path.startsWith("/zookeeper")) seen.set(path, Buffer.from(data ?? []).toString());
  }
  snapshot.close();
  return seen;
}

export function newDisk(sid: number, clusterId: string): MemoryEngine {
  return openMemoryEngine({ tables: STATE_TABLES, sid, clusterId });
}

/** A clock for restores, which begin a new incarnation and wait for its first second to end. */
export function clockAt(nowMs: number): Clock {
  return { nowMs: () => nowMs, sleep: async () => {} };
}
