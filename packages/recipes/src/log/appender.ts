import {
  type Client,
  CoordinationError,
  isCoordinationError,
  offAbort,
  onAbort,
  type Stat,
  TransactionError,
  type Zxid,
} from "@rookery/client";
import { captureContext, detached, type InContext } from "../support/async-context.ts";
import { expectedCodes, hasEnded, ifExists, isInterruption } from "../support/calls.ts";
import { messageOf } from "../support/describe-error.ts";
import { LogFencedError } from "./errors.ts";
import { conflictPause, type HeadStore } from "./head.ts";
import {
  decodeWriter,
  encodeHead,
  encodeWriter,
  type Head,
  ID_BYTES,
  type Layout,
  type WriterState,
} from "./layout.ts";

/** Waiting appends are batched up to this many bytes. A larger batch would delay its first append too much. */
const GROUP_BYTES_MAX = 128 * 1024;
/** The index of a named writer's state among the operations of an append. */
const WRITER_INDEX = 1;

export interface AppenderOptions {
  readonly writer: string | undefined;
  readonly appendBytesMax: number;
  readonly waitingMax: number;
  /** Called after an append has started a segment. */
  readonly onNewSegment: () => void;
}

export class Appender {
  private readonly client: Client;
  private readonly layout: Layout;
  private readonly heads: HeadStore;
  private readonly options: AppenderOptions;
  private readonly queue: Pending[] = [];
  private running = false;

  constructor(heads: HeadStore, options: AppenderOptions) {
    this.client = heads.client;
    this.layout = heads.layout;
    this.heads = heads;
    this.options = options;
  }

  private get path(): string {
    return this.layout.path;
  }

  enqueue(append: Append, signal: AbortSignal): Promise<number> {
    if (this.queue.length >= this.options.waitingMax)
      throw new CoordinationError(
        "OVERLOADED",
        `more than ${this.options.waitingMax} appends to ${this.path} are queued: await some before you make more`,
      );
    return new Promise((resolve, reject) => {
      const pending: Pending = {
        ...append,
        inContext: captureContext(),
        group: undefined,
        resolve: (position) => {
          offAbort(signal, abort);
          resolve(position);
        },
        reject: (error) => {
          offAbort(signal, abort);
          reject(error);
        },
      };
      const abort = () => this.giveUp(pending, signal.reason);
      onAbort(signal, abort);
      this.queue.push(pending);
      if (!this.running) void detached(() => this.run());
    });
  }

  private giveUp(pending: Pending, cause: unknown): void {
    const { group } = pending;
    if (group === undefined) {
      this.queue.splice(this.queue.indexOf(pending), 1);
      pending.reject(new CoordinationError("ABORTED", "was aborted before it was sent", { cause }));
      return;
    }
    group.left.delete(pending);
    // When the last caller gives up, the whole request is aborted. Its error reports whether it was sent.
    if (group.left.size === 0) group.abort.abort(cause);
    else pending.reject(new CoordinationError("ABORTED", "was aborted", { cause, outcome: "unknown" }));
  }

  /** Sends the waiting appends until none is left. The callers of the appends get the failures. */
  private async run(): Promise<void> {
    this.running = true;
    // Yield once, so that appends which the caller makes synchronously go in one request.
    await undefined;
    try {
      for (let first = this.queue[0]; first !== undefined; first = this.queue[0]) {
        if (first.after !== undefined) {
          await first.after;
          // Its caller may have given up meanwhile.
          if (this.queue[0] !== first) continue;
        }
        await first.inContext(() => this.appendGroup(this.takeGroup()));
      }
    } finally {
      this.running = false;
    }
  }

  /**
   * Takes the first waiting append, and those behind it that may go in the same request: with the same token, without a
   * sequence, with no change of the log between them, and not too many bytes.
   */
  private takeGroup(): Pending[] {
    const [first, ...others] = this.queue as [Pending, ...Pending[]];
    const members = [first];
    let { bytes } = first;
    for (const next of others) {
      bytes += next.bytes;
      const isBatchable = next.token === first.token && this.options.writer === undefined;
      const isBehindChange = next.after !== undefined && next.after !== first.after;
      if (!isBatchable || isBehindChange || bytes > Math.min(GROUP_BYTES_MAX, this.options.appendBytesMax)) break;
      members.push(next);
    }
    this.queue.splice(0, members.length);
    return members;
  }

