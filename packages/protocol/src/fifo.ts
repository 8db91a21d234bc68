/**
 * A queue in an array. Each operation at its ends takes constant time, however long the queue is, and allocates nothing
 * per item.
 */
export class Fifo<T> {
  private items: (T | undefined)[] = [];
  private head = 0;

  get length(): number {
    return this.items.length - this.head;
  }

  peek(): T | undefined {
    return this.items[this.head];
  }

  /** The item at this offset from the front. */
  at(offset: number): T | undefined {
    return this.items[this.head + offset];
  }

  /** Replaces the item at this offset, which must exist. */
  set(offset: number, item: T): void {
    this.items[this.head + offset] = item;
  }

  push(item: T): void {
    this.items.push(item);
  }

  /** Puts an item back in front of all others. */
  unshift(item: T): void {
    if (this.head === 0) this.items.unshift(item);
    else this.items[--this.head] = item;
  }

  shift(): T | undefined {
    const item = this.items[this.head];
    if (this.head === this.items.length) return undefined;
    this.items[this.head] = undefined;
    this.head++;
    if (this.head === this.items.length) {
      // After a burst, the large array must not stay in memory forever.
      if (this.head > 4096) this.items = [];
      else this.items.length = 0;
      this.head = 0;
    } else if (this.head > 1024 && this.head * 2 > this.items.length) {
      this.items = this.items.slice(this.head);
      this.head = 0;
    }
    return item;
  }

  /** Drops the items for which `isKept` is false. */
  keep(isKept: (item: T) => boolean): void {
    this.items = this.drain().filter(isKept);
  }

  /** Removes and returns all items. */
  drain(): T[] {
    const all = this.items.slice(this.head) as T[];
    this.clear();
    return all;
  }

  clear(): void {
    this.items = [];
    this.head = 0;
  }

  *[Symbol.iterator](): IterableIterator<T> {
    for (let at = this.head; at < this.items.length; at++) yield this.items[at] as T;
  }
}
