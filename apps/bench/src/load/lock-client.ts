/**
 * The programs that contend for a lock and watch a key: `curator/Locks.java` and `etcd/locks`. One runs for a whole
 * benchmark, so that its JVM stays warm.
 *
 * The arguments are `host:port,…` and the number of sessions, which are spread over the hosts in that order. The
 * program prints `ready`, and answers each line of its input with `result [microseconds, …]`:
 *
 * - `lock MILLISECONDS CONTENDERS`: for each handover, how long the new holder waited.
 * - `watch MILLISECONDS`: for each write of the first session, the time until the second session had its event.
 */
import { fileURLToPath } from "node:url";
import { type Command, start } from "@rookery/testkit/process";
import type { Address } from "../commands/arguments.ts";
import { Histogram } from "../measure/histogram.ts";
import type { Slice } from "../measure/pairs.ts";
import { runWithLibrary } from "../system/interop.ts";

export interface LockClient {
  /** @param contenders - Undefined measures watch events instead of a lock. */
  slice(contenders: number | undefined, ms: number): Promise<Slice>;
  stop(): Promise<unknown>;
}

const CURATOR_SOURCE = fileURLToPath(new URL("../curator/Locks.java", import.meta.url));
/** How much longer than its run a client may take. */
const SLACK_MS = 120_000;

/** Fetches the jars that the recipes' interoperability suite uses. @throws NotRun */
export function curatorJars(): Promise<string> {
  return runWithLibrary(
    'need_java; fetch_by_maven "$interop/recipes/pom.xml" "$cache/recipes-jars"; echo "$cache/recipes-jars"',
  );
}

/** @throws NotRun */
export async function curator(): Promise<Command> {
  return ["java", "-Xmx512m", "-cp", `${await curatorJars()}/*`, CURATOR_SOURCE];
}

export async function startLockClient(
  program: Command,
  addresses: readonly Address[],
  sessions: number,
): Promise<LockClient> {
  const child = start([...program, addresses.map(({ host, port }) => `${host}:${port}`).join(","), `${sessions}`]);
  await child.waitFor("ready\n");
  return {
    async slice(contenders, ms) {
      child.write(contenders === undefined ? `watch ${ms}\n` : `lock ${ms} ${contenders}\n`);
      const [, json = ""] = await child.waitFor(/^result (\[.*\])\n/m, { timeoutMs: ms + SLACK_MS });
      const latencies = new Histogram();
      for (const us of JSON.parse(json) as number[]) latencies.record(us / 1000);
      return { ms, latencies };
    },
    stop: () => child.kill(),
  };
}
