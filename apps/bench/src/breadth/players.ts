/**
 * Who plays a row: this process, or a worker that stays warm for the whole run. A worker, in Node or Java, answers each
 * line of its input with `done NUMBER` or `failed MESSAGE`. The fields of a line are separated by tabs:
 *
 * - `prepare NAME SIZE PATH PORT SERVER_PORT`
 * - `before REPEATS`
 * - `run REPEATS`, which answers with the number of operations
 * - `finish`
 */
import type { Client } from "@rookery/client";
import { type Command, start } from "@rookery/testkit/process";
import { openSetup } from "./fixtures.ts";
import type { Closable, Round, Row, Stage } from "./row.ts";

export type Place = Pick<Stage, "size" | "path" | "port" | "serverPort">;

/** Plays one row at a time. */
export interface Player extends Closable {
  /** The other processes that send its requests. */
  pids(): readonly number[];
  prepare(name: string, place: Place): Promise<unknown>;
  before(repeats: number): Promise<unknown>;
  /** Resolves to the number of operations. */
  run(repeats: number): Promise<number>;
  finish(): Promise<unknown>;
}

export class LocalPlayer implements Player {
  readonly pids: () => readonly number[];
  readonly #rows: readonly Row[];
  readonly #held: Closable[] = [];
  #round: Round = () => 0;
  #setup: Promise<Client> | undefined;
  #paths = 0;

  constructor(rows: readonly Row[], pids: () => readonly number[] = () => []) {
    this.#rows = rows;
    this.pids = pids;
  }

  async prepare(name: string, place: Place): Promise<void> {
    const row = this.#rows.find((one) => one.name === name);
    if (row === undefined) throw new Error(`there is no row "${name}"`);
    this.#setup ??= openSetup(place.serverPort);
    this.#round = await row.prepare({
      ...place,
      setup: await this.#setup,
      fresh: () => `${place.path}-${String(this.#paths++).padStart(8, "0")}`,
      later: (thing) => {
        this.#held.push(thing);
        return thing;
      },
    });
  }

  async before(repeats: number): Promise<void> {
    if (typeof this.#round !== "function") await this.#round.before(repeats);
  }

  async run(repeats: number): Promise<number> {
    return typeof this.#round === "function" ? this.#round(repeats) : this.#round.run(repeats);
  }

  async finish(): Promise<void> {
    for (const thing of this.#held.splice(0).reverse()) await thing.close();
  }

  async close(): Promise<void> {
    await (await this.#setup)?.close();
  }
}

/** It only catches a hang. Counting takes long on a busy machine. */
const ANSWER_MS = 600_000;

export function startWorker(command: Command): Player {
  const child = start(command);
  const ask = async (...fields: readonly (string | number)[]) => {
    child.write(`${fields.join("\t")}\n`);
    const [, outcome, text] = await child.waitFor(/^(done|failed) (.*)\n/m, { timeoutMs: ANSWER_MS });
    if (outcome === "failed") throw new Error(text);
    return Number(text);
  };
  return {
    pids: () => [child.pid],
    prepare: (name, { size, path, port, serverPort }) => ask("prepare", name, size, path, port, serverPort),
    before: (repeats) => ask("before", repeats),
    run: (repeats) => ask("run", repeats),
    finish: () => ask("finish"),
    close: () => child.kill(),
  };
}

/** A worker's answer to one line. */
export async function answer(player: Player, line: string): Promise<string> {
  const [verb, first = "", size, path = "", port, serverPort] = line.split("\t");
  try {
    if (verb === "run") return `done ${await player.run(Number(first))}`;
    if (verb === "before") await player.before(Number(first));
    else if (verb === "finish") await player.finish();
    else await player.prepare(first, { size: Number(size), path, port: Number(port), serverPort: Number(serverPort) });
    return "done 0";
  } catch (error) {
    return `failed ${String(error).replaceAll("\n", " ")}`;
  }
}
