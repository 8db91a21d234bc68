/**
 * The suite for media: call `mediumSuite({ name, lock, open, module })` in a vitest file. It runs every case of the
 * engines' suite. That includes the cases about held writes, failed writes and full disks, since this suite injects
 * those faults between engine and medium.
 */
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { storageEngineSuite } from "./conformance.ts";
import type { StorageEngine } from "./engine.ts";
import type { Medium, Write } from "./medium.ts";
import { engineOn } from "./medium-engine.ts";

export interface MediumSubject {
  readonly name: string;
  /** Opens the medium in the directory. A new directory is an empty medium. */
  open(directory: string, tables: readonly string[]): Promise<Medium> | Medium;
  /** Whether a second open of a directory in use is refused. */
  readonly lock: boolean;
  /**
   * A module that Node can import, and that exports `openEngine` as every engine package does. The suite kills
   * processes that write with it. Undefined only for a medium that does not outlive its process.
   */
  readonly module: URL | undefined;
  /** Options for Node, to import the module. */
  readonly execArgv?: readonly string[];
  /** Corrupts `text` wherever it is stored. Only a medium whose files do not hold data as it was written needs it. */
  readonly damage?: (directory: string, text: string) => Promise<void>;
}

export function mediumSuite({ name, open, lock, module, execArgv = [], damage }: MediumSubject): void {
  const openEngine = async (directory: string): Promise<StorageEngine> =>
    engineOn(await open(directory, ["t"]), { tables: ["t"], drawNonce: () => 1 });
  describe(`storage medium: ${name}`, () => {
    it("keeps nothing of an installation that a crash cut short", async () => {
      const directory = await mkdtemp(join(tmpdir(), "rookery-medium-"));
      onTestFinished(() => rm(directory, { recursive: true, force: true }));
      const row = (key: string) => ({ table: 0, key: Buffer.from(key), value: Buffer.from("1") });
      await (await openEngine(directory)).close();
      const cut = await open(directory, ["t"]);
      await cut.write({ type: "stage", rows: [row("old")] });
      await cut.close();
      {
        await using engine = await openEngine(directory);
        const installation = await engine.install({ index: 9, epoch: 1, counter: 1, chain: 1 });
        await installation.put([row("new")]);
        await installation.finish();
      }
      await using engine = await openEngine(directory);
      expect(engine.state.applied.index).toBe(9);
      expect([engine.state.get(0, Buffer.from("old")), engine.state.get(0, Buffer.from("new"))?.length]).toEqual([
        undefined,
        1,
      ]);
    });
  });
  const media = new WeakMap<StorageEngine, FaultyMedium>();
  storageEngineSuite({
    name,
    supports: { durability: true, lock },
    module,
    execArgv,
    ...(damage === undefined ? {} : { damage }),
    async open({ folder: directory, tables, identity }) {
      const medium = new FaultyMedium(await open(directory, tables));
      let nonce = 0;
      for (const letter of directory) nonce = (nonce * 31 + letter.charCodeAt(0)) % 1_000_003;
      try {
        const every = (call: () => void) => {
          medium.look = call;
          return () => {};
        };
        const options = { tables, lowBytes: 1024 * 1024, drawNonce: () => nonce + 1, every, ...identity };
        const engine = engineOn(medium, options);
        media.set(engine, medium);
        return engine;
      } catch (error) {
        await medium.close();
        throw error;
      }
    },
    faults(engine) {
      const medium = media.get(engine) as FaultyMedium;
      const look = (full: boolean): void => {
        medium.full = full;
        medium.look();
      };
      return {
        hold: () => medium.hold(),
        release: () => medium.release(),
        failNextLogFlush: () => {
          medium.failing = true;
        },
        fill: () => look(true),
        makeRoom: () => look(false),
      };
    },
  });
}

/** A medium that can hold back writes, fail them, and claim to be full. */
class FaultyMedium implements Medium {
  full = false;
  failing = false;
  /** Makes the engine look at the free space. */
  look = (): void => {};
  readonly found: Medium["found"];
  readonly name: string;
  readonly parallel: boolean;
  readonly #medium: Medium;
  #held: Promise<void> = Promise.resolve();
  #release = (): void => {};

  constructor(medium: Medium) {
    this.#medium = medium;
    this.found = medium.found;
    this.name = medium.name;
    this.parallel = medium.parallel === true;
  }

  hold(): void {
    this.#held = new Promise((resolve) => {
      this.#release = resolve;
    });
  }

  release(): void {
    this.#release();
  }

  async write(write: Write): Promise<void> {
    if (write.type === "append") {
      await this.#held;
      if (this.failing) throw new Error("the disk was told to fail");
    }
    await this.#medium.write(write);
  }

  get(...asked: Parameters<Medium["get"]>) {
    return this.#medium.get(...asked);
  }

  scan(...asked: Parameters<Medium["scan"]>) {
    this.#medium.scan(...asked);
  }

  readLog(...asked: Parameters<Medium["readLog"]>) {
    return this.#medium.readLog(...asked);
  }

  snapshot() {
    return this.#medium.snapshot();
  }

  freeBytes() {
    return this.full ? 0 : this.#medium.freeBytes();
  }

  sizes() {
    return this.#medium.sizes();
  }

  close() {
    return this.#medium.close();
  }
}
