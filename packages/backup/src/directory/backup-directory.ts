/**
 * A backup directory on any object store: adds, lists and reads backups. `catalog.ts` has the rules. Objects are
 * immutable, so a file's metadata is read once.
 */
import type { Lineage } from "@rookery/protocol/peer";
import type { LogPosition } from "@rookery/storage";
import { BackupError } from "@rookery/zookeeper-files";
import { endIn, type Head, readBlocks } from "../format.ts";
import { readLineage } from "../lineage.ts";
import { Check, checked, type Part, type Verified, verify } from "../restore.ts";
import type { ObjectStore } from "../store/object-store.ts";
import { untilAborted } from "../store/until-aborted.ts";
import { Catalog } from "./catalog.ts";
import { type Backup, metadataInHead, metadataInName, nameOf } from "./facts.ts";
import { compressed, decompressed } from "./packing.ts";

/** The suffix of backup files. Further extensions name the compression and encryption. */
const IS_BACKUP = /\.backup(\.\w+)*$/;
const TAIL_BYTES = 4096;

/** A file that could not be read, and why. */
export interface Unusable {
  readonly name: string;
  readonly error: Error;
}

export interface Contents {
  readonly backups: readonly Backup[];
  readonly unusable: readonly Unusable[];
}

export interface AddOptions {
  readonly compress?: boolean;
  readonly signal?: AbortSignal | undefined;
  /** Refuses the backup if it is of another ensemble. */
  readonly clusterId?: string | undefined;
  /** Called with the backup's first block. If it throws, nothing is written. */
  readonly onHead?: ((head: Head) => void) | undefined;
  /** Whether a full backup of this ensemble is a forced one. See {@link Backup.isForced}. */
  readonly isForced?: ((clusterId: string) => boolean) | undefined;
  readonly onProgress?: (bytes: number, share?: number) => void;
}

export interface Added {
  readonly backup: Backup;
  readonly verified: Verified;
}

export class BackupDirectory {
  readonly store: ObjectStore;
  /** The cached metadata, by file name. */
  readonly #known = new Map<string, Backup>();
  /** By cluster id. Undefined for an ensemble that was not restored. */
  readonly #lineages = new Map<string, Lineage | undefined>();
  /** The full backups from which no lineage could be read. */
  readonly #unreadable = new Set<string>();
  #catalog = new Catalog([]);

  constructor(store: ObjectStore) {
    this.store = store;
  }

  /**
   * Lists all backup files. Opens only those whose names lack the metadata, and one of each ensemble if there are
   * several.
   */
  async contents(): Promise<Contents> {
    const backups: Backup[] = [];
    const unusable: Unusable[] = [];
    const unsure: Backup[] = [];
    for (const { name, bytes } of await this.store.list()) {
      const known = this.#known.get(name);
      if (known !== undefined) {
        backups.push(known);
        continue;
      }
      // A copy on a full disk leaves empty files.
      const facts = bytes === 0 ? undefined : metadataInName(name, bytes);
      if (facts !== undefined) {
        backups.push(facts);
        this.#known.set(name, facts);
        continue;
      }
      if (!IS_BACKUP.test(name)) continue;
      try {
        const { backup, isSure } = await this.#read(name, bytes);
        backups.push(backup);
        if (isSure) this.#known.set(name, backup);
        else unsure.push(backup);
      } catch (error) {
        // Another writer may have removed it since it was listed.
        if ((error as BackupError).code !== "MISSING") unusable.push({ name, error: error as Error });
      }
    }
    for (const backup of unsure) {
      const sure = hasUnmatchedIncrement(backup, backups)
        ? { ...backup, to: (await verify(this.part(backup))).end }
        : backup;
      backups[backups.indexOf(backup)] = sure;
      this.#known.set(sure.name, sure);
    }
    if (this.#known.size > backups.length) this.#forget(backups);
    await this.#addLineages(backups);
    return { backups, unusable };
  }

  /** If several ensembles share the directory, reads their lineages from the start of one full backup of each. */
  async #addLineages(backups: Backup[]): Promise<void> {
    if (backups.every(({ clusterId }) => clusterId === backups[0]?.clusterId)) return;
    for (const [at, backup] of backups.entries()) {
      const { kind, clusterId } = backup;
      if (kind !== "full" || backup.lineage !== undefined) continue;
      if (!this.#lineages.has(clusterId) && !this.#unreadable.has(backup.name)) {
        const { name, open } = this.part(backup);
        // Without the key, or with a corrupt file, the ensemble counts as unrelated, so a restore needs `--ensemble`.
        await readLineage(open(), name).then(
          (lineage) => this.#lineages.set(clusterId, lineage),
          () => this.#unreadable.add(backup.name),
        );
      }
      const lineage = this.#lineages.get(clusterId);
      if (lineage === undefined) continue;
      backups[at] = { ...backup, lineage };
      this.#known.set(backup.name, backups[at]);
    }
  }

  async catalog(): Promise<Catalog> {
    return this.#catalogOf((await this.contents()).backups);
  }

