/**
 * A server that observes a running ZooKeeper ensemble, and serves clients through its leader. It has no vote, and its
 * data is disposable: whenever the leader sends its full state, the member stops and a new one begins with that.
 */
import { randomInt } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import type { EnsembleMember, EnsembleOptions, Logger, OwnPeers } from "@rookery/server";
import { addressesOf, RUNTIME } from "@rookery/server/internal";
import type { StorageEngine } from "@rookery/storage";
import { Journal, readSentState, Scratch } from "@rookery/zookeeper-files/internal";
import type { Member } from "../host.ts";
import { formatHostPort, type HostPort, idOf, isEveryAddress } from "../settings.ts";
import { codeOf, hex, messageOf, refusal } from "../takeover-error.ts";
import { serversIn } from "./config-text.ts";
import { Digests } from "./digests.ts";
import { ensembleOf, installState } from "./first-state.ts";
import { type Handshake, openHandshake } from "./handshake.ts";
import {
  BACKLOG_BYTES_MAX,
  type ObserverPosition,
  refuseTaken,
  type SentState,
  Synchronizer,
  type SyncResult,
  ZOOKEEPER,
} from "./joining.ts";
import type { Link } from "./link.ts";
import { ackEpoch, PACKET, SIGNATURE } from "./packets.ts";
import { findLeader, type Leader } from "./search.ts";
import { StartBacklog } from "./start-backlog.ts";
import { CXID_MIN, ZooKeeperPeer } from "./zookeeper-peer.ts";

/** The observer's interface to its host: all of its effects, except its connections to ZooKeeper. */
export interface ObserverHost {
  /** From 1 to 254. No server and no other observer may have it. */
  readonly id: number;
  /** The settings of ZooKeeper's servers. Their `sid` is ignored. */
  readonly ensemble: Omit<EnsembleOptions, "vouched">;
  readonly tickTimeMs: number;
  readonly reconfigEnabled: boolean;
  readonly comparesDigests: boolean;
  /** How many bytes of transactions may wait for the member. Default: 256 MiB. */
  readonly backlogBytesMax?: number;
  /** For the temporary files that hold the leader's state. Default: the system's directory for those. */
  readonly directory?: string;
  readonly logger: Logger;
  /** Opens an empty engine. The previous one is closed. */
  emptyEngine(): Promise<StorageEngine>;
  /** Resolves to an exit code if the member does not start. The engine stays open when the member has ended. */
  startMember(
    engine: StorageEngine,
    ensemble: Readonly<EnsembleOptions>,
    peers: OwnPeers,
  ): Promise<Pick<Member, "ended" | "stop"> | number>;
}

/** An observer that has never joined gives up when one server has rejected it so often. */
const REFUSALS_MAX = 3;
/**
 * A join costs the leader work. So the pause doubles while connections to one leader last less than the longest pause.
 */
const PAUSE_MS = { least: 100, most: 10_000 };
const WARN_EVERY_MS = 30_000;
const WARN_AFTER_MS = 5000;

/**
 * Resolves to an exit code when the signal has come, or when the member has ended by itself.
 * @throws {@link TakeoverError} `REFUSED`; `DIFFERS` if a second copy is not ZooKeeper's either; errors of stores and
 *   of the engine.
 */
export async function observe(host: ObserverHost, signal: AbortSignal): Promise<number> {
  const { id, ensemble, logger } = host;
  if (!Number.isInteger(id) || id < 1 || id >= ZOOKEEPER) throw refusal("The observer's id must be from 1 to 254.");
  refuseTaken(id, ensemble.members.map(idOf));
  const handshake = await openHandshake(ensemble, logger);
  const observer = new Observer(host, handshake);
  const stop = () => observer.end(0);
  signal.addEventListener("abort", stop);
  if (signal.aborted) stop();
  try {
    return await observer.run();
  } finally {
    signal.removeEventListener("abort", stop);
    handshake.close();
  }
}

async function synchronise(link: Link, joining: Synchronizer, scratch: Scratch): Promise<SyncResult> {
  for (;;) {
    const packet = await link.packet();
    if (packet.type !== PACKET.snap) {
      const synced = joining.onPacket(packet);
      if (synced !== undefined) return synced;
      continue;
    }
    const journal = new Journal(scratch);
    await readSentState(journal, link.source);
    joining.onState(journal, packet.zxid);
    const signature = await link.read((input) => input.string(), 4 + SIGNATURE.length);
    if (signature !== SIGNATURE) throw new Error("the leader's state lacks its signature");
  }
}

