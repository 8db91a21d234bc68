/**
 * Answers requests that change nothing, from the applied state straight into the reply. Each function writes the body
 * of its reply and returns 0, or returns an error code. With an error code, whatever it has written does not count.
 * Source: ZooKeeper HEAD, FinalRequestProcessor; specification §4.8 to §4.12, §6.
 */

import {
  type Acl,
  ErrorCode,
  type GetChildrenPaginatedRequest,
  JuteReader,
  JuteWriter,
  OpCode,
  Permission,
  ProtocolError,
} from "@rookery/protocol/client";
import {
  AddWatchMode,
  decodeNamePage,
  EventType,
  encodeNamePage,
  getChildrenPaginatedRequest,
  type NamePage,
  type OpCodeOf,
  redactDigests,
} from "@rookery/protocol/internal";
import { type AclList, type AuthConfig, encodeAcl, type Identity, permits, shownUser } from "../acl.ts";
import { pageByCreation } from "../children/creation-page.ts";
import type { Listed } from "../children/listing.ts";
import type { TreeSession } from "../session.ts";
import { endOf, Pace } from "../steps.ts";
import { NAME_KEY_BYTES_MAX } from "../store/schema.ts";
import { TextSet } from "../text-keys.ts";
import type { Tree } from "../tree.ts";
import type { Watcher } from "../watches.ts";
import { SHARED_BYTES_MIN, STAT, type Znode } from "../znode.ts";

/** The client that reads. Its watches are registered for it. */
export interface Reader extends Watcher {
  readonly identities: readonly Identity[];
  readonly treeSession: TreeSession | undefined;
  /** Sends an event that setWatches makes up at once. Its zxid is −1. The caller has checked the ACL. */
  notifyNow(type: number, path: string): void;
}

/** A multiRead beyond one of these fails as a whole with BADARGUMENTS. Only a positive number is a limit. */
export interface MultiReadLimits {
  readonly multiReadOperationsMax?: number;
  /** Counts the data, and each child's name with its length. */
  readonly multiReadResponseBytesMax?: number;
}

/** Lets a reply refer to large parts that many readers get, instead of copying them. */
export interface ReplyParts {
  /** The bytes follow what the reply's writer has now. They never change. */
  share(bytes: Buffer): void;
}

/** The result for a read that needs several time slices, and so {@link answerInTurns}. Error codes are negative. */
export const LATER = 1;

/** An answer in pieces. The reply has `code`, and a body if there are pieces. */
export interface LongAnswer {
  readonly code: number;
  readonly pieces: readonly Buffer[];
}

/** A setWatches or multiRead that has more bytes than this for each znode of a step takes several time slices. */
const AT_ONCE_BYTES = 32;
/**
 * How many names a page of children has at most, and how many bytes. With its header and Stat it fits into the default
 * `jute.maxbuffer`.
 */
const PAGE_NAMES_MAX = 4096;
const PAGE_BYTES_MAX = 1_000_000;
/** How many names a page has at most if the store holds them as records, where each may take a megabyte. */
const PAGE_LONG_NAMES_MAX = 16;
/** How many steps' worth of a session's ephemerals are listed in one time slice. */
const EPHEMERALS_AT_ONCE_STEPS = 10;

/**
 * Answers a request for which {@link answerRead} returned {@link LATER}. The answer is as of the last step, and so is a
 * watch that comes with it. So the last step must come between two transactions, as other reads do.
 * @param frame - The request from its record to the end. It must not change before the last step.
 */
