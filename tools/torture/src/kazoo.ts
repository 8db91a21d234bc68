/** Runs kazoo, which is other people's client, in a process of its own. Its clients use locks and a counter. */

import { existsSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { start, succeeds } from "@rookery/testkit/process";
import type { KazooReport } from "./evidence.ts";
import type { Endpoint } from "./session-client.ts";

const CLIENTS = 4;
/** How long the clients have to finish and to read the counter, in milliseconds. All servers serve by then. */
const STOP_TIMEOUT_MS = 45_000;
const script = fileURLToPath(new URL("../kazoo_counter.py", import.meta.url));
/** Where tools/interop installs kazoo. */
const installed = fileURLToPath(new URL("../../interop/temp/kazoo-venv/bin/python3", import.meta.url));

export interface Kazoo {
  /** Lets the clients finish, and resolves to what they did. They need an ensemble that answers. */
  stop(): Promise<KazooReport>;
}

/** @returns undefined if there is no Python with kazoo. */
export function startKazoo(endpoints: readonly Endpoint[]): Kazoo | undefined {
  const pythons = [...(existsSync(installed) ? [installed] : []), "python3"];
  const python = pythons.find((program) => succeeds(program, "-c", "import kazoo"));
  if (python === undefined) return undefined;
  const hosts = endpoints.map(({ port }) => `127.0.0.1:${port}`).join(",");
  const clients = start([python, script, hosts, String(CLIENTS)]);
  return {
    async stop() {
      clients.child.stdin.end();
      const { status, stdout } = await clients.exit({ timeoutMs: STOP_TIMEOUT_MS }).catch(() => clients.ended);
      const line = stdout.trim();
      if (line !== "") return JSON.parse(line) as KazooReport;
      return {
        acknowledged: 0,
        unknown: 0,
        counter: undefined,
        problems: [clients.error(`ended with ${status}`).message],
      };
    },
  };
}