  private async appendGroup(members: readonly Pending[]): Promise<void> {
    const group: Group = { members, left: new Set(members), abort: new AbortController() };
    for (const member of members) member.group = group;
    try {
      let position = await this.decide(group);
      for (const member of members) {
        member.resolve(position);
        position += member.payloads.length;
      }
    } catch (error) {
      if (members.length > 1 && isCoordinationError(error, "REQUEST_TOO_LARGE")) {
        // Together the appends are too large for a client with a low `requestBytesMax`. Send them one by one.
        for (const member of group.left) await this.appendGroup([member]);
        return;
      }
      for (const member of members) member.reject(error);
    }
  }

  /** Appends a group, exactly once. Resolves with the position of its first entry. */
  private async decide(group: Group): Promise<number> {
    const { signal } = group.abort;
    const [first] = group.members as [Pending, ...Pending[]];
    /**
     * The head against which the group was sent without getting a reply. The group is sent again only against this
     * version.
     */
    let uncertain: Head | undefined;
    let missed = false;
    for (let tries = 0; ; tries++) {
      let head: Head | undefined;
      const isLastTry = hasEnded(this.client);
      try {
        if (tries > 1) await conflictPause(tries, signal);
        head = this.heads.known ?? (await this.heads.open(signal));
        if (uncertain !== undefined && uncertain.version !== head.version) {
          if (first.sequence === undefined && (await this.wasAppended(uncertain.next, first.id, head, signal)))
            return uncertain.next;
          uncertain = undefined;
        }
        const already = await this.alreadyAppended(first, signal);
        if (already.position !== undefined) return already.position;
        checkFence(this.path, head, first.token);
        await this.commit(head, group, already.version, signal);
        return head.next;
      } catch (error) {
        this.heads.known = undefined;
        if (isConflict(error, first)) continue;
        if (!missed && error instanceof TransactionError && error.code === "NO_NODE") {
          // The log was deleted, which the next read of the head will show. No other znode should be missing.
          missed = true;
          continue;
        }
        if (head !== undefined && isCoordinationError(error) && error.outcome === "unknown") uncertain = head;
        if (isInterruption(error) && error !== signal.reason && !isFinal(error) && !isLastTry) continue;
        if (uncertain === undefined) throw error;
        throw new CoordinationError(isCoordinationError(error) ? error.code : "ABORTED", messageOf(error), {
          outcome: "unknown",
          path: this.path,
          cause: error,
        });
      }
    }
  }

  /** Sends one request with the head, the writer's state, new segments and the entries. */
  private async commit(
    head: Head,
    group: Group,
    writerVersion: number | undefined,
    signal: AbortSignal,
  ): Promise<void> {
    const { client, layout, acl } = this.heads;
    const { writer } = this.options;
    const [first] = group.members as [Pending, ...Pending[]];
    const payloads = group.members.flatMap((member) => member.payloads);
    const next = head.next + payloads.length;
    const fence = first.token === undefined || first.token < head.fence ? head.fence : first.token;
    const changed: Head = { ...head, next, fence };
    const transaction = client.transaction();
    transaction.set(layout.head, encodeHead(changed), { version: head.version });
    if (writer !== undefined && first.sequence !== undefined) {
      const state = encodeWriter({ sequence: first.sequence, position: head.next, count: payloads.length });
      if (writerVersion === undefined) transaction.create(layout.writer(writer), state, { acl });
      else transaction.set(layout.writer(writer), state, { version: writerVersion });
    }
    let segmentsBegun = 0;
    payloads.forEach((payload, index) => {
      const position = head.next + index;
      if (position % head.segmentEntries === 0) {
        transaction.create(layout.segment(position, head), undefined, { acl });
        segmentsBegun++;
      }
      transaction.create(layout.entry(position, head), payload, { acl });
    });
    const [stat] = (await transaction.commit({ signal })) as readonly unknown[] as readonly [Stat];
    this.heads.known = { ...changed, version: stat.version, timeMs: stat.mtimeMs };
    if (segmentsBegun > 0) this.options.onNewSegment();
  }