export function* answerInTurns(
  opcode: number,
  frame: Buffer,
  tree: Tree,
  reader: Reader,
  config: AuthConfig & MultiReadLimits,
): Generator<undefined, LongAnswer> {
  for (let mayWait = true, record = frame; ;) {
    const out = new JuteWriter();
    if (opcode === OpCode.multiRead) {
      const asked = yield* decoding(pathsIn(new JuteReader(frame), tree.step));
      if (asked === undefined) return { code: ErrorCode.MARSHALLINGERROR, pieces: [] };
      if (exceeds(asked.paths.length, config.multiReadOperationsMax))
        return { code: ErrorCode.BADARGUMENTS, pieces: [] };
      yield* tree.fetching(asked.paths);
      const lists = yield* tree.listingAll(asked.listed, MULTI_READ_BYTES_MAX);
      const pieces: Buffer[] = [];
      const code = yield* tree.holding(multiReading(new JuteReader(frame), out, tree, reader, config, lists, pieces));
      if (code === ErrorCode.BADARGUMENTS) return { code, pieces: [] };
      pieces.push(out.take());
      return { code, pieces };
    }
    if (opcode === OpCode.setWatches || opcode === OpCode.setWatches2) {
      const withPersistent = opcode === OpCode.setWatches2;
      const code = yield* decoding(settingWatches(new JuteReader(frame), tree, reader, config, withPersistent));
      return { code: code ?? ErrorCode.MARSHALLINGERROR, pieces: [] };
    }
    const code = answerRead(opcode, new JuteReader(record), out, tree, reader, config, mayWait);
    if (code !== LATER) return { code, pieces: code === ErrorCode.OK ? [out.take()] : [] };
    if (opcode === OpCode.getEphemerals)
      return yield* tree.holding(listEphemerals(new JuteReader(frame), tree, reader));
    if (opcode === OpCode.getChildrenPaginated)
      return yield* listByCreation(getChildrenPaginatedRequest.decode(new JuteReader(frame)), tree, reader, config);
    const input = new JuteReader(frame);
    const path = input.text();
    if (opcode === OpCode.getAllChildrenNumber) {
      if ((yield* tree.tallies.counting(path)) === undefined) return { code: ErrorCode.SYSTEMERROR, pieces: [] };
      continue;
    }
    const watch = input.bool();
    const page = opcode === OpCode.getChildren2 ? decodeNamePage(input) : undefined;
    if (page !== undefined) {
      const limit = yield* fetchingPage(tree, tree.find(path) as Znode, page);
      // Ask again, for the names that have been fetched.
      out.reset();
      out.string(path);
      out.bool(watch);
      encodeNamePage(out, { after: page.after, limit });
      record = out.take();
      mayWait = false;
      continue;
    }
    const listed = yield* tree.listing(tree.find(path) as Znode);
    // The znode is gone, and perhaps rebuilt, so ask again.
    if (listed === undefined) continue;
    const node = tree.find(path) as Znode;
    if (!permits(node.acl, Permission.READ, reader.identities, config, node.path))
      return { code: ErrorCode.NOAUTH, pieces: [] };
    if (watch) {
      if (!tree.watches.hasCapacity(reader, 1, path.length)) return { code: ErrorCode.THROTTLEDOP, pieces: [] };
      tree.watches.addChild(node.path, reader);
    }
    out.reset();
    out.int(listed.count);
    const count = out.take();
    if (opcode === OpCode.getChildren2) writeStat(out, node);
    return { code: ErrorCode.OK, pieces: [count, ...listed.names, out.take()] };
  }
}

/** Takes the steps. Undefined if they meet a request that cannot be decoded. */
function* decoding<T>(steps: Generator<undefined, T>): Generator<undefined, T | undefined> {
  try {
    return yield* steps;
  } catch (error) {
    if (error instanceof ProtocolError) return undefined;
    throw error;
  }
}

function* listEphemerals(input: JuteReader, tree: Tree, reader: Reader): Generator<undefined, LongAnswer> {
  const isAsked = prefixOf(input);
  const pieces: Buffer[] = [];
  const out = new JuteWriter();
  let count = 0;
  let left = EPHEMERALS_AT_ONCE_STEPS * tree.step;
  for (const path of reader.treeSession?.ephemerals ?? []) {
    if (isAsked(path)) {
      out.string(path);
      count++;
    }
    if (--left > 0) continue;
    left = EPHEMERALS_AT_ONCE_STEPS * tree.step;
    pieces.push(out.take());
    yield;
  }
  pieces.push(out.take());
  out.int(count);
  return { code: ErrorCode.OK, pieces: [out.take(), ...pieces] };
}

/**
 * @param mayWait - The caller can handle {@link LATER}. By default everything is answered at once, however long it
 * takes.
 * @param parts - Gets a large value or list, and only if the read succeeds. By default everything is copied into `out`.
 */
