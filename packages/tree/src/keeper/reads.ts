/**
 * Answers the reads of ClickHouse Keeper's: what the server offers, filtered lists and its multiRead. All reads of a
 * request see one consistent state. Source: ClickHouse, KeeperStorage and ZooKeeperMultiResponse.
 */

import { ErrorCode, JuteReader, JuteWriter, OpCode, Permission } from "@rookery/protocol/client";
import { KEEPER_PATHS, KeeperOpCode, type KeeperRead, keeperReadsOf } from "@rookery/protocol/internal";
import { type AuthConfig, permits } from "../acl.ts";
import type { Listed } from "../children/listing.ts";
import {
  LATER,
  type LongAnswer,
  MULTI_READ_AT_ONCE_STEPS,
  MULTI_READ_BYTES_MAX,
  type Reader,
  writeChildren,
  writeMultiHeader,
  writeStat,
} from "../reads/reads.ts";
import { endOf, Pace } from "../steps.ts";
import { TextMap, TextSet } from "../text-keys.ts";
import type { Tree } from "../tree.ts";
import { newWire, type Znode } from "../znode.ts";
import { FilteredList } from "./filtered-list.ts";

/** Filtered lists and multiRead. Keeper reports the same to clients that know no feature flags. */
const API_VERSION = "2";
/** An estimate of what a child takes in a list. */
const NAME_BYTES = 16;

export interface KeeperReader extends Reader {
  /** The bits of `KeeperFeature` that are offered to this client. */
  readonly keeperFeatures: number;
}

/** Like `answerRead`, for a caller that can wait. */
export function answerKeeperRead(
  opcode: number,
  input: JuteReader,
  out: JuteWriter,
  tree: Tree,
  reader: KeeperReader,
  config: AuthConfig,
): number {
  if (opcode === KeeperOpCode.features) {
    const isFlags = input.text() === KEEPER_PATHS.featureFlags;
    out.raw(newWire(isFlags ? Uint8Array.of(reader.keeperFeatures) : Buffer.from(API_VERSION)));
    return ErrorCode.OK;
  }
  const request = new Request(opcode, input, tree, reader, config, MULTI_READ_BYTES_MAX);
  return request.isLong ? LATER : endOf(request.writing(out));
}

/**
 * Like `answerInTurns`. ClickHouse cannot use a partial answer, so a limit refuses the request as a whole.
 * @param bytesMax - No further read is begun once the answer is longer than this.
 */
export function* answerKeeperInTurns(
  opcode: number,
  frame: Buffer,
  tree: Tree,
  reader: Reader,
  config: AuthConfig,
  bytesMax: number = MULTI_READ_BYTES_MAX,
): Generator<undefined, LongAnswer> {
  return yield* new Request(opcode, new JuteReader(frame), tree, reader, config, bytesMax).answering();
}

class Request {
  private readonly isMulti: boolean;
  private readonly reads: readonly KeeperRead[];
  private readonly tree: Tree;
  private readonly reader: Reader;
  private readonly config: AuthConfig;
  private readonly bytesMax: number;
  /** The lists that were read over time slices: unfiltered ones by path, filtered ones by {@link filterOf}. */
  private whole: ReadonlyMap<string, Listed> | undefined;
  private filtered: TextMap<FilteredList> | undefined;
  /** The buffers of the reply so far. Those lists are among them, without a copy. */
  private readonly pieces: Buffer[] = [];
  private pieceBytes = 0;

  constructor(opcode: number, input: JuteReader, tree: Tree, reader: Reader, config: AuthConfig, bytesMax: number) {
    this.isMulti = opcode === KeeperOpCode.multiRead;
    this.reads = keeperReadsOf(opcode, input);
    this.tree = tree;
    this.reader = reader;
    this.config = config;
    this.bytesMax = bytesMax;
  }

  get isLong(): boolean {
    if (this.reads.length > this.tree.step) return true;
    let names = 0;
    let steps = 0;
    const pace = new Pace(this.tree.step, this.tree);
    for (const { path, children } of this.reads) {
      if (children !== undefined && children !== "all") return true;
      const node = this.find(path);
      const listed = children === undefined ? 0 : (node?.numChildren ?? 0);
      if (pace.isStep((node?.wire.length ?? 0) + listed * NAME_BYTES) && ++steps >= MULTI_READ_AT_ONCE_STEPS)
        return true;
      if (node === undefined || listed === 0 || node.children !== undefined) continue;
      if (this.tree.isLongList(node, names)) return true;
      names += listed;
    }
    return false;
  }

