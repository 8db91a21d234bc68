/**
 * The register of ACL lists. It gives each distinct list an id, counts the znodes that use it, and holds a list in
 * memory as long as znodes there have it or a commit needs it. The store holds the rest.
 */
import type { StateChange, StateReader } from "@rookery/storage";
import { AclList, OPEN_ACL_BYTES } from "../acl.ts";
import type { Digest } from "./digest.ts";
import { aclBytesKey, aclIdKey, TABLE } from "./schema.ts";

/** A list with more bytes than this is known by its hash. Otherwise the key would take as much memory as the list. */
const KEY_BYTES_MAX = 256;

export class AclRegister {
  readonly open = new AclList(1, OPEN_ACL_BYTES);
  nextId = 2;
  /** Bytes of the lists that znodes in memory have. */
  heldBytes = 0;
  /** Bytes of the lists that no commit holds or is writing. */
  dirtyBytes = 0;
  private readonly store: StateReader;
  private readonly sum: Digest;
  private readonly byId = new Map<number, AclList>();
  private readonly byBytes = new Map<string, AclList>();
  /** Lists that {@link shed} has yet to check, and to drop if no znode in memory has them. */
  private readonly fetched: AclList[] = [];
  private dirty: AclList[] = [];
  private committing: AclList[] = [];
  /**
   * The changes of the commit that is being taken. Before a list of that commit changes again, its record is added
   * here.
   */
  private recording: StateChange[] = [];
  /**
   * Deletions. They go before the rest of the commit: a new list may have the same bytes as one that nothing uses any
   * more.
   */
  private removed: StateChange[] = [];

  /** @param sum - The state's digest. The register counts the lists in use there. */
  constructor(store: StateReader, sum: Digest) {
    this.store = store;
    this.sum = sum;
    this.byId.set(1, this.open);
    this.byBytes.set(keyOfList(OPEN_ACL_BYTES), this.open);
  }

  /**
   * The registered list with these bytes. Without one, a new list is registered with a new id. Empty bytes mean the
   * open list.
   */
  of(bytes: Uint8Array): AclList {
    if (bytes.length === 0) return this.open;
    const known = this.known(bytes);
    if (known !== undefined) return known;
    const list = new AclList(this.nextId++, Uint8Array.from(bytes));
    this.byId.set(list.id, list);
    this.byBytes.set(keyOfList(bytes), list);
    return list;
  }

  /**
   * The registered list with these bytes, or one that is not registered. A proposal must not take an id, since it may
   * fail.
   */
  proposed(bytes: Uint8Array): AclList {
    return bytes.length === 0 ? this.open : (this.known(bytes) ?? new AclList(0, Uint8Array.from(bytes)));
  }

  /**
   * The list with these bytes, if any znode uses it. A list that nothing uses counts as unknown: some members still
   * have its id in memory and others do not, and that must make no difference.
   */
  private known(bytes: Uint8Array): AclList | undefined {
    const known = this.byBytes.get(keyOfList(bytes));
    if (known !== undefined) return known === this.open || known.uses > 0 ? known : undefined;
    const stored = this.store.get(TABLE.acl, aclBytesKey(bytes));
    return stored === undefined ? undefined : this.fetch(Buffer.from(stored).readUIntBE(0, 6));
  }

  /** The list with this id, from memory or from the store. */
  fetch(id: number): AclList {
    const known = this.byId.get(id);
    if (known !== undefined) return known;
    const value = this.store.get(TABLE.acl, aclIdKey(id));
    if (value === undefined) throw new Error(`the state names ACL ${id} and does not hold it`);
    const record = Buffer.from(value);
    const list = new AclList(id, Uint8Array.from(record.subarray(4)));
    list.uses = record.readUInt32BE(0);
    this.fetched.push(list);
    this.byId.set(id, list);
    this.byBytes.set(keyOfList(list.bytes), list);
    return list;
  }

