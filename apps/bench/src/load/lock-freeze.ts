/**
 * Read locks of our Node client at a fixed rate, each with a timeout, while the server is frozen for a few seconds.
 * Callers arrive whether or not earlier ones have ended, as a service's requests do. So the clean-up after the callers
 * that timed out competes with new callers.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { connect, isCoordinationError } from "@rookery/client";
import { ReadWriteLock } from "@rookery/recipes";
import type { Server } from "../peers/servers.ts";

export const FREEZE = { perSecond: 300, timeoutMs: 1000, frozenMs: 4000, recoveryMsMax: 3000 } as const;

export interface FreezeRun {
  /** From the end of the freeze until the arrival of the last caller that timed out or was slow. */
  readonly recoveryMs: number;
  readonly timeouts: number;
  readonly receivedMegabytes: number;
  /** The client's CPU time for each caller. It rises after the freeze if the clean-up costs more than a lock. */
  readonly cpuMsBefore: number;
  readonly cpuMsAfter: number;
  /** The callers that were under way when the freeze began. If there are hundreds, the machine is too slow. */
  readonly backlog: number;
}

const WARM_MS = 5000;
const AFTER_MS = 8000;
const TICK_MS = 10;
/** A caller is slow if it waits for more than this share of its timeout. */
const SLOW_SHARE = 1 / 2;

export async function measureFreeze({ address, process: server }: Server, path: string): Promise<FreezeRun> {
  const { perSecond, timeoutMs, frozenMs } = FREEZE;
  await using zk = await connect(`${address.host}:${address.port}`);
  await zk.ensurePath(path);
  const { read } = new ReadWriteLock(zk, path);
  const calls: Promise<void>[] = [];
  let timeouts = 0;
  let ended = 0;
  let lastSlowMs = 0;
  let failure: unknown;
  const call = async (dueMs: number) => {
    const onLease = () => {
      if (performance.now() - dueMs > timeoutMs * SLOW_SHARE) lastSlowMs = Math.max(lastSlowMs, dueMs);
    };
    try {
      await read.withLock(onLease, { timeoutMs });
    } catch (error) {
      if (isCoordinationError(error, "TIMEOUT")) timeouts++;
      else failure ??= error;
      lastSlowMs = Math.max(lastSlowMs, dueMs);
    }
    ended++;
  };
  const startMs = performance.now();
  const nextDueMs = () => startMs + (calls.length * 1000) / perSecond;
  /** Resolves with the CPU time for each caller that has arrived, in milliseconds. */
  const load = async (ms: number) => {
    const cpu = process.cpuUsage();
    const count = calls.length;
    for (const endMs = performance.now() + ms; performance.now() < endMs; await sleep(TICK_MS)) {
      // The clock is read once, so that a starved process still gets to its replies.
      for (const nowMs = performance.now(); nextDueMs() <= nowMs;) calls.push(call(nextDueMs()));
    }
    const { user, system } = process.cpuUsage(cpu);
    return (user + system) / 1000 / (calls.length - count);
  };

  const cpuMsBefore = await load(WARM_MS);
  const backlog = calls.length - ended;
  const before = { timeouts, bytes: zk.stats.bytesReceived };
  process.kill(server.pid, "SIGSTOP");
  try {
    await load(frozenMs);
  } finally {
    process.kill(server.pid, "SIGCONT");
  }
  const resumedMs = performance.now();
  const cpuMsAfter = await load(AFTER_MS);
  await Promise.all(calls);
  if (failure !== undefined) throw failure;
  return {
    recoveryMs: Math.max(0, lastSlowMs - resumedMs),
    timeouts: timeouts - before.timeouts,
    receivedMegabytes: (zk.stats.bytesReceived - before.bytes) / 1e6,
    cpuMsBefore,
    cpuMsAfter,
    backlog,
  };
}