class Observer {
  readonly #host: ObserverHost;
  readonly #handshake: Handshake;
  /** Aborted at the end, with the exit code or an error as its reason. */
  readonly #over = new AbortController();
  #link: Link | undefined;
  /** Undefined while the full state is needed. */
  #peer: ZooKeeperPeer | undefined;
  /** Resolves when the newest member has started or failed. Its value is the function that stops that member. */
  #life: Promise<() => Promise<void>> = Promise.resolve(async () => {});
  /** The epoch of the last leader that was joined. */
  #epoch = 0;
  #servers: readonly EnsembleMember[];
  #hasDiffered = false;

  constructor(host: ObserverHost, handshake: Handshake) {
    this.#host = host;
    this.#handshake = handshake;
    this.#servers = host.ensemble.members;
  }

  end(outcome: unknown): void {
    this.#over.abort(outcome);
    this.#link?.close();
  }

  async run(): Promise<number> {
    const { signal } = this.#over;
    try {
      for (let pauseMs = 0, epoch = 0; ;) {
        await this.#life;
        await sleep(pauseMs, undefined, { signal });
        const leader = await this.#find();
        const begunMs = performance.now();
        await this.#follow(leader);
        const isInVain = leader.epoch === epoch && performance.now() - begunMs < PAUSE_MS.most;
        pauseMs = isInVain ? Math.min(Math.max(PAUSE_MS.least, 2 * pauseMs), PAUSE_MS.most) : 0;
        epoch = leader.epoch;
      }
    } catch (error) {
      this.end(error);
    }
    await (await this.#life)();
    if (typeof signal.reason === "number") return signal.reason;
    throw signal.reason;
  }

  async #find(): Promise<Leader> {
    const { id, ensemble, tickTimeMs, logger } = this.#host;
    const begunMs = performance.now();
    const servers = this.#servers
      .filter(({ role }) => role === "participant" || this.#host.reconfigEnabled)
      .map((server) => addressesOf(server).map(({ host, peerPort }) => ({ host, port: peerPort })));
    const refusals = new Map<string, number>();
    let problem = "no server listens on its quorum port";
    const warn = () => {
      logger.warn(
        { code: "OBSERVER_NO_LEADER", problem, called: servers.flat().map(formatHostPort) },
        "the observer cannot find ZooKeeper's leader",
      );
      timer = setTimeout(warn, WARN_EVERY_MS);
    };
    let timer = setTimeout(warn, WARN_AFTER_MS);
    const onRejected = (endpoint: HostPort, why: string) => {
      const name = formatHostPort(endpoint);
      problem = `${name}: ${why}`;
      refusals.set(name, (refusals.get(name) ?? 0) + 1);
      if (this.#epoch > 0 || refusals.get(name) !== REFUSALS_MAX) return;
      throw refusal(
        `The server at ${name} rejects the observer: ${why}. See its log. The observer needs that server's sslQuorum, ` +
          "ssl.quorum.* and quorum.auth.*, also those among the flags of its JVM (SERVER_JVMFLAGS).",
      );
    };
    // A deposed leader gives up within syncLimit. One that stays longer leads an ensemble that has started over.
    const accepts = (epoch: number) =>
      epoch >= this.#epoch || performance.now() - begunMs > 2 * ensemble.syncLimit * tickTimeMs;
    const timeoutMs = ensemble.initLimit * tickTimeMs;
    try {
      const search = { id, servers, handshake: this.#handshake, timeoutMs, accepts, onRejected };
      return await findLeader(search, this.#over.signal);
    } finally {
      clearTimeout(timer);
    }
  }

  /** Resolves when the connection has ended. */
  async #follow({ link, epoch }: Leader): Promise<void> {
    const { ensemble, tickTimeMs, logger } = this.#host;
    const leader = formatHostPort(link.endpoint);
    this.#link = link;
    if (epoch < this.#epoch) this.#peer = undefined;
    let peer: ZooKeeperPeer | undefined;
    try {
      this.#over.signal.throwIfAborted();
      peer = await this.#join(link, epoch);
      link.setReadTimeout(ensemble.syncLimit * tickTimeMs);
      for (;;) peer.onPacket(await link.packet());
    } catch (error) {
      const fields = { leader, compared: peer?.digests?.compared };
      // On a full disk, joining again would only have the leader send its state in vain.
      if (this.#over.signal.aborted)
        logger.info({ code: "OBSERVER_LEFT", ...fields }, "the observer is disconnecting from ZooKeeper's leader");
      else if (codeOf(error) === "REFUSED" || codeOf(error) === "ENOSPC") throw error;
      else
        logger.warn(
          { code: "OBSERVER_DISCONNECTED", ...fields, problem: messageOf(error) },
          "the observer lost its connection to ZooKeeper's leader",
        );
      if (codeOf(error) === "STALE") this.#peer = undefined;
    } finally {
      link.close();
      peer?.onLeft();
      this.#learnServers(peer?.held.config ?? "");
    }
  }

  async #join(link: Link, epoch: number): Promise<ZooKeeperPeer> {
    const { id, reconfigEnabled, backlogBytesMax = BACKLOG_BYTES_MAX, logger } = this.#host;
    const before = this.#peer;
    const held = before?.held;
    const joining = new Synchronizer({ id, epoch, isDynamic: reconfigEnabled, held, backlogBytesMax, send: link.send });
    link.send(ackEpoch(held?.zxid ?? 0n));
    const { directory } = this.#host;
    const scratch = new Scratch(directory);
    const synced = await synchronise(link, joining, scratch).catch((error) => {
      scratch[Symbol.dispose]();
      throw error;
    });
    const { zxid, config } = synced;
    const by = "journal" in synced ? "SNAP" : "DIFF";
    logger.info(
      { code: "OBSERVER_JOINED", leader: formatHostPort(link.endpoint), epoch, zxid: hex(zxid), by },
      "the observer has joined ZooKeeper's leader",
    );
    this.#epoch = epoch;
    const peer = "journal" in synced ? this.#startOver(synced, scratch, { zxid, config }) : (before as ZooKeeperPeer);
    if ("missed" in synced) peer.onJoined(epoch, synced.missed, link.send);
    else peer.onJoined(epoch, [], link.send, new StartBacklog(directory, link.source.position));
    return peer;
  }

  /** Replaces the member by one with this state. Meanwhile the leader's packets are still read and answered. */
  #startOver(state: SentState, scratch: Scratch, held: ObserverPosition): ZooKeeperPeer {
    const { id, backlogBytesMax = BACKLOG_BYTES_MAX } = this.#host;
    const onFailure = (error: Error) => {
      const isAgain = this.#hasDiffered && codeOf(error) === "DIFFERS";
      this.#hasDiffered ||= codeOf(error) === "DIFFERS";
      this.#peer = undefined;
      if (isAgain || (codeOf(error) !== "DIFFERS" && codeOf(error) !== "STALE")) this.end(error);
      else this.#link?.close(error);
    };
    const firstCxid = randomInt(CXID_MIN);
    const peer = new ZooKeeperPeer({ id, held, firstCxid, backlogBytesMax, runtime: RUNTIME, onFailure });
    this.#peer = peer;
    this.#life = this.#live(state, scratch, peer);
    return peer;
  }

  async #live({ journal, how }: SentState, scratch: Scratch, peer: ZooKeeperPeer): Promise<() => Promise<void>> {
    const host = this.#host;
    let engine: StorageEngine | undefined;
    let member: Pick<Member, "ended" | "stop"> | undefined;
    let isStopping = false;
    try {
      using _ = scratch;
      await (await this.#life)();
      const steps = () => () => this.#over.signal.throwIfAborted();
      const { tree, digest } = await journal.finish({ ...how, needsDigest: host.comparesDigests, steps });
      engine = await host.emptyEngine();
      await installState(engine, tree, randomInt(1, 2 ** 48 - 1), steps);
      if (digest !== undefined) peer.digests = new Digests(digest, host.logger);
      this.#over.signal.throwIfAborted();
      const started = await host.startMember(engine, ensembleOf(host.ensemble, host.id, host.tickTimeMs), peer);
      if (typeof started === "number") this.end(started);
      else member = started;
      void member?.ended.then((code) => isStopping || this.end(code));
    } catch (error) {
      this.end(error);
    }
    return async () => {
      isStopping = true;
      await member?.stop();
      await engine?.close();
    };
  }

  /**
   * Takes the servers from the leader's configuration. Only with `reconfigEnabled` can that be newer than the settings.
   */
  #learnServers(config: string): void {
    if (!this.#host.reconfigEnabled) return;
    const reported = serversIn(config).flatMap((server) =>
      isEveryAddress(server.host) ? this.#servers.filter(({ sid }) => sid === server.sid) : [server],
    );
    if (reported.length > 0) this.#servers = reported;
  }
}