export function answerRead(
  opcode: number,
  input: JuteReader,
  out: JuteWriter,
  tree: Tree,
  reader: Reader,
  config: AuthConfig & MultiReadLimits,
  mayWait = false,
  parts?: ReplyParts,
): number {
  tree.shed();
  const read = opcode as OpCodeOf<"read" | "sync">;
  switch (read) {
    case OpCode.getData:
      return getData(input, out, tree, reader, config, parts);
    case OpCode.exists:
      return exists(input, out, tree, reader, config);
    case OpCode.getChildren:
      return getChildren(input, out, tree, reader, config, false, mayWait, parts);
    case OpCode.getChildren2:
      return getChildren(input, out, tree, reader, config, true, mayWait, parts);
    case OpCode.getChildrenPaginated:
      return getChildrenPaginated(input, out, tree, reader, config, mayWait);
    case OpCode.getACL:
      return getAcl(input, out, tree, reader, config);
    case OpCode.sync:
      out.string(input.string());
      return ErrorCode.OK;
    case OpCode.multiRead:
      if (mayWait && input.remaining > AT_ONCE_BYTES * tree.step) return LATER;
      return endOf(multiReading(input, out, tree, reader, config, mayWait ? undefined : NO_LISTS));
    case OpCode.setWatches:
    case OpCode.setWatches2:
      if (mayWait && input.remaining > AT_ONCE_BYTES * tree.step) return LATER;
      return endOf(settingWatches(input, tree, reader, config, read === OpCode.setWatches2, mayWait));
    case OpCode.addWatch:
      return addWatch(input, out, tree, reader);
    case OpCode.checkWatches:
      return watchAnswer(tree.watches.has(input.string() ?? "", reader, input.int()));
    case OpCode.removeWatches:
      return watchAnswer(tree.watches.remove(input.string() ?? "", reader, input.int()));
    case OpCode.getEphemerals:
      return getEphemerals(input, out, tree, reader, mayWait);
    case OpCode.getAllChildrenNumber:
      return getAllChildrenNumber(input, out, tree, reader, config, mayWait);
    case OpCode.whoAmI:
      out.int(reader.identities.length);
      for (const identity of reader.identities) {
        out.string(identity.scheme);
        out.string(shownUser(identity));
      }
      return ErrorCode.OK;
    default:
      // A read that is missing above does not compile. The member answers pings itself.
      read satisfies typeof OpCode.ping;
      return ErrorCode.UNIMPLEMENTED;
  }
}

function getData(
  input: JuteReader,
  out: JuteWriter,
  tree: Tree,
  reader: Reader,
  config: AuthConfig,
  parts: ReplyParts | undefined,
): number {
  const path = input.string();
  const watch = input.bool();
  if (path === null) return ErrorCode.MARSHALLINGERROR;
  const node = tree.read(path);
  if (node === undefined) return ErrorCode.NONODE;
  if (!permits(node.acl, Permission.READ, reader.identities, config, node.path)) return ErrorCode.NOAUTH;
  if (watch) {
    if (!tree.watches.hasCapacity(reader, 1, path.length)) return ErrorCode.THROTTLEDOP;
    tree.watches.addData(node.path, reader);
  }
  if (parts === undefined || node.dataLength < SHARED_BYTES_MIN) {
    out.raw(node.wire);
  } else {
    // The Stat changes in place, so each reply gets a copy of it.
    parts.share(node.wire.subarray(0, node.stat));
    writeStat(out, node);
  }
  return ErrorCode.OK;
}

function exists(input: JuteReader, out: JuteWriter, tree: Tree, reader: Reader, config: AuthConfig): number {
  const path = input.string();
  const watch = input.bool();
  if (path === null) return ErrorCode.MARSHALLINGERROR;
  if (path.includes("\0")) return ErrorCode.BADARGUMENTS;
  const node = tree.read(path);
  if (node !== undefined && !permits(node.acl, Permission.READ, reader.identities, config, node.path))
    return ErrorCode.NOAUTH;
  if (watch) {
    if (!tree.watches.hasCapacity(reader, 1, path.length)) return ErrorCode.THROTTLEDOP;
    tree.watches.addData(node === undefined ? path : node.path, reader);
  }
  if (node === undefined) return ErrorCode.NONODE;
  writeStat(out, node);
  return ErrorCode.OK;
}

