/**
 * A compact map from ids to watch modes. An entry is one 32-bit integer: the id above four bits of modes. A `Map` takes
 * 28 to 56 bytes per entry on the JavaScript heap. A large table here takes 5 to 10, outside the heap, where the
 * garbage collector does not visit them.
 */

/**
 * One entry, or 0 for none, as for most paths; an immutable list in the order of insertion; or a hash table.
 */
export type Entries = number | readonly number[] | EntryTable;

export const NO_ENTRIES = 0;
const MODE_BITS = 4;
/** Ids are below this, so that an entry is a positive 32-bit integer. */
export const IDS_MAX = 2 ** (31 - MODE_BITS);

/** The longest list. Around this length, a list and a table take the same memory. */
const LIST_MAX = 32;
const SLOTS_MIN = 64;
/** A table doubles above the first load factor, and halves below the second. */
const LOAD_MAX = 0.8;
const LOAD_MIN = 0.2;
/**
 * The memory of an array without its elements, and of a table without its slots, in bytes. Measured on Node 20 and 24.
 */
const LIST_BYTES = 48;
const TABLE_BYTES = 288;

export function idOf(entry: number): number {
  return entry >> MODE_BITS;
}

export function modesOf(entry: number): number {
  return entry & ((1 << MODE_BITS) - 1);
}

export function sizeOf(entries: Entries): number {
  if (typeof entries === "number") return entries === NO_ENTRIES ? 0 : 1;
  return entries instanceof EntryTable ? entries.size : entries.length;
}

export function bytesOf(entries: Entries): number {
  if (typeof entries === "number") return 0;
  return entries instanceof EntryTable ? TABLE_BYTES + entries.slots.byteLength : LIST_BYTES + 8 * entries.length;
}

/** The entries as they are now, whatever happens to them later. Elements that are 0 must be skipped. */
export function snapshotOf(entries: Entries): ArrayLike<number> {
  if (typeof entries === "number") return [entries];
  return entries instanceof EntryTable ? entries.slots.slice() : entries;
}

/**
 * The ids as they are now, ascending unless they lie far apart. What has neighbouring ids was mostly allocated together,
 * so a walk in this order takes a third of the time of one in a table's order.
 */
export function idsOf(entries: Entries): Int32Array {
  const all = entries instanceof EntryTable ? entries.slots : snapshotOf(entries);
  const ids = new Int32Array(sizeOf(entries));
  let last = 0;
  for (let at = 0, count = 0; count < ids.length; at++) {
    if (all[at] === NO_ENTRIES) continue;
    const id = idOf(all[at] as number);
    ids[count++] = id;
    last = Math.max(last, id);
  }
  if (ids.length > LIST_MAX && last >> 5 < 4 * ids.length) sortDense(ids, last);
  return ids;
}

/** Sorts distinct ids through a bitmap. A comparison sort of a million would take many time slices. */
function sortDense(ids: Int32Array, last: number): void {
  const words = new Int32Array((last >> 5) + 1);
  for (let n = 0; n < ids.length; n++) {
    const id = ids[n] as number;
    words[id >> 5] = (words[id >> 5] as number) | (1 << id);
  }
  for (let at = 0, count = 0; at < words.length; at++) {
    for (let word = words[at] as number; word !== 0; word &= word - 1)
      ids[count++] = 32 * at + 31 - Math.clz32(word & -word);
  }
}

/** The modes of an id, or 0 if it has no entry. */
export function modesIn(entries: Entries, id: number): number {
  if (typeof entries === "number") return idOf(entries) === id ? modesOf(entries) : 0;
  if (entries instanceof EntryTable) return modesOf(entries.slots[entries.slotOf(id)] as number);
  const at = indexIn(entries, id);
  return at < 0 ? 0 : modesOf(entries[at] as number);
}

/**
 * Sets the modes of an id, and returns what replaces `entries`.
 * @param modes - 0 removes the entry, which must exist.
 * @param salt - Varies the hash function, if a table is made. It should differ from one table to the next.
 */