  *answering(): Generator<undefined, LongAnswer> {
    const filtered = new TextMap<FilteredList>();
    const whole = new TextSet();
    let bytes = 0;
    try {
      yield* this.tree.fetching(this.reads.map(({ path }) => path));
      for (const read of this.reads) {
        if (read.children === "all") whole.add(read.path);
        const filter = filterOf(read);
        if (filter === undefined || filtered.get(filter) !== undefined || bytes > this.bytesMax) continue;
        const list = new FilteredList(this.tree, read.path || "/", read.children === "ephemeral", this.mayRead);
        filtered.set(filter, list);
        yield* list.reading();
        bytes += list.bytes;
        yield;
      }
      this.filtered = filtered;
      this.whole = yield* this.tree.listingAll(whole, this.bytesMax);
      const out = new JuteWriter();
      const code = yield* this.tree.holding(this.writing(out));
      return { code, pieces: code === ErrorCode.OK ? [...this.pieces, out.take()] : [] };
    } finally {
      for (const [, list] of filtered) list.close();
    }
  }

  *writing(out: JuteWriter): Generator<undefined, number> {
    if (!this.isMulti) return this.answerOne(this.reads[0] as KeeperRead, out);
    const start = out.position;
    const pace = new Pace(this.tree.step, this.tree);
    for (const read of this.reads) {
      const { position } = out;
      const before = this.pieceBytes + position;
      writeMultiHeader(out, read.opcode, false, ErrorCode.OK);
      const code = before - start > this.bytesMax ? this.tooLong() : this.answerOne(read, out);
      if (code === ErrorCode.THROTTLEDOP) return code;
      if (code !== ErrorCode.OK) {
        out.position = position;
        writeMultiHeader(out, read.opcode, false, code);
      }
      if (!pace.isStep(this.pieceBytes + out.position - before) || this.whole === undefined) continue;
      this.addPieces([out.take()]);
      yield;
    }
    writeMultiHeader(out, -1, true, -1);
    return ErrorCode.OK;
  }

  /** Writes nothing if it returns the code of an error. */
  private answerOne(read: KeeperRead, out: JuteWriter): number {
    const { opcode, path, children } = read;
    const node = this.find(path);
    if (node === undefined)
      return opcode !== OpCode.exists || this.watch(read, path) ? ErrorCode.NONODE : ErrorCode.THROTTLEDOP;
    if (!this.mayRead(node)) return ErrorCode.NOAUTH;
    const listed = this.listOf(read);
    if (typeof listed === "number") return listed;
    if (!this.watch(read, node.path)) return ErrorCode.THROTTLEDOP;
    if (listed !== undefined) this.writeListed(out, listed);
    else if (children !== undefined) writeChildren(out, this.tree, node);
    if (opcode === OpCode.getData) out.raw(node.wire);
    else if (opcode !== OpCode.getChildren) writeStat(out, node);
    return ErrorCode.OK;
  }

  /** The list that was read over time slices, if there is one, or the code of an error. */
  private listOf(read: KeeperRead): Listed | number | undefined {
    if (read.children === "all") return this.whole?.get(read.path || "/");
    const filter = filterOf(read);
    if (filter === undefined) return undefined;
    const list = this.filtered?.get(filter);
    return list === undefined ? this.tooLong() : (list.listed ?? ErrorCode.NOAUTH);
  }

  private tooLong(): number {
    this.reader.refused?.("longReplyBytesMax");
    return ErrorCode.THROTTLEDOP;
  }

  private writeListed(out: JuteWriter, { count, names }: Listed): void {
    out.int(count);
    this.addPieces([out.take(), ...names]);
  }

  private addPieces(pieces: readonly Buffer[]): void {
    for (const piece of pieces) {
      this.pieces.push(piece);
      this.pieceBytes += piece.length;
    }
  }

  /** Sets the watch that the read asks for. False if there is no space for it. */
  private watch({ watch, children }: KeeperRead, path: string): boolean {
    if (!watch) return true;
    const { watches } = this.tree;
    if (!watches.hasCapacity(this.reader, 1, path.length)) return false;
    if (children === undefined) watches.addData(path, this.reader);
    else watches.addChild(path, this.reader);
    return true;
  }

  /** A short answer may come from many large znodes, so the cache is kept to its bound between the reads. */
  private find(path: string): Znode | undefined {
    this.tree.shed();
    return this.tree.find(path);
  }

  private readonly mayRead = (node: Znode): boolean =>
    permits(node.acl, Permission.READ, this.reader.identities, this.config, node.path);
}

/** Names the filtered list that a read asks for, if it asks for one. */
function filterOf({ children, path }: KeeperRead): string | undefined {
  return children === undefined || children === "all" ? undefined : `${children} ${path}`;
}