function getChildren(
  input: JuteReader,
  out: JuteWriter,
  tree: Tree,
  reader: Reader,
  config: AuthConfig,
  withStat: boolean,
  mayWait: boolean,
  parts: ReplyParts | undefined,
): number {
  const path = input.string();
  const watch = input.bool();
  if (path === null) return ErrorCode.MARSHALLINGERROR;
  const node = tree.find(path);
  if (node === undefined) return ErrorCode.NONODE;
  if (!permits(node.acl, Permission.READ, reader.identities, config, node.path)) return ErrorCode.NOAUTH;
  const page = withStat ? decodeNamePage(input) : undefined;
  if (page !== undefined && page.limit < 1) return ErrorCode.BADARGUMENTS;
  const cached =
    page && tree.listings.pages.find(node.id, page.after, Math.min(page.limit, PAGE_NAMES_MAX), PAGE_BYTES_MAX);
  const fetched =
    mayWait && page !== undefined && cached === undefined ? fetchingPage(tree, node, page).next() : undefined;
  if (page === undefined ? mayWait && takesSteps(tree, node) : fetched?.done === false) return LATER;
  if (watch) {
    if (!tree.watches.hasCapacity(reader, 1, path.length)) return ErrorCode.THROTTLEDOP;
    tree.watches.addChild(node.path, reader);
  }
  if (cached !== undefined) {
    out.int(cached.count);
    for (const names of cached.names) out.raw(names);
    writeStat(out, node);
    out.bool(cached.hasMore);
    return ErrorCode.OK;
  }
  if (page !== undefined) {
    writePage(out, tree, node, { after: page.after, limit: fetched?.value ?? page.limit });
    // A list whose page had to wait for the disk is too slow to be read at once.
    if (mayWait) tree.holdShortList(node);
    return ErrorCode.OK;
  }
  writeList(out, tree, node, parts);
  if (withStat) writeStat(out, node);
  return ErrorCode.OK;
}

function takesSteps(tree: Tree, node: Znode): boolean {
  return node.children === undefined && tree.listings.cached(node) === undefined && tree.isLongList(node);
}

/** Returns how many names the page should have at most. */
function* fetchingPage(tree: Tree, node: Znode, page: NamePage): Generator<undefined, number> {
  if (node.children !== undefined) return page.limit;
  // The limit depends on the first name, which may lie behind many deleted ones.
  yield* tree.fetchingPage(node, page, 1);
  // The name behind the page shows whether more follow.
  return (yield* tree.listings.fetchingPage(node, page, limitOf(tree, node, page) + 1, true)) - 1;
}

function limitOf(tree: Tree, node: Znode, page: NamePage): number {
  // Long names come before all others.
  const [first = ""] = tree.pageOf(node, page, 1);
  return Math.min(page.limit, Buffer.byteLength(first) > NAME_KEY_BYTES_MAX ? PAGE_LONG_NAMES_MAX : PAGE_NAMES_MAX);
}

function writePage(out: JuteWriter, tree: Tree, node: Znode, page: NamePage): void {
  const limit = limitOf(tree, node, page);
  // Each page of a list in memory passes all its names, so a reader that goes on gets many pages from one pass.
  const readsAhead = page.after !== "" && (node.children?.size ?? 0) > 2 * tree.step;
  const asked = 1 + (readsAhead ? Math.max(limit, Math.min(tree.step, PAGE_NAMES_MAX)) : limit);
  const names = tree.pageOf(node, page, asked);
  tree.listings.pages.keep(node.id, page.after, names, names.length < asked);
  let count = 0;
  for (let bytes = 0; count < limit && count < names.length; count++) {
    bytes += 4 + Buffer.byteLength(names[count] as string);
    if (bytes > PAGE_BYTES_MAX && count > 0) break;
  }
  out.int(count);
  for (const name of names.slice(0, count)) out.string(name);
  writeStat(out, node);
  out.bool(count < names.length);
}

function getChildrenPaginated(
  input: JuteReader,
  out: JuteWriter,
  tree: Tree,
  reader: Reader,
  config: AuthConfig,
  mayWait: boolean,
): number {
  const request = getChildrenPaginatedRequest.decode(input);
  if (request.path === null) return ErrorCode.MARSHALLINGERROR;
  const node = tree.find(request.path);
  if (node === undefined) return ErrorCode.NONODE;
  if (!permits(node.acl, Permission.READ, reader.identities, config, node.path)) return ErrorCode.NOAUTH;
  if (request.maxReturned < 1) return ErrorCode.BADARGUMENTS;
  if (mayWait) return LATER;
  const { code, pieces } = endOf(listByCreation(request, tree, reader, config));
  for (const piece of pieces) out.raw(piece);
  return code;
}

