/**
 * Sessions that write at a steady rate, and hold ephemerals and watches. Each write names the version that the last
 * acknowledged one left, so the next write to a znode notices a lost one.
 */
import { type Client, connect, isCoordinationError, type Stat } from "@rookery/client";
import { stream } from "@rookery/stage/chance";
import { until } from "@rookery/testkit/process";
import { dataOf, type Expected, pathOf } from "./tree.ts";

export const WRITES_PER_SECOND = 1000;
export const EPHEMERALS = "/ephemerals";
const SESSIONS = 20;
/** Of ephemerals, and of watches. */
export const HELD = 2000;
/** While so many writes of a session wait, it begins no more. */
const IN_FLIGHT_MAX = 100;
const TICK_MS = 10;

interface Acknowledged {
  readonly znode: number;
  readonly zxid: bigint;
  readonly timeMs: number;
}

/** What the clients have seen during a span of time. */
export interface Seen {
  readonly writes: number;
  /** The longest time in which no write was acknowledged. */
  readonly pauseMs: number;
  readonly slowestMs: number;
}

export class Load {
  /** Rejects at the first lost write or session, and never resolves. */
  readonly failure: Promise<never>;
  readonly #clients: readonly Client[];
  readonly #versions: Uint32Array;
  readonly #history: Acknowledged[] = [];
  readonly #inFlight = new Set<number>();
  readonly #waiting = new Map<Client, number>();
  readonly #notified = new Set<string>();
  readonly #chance = stream(1, "size");
  #fail: (error: Error) => void = () => {};
  #timer: NodeJS.Timeout | undefined;
  #seen = { writes: 0, pauseMs: 0, slowestMs: 0 };
  #acknowledgedMs = performance.now();

  static async start(servers: string, znodes: number, sessionTimeoutMs = 30_000): Promise<Load> {
    const options = { renewSession: false, sessionTimeoutMs, connectTimeoutMs: 120_000 };
    const load = new Load(await Promise.all(Array.from({ length: SESSIONS }, () => connect(servers, options))), znodes);
    await load.#hold();
    load.#write();
    return load;
  }

  private constructor(clients: readonly Client[], znodes: number) {
    this.#clients = clients;
    this.#versions = new Uint32Array(znodes);
    this.failure = new Promise((_, reject) => {
      this.#fail = reject;
    });
    this.failure.catch(() => {});
  }

  /** What was seen since the last call. */
  takeSeen(): Seen {
    const seen = this.#seen;
    this.#seen = { writes: 0, pauseMs: 0, slowestMs: 0 };
    return seen;
  }

  /** The tree after the acknowledged writes that `counts` selects. */
  expected(counts: (write: Acknowledged) => boolean = () => true): Expected {
    const versions = new Uint32Array(this.#versions.length);
    const mzxids = new BigUint64Array(versions.length);
    for (const write of this.#history) {
      if (!counts(write)) continue;
      versions[write.znode] = (versions[write.znode] as number) + 1;
      mzxids[write.znode] = write.zxid;
    }
    return { versions, mzxids };
  }

  /** Ends the writes. Rejects unless every session still has its ephemerals and its watches. */
  async finish(): Promise<void> {
    clearInterval(this.#timer);
    await until("the last writes", [], async () => this.#inFlight.size === 0);
    if (this.#notified.size > 0) throw new Error(`${this.#notified.size} watches have fired without a change`);
    await this.#forEachHeld(async (client, path) => {
      const { ephemeralOwner } = await client.set(path, "changed");
      if (ephemeralOwner !== client.sessionId) throw new Error(`${path} has another owner`);
    });
    await until(`${HELD} watches to fire`, [], async () => this.#notified.size === HELD);
    await this.close();
  }

  async close(): Promise<void> {
    clearInterval(this.#timer);
    await Promise.all(this.#clients.map((client) => client.close()));
  }

  async #hold(): Promise<void> {
    await this.#clientOf(0).create(EPHEMERALS);
    await this.#forEachHeld(async (client, path) => {
      await client.create(path, "", { mode: "ephemeral" });
      await client.get(path, { watch: ({ type }) => void (type === "changed" && this.#notified.add(path)) });
    });
  }

  async #forEachHeld(act: (client: Client, path: string) => Promise<void>): Promise<void> {
    await Promise.all(Array.from({ length: HELD }, (_, at) => act(this.#clientOf(at), `${EPHEMERALS}/${at}`)));
  }

  #clientOf(number: number): Client {
    return this.#clients[number % SESSIONS] as Client;
  }

  #write(): void {
    const beganMs = performance.now();
    let due = 0;
    this.#acknowledgedMs = beganMs;
    this.#timer = setInterval(() => {
      for (; due < ((performance.now() - beganMs) * WRITES_PER_SECOND) / 1000; due++) {
        const znode = this.#chance.below(this.#versions.length);
        const client = this.#clientOf(due);
        if ((this.#waiting.get(client) ?? 0) >= IN_FLIGHT_MAX || this.#inFlight.has(znode)) continue;
        this.#change(client, znode).catch(this.#fail);
      }
    }, TICK_MS);
  }

  async #change(client: Client, znode: number): Promise<void> {
    const beganMs = performance.now();
    const version = this.#versions[znode] as number;
    this.#inFlight.add(znode);
    this.#waiting.set(client, (this.#waiting.get(client) ?? 0) + 1);
    const { mzxid, mtimeMs } = await setOnce(client, znode, version);
    this.#inFlight.delete(znode);
    this.#waiting.set(client, (this.#waiting.get(client) ?? 0) - 1);
    this.#versions[znode] = version + 1;
    this.#history.push({ znode, zxid: mzxid, timeMs: mtimeMs });
    const nowMs = performance.now();
    const seen = this.#seen;
    seen.writes++;
    seen.pauseMs = Math.max(seen.pauseMs, nowMs - this.#acknowledgedMs);
    seen.slowestMs = Math.max(seen.slowestMs, nowMs - beganMs);
    this.#acknowledgedMs = nowMs;
  }
}

/** Takes a znode from this version to the next, also if connections break meanwhile. */
async function setOnce(client: Client, znode: number, version: number): Promise<Stat> {
  const path = pathOf(znode);
  let isUncertain = false;
  let isOvertaken = false;
  for (;;) {
    try {
      if (isUncertain) {
        await client.sync();
        const { stat } = await client.get(path);
        if (stat.version === version + 1) return stat;
      }
      return await client.set(path, dataOf(znode, version + 1), { version });
    } catch (error) {
      // The earlier attempt may take effect between the read and the next one. That can happen only once.
      if (isUncertain && !isOvertaken && isCoordinationError(error, "BAD_VERSION")) {
        isOvertaken = true;
        continue;
      }
      if (!isCoordinationError(error, "CONNECTION_LOSS", "SESSION_MOVED")) throw error;
      isUncertain = true;
    }
  }
}
