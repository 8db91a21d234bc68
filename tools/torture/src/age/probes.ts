/** Asks the threads of one process for their sizes. `preloads/probe.cjs` is the other end. */
import { once } from "node:events";
import { createServer, type Socket } from "node:net";
import { join } from "node:path";
import { createInterface, type Interface } from "node:readline";
import { fileURLToPath } from "node:url";
import { temporaryDirectory } from "@rookery/testkit/cleanup";
import type { Reading, Sizes } from "./verdict.ts";

const ANSWER_TIMEOUT_MS = 120_000;

/** The flag of Node that preloads a file of `preloads`. The path is relative to `dist`. */
export function preloading(file: string): string {
  return `--require ${JSON.stringify(fileURLToPath(new URL(`../preloads/${file}`, import.meta.url)))}`;
}

export class Probes {
  /** The environment variables that the process needs. */
  readonly env: { readonly AGE_PROBE: string; readonly NODE_OPTIONS: string };
  readonly #name: string;
  readonly #threads = new Map<Socket, Interface>();

  constructor(name: string) {
    this.#name = name;
    const path = join(temporaryDirectory("rookery-probe-"), "socket");
    this.env = { AGE_PROBE: path, NODE_OPTIONS: `--expose-gc ${preloading("probe.cjs")}` };
    const listener = createServer((socket) => {
      const lines = createInterface(socket).on("error", () => socket.destroy());
      this.#threads.set(socket, lines);
      socket.on("close", () => this.#threads.delete(socket));
    });
    listener.listen(path).unref();
  }

  /** @param snapshots - Each thread also writes a heap snapshot, whose path begins with this. */
  async read(threads: number, snapshots?: string): Promise<Reading> {
    if (this.#threads.size !== threads)
      throw new Error(`${this.#name} has a probe in ${this.#threads.size} threads, and not in ${threads}`);
    const reading: Record<string, Sizes> = {};
    for (const [socket, lines] of this.#threads) {
      socket.write(JSON.stringify({ snapshot: snapshots && `${snapshots}-${this.#name}` }));
      const [line] = await once(lines, "line", { signal: AbortSignal.timeout(ANSWER_TIMEOUT_MS) });
      const { threadId, sizes } = JSON.parse(line) as { threadId: number; sizes: Sizes };
      reading[threadId === 0 ? this.#name : `${this.#name}/thread-${threadId}`] = sizes;
    }
    return reading;
  }
}