function* listByCreation(
  request: GetChildrenPaginatedRequest,
  tree: Tree,
  reader: Reader,
  config: AuthConfig,
): Generator<undefined, LongAnswer> {
  const { path, maxReturned, minCzxid, czxidOffset: offset, watch } = request;
  const limit = Math.min(maxReturned, PAGE_NAMES_MAX);
  const page = yield* pageByCreation(tree, path || "/", { minCzxid, offset }, limit, PAGE_BYTES_MAX);
  if (page === undefined) return { code: ErrorCode.NONODE, pieces: [] };
  const { node, names, next } = page;
  if (!permits(node.acl, Permission.READ, reader.identities, config, node.path))
    return { code: ErrorCode.NOAUTH, pieces: [] };
  if (watch && next === undefined) {
    if (!tree.watches.hasCapacity(reader, 1, node.path.length)) return { code: ErrorCode.THROTTLEDOP, pieces: [] };
    tree.watches.addChild(node.path, reader);
  }
  const out = new JuteWriter();
  out.int(names.length);
  for (const name of names) out.string(name);
  writeStat(out, node);
  out.long(next?.czxid ?? -1n);
  out.int(next?.offset ?? -1);
  return { code: ErrorCode.OK, pieces: [out.take()] };
}

function getAcl(input: JuteReader, out: JuteWriter, tree: Tree, reader: Reader, config: AuthConfig): number {
  const path = input.string();
  if (path === null) return ErrorCode.MARSHALLINGERROR;
  const node = tree.find(path);
  if (node === undefined) return ErrorCode.NONODE;
  if (!permits(node.acl, Permission.READ | Permission.ADMIN, reader.identities, config, node.path))
    return ErrorCode.NOAUTH;
  out.raw(
    permits(node.acl, Permission.ADMIN, reader.identities, config, node.path) ? node.acl.bytes : redacted(node.acl),
  );
  writeStat(out, node);
  return ErrorCode.OK;
}

function redacted(acl: AclList): Uint8Array {
  const entries: readonly Acl[] = redactDigests(acl.entries);
  return encodeAcl(entries);
}

/**
 * The answer to a multiRead stops growing at this many bytes, since one frame can ask for the same large znode sixty
 * thousand times. The reads after that answer THROTTLEDOP, which says that they were not done. The last read before may
 * exceed the limit.
 */
export const MULTI_READ_BYTES_MAX = 32 << 20;

/** The header of a result, and the number of its names. */
const LIST_HEAD_BYTES = 13;

const NO_LISTS: ReadonlyMap<string, Listed> = new Map();

/** How many steps of a multiRead are taken in one time slice. */
export const MULTI_READ_AT_ONCE_STEPS = 2;

/** The paths that a multiRead asks for, and those whose children it asks for. */
function* pathsIn(input: JuteReader, step: number): Generator<undefined, { paths: string[]; listed: TextSet }> {
  const found = { paths: [] as string[], listed: new TextSet() };
  const pace = new Pace(step);
  for (;;) {
    const opcode = input.int();
    const done = input.bool();
    input.int();
    if (done || (opcode !== OpCode.getData && opcode !== OpCode.getChildren)) return found;
    const path = input.string();
    input.bool();
    if (path !== null) found.paths.push(path);
    if (path !== null && opcode === OpCode.getChildren) found.listed.add(path);
    if (pace.isStep()) yield;
  }
}

/**
 * Answers each read by itself: one that fails does not stop the others. Sets no watch.
 * @param lists - Long lists that have been read already, by path. If undefined, long lists and many steps make the
 * answer {@link LATER}.
 * @param pieces - Receives those lists without a copy, and the output of each step.
 */