  /**
   * Whether `test` holds for every list that a znode uses. It is false if there are more than `limit`. Deleted lists do
   * not count: a permission must not depend on how far this server has swept.
   */
  every(test: (list: AclList) => boolean, limit: number): boolean {
    let left = limit;
    const passes = (list: AclList) => --left >= 0 && test(list);
    for (const list of this.byId.values()) {
      if ((list === this.open || list.uses > 0) && !passes(list)) return false;
    }
    let result = true;
    this.store.scan(TABLE.acl, { from: aclIdKey(0), to: aclIdKey(this.nextId) }, (key, value) => {
      const id = Buffer.from(key).readUIntBE(1, 6);
      result = this.byId.has(id) || passes(new AclList(id, Uint8Array.from(value.subarray(4))));
      return result;
    });
    return result;
  }

  /** A znode of the state has begun or ceased to use the list. */
  use(list: AclList, by: 1 | -1): void {
    if (list === this.open) return;
    if (list.unrecorded) this.record(list);
    list.uses += by;
    if (by > 0 ? list.uses === by : list.uses === 0) this.sum.countAcl(list.id, list.bytes, by);
    if (list.dirty) return;
    list.dirty = true;
    this.dirty.push(list);
    this.dirtyBytes += list.bytes.length;
  }

  /**
   * Counts the znodes in memory that refer to the list. After the last one, the list leaves memory, unless a commit
   * needs it.
   */
  hold(list: AclList, by: 1 | -1): void {
    if (list === this.open) return;
    if (list.held === 0) this.heldBytes += list.bytes.length;
    list.held += by;
    if (list.held > 0) return;
    this.heldBytes -= list.bytes.length;
    this.fetched.push(list);
  }

  /** Called between operations. Drops the lists that neither a znode in memory nor a commit needs. */
  shed(): void {
    const { fetched } = this;
    if (fetched.length === 0) return;
    for (let list = fetched.pop(); list !== undefined; list = fetched.pop()) {
      if (list.held === 0 && !list.dirty && !list.committing) this.drop(list);
    }
  }

  private drop(list: AclList): void {
    if (this.byId.get(list.id) === list) this.byId.delete(list.id);
    const key = keyOfList(list.bytes);
    if (this.byBytes.get(key) === list) this.byBytes.delete(key);
  }

  /** Begins a commit of all lists that changed since the last one. Their records will be added to `changes`. */
  beginCommit(changes: StateChange[]): void {
    this.recording = changes;
    this.committing = this.dirty;
    this.dirty = [];
    this.dirtyBytes = 0;
    for (const list of this.committing) {
      list.dirty = false;
      list.committing = true;
      list.unrecorded = true;
    }
  }

  /**
   * Records the lists of the commit as they were when it began.
   * @param left - How much of the present step is left. The result is the same for the work that follows.
   */
  *recordAll(left: number, step: number): Generator<undefined, number> {
    for (const list of this.committing) {
      if (list.unrecorded) this.record(list);
      // A long list counts for more, since it is hashed as a whole.
      left -= 1 + (list.bytes.length >>> 10);
      if (left > 0) continue;
      left = step;
      yield;
    }
    return left;
  }

  /** The deletions that go before all other changes of the commit. */
  takeRemoved(): readonly StateChange[] {
    const { removed } = this;
    this.removed = [];
    this.recording = [];
    return removed;
  }

  /** The commit is durable and visible in the store. */
  endCommit(): void {
    for (const list of this.committing) {
      list.committing = false;
      if (list.held === 0) this.fetched.push(list);
    }
    this.committing = [];
  }

  private record(list: AclList): void {
    list.unrecorded = false;
    if (list.uses === 0) {
      this.removed.push({ table: TABLE.acl, key: aclIdKey(list.id), value: undefined });
      this.removed.push({ table: TABLE.acl, key: aclBytesKey(list.bytes), value: undefined });
      return;
    }
    const value = Buffer.allocUnsafe(4 + list.bytes.length);
    value.writeUInt32BE(list.uses, 0);
    value.set(list.bytes, 4);
    const id = Buffer.allocUnsafe(6);
    id.writeUIntBE(list.id, 0, 6);
    this.recording.push({ table: TABLE.acl, key: aclIdKey(list.id), value });
    this.recording.push({ table: TABLE.acl, key: aclBytesKey(list.bytes), value: id });
  }
}

function keyOfList(bytes: Uint8Array): string {
  if (bytes.length > KEY_BYTES_MAX) return aclBytesKey(bytes).toString("latin1");
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString("latin1");
}
