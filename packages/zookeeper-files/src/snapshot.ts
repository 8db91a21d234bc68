/**
 * Reads ZooKeeper's snapshots, `snapshot.<zxid>`, compressed or not. A snapshot has sessions, ACL lists and znodes, and
 * up to two more parts. After each part is a checksum over everything before it. Source: ZooKeeper 3.9, FileSnap,
 * SnapStream, DataTree.serialize.
 */
import { Readable } from "node:stream";
import { createGunzip } from "node:zlib";
import { JuteReader, ProtocolError } from "@rookery/protocol/client";
import { adler32 } from "./adler.ts";
import { BackupError } from "./backup-error.ts";
import { ByteSource } from "./byte-source.ts";
import { SNAPPY_MAGIC, unsnappy } from "./snappy.ts";
import { ZkTree } from "./tree.ts";
import { aclIn, OPEN_ACL, STORED, ZkNode } from "./znode.ts";

export const MAGIC = 0x5a4b_534e;
export const VERSION = 2;
/**
 * ZooKeeper writes -1 as the header's database id, and never looks at it. With this upper half, "ROOT", the lower one
 * is {@link ZkTree.unconfirmedRoot}. Without it, a restore would make an operator of a client that has claimed the
 * root.
 */
export const UNCONFIRMED_ROOT = 0x524f_4f54;

/** What is known of a tree apart from its znodes. */
export type TreeFacts = Pick<ZkTree, "sessions" | "zxid" | "snapshotReach" | "written" | "unconfirmedRoot">;

/** Takes the records of a snapshot. */
export interface Loader<Tree extends TreeFacts = TreeFacts> {
  readonly tree: Tree;
  addList(id: bigint, acl: Uint8Array): void;
  /**
   * `data` and `stored` are views of the file's bytes. An ACL id without a list means the open ACL.
   * @returns False if the znode is known to lack its parent.
   */
  addZnode(path: string, data: Uint8Array | null, aclId: bigint, stored: Buffer): boolean;
}

export function memoryLoader(): Loader<ZkTree> {
  const tree = new ZkTree();
  const lists = new Map<bigint, Uint8Array>();
  return {
    tree,
    addList: (id, acl) => void lists.set(id, acl),
    addZnode(path, data, aclId, stored) {
      // Copy the bytes: a view would keep the whole chunk of the file in memory.
      const own = Buffer.alloc(STORED.bytes + (data?.length ?? 0));
      own.set(stored);
      if (data !== null) own.set(data, STORED.bytes);
      const acl = lists.get(aclId) ?? OPEN_ACL;
      return tree.put(path, new ZkNode(data && own.subarray(STORED.bytes), acl, own.subarray(0, STORED.bytes)));
    },
  };
}

/**
 * Reads a snapshot into memory. It may hold parts of transactions that came after its zxid.
 * @param name - Name of the snapshot in error messages.
 * @throws {@link BackupError} `DAMAGED` or `UNKNOWN_FORMAT`.
 */
export function readSnapshot(
  bytes: AsyncIterable<Uint8Array>,
  name: string,
  onProgress: (bytes: number) => void = () => {},
): Promise<ZkTree> {
  return loadSnapshot(memoryLoader(), bytes, name, onProgress);
}

/**
 * Checks that a snapshot is complete, that each record can be read, and that all checksums match. It keeps no znode, so
 * its memory does not depend on the tree's size, and it does not check that each znode has its parent.
 * @returns The number of znodes.
 * @throws {@link BackupError} `DAMAGED` or `UNKNOWN_FORMAT`.
 */
export async function checkSnapshot(
  bytes: AsyncIterable<Uint8Array>,
  name: string,
  onProgress: (bytes: number) => void = () => {},
): Promise<number> {
  let znodes = 0;
  const counter: Loader = { tree: new ZkTree(), addList() {}, addZnode: () => ++znodes > 0 };
  await loadSnapshot(counter, bytes, name, onProgress);
  return znodes;
}