function* multiReading(
  input: JuteReader,
  out: JuteWriter,
  tree: Tree,
  reader: Reader,
  config: AuthConfig & MultiReadLimits,
  lists?: ReadonlyMap<string, Listed>,
  pieces?: Buffer[],
): Generator<undefined, number> {
  let code: number = ErrorCode.OK;
  let start = out.position;
  let listed = 0;
  let steps = 0;
  let isCut = false;
  let operations = 0;
  let responseBytes = 0;
  const pace = new Pace(tree.step, tree);
  for (;;) {
    const before = out.position - start;
    const opcode = input.int();
    const done = input.bool();
    input.int();
    if (done) break;
    if (opcode !== OpCode.getData && opcode !== OpCode.getChildren) {
      code = ErrorCode.MARSHALLINGERROR;
      break;
    }
    const path = input.string();
    input.bool();
    const node = path === null ? undefined : tree.find(path);
    const failed =
      path === null
        ? ErrorCode.MARSHALLINGERROR
        : node === undefined
          ? ErrorCode.NONODE
          : !permits(node.acl, Permission.READ, reader.identities, config, node.path)
            ? ErrorCode.NOAUTH
            : out.position - start > MULTI_READ_BYTES_MAX
              ? ErrorCode.THROTTLEDOP
              : ErrorCode.OK;
    if (node === undefined || failed !== ErrorCode.OK) {
      isCut ||= failed === ErrorCode.THROTTLEDOP;
      writeMultiHeader(out, -1, false, failed);
      out.int(failed);
    } else {
      writeMultiHeader(out, opcode, false, 0);
      const list = opcode === OpCode.getData ? undefined : lists?.get(node.path);
      if (opcode === OpCode.getData) {
        out.raw(node.wire);
      } else if (list !== undefined && pieces !== undefined) {
        out.int(list.count);
        start -= out.position;
        pieces.push(out.take());
        for (const names of list.names) {
          pieces.push(names);
          start -= names.length;
        }
      } else {
        if (lists === undefined && tree.isLongList(node, listed)) return LATER;
        if (node.children === undefined) listed += node.numChildren;
        writeChildren(out, tree, node);
      }
      responseBytes += opcode === OpCode.getData ? node.dataLength : out.position - start - before - LIST_HEAD_BYTES;
    }
    if (
      exceeds(++operations, config.multiReadOperationsMax) ||
      exceeds(responseBytes, config.multiReadResponseBytesMax)
    ) {
      if (pieces === undefined) out.position = start;
      return ErrorCode.BADARGUMENTS;
    }
    if (!pace.isStep(out.position - start - before)) continue;
    if (lists === undefined && ++steps >= MULTI_READ_AT_ONCE_STEPS) return LATER;
    tree.shed();
    if (pieces === undefined) continue;
    start -= out.position;
    pieces.push(out.take());
    yield;
  }
  writeMultiHeader(out, -1, true, -1);
  if (isCut) reader.refused?.("multiReadBytes");
  return code;
}

function exceeds(amount: number, limit = 0): boolean {
  return limit > 0 && amount > limit;
}

export function writeMultiHeader(out: JuteWriter, type: number, done: boolean, code: number): void {
  out.int(type);
  out.bool(done);
  out.int(code);
}

/**
 * Sets what a client still watches after a reconnect. Sends an event at once for each path that has changed since the
 * last zxid that the client has seen, and registers a watch at the others. All lists are decoded before any is acted
 * on.
 *
 * As with any other event, a client without READ on the znode gets none, and its watch is used up. A missing znode has
 * no ACL, and `exists` tells everybody that it is missing. Source: ZooKeeper 3.10.0, DataTree.setWatches.
 */
function* settingWatches(
  input: JuteReader,
  tree: Tree,
  reader: Reader,
  config: AuthConfig,
  withPersistent: boolean,
  mayWait = false,
): Generator<undefined, number> {
  const high = input.int();
  const low = input.uint();
  const pace = new Pace(tree.step, tree);
  const lists: string[][] = [];
  let paths = 0;
  let characters = 0;
  while (lists.length < (withPersistent ? 5 : 3)) {
    const count = input.count(4);
    if (count < 0) return ErrorCode.MARSHALLINGERROR;
    // A persistent watch is in both tables.
    const tables = lists.length === 3 ? 2 : 1;
    const list: string[] = [];
    while (list.length < count) {
      const path = input.text();
      list.push(path);
      characters += tables * path.length;
      if (pace.isStep()) yield;
    }
    paths += tables * count;
    lists.push(list);
  }
  if (!tree.watches.hasCapacity(reader, paths, characters, true)) return ErrorCode.THROTTLEDOP;
  const [data = [], exist = [], child = [], persistent = [], recursive = []] = lists;
  // Nothing has been done yet, so the request can still begin again.
  if (mayWait && !tree.fetchesAtOnce([...data, ...exist, ...child])) return LATER;
  const notifyIfReadable = (type: number, path: string, node: Znode) => {
    if (permits(node.acl, Permission.READ, reader.identities, config, node.path)) reader.notifyNow(type, path);
  };
  for (const path of data) {
    const node = tree.read(path);
    if (node === undefined) reader.notifyNow(EventType.NodeDeleted, path);
    else if (node.isNewer(STAT.mzxid, high, low)) notifyIfReadable(EventType.NodeDataChanged, path, node);
    else tree.watches.addData(node.path, reader);
    if (pace.isStep()) yield;
  }
  for (const path of exist) {
    const node = tree.read(path);
    if (node === undefined) tree.watches.addData(path, reader);
    else notifyIfReadable(EventType.NodeCreated, path, node);
    if (pace.isStep()) yield;
  }
  for (const path of child) {
    const node = tree.read(path);
    if (node === undefined) reader.notifyNow(EventType.NodeDeleted, path);
    else if (node.isNewer(STAT.pzxid, high, low)) notifyIfReadable(EventType.NodeChildrenChanged, path, node);
    else tree.watches.addChild(node.path, reader);
    if (pace.isStep()) yield;
  }
  for (const path of persistent) {
    tree.watches.addPersistent(path, reader);
    if (pace.isStep()) yield;
  }
  for (const path of recursive) {
    tree.watches.addPersistentRecursive(path, reader);
    if (pace.isStep()) yield;
  }
  return ErrorCode.OK;
}

