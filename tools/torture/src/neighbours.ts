/**
 * A noisy client beside a quiet one on each server. The quiet ones must go on, and a dead client's lock must be
 * released.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { CreateFlag, ErrorCode, OPEN_ACL, OpCode } from "@rookery/protocol/client";
import type { Stream } from "@rookery/stage/chance";
import { STOPPED_MS_MAX } from "./availability.ts";
import { abandonedLock } from "./floods.ts";
import { type Endpoint, SessionClient } from "./session-client.ts";
import { released } from "./waits.ts";

const SESSION_TIMEOUT_MS = 10_000;
const DEAD_TIMEOUT_MS = 4000;
/** The noise goes on until the lock is gone, for at most so many milliseconds. */
const RELEASED_MS_MAX = 30_000;
const MULTIS_AHEAD = 10;
const OPERATIONS_PER_MULTI = 2000;
const QUIET_PAUSE_MS = 50;

/** Resolves with what went wrong. */
export async function noisyNeighbours(
  endpoints: readonly Endpoint[],
  chance: Stream,
  lastsMs: number,
): Promise<readonly string[]> {
  const lock = await abandonedLock(endpoints, chance, DEAD_TIMEOUT_MS);
  const pairs = endpoints.map((endpoint) => ({
    server: endpoint.server,
    noisy: new Writer(endpoint, chance, `/flood/noisy-${endpoint.server}`, OPERATIONS_PER_MULTI),
    quiet: new Writer(endpoint, chance, `/flood/quiet-${endpoint.server}`, 1),
  }));
  const writing = pairs.flatMap(({ noisy, quiet }) => [
    ...Array.from({ length: MULTIS_AHEAD }, () => noisy.write(0)),
    quiet.write(QUIET_PAUSE_MS),
  ]);
  const problems: string[] = [];
  try {
    const [isReleased] = await Promise.all([released(endpoints, chance, lock, RELEASED_MS_MAX), sleep(lastsMs)]);
    if (!isReleased) problems.push(`beside noisy clients, a dead client kept its lock for ${RELEASED_MS_MAX / 1000} s`);
    for (const { server, quiet } of pairs) {
      const waitedMs = quiet.longestWaitMs;
      if (waitedMs > STOPPED_MS_MAX)
        problems.push(
          `beside noisy clients, the quiet one of server ${server} waited ${(waitedMs / 1000).toFixed(1)} s for a write`,
        );
    }
    if (pairs.every(({ noisy }) => noisy.written === 0)) problems.push("no write of a noisy client was acknowledged");
  } finally {
    for (const { noisy, quiet } of pairs) {
      for (const writer of [noisy, quiet]) writer.stop();
    }
    await Promise.all(writing);
  }
  return problems;
}

/** Writes one znode again and again, through one server. */
class Writer {
  written = 0;
  readonly #client: SessionClient;
  readonly #path: string;
  readonly #operations: number;
  #writtenAt = performance.now();
  #longestWaitMs = 0;
  #isStopped = false;

  constructor(endpoint: Endpoint, chance: Stream, path: string, operations: number) {
    this.#client = new SessionClient({ endpoints: [endpoint], timeoutMs: SESSION_TIMEOUT_MS, chance });
    this.#path = path;
    this.#operations = operations;
    this.#client.start();
  }

  /** The longest time without an acknowledged write, until now. */
  get longestWaitMs(): number {
    return Math.max(this.#longestWaitMs, performance.now() - this.#writtenAt);
  }

  async write(pauseMs: number): Promise<void> {
    const client = this.#client;
    const path = this.#path;
    const set = { type: OpCode.setData, request: { path, data: null, version: -1 } };
    const operations = Array.from({ length: this.#operations }, () => set);
    for (await client.ready(); !this.#isStopped; await client.ready()) {
      const answer = await client.request(
        OpCode.multi,
        { operations },
        ({ results }) => results[0]?.type === OpCode.setData,
      );
      if (answer !== "lost" && answer.err === ErrorCode.OK && answer.value === true) {
        this.#longestWaitMs = this.longestWaitMs;
        this.#writtenAt = performance.now();
        this.written += 1;
      } else {
        await client.request(
          OpCode.create,
          { path, data: null, acl: OPEN_ACL, flags: CreateFlag.PERSISTENT },
          () => undefined,
        );
      }
      await sleep(pauseMs);
    }
  }

  stop(): void {
    this.#isStopped = true;
    this.#client.abandon();
  }
}
