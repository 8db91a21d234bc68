/**
 * The requests of one connection that were dispatched and are not answered yet, in the order received. Their replies
 * leave in that order.
 */
import { Fifo } from "@rookery/protocol/internal";

export class ReplyQueue<Item> {
  /** The steps of the first request, while that is a read which is answered over several turns. */
  longRead: Iterator<undefined, unknown> | undefined = undefined;
  /** The last request is a write for which the leader may count a subtree. */
  endsWithCount = false;
  /** The first request could be answered, but waits for the client to read, or for memory. */
  isParked = false;
  /** The bytes of the reads' frames, and the memory that is reserved for their replies. */
  heldBytes = 0;
  reservedBytes = 0;
  /** The length of the connection's last write. */
  writeBytes = 0;
  private readonly items = new Fifo<Item>();

  /** @param total - Counts the requests of all open connections. */
  constructor(private total: { outstanding: number }) {}

  /** Whether the connection waits for work that can take as long as a scan of the tree. */
  get isLong(): boolean {
    return this.longRead !== undefined || this.endsWithCount;
  }

  get length(): number {
    return this.items.length;
  }

  peek(): Item | undefined {
    return this.items.peek();
  }

  at(offset: number): Item | undefined {
    return this.items.at(offset);
  }

  push(item: Item): void {
    this.items.push(item);
    this.total.outstanding++;
  }

  unshift(item: Item): void {
    this.items.unshift(item);
    this.total.outstanding++;
  }

  shift(): Item | undefined {
    if (this.items.length === 1) this.endsWithCount = false;
    const item = this.items.shift();
    if (item !== undefined) this.total.outstanding--;
    return item;
  }

  /** The connection has ended. Whatever is queued later does not count. */
  close(): void {
    this.total.outstanding -= this.items.length;
    this.total = { outstanding: 0 };
    this.items.clear();
    this.endsWithCount = false;
  }

  setLongRead(steps: Iterator<undefined, unknown> | undefined): void {
    this.longRead = steps;
  }

  setParked(isParked: boolean): void {
    this.isParked = isParked;
  }

  countHeld(bytes: number): void {
    this.heldBytes += bytes;
  }

  countReserved(bytes: number): void {
    this.reservedBytes += bytes;
  }

  pushWrite(write: Item, bytes: number, mayCount: boolean): void {
    this.endsWithCount = mayCount;
    this.push(write);
    this.writeBytes = bytes;
  }

  [Symbol.iterator](): IterableIterator<Item> {
    return this.items[Symbol.iterator]();
  }
}
