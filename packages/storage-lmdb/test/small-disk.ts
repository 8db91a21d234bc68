/**
 * An engine on a disk of a few MiB, and the owner that a server would be to it. The disk is a quota on a directory, so
 * it needs no mount.
 */
import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import type { LogEntry, StateChange, StateReader, StorageEngine } from "@rookery/storage";
import { entriesAfter } from "@rookery/storage/conformance";
import { expect } from "vitest";
import { realFiles } from "../src/directory/files.ts";
import { type LmdbEngineOptions, openLmdbEngine } from "../src/index.ts";

export const MIB = 1024 * 1024;
const ALL = { from: Buffer.alloc(1), to: Buffer.alloc(100, 0xff) };

export class SmallDisk {
  engine!: StorageEngine;
  /** What the state must hold, by key. */
  readonly rows = new Map<string, Buffer>();
  /** What other programs have taken. */
  takenBytes = 0;
  readonly logged: string[] = [];

  constructor(
    readonly directory: string,
    readonly bytes: number,
  ) {}

  get freeBytes(): number {
    return this.bytes - this.takenBytes - bytesIn(this.directory);
  }

  async open(options: Partial<LmdbEngineOptions> = {}): Promise<this> {
    const log = (_fields: object, message: string) => void this.logged.push(message);
    const files = { ...realFiles, freeBytes: async () => Math.max(0, this.freeBytes) };
    const sizes = { segmentBytes: 2 * MIB, lowBytes: 4 * MIB, spaceIntervalMs: 10 };
    const engine = await openLmdbEngine({
      folder: this.directory,
      tables: ["t"],
      files,
      logger: { info: log, warn: log },
      ...sizes,
      ...options,
    });
    engine.log.onSurplus = () => void engine.log.trim(engine.log.surplus as number);
    this.engine = engine;
    return this;
  }

  /** Logs changes, without committing them. An undefined value deletes. */
  async append(changes: readonly (readonly [string, Buffer | undefined])[]): Promise<StateChange[]> {
    const bytes = changes.reduce((sum, [key, value]) => sum + key.length + (value?.length ?? 0), 0);
    const { log } = this.engine;
    await log.append(
      entriesAfter(log.last, 1, () => Buffer.alloc(bytes)),
      0,
    );
    return changes.map(([key, value]) => ({ table: 0, key: Buffer.from(key), value }));
  }

  /** Commits what was logged. The disk must not overflow, which a real one would answer with the end of the engine. */
  async commit(changes: readonly StateChange[]): Promise<void> {
    await this.engine.state.commit(changes, this.engine.log.last as LogEntry);
    for (const { key, value } of changes) {
      if (value === undefined) this.rows.delete(String(key));
      else this.rows.set(String(key), value as Buffer);
    }
    expect(this.freeBytes).toBeGreaterThanOrEqual(0);
  }

  async write(changes: readonly (readonly [string, Buffer | undefined])[]): Promise<void> {
    await this.commit(await this.append(changes));
  }

  /** Writes new rows until the engine refuses new data. */
  async fill(valueBytes: number): Promise<void> {
    for (let number = 0; this.engine.space === "ok";) {
      const count = Math.ceil(200_000 / valueBytes);
      await this.write(Array.from({ length: count }, () => [keyOf(number++), Buffer.alloc(valueBytes, number)]));
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.engine.close();
  }
}

export function keyOf(number: number): string {
  return `row ${String(number).padStart(8, "0")}`;
}

/** The keys whose values are not those of `rows`. */
export function differences(reader: StateReader, rows: ReadonlyMap<string, Buffer>): string[] {
  const unseen = new Set(rows.keys());
  const wrong: string[] = [];
  reader.scan(0, ALL, (key, value) => {
    const name = Buffer.from(key).toString();
    if (!unseen.delete(name) || !rows.get(name)?.equals(value)) wrong.push(name);
  });
  return [...wrong, ...unseen];
}

/** The engine may remove files meanwhile. */
function bytesIn(path: string): number {
  try {
    const stat = statSync(path);
    return stat.isDirectory() ? readdirSync(path).reduce((sum, name) => sum + bytesIn(join(path, name)), 0) : stat.size;
  } catch {
    return 0;
  }
}