export function withModes(entries: Entries, id: number, modes: number, salt: number): Entries {
  const entry = modes === 0 ? NO_ENTRIES : (id << MODE_BITS) | modes;
  if (typeof entries === "number") return entries === NO_ENTRIES || idOf(entries) === id ? entry : [entries, entry];
  if (entries instanceof EntryTable) {
    entries.set(id, entry);
    return entries.size > LIST_MAX / 2 ? entries : [...entries.slots.filter((one) => one !== NO_ENTRIES)];
  }
  // These methods allocate exactly the length that is needed. `push` would reserve 16 more elements.
  const at = indexIn(entries, id);
  if (at >= 0 && modes !== 0) return entries.with(at, entry);
  if (at >= 0) return entries.length === 2 ? (entries[1 - at] as number) : entries.toSpliced(at, 1);
  if (entries.length < LIST_MAX) return entries.toSpliced(entries.length, 0, entry);
  const table = new EntryTable(salt);
  for (const one of [...entries, entry]) table.set(idOf(one), one);
  return table;
}

function indexIn(list: readonly number[], id: number): number {
  for (let at = 0; at < list.length; at++) {
    if (idOf(list[at] as number) === id) return at;
  }
  return -1;
}

/**
 * Open addressing with linear probing. A slot is the top bits of the hash, so doubling copies in the order of memory.
 *
 * Tables are emptied in the order of their slots, and the freed ids then fill other tables in that order. With one hash
 * function for all, these ids would crowd into one end of a table, and the work would be quadratic. So each table has
 * its own salt, and takes a new one when it shrinks.
 */
class EntryTable {
  slots = new Int32Array(SLOTS_MIN);
  size = 0;
  private salt: number;

  constructor(salt: number) {
    this.salt = mixed(salt);
  }

  /** The slot that has the id, or the empty one where it belongs. */
  slotOf(id: number): number {
    const { slots } = this;
    const mask = slots.length - 1;
    let at = this.homeOf(id);
    while (slots[at] !== NO_ENTRIES && idOf(slots[at] as number) !== id) at = (at + 1) & mask;
    return at;
  }

  set(id: number, entry: number): void {
    const { slots } = this;
    const at = this.slotOf(id);
    if (entry === NO_ENTRIES) {
      this.vacate(at);
      if (--this.size >= LOAD_MIN * slots.length || slots.length === SLOTS_MIN) return;
      this.salt = mixed(this.salt + 1);
      this.resize(slots.length / 2);
      return;
    }
    if (slots[at] === NO_ENTRIES) this.size++;
    slots[at] = entry;
    if (this.size > LOAD_MAX * slots.length) this.resize(2 * slots.length);
  }

  /** Moves later entries of the same run back, so that no probe ends early. Source: Knuth, TAOCP 6.4, Algorithm R. */
  private vacate(slot: number): void {
    const { slots } = this;
    const mask = slots.length - 1;
    let hole = slot;
    for (let at = (hole + 1) & mask; slots[at] !== NO_ENTRIES; at = (at + 1) & mask) {
      const entry = slots[at] as number;
      if (((at - this.homeOf(idOf(entry))) & mask) < ((at - hole) & mask)) continue;
      slots[hole] = entry;
      hole = at;
    }
    slots[hole] = NO_ENTRIES;
  }

  private resize(length: number): void {
    const old = this.slots;
    this.slots = new Int32Array(length);
    for (let at = 0; at < old.length; at++) {
      const entry = old[at] as number;
      if (entry !== NO_ENTRIES) this.slots[this.slotOf(idOf(entry))] = entry;
    }
  }

  private homeOf(id: number): number {
    return mixed(id ^ this.salt) >>> (Math.clz32(this.slots.length) + 1);
  }
}

/** Multiplicative hashing in two rounds, after which the top bits depend on all bits of the value. */
function mixed(value: number): number {
  const once = Math.imul(value, 0x9e3779b1);
  return Math.imul(once ^ (once >>> 15), 0x85ebca6b);
}
