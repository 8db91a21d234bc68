/** Waits until an ensemble is quiescent, and reads its final state. */
import { setTimeout as sleep } from "node:timers/promises";
import { CreateFlag, ErrorCode, OPEN_ACL, OpCode } from "@rookery/protocol/client";
import { stream } from "@rookery/stage/chance";
import { leftBehind } from "./checks/ephemerals.ts";
import { treeDigest } from "./checks/trees.ts";
import type { Ensemble } from "./ensemble.ts";
import type { Digests, Evidence, Tree } from "./evidence.ts";
import type { Kazoo } from "./kazoo.ts";
import type { Recorder } from "./recorder.ts";
import { progress } from "./report.ts";
import type { SessionClient } from "./session-client.ts";
import { Lost, must, Refused, walk, withSession } from "./walk.ts";
import { DIRECTORIES, ROOT, type Workload } from "./workload.ts";

export const SESSION_TIMEOUT_MS = 4000;
/** How long the ensemble has to serve through every member again, in milliseconds, once nothing is wrong any more. */
const RECOVERY_MS = 90_000;
/**
 * How long ephemerals may outlive their sessions, in milliseconds. An election may start the sessions' timeout again.
 */
const EXPIRY_MS = 8 * SESSION_TIMEOUT_MS;
const RECONNECT_MS = 90_000;
const POLL_MS = 250;
const WALKS_MAX = 3;
const INCIDENTS_MAX = 50;

/** What went wrong in a run, each message once with how often it came. */
export class Incidents {
  readonly #times = new Map<string, number>();

  readonly add = (message: string): void => {
    const times = this.#times.get(message) ?? 0;
    if (times === 0) progress(`INCIDENT: ${message}`);
    if (times > 0 || this.#times.size < INCIDENTS_MAX) this.#times.set(message, times + 1);
  };

  get all(): string[] {
    return [...this.#times].map(([message, times]) => (times === 1 ? message : `${message} (${times} times)`));
  }
}

interface Remains {
  readonly ensemble: Ensemble;
  readonly recorder: Recorder;
  readonly workload: Workload;
  readonly kazoo: Kazoo | undefined;
  readonly onIncident: (message: string) => void;
  readonly seed: number;
}

/** Waits until the ensemble is quiescent, and then reads its final state. */
export async function gather(remains: Remains): Promise<Omit<Evidence, "incidents">> {
  const { ensemble, recorder, workload, kazoo, onIncident, seed } = remains;
  for (const { server } of ensemble.members) ensemble.start(server);
  await recovered(ensemble, seed);
  const kazooReport = await kazoo?.stop();
  try {
    await within(workload.allConnected(), RECONNECT_MS, "not all sessions could come back");
  } catch (error) {
    onIncident(messageOf(error)); // The evidence so far can still be checked.
  }
  await expired(ensemble, recorder, seed);
  const trees = await settled(ensemble, seed);
  const digests: Digests[] = [];
  for (const { server } of ensemble.members) {
    digests.push({ server, byZxid: readDigests(await ensemble.ask(server, "hash")) });
  }
  const { history, sessions, starts } = recorder;
  return { history, sessions, starts, trees, digests, kazoo: kazooReport };
}

/** Resolves when a write and a sync have passed through each server. */
export async function recovered(ensemble: Ensemble, seed: number, endpoints = ensemble.endpoints): Promise<void> {
  const began = performance.now();
  for (const endpoint of endpoints) {
    const write = async (client: SessionClient) => {
      const request = { path: "/", data: null, version: -1 };
      must(await client.request(OpCode.setData, request, () => undefined));
      must(await client.request(OpCode.sync, { path: "/" }, () => undefined));
    };
    const trying = async () => {
      for (;;) {
        try {
          return await withSession(endpoint, stream(seed, "recovered"), write);
        } catch (error) {
          // A leader whose disk was just full refuses writes until its next disk space check.
          if (!(error instanceof Lost || error instanceof Refused)) throw error;
          await sleep(POLL_MS);
        }
      }
    };
    await within(trying(), RECOVERY_MS, `no write passes through server ${endpoint.server}`);
  }
  progress(`${endpoints.length} servers serve after ${((performance.now() - began) / 1000).toFixed(1)} s`);
}

/** @returns How many directories were not there. */
export async function makeDirectories(ensemble: Ensemble, seed: number): Promise<number> {
  const [endpoint] = ensemble.endpoints;
  let missing = 0;
  if (endpoint === undefined) return missing;
  await withSession(endpoint, stream(seed, "folders"), async (client) => {
    for (const path of [ROOT, ...DIRECTORIES]) {
      const request = { path, data: null, acl: OPEN_ACL, flags: CreateFlag.PERSISTENT };
      const made = await client.request(OpCode.create, request, () => undefined);
      if (made !== "lost" && made.err === ErrorCode.NODEEXISTS) continue;
      must(made);
      missing++;
    }
  });
  return missing;
}

/**
 * Resolves when the ephemerals of ended sessions are gone, or when they should be. The checks find those that are still
 * there.
 */
async function expired(ensemble: Ensemble, { sessions }: Recorder, seed: number): Promise<void> {
  const until = performance.now() + EXPIRY_MS;
  for (;;) {
    const trees: Tree[] = [];
    for (const endpoint of ensemble.endpoints) {
      trees.push(await walk(endpoint, stream(seed, "expiry"), `${ROOT}/live`));
    }
    if (leftBehind({ sessions, trees }).length === 0 || performance.now() > until) return;
    await sleep(POLL_MS);
  }
}

/**
 * Every server's tree. If the trees differ, they are read again, since a session of kazoo may have ended in between.
 */
async function settled(ensemble: Ensemble, seed: number): Promise<readonly Tree[]> {
  for (let tries = 1; ; tries++) {
    const trees: Tree[] = [];
    for (const endpoint of ensemble.endpoints) {
      trees.push(await walk(endpoint, stream(seed, `walk ${endpoint.server}`)));
    }
    if (new Set(trees.map(treeDigest)).size === 1 || tries === WALKS_MAX) return trees;
    progress("the trees differ; reading them again");
    await sleep(SESSION_TIMEOUT_MS);
  }
}

function readDigests(text: string): ReadonlyMap<string, string> {
  const lines = text.split("\n").map((line) => /^([0-9a-f]+): (\S+)$/.exec(line.trim()));
  return new Map(lines.flatMap((match) => (match === null ? [] : [[match[1] as string, match[2] as string]])));
}

async function within<T>(work: Promise<T>, limitMs: number, complaint: string): Promise<T> {
  const abort = new AbortController();
  const late = sleep(limitMs, undefined, { signal: abort.signal }).then(() => {
    throw new Error(`${complaint} within ${limitMs / 1000} s`);
  });
  try {
    return await Promise.race([work, late]);
  } finally {
    abort.abort();
    late.catch(() => {}); // The timer rejects when it is cancelled.
  }
}

export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