function addWatch(input: JuteReader, out: JuteWriter, tree: Tree, reader: Reader): number {
  const path = input.string() ?? "";
  const mode = input.int();
  // A persistent watch is in both tables.
  const tables = mode === AddWatchMode.persistent ? 2 : 1;
  if (!tree.watches.hasCapacity(reader, tables, tables * path.length)) return ErrorCode.THROTTLEDOP;
  if (mode === AddWatchMode.persistent) tree.watches.addPersistent(path, reader);
  else if (mode === AddWatchMode.persistentRecursive) tree.watches.addPersistentRecursive(path, reader);
  else return ErrorCode.MARSHALLINGERROR;
  out.int(0);
  return ErrorCode.OK;
}

function watchAnswer(held: boolean | undefined): number {
  if (held === undefined) return ErrorCode.MARSHALLINGERROR;
  return held ? ErrorCode.OK : ErrorCode.NOWATCHER;
}

/** Which paths getEphemerals asks for. */
function prefixOf(input: JuteReader): (path: string) => boolean {
  const prefix = input.string();
  const all = prefix === null || prefix.trim() === "" || prefix === "/";
  return (path) => all || path.startsWith(prefix);
}

function getEphemerals(input: JuteReader, out: JuteWriter, tree: Tree, reader: Reader, mayWait: boolean): number {
  const isAsked = prefixOf(input);
  const held = reader.treeSession?.ephemerals;
  if (mayWait && held !== undefined && held.size > EPHEMERALS_AT_ONCE_STEPS * tree.step) return LATER;
  const paths: string[] = [];
  for (const path of held ?? []) {
    if (isAsked(path)) paths.push(path);
  }
  out.int(paths.length);
  for (const path of paths) out.string(path);
  return ErrorCode.OK;
}

function getAllChildrenNumber(
  input: JuteReader,
  out: JuteWriter,
  tree: Tree,
  reader: Reader,
  config: AuthConfig,
  mayWait: boolean,
): number {
  const path = input.string();
  if (path === null) return ErrorCode.MARSHALLINGERROR;
  const node = tree.find(path);
  if (node === undefined) return ErrorCode.NONODE;
  if (!permits(node.acl, Permission.READ, reader.identities, config, node.path)) return ErrorCode.NOAUTH;
  const count = tree.countAtOnce(node);
  if (count === undefined && mayWait) return LATER;
  out.int(count ?? tree.countDescendants(node));
  return ErrorCode.OK;
}

export function writeChildren(out: JuteWriter, tree: Tree, node: Znode): void {
  writeList(out, tree, node, undefined);
}

function writeList(out: JuteWriter, tree: Tree, node: Znode, parts: ReplyParts | undefined): void {
  out.int(node.numChildren);
  if (node.numChildren === 0) return;
  let listed = tree.listings.cached(node);
  if (listed === undefined) {
    const start = out.position;
    for (const name of tree.childrenOf(node)) out.string(name);
    listed = tree.listings.keep(node, out, start);
    if (listed === undefined) return;
    out.position = start;
  }
  for (const names of listed.names) {
    if (parts === undefined || names.length < SHARED_BYTES_MIN) out.raw(names);
    else parts.share(names);
  }
}

export function writeStat(out: JuteWriter, node: Znode): void {
  const to = out.reserve(STAT.bytes);
  node.wire.copy(out.memory, to, node.stat);
}