/** Like {@link readSnapshot}, into any loader. */
export async function loadSnapshot<Tree extends TreeFacts>(
  loader: Loader<Tree>,
  bytes: AsyncIterable<Uint8Array>,
  name: string,
  onProgress: (bytes: number) => void = () => {},
): Promise<Tree> {
  const { tree } = loader;
  const input = new Records(await decompressed(bytes, name), name, onProgress);
  try {
    const magic = await input.take((r) => ({ magic: r.int(), version: r.int(), database: r.int(), aversion: r.int() }));
    if (magic?.magic !== MAGIC || magic.version !== VERSION) {
      throw new BackupError("UNKNOWN_FORMAT", `${name} is not a ZooKeeper snapshot (version ${VERSION}).`);
    }
    await readState(loader, input);
    if (magic.database === UNCONFIRMED_ROOT) tree.unconfirmedRoot = magic.aversion;
    await input.seal();
    for (let part = await input.take(readTrailer); part !== undefined; part = await input.take(readTrailer)) {
      await input.seal();
      const { zxid, digest } = part;
      tree.zxid = zxid;
      if (zxid > tree.snapshotReach) tree.snapshotReach = zxid;
      if (digest !== undefined && zxid > 0n) tree.written = { zxid, digest };
    }
    return tree;
  } finally {
    await input.close();
  }
}

/**
 * Reads the state that a leader sends to a learner, and nothing after it. It may hold parts of transactions that the
 * leader sends again.
 * @throws `ProtocolError`, or {@link BackupError} `DAMAGED`.
 */
export function readSentState(loader: Loader, source: ByteSource): Promise<void> {
  return readState(loader, {
    need: (read) => source.record(read, RECORD_BYTES_MAX),
    damaged: (what) => new BackupError("DAMAGED", `The leader's state is corrupt: ${what}.`),
  });
}

/** Reads sessions, ACL lists and znodes. */
async function readState(loader: Loader, input: Pick<Records, "need" | "damaged">): Promise<void> {
  const { tree } = loader;
  for (let left = await input.need((r) => r.int()); left > 0; left--) {
    const [id, timeoutMs] = await input.need(readSession);
    tree.sessions.set(id, timeoutMs);
  }
  for (let left = await input.need((r) => r.int()); left > 0; left--)
    loader.addList(...(await input.need(readAclList)));
  for (let next = await input.need(readZnode); next !== undefined; next = await input.need(readZnode)) {
    const { path, data, aclId, stored } = next;
    if (!loader.addZnode(path, data, aclId, stored)) throw input.damaged(`${path} comes before its parent`);
    for (const field of REACHING) {
      const zxid = stored.readBigInt64BE(field);
      if (zxid > tree.snapshotReach) tree.snapshotReach = zxid;
    }
  }
}

const REACHING = [STORED.mzxid, STORED.pzxid];

function readSession(r: JuteReader): readonly [id: bigint, timeoutMs: number] {
  return [r.long(), r.int()];
}

function readAclList(r: JuteReader): readonly [id: bigint, acl: Uint8Array] {
  return [r.long(), aclIn(r)];
}

/** Returns undefined at the mark that follows the last znode. */
function readZnode(r: JuteReader) {
  const path = r.text();
  if (path === "/") return undefined;
  const data = r.buffer();
  const aclId = r.long();
  r.skip(STORED.bytes);
  return { path, data, aclId, stored: r.source.subarray(r.position - STORED.bytes, r.position) };
}

/**
 * Reads one of the parts that may follow the state. Since 3.6 there is a digest with the zxid that it belongs to,
 * unless `digest.enabled` is false. Since 3.9 there is also the zxid of the last transaction, unless
 * `serializeLastProcessedZxid.enabled` is false.
 */
function readTrailer(r: JuteReader): { readonly zxid: bigint; readonly digest?: bigint } {
  const zxid = r.long();
  const at = r.position;
  // A digest has its version here, which is 2. A zxid alone is followed by the checksum, whose upper half is zero.
  if (r.int() !== 0) return { zxid, digest: BigInt.asUintN(64, r.long()) };
  r.reset(r.source, at);
  return { zxid };
}

/**
 * Decompresses the snapshot if need be. The first bytes show whether it is compressed, whatever the file's name says.
 */
