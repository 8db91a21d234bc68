/**
 * The memory of replies that clients have not read yet. Bytes that several replies share count once. While memory is
 * tight, large replies wait before they are produced.
 *
 * Clients that do not read can keep memory tight until they are closed. So a part of it is headroom, of which a reply
 * may take half of what is free. Whatever those clients ask for, they leave enough for replies of half that length.
 */
import { DEFAULT_OPTIONS, type ServerOptions } from "../../options.ts";
import { WaitList, type Wakeups } from "./wakeups.ts";
import { SharedEvents } from "./watch-event-encoder.ts";

/** Waiting clients are woken once this share of the memory is in use, so that they are not woken for each reply. */
const RELIEVED_SHARE = 0.75;
/** The share of both limits that is kept for replies which are produced while memory is tight. */
const HEADROOM_SHARE = 0.25;
/** What a reference to events takes. */
const REFERENCE_BYTES = 160;

export class ReplyMemory {
  /** Small replies, and the first events of a backlog. Each client has its own copy of them. */
  ownBytes = 0;
  /** The other events, each once, and the references to them. They never make memory tight. */
  eventBytes = 0;
  readonly events = new SharedEvents();
  /** Values, lists and other large replies. */
  sharedBytes = 0;
  /** Replies that cannot wait, because a later write of their client is in flight. */
  reservedBytes = 0;
  /** How many connections have bytes that their transport has not taken. */
  senders = 0;
  /** The clients that wait for memory: with a request in their inbox, and with one that was dispatched. */
  readonly queued: WaitList;
  readonly dispatched: WaitList;
  /** Both lists, in the order in which they are woken next. */
  private readonly lists: WaitList[];
  private readonly holders = new Map<ArrayBufferLike, number>();
  /** The part of `sharedBytes` that is in the headroom. */
  private readonly inHeadroom = new Set<ArrayBufferLike>();
  private headroomBytes = 0;

  constructor(
    private readonly options: ServerOptions,
    wakeups: Wakeups,
  ) {
    this.queued = new WaitList(wakeups);
    this.dispatched = new WaitList(wakeups);
    this.lists = [this.dispatched, this.queued];
  }

  get ownBytesMax(): number {
    return this.options.unreadBytesMax ?? DEFAULT_OPTIONS.unreadBytesMax;
  }

  get sharedBytesMax(): number {
    return this.options.longReplyBytesMax ?? DEFAULT_OPTIONS.longReplyBytesMax;
  }

  /** What counts against `unreadBytesMax`. */
  get unreadBytes(): number {
    return this.ownBytes + this.eventBytes;
  }

  get isTight(): boolean {
    return this.ownBytes + this.sharedBytes + this.reservedBytes > 0 && this.exceeds(1);
  }

  canReserve(bytes: number): boolean {
    return !this.exceeds(1, bytes);
  }

  /** Whether a reply of this length may be produced although memory is tight. */
  fitsHeadroom(bytes: number): boolean {
    const shared = HEADROOM_SHARE * this.sharedBytesMax - this.headroomBytes;
    const own = (0.5 + HEADROOM_SHARE) * this.ownBytesMax - this.ownBytes - this.reservedBytes;
    return 2 * bytes <= Math.min(shared, own);
  }

  /** Replies get half of the own bytes. The other half is for the headroom, and for events, which cannot wait. */
  private exceeds(share: number, moreBytes = 0): boolean {
    const { ownBytes, sharedBytes } = this;
    const reservedBytes = this.reservedBytes + moreBytes;
    if (2 * (ownBytes + reservedBytes) > share * this.ownBytesMax) return true;
    return sharedBytes - this.headroomBytes + reservedBytes > share * (1 - HEADROOM_SHARE) * this.sharedBytesMax;
  }

  /** Counts all the memory that the bytes keep alive. */
  retain({ buffer }: Buffer, isInHeadroom: boolean): void {
    const holders = this.holders.get(buffer) ?? 0;
    // mutation: count-shared-once
    if (holders === 0) this.sharedBytes += buffer.byteLength;
    this.holders.set(buffer, holders + 1);
    if (holders > 0 || !isInHeadroom) return;
    this.inHeadroom.add(buffer);
    this.headroomBytes += buffer.byteLength;
  }

  release({ buffer }: Buffer): void {
    const holders = (this.holders.get(buffer) as number) - 1;
    if (holders > 0) {
      this.holders.set(buffer, holders);
      return;
    }
    this.holders.delete(buffer);
    this.sharedBytes -= buffer.byteLength;
    if (this.inHeadroom.delete(buffer)) this.headroomBytes -= buffer.byteLength;
  }

  /** Counts a reference to events, or with −1 the end of one. */
  referToEvents({ buffer }: Buffer, change: 1 | -1): void {
    const before = this.holders.get(buffer) ?? 0;
    const after = before + change;
    this.eventBytes += change * (REFERENCE_BYTES + (before === 0 || after === 0 ? buffer.byteLength : 0));
    if (after === 0) this.holders.delete(buffer);
    else this.holders.set(buffer, after);
  }

  /** Must be called after bytes were released. */
  wakeIfRelieved(): void {
    if (this.queued.size + this.dispatched.size > 0 && !this.exceeds(RELIEVED_SHARE)) this.wakeAll();
  }

  /** The list that is woken first may take all free memory, so the lists alternate. */
  wakeAll(): void {
    const { lists } = this;
    if (lists.every(({ isAwake }) => isAwake)) return;
    for (const list of lists) list.wakeAll();
    lists.reverse();
  }
}
