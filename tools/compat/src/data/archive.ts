/**
 * An archive is `NAME.tar.xz` and `NAME.jsonl`. The first line of that is a {@link Header}, and the others are the
 * znodes a client last saw.
 */
import { readdirSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { isBuiltin } from "node:module";
import { join } from "node:path";
import { outputOf } from "@rookery/testkit/process";
import type { Context } from "../context.ts";
import { filesOf, type Release } from "../releases.ts";
import type { QueuesState } from "./queues.ts";
import type { RecipesState } from "./recipes.ts";
import type { Znode } from "./tree.ts";

export type Kind =
  "folders" | "alone" | "replaced" | "backups" | "histories" | "encrypted" | "zookeeper" | "tree" | Takeover;
type Takeover = "taken" | "rolled" | "following";

export interface Header {
  /** What the archive contains, and so how it is checked. Default: `folders`, which are data directories. */
  readonly kind?: Kind;
  /** Sessions that were open. */
  readonly sessions?: readonly { readonly id: string; readonly password: string; readonly timeoutMs: number }[];
  /** Prefixes of sequential znodes, each with the next name. */
  readonly next?: readonly (readonly [prefix: string, name: string])[];
  readonly engine?: string;
  /** The `dataLogDir`. */
  readonly disk?: string;
  /** For each server, the ids on its `server.N` lines. */
  readonly members?: Readonly<Record<string, readonly number[]>>;
  /** Where the ensemble's ports begin. */
  readonly first?: number;
  readonly recipes?: RecipesState;
  readonly queues?: QueuesState;
  /** A zxid within the backups, and the number of znodes at that point. */
  readonly until?: { readonly zxid: string; readonly count: number };
  /** The ensembles that have backups in the directory, and for some points in time the flags that restore them. */
  readonly ensembles?: readonly string[];
  readonly moments?: Readonly<Record<string, readonly string[]>>;
  /** Where a takeover's hosts and Java were. */
  readonly places?: { readonly folder: string; readonly java: string };
}

export interface Archive extends Header {
  readonly kind: Kind;
  /** Such as `ed334a1/killed`. */
  readonly name: string;
  /** The path of its files, without their extensions. */
  readonly base: string;
  readonly znodes: readonly Znode[];
}

export const SQLITE = "@rookery/storage-sqlite";

export function archivesOf(release: Release): Archive[] {
  return filesOf(release, "data", ".jsonl").map((name) => {
    const base = join(release.directory, "data", name);
    try {
      const lines = readFileSync(`${base}.jsonl`, "utf8").trimEnd().split("\n");
      const [header, ...znodes] = lines.map((line) => JSON.parse(line));
      return { kind: "folders", ...header, name: `${release.commit}/${name}`, base, znodes };
    } catch (error) {
      throw new Error(`cannot read ${base}.jsonl: ${error}`);
    }
  });
}

export function whySkipped({ engine }: Header): string | undefined {
  return engine === SQLITE && !isBuiltin("node:sqlite") ? "needs Node 22.13" : undefined;
}

/** Unpacks into the context's directory. @returns The ids of the servers, which are the names of their directories. */
export async function unpack(context: Context, { base, disk }: Pick<Archive, "base" | "disk">): Promise<number[]> {
  await outputOf(["tar", "-xJf", `${base}.tar.xz`, "-C", context.directory]);
  if (disk !== undefined) {
    rmSync(context.path("1/log"));
    symlinkSync(context.path(disk, "log"), context.path("1/log"));
  }
  return readdirSync(context.directory)
    .filter((name) => /^\d$/.test(name))
    .map(Number);
}
