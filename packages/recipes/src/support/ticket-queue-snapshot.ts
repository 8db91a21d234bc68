/**
 * The tickets of a queue as one reply has listed them, less those that are known to be gone, and with those
 * that are known to have joined. It does no I/O.
 *
 * **Invariant**: a listing has every ticket that is ahead of one of its tickets, since new tickets join at the end. The
 * one exception is the reader that a downgrade leaves in a writer's place.
 */
import { inOrder, isReader, isWriter, sequenceOf } from "./ticket-names.ts";

export class Listing {
  /** How many children had ever been created below the queue, as far as this listing knows of them. */
  creations: number | undefined;
  private readonly all: Set<string>;
  private readonly exclusive: Set<string>;
  /** The writers that are known to leave no reader in their place. */
  private readonly final = new Set<string>();
  /** Whether a writer has gone that may have left a reader in its place. */
  private mayLackReader = false;
  private last: string | undefined;

  constructor(children: readonly string[], creations: number | undefined) {
    const names = inOrder(children);
    this.all = new Set(names);
    this.exclusive = new Set(names.filter((name) => !isReader(name)));
    this.last = names.at(-1);
    this.creations = creations;
  }

  get size(): number {
    return this.all.size;
  }

  get first(): string | undefined {
    return this.all.values().next().value;
  }

  has(name: string): boolean {
    return this.all.has(name);
  }

  /**
   * Adds a ticket whose sequence number directly follows that of the last one, so that nobody can be in between.
   *
   * @param exists - Whether a ticket is known to exist. Otherwise the queue may have been deleted, and its numbers
   *   begun again.
   */
  extend(name: string, exists: (name: string) => boolean): void {
    const { last } = this;
    if (last === undefined || sequenceOf(name) !== sequenceOf(last) + 1 || !exists(last)) return;
    this.append(name);
  }

  /**
   * Adds a child that a watch has reported. A sequence number counts the creations before it. So after a creation that
   * was missed, or that has no number of its own like a downgrade, nothing more is added.
   */
  onCreated(name: string): void {
    // mutation: listing-skips
    if (sequenceOf(name) !== this.creations) return;
    if (this.last !== undefined && sequenceOf(this.last) >= this.creations) return;
    this.append(name);
    this.creations++;
  }

  /** Records that a ticket will not be downgraded. */
  markFinal(name: string): void {
    if (isWriter(name) && this.has(name)) this.final.add(name);
  }

  remove(name: string): void {
    if (this.all.delete(name) && this.mayBeDowngraded(name)) this.mayLackReader = true;
    this.exclusive.delete(name);
    this.final.delete(name);
  }

  /** Whether a reader that is not listed may be left once these tickets have gone. */
  mayLackReaderWithout(names: readonly string[]): boolean {
    return this.mayLackReader || names.some((name) => this.mayBeDowngraded(name));
  }

  /** The tickets that block this one, in order. A reader is not blocked by readers. */
  blockersOf(name: string, isShared: boolean): string[] {
    const sequence = sequenceOf(name);
    const blockers: string[] = [];
    for (const each of isShared ? this.exclusive : this.all) {
      if (sequenceOf(each) >= sequence) break;
      blockers.push(each);
    }
    return blockers;
  }

  private append(name: string): void {
    this.all.add(name);
    if (!isReader(name)) this.exclusive.add(name);
    this.last = name;
  }

  private mayBeDowngraded(name: string): boolean {
    return isWriter(name) && !this.final.has(name);
  }
}