async function decompressed(bytes: AsyncIterable<Uint8Array>, name: string): Promise<AsyncIterable<Uint8Array>> {
  const source = new ByteSource(bytes);
  const first = await source.peek(8);
  const whole = source.rest();
  if (first[0] === 0x1f && first[1] === 0x8b) return gunzipped(whole, name);
  return first.subarray(0, 8).equals(SNAPPY_MAGIC) ? unsnappy(whole, name) : whole;
}

async function* gunzipped(bytes: AsyncIterable<Uint8Array>, name: string): AsyncGenerator<Uint8Array, void> {
  const gunzip = createGunzip();
  const input = Readable.from(bytes, { objectMode: false });
  input.on("error", (error) => gunzip.destroy(error));
  try {
    yield* input.pipe(gunzip);
  } catch (cause) {
    throw new BackupError("DAMAGED", `${name} is corrupt: ${(cause as Error).message}.`, { cause });
  } finally {
    input.destroy();
  }
}

/**
 * Reads records from bytes that arrive in chunks. The length of a record is known only after it was read. Also computes
 * the checksum over all records.
 */
class Records {
  readonly #source: ByteSource;
  readonly #name: string;
  readonly #onProgress: (bytes: number) => void;
  readonly #reader = new JuteReader();
  #buffer: Buffer = Buffer.alloc(0);
  #at = 0;
  #adler = 1;
  /** Offset in the buffer up to which the checksum is computed. */
  #summed = 0;

  constructor(bytes: AsyncIterable<Uint8Array>, name: string, onProgress: (bytes: number) => void) {
    this.#source = new ByteSource(bytes);
    this.#name = name;
    this.#onProgress = onProgress;
  }

  /** Reads the next record. Resolves to undefined at the end of the file. */
  async take<T>(read: (reader: JuteReader) => T): Promise<T | undefined> {
    if (this.#at === this.#buffer.length && !(await this.#fill(1))) return undefined;
    return this.need(read);
  }

  async need<T>(read: (reader: JuteReader) => T): Promise<T> {
    for (let wanted = PIECE_BYTES; ; wanted *= 2) {
      try {
        const record = read(this.#reader.reset(this.#buffer, this.#at));
        this.#at = this.#reader.position;
        return record;
      } catch (error) {
        if (!(error instanceof ProtocolError)) throw error;
        const isShort = error.code === "TRUNCATED" || error.code === "BAD_COUNT";
        if (!isShort || wanted > RECORD_BYTES_MAX || !(await this.#fill(wanted))) throw this.damaged(error.message);
      }
    }
  }

  /** Reads a checksum of everything before it, and the "/" that follows it. Throws if either is wrong. */
  async seal(): Promise<void> {
    this.#sum();
    const expected = BigInt(this.#adler);
    const [found, mark] = await this.need((r) => [r.long(), r.text()] as const);
    if (found !== expected || mark !== "/") throw this.damaged("the checksum is wrong");
  }

  damaged(what: string): BackupError {
    const at = this.#source.position - this.#buffer.length + this.#at;
    return new BackupError("DAMAGED", `${this.#name} is corrupt before byte ${at}: ${what}.`);
  }

  /** Reads more of the file. Resolves to false when there is no more. */
  async #fill(bytes: number): Promise<boolean> {
    this.#sum();
    const more = await this.#source.take(Math.max(bytes, PIECE_BYTES));
    this.#onProgress(more.length);
    this.#buffer = Buffer.concat([this.#buffer.subarray(this.#at), more]);
    this.#at = 0;
    this.#summed = 0;
    return more.length > 0;
  }

  #sum(): void {
    this.#adler = adler32(this.#buffer.subarray(this.#summed, this.#at), this.#adler);
    this.#summed = this.#at;
  }

  close(): Promise<void> {
    return this.#source.close();
  }
}

const PIECE_BYTES = 256 * 1024;
/** No znode is larger than this. `jute.maxbuffer` is some megabytes, even where somebody has raised it. */
const RECORD_BYTES_MAX = 512 << 20;