  /**
   * The current listing, including these new backups even if a file server does not list them yet. `backup` is the
   * first of them, with its stored name.
   */
  async catalogWith(
    ...added: readonly [Backup, ...Backup[]]
  ): Promise<{ readonly catalog: Catalog; readonly backup: Backup }> {
    const { backups } = await this.contents();
    // The store may have added an extension, as encryption does.
    const listed = added.map((one) => backups.findLast(({ name }) => name.startsWith(one.name)));
    const missing = added.filter((_, at) => listed[at] === undefined);
    return { catalog: this.#catalogOf([...backups, ...missing]), backup: listed[0] ?? added[0] };
  }

  #catalogOf(backups: readonly Backup[]): Catalog {
    if (!this.#catalog.isOf(backups)) this.#catalog = new Catalog(backups);
    return this.#catalog;
  }

  #forget(backups: readonly Backup[]): void {
    this.#known.clear();
    for (const backup of backups) this.#known.set(backup.name, backup);
  }

  /** The plain bytes of a backup. */
  part({ name }: Pick<Backup, "name">): Part {
    const path = `${this.store.name.replace(/\/$/, "")}/${name}`;
    return { name: path, open: () => decompressed(this.store.read(name), path) };
  }

  /**
   * Writes a backup under a new name. Every checksum is verified on the way, so a corrupt backup is never published.
   * @throws {@link BackupError} `GAP` if the backup is of another ensemble than `options.clusterId`.
   */
  async add(bytes: AsyncIterable<Uint8Array>, options: AddOptions = {}): Promise<Added> {
    const { compress = false, signal, clusterId, onHead, onProgress = () => {} } = options;
    const check = new Check("The backup");
    const chunks = checked(signal === undefined ? bytes : untilAborted(bytes, signal), check);
    try {
      // The first chunk contains the head, from which the name is made.
      const first = await chunks.next();
      const head = check.head as Head;
      if (clusterId !== undefined && head.clusterId !== clusterId)
        throw new BackupError(
          "GAP",
          `The earlier backup belongs to another ensemble (${clusterId}): take a full backup.`,
        );
      onHead?.(head);
      const inHead = metadataInHead(head);
      const isForced = head.kind === "full" && options.isForced?.(head.clusterId) === true;
      const facts = inHead !== undefined && isForced ? { ...inHead, isForced } : inHead;
      const name = `${facts === undefined ? plainName(head) : nameOf(facts)}${compress ? ".gz" : ""}`;
      const plain = (async function* () {
        for (let next = first; next.done !== true; next = await chunks.next()) {
          onProgress(next.value.length, check.share.value);
          yield next.value;
        }
      })();
      let size = 0;
      const packed = (async function* () {
        for await (const chunk of compress ? compressed(plain) : plain) {
          size += chunk.length;
          yield chunk;
        }
      })();
      await this.store.write(name, packed, signal);
      const verified = check.finish();
      const { kind, position, end, takenMs } = verified;
      if (kind === "full") this.#lineages.set(head.clusterId, verified.lineage);
      const known = facts ?? {
        kind,
        clusterId: head.clusterId,
        from: position,
        to: end,
        sinceMs: kind === "full" ? takenMs : 0,
        untilMs: takenMs,
      };
      return { backup: { ...known, name, bytes: size }, verified };
    } finally {
      await chunks.return();
    }
  }

  async remove({ name }: Pick<Backup, "name">): Promise<void> {
    await this.store.remove(name);
  }

  /** Reads the metadata of a backup that an earlier release wrote, or that was renamed. */
  async #read(name: string, bytes: number): Promise<{ readonly backup: Backup; readonly isSure: boolean }> {
    const part = this.part({ name });
    const head = await headOf(part);
    const facts = metadataInHead(head);
    if (facts !== undefined) return { backup: { ...facts, name, bytes }, isSure: true };
    const { kind, clusterId, position: from, takenMs: untilMs } = head;
    let to: LogPosition | undefined = endIn(await this.#tail(name, bytes))?.position;
    // Only the last block has the end position. A full backup can be large, and nearly always ends at its state's
    // position.
    if (to === undefined && kind === "increment") to = (await verify(part)).end;
    const sinceMs = kind === "full" ? untilMs : 0;
    return {
      backup: { name, bytes, kind, clusterId, from, to: to ?? from, sinceMs, untilMs },
      isSure: to !== undefined,
    };
  }

  async #tail(name: string, bytes: number): Promise<Buffer> {
    const chunks: Uint8Array[] = [];
    for await (const chunk of this.store.read(name, Math.max(0, bytes - TAIL_BYTES))) chunks.push(chunk);
    return Buffer.concat(chunks);
  }
}

async function headOf({ name, open }: Part): Promise<Head> {
  for await (const block of readBlocks(open(), name)) {
    if (block.type === "head") return block.head;
  }
  throw new BackupError("DAMAGED", `${name} has no beginning.`);
}

/** Whether an incremental backup begins where no backup is known to end, so that this full backup may end there. */
function hasUnmatchedIncrement({ clusterId, to }: Backup, backups: readonly Backup[]): boolean {
  const own = backups.filter((one) => one.clusterId === clusterId);
  return own.some(
    ({ kind, from }) =>
      kind === "increment" && from.index > to.index && !own.some((one) => one.to.index === from.index),
  );
}

/** The name for a backup whose head lacks the end position, because an earlier release has written it. */
function plainName({ kind, takenMs }: Head): string {
  return `rookery-${takenMs.toString(16).padStart(16, "0")}-${Math.random().toString(16).slice(2, 10)}-${kind}.backup`;
}