  /**
   * Whether the entry at a position that was tried belongs to this append. `head` has moved on, so the answer is final.
   */
  private async wasAppended(position: number, id: Buffer, head: Head, signal: AbortSignal): Promise<boolean> {
    if (position >= head.next) return false;
    const found = await ifExists(this.client.get(this.layout.entry(position, head), { signal, expectedCodes }));
    if (found !== undefined) return found.data.subarray(0, ID_BYTES).equals(id);
    const newest = await this.heads.read(signal);
    if (newest === undefined || newest.first <= position) throw this.heads.missing(position);
    throw new UnresolvedError(this.path, position);
  }

  /**
   * The position of a named writer's append if it was applied before, or else the version of the writer's state. Empty
   * for any other writer.
   */
  private async alreadyAppended(
    { sequence }: Append,
    signal: AbortSignal,
  ): Promise<{ readonly position?: number; readonly version?: number }> {
    const { writer } = this.options;
    if (writer === undefined || sequence === undefined) return {};
    const found = await this.readWriter(writer, signal);
    if (found === undefined) return {};
    const { state, version } = found;
    if (sequence === state.sequence) return { position: state.position };
    if (sequence > state.sequence) return { version };
    const text = `sequence ${sequence} is behind: the writer ${writer} has appended ${state.sequence}`;
    throw new CoordinationError("BAD_VERSION", text, { path: this.path });
  }

  async readWriter(
    writer: string,
    signal: AbortSignal,
  ): Promise<{ readonly state: WriterState; readonly version: number } | undefined> {
    const path = this.layout.writer(writer);
    const found = await ifExists(this.client.get(path, { signal, expectedCodes }));
    return found === undefined ? undefined : { state: decodeWriter(path, found.data), version: found.stat.version };
  }
}

/** The entries of one call to `append` or `appendAll`. */
export interface Append {
  readonly id: Buffer;
  readonly payloads: readonly Buffer[];
  readonly bytes: number;
  readonly token: Zxid | undefined;
  readonly sequence: number | undefined;
  /** The end of earlier changes of the log, which it must not overtake. Never rejects. */
  readonly after: Promise<unknown> | undefined;
}

interface Pending extends Append {
  /** The caller's async context. A group is sent in that of its first append. */
  readonly inContext: InContext;
  /** Set once the append is under way. */
  group: Group | undefined;
  resolve(position: number): void;
  reject(error: unknown): void;
}

/** Appends that go in one request. */
interface Group {
  readonly members: readonly Pending[];
  /** The appends whose callers still wait for the outcome. */
  readonly left: Set<Pending>;
  readonly abort: AbortController;
}

/** The reply was lost, and the entry that would have shown the outcome has been truncated. */
class UnresolvedError extends CoordinationError {
  constructor(path: string, position: number) {
    super("CONNECTION_LOSS", `the reply was lost, and entry ${position} of ${path} is truncated already`, {
      path,
      outcome: "unknown",
    });
  }
}

function isFinal(error: unknown): boolean {
  return error instanceof UnresolvedError;
}

/** Somebody else changed the head, or the writer's state, since they were read. */
function isConflict(error: unknown, { sequence }: Append): boolean {
  if (!(error instanceof TransactionError)) return false;
  if (error.code === "BAD_VERSION") return true;
  return sequence !== undefined && error.code === "NODE_EXISTS" && error.index === WRITER_INDEX;
}

function checkFence(path: string, head: Head, token: Zxid | undefined): void {
  if (head.fence > (token ?? 0n)) throw new LogFencedError(path, token, head.fence);
}
