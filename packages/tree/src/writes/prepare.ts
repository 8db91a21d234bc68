/**
 * The leader's half of the state machine. It takes a client's request, looks at everything proposed so far, and makes a
 * transaction that has the same effect on every member. The checks are in the order in which ZooKeeper makes them,
 * since the client sees the first that fails. Source: ZooKeeper HEAD, PrepRequestProcessor; specification §4, §5, §7,
 * §8.
 */

import { CreateFlag, ErrorCode, JuteReader, OpCode, Permission, ProtocolError } from "@rookery/protocol/client";
import {
  isKeeperWrite,
  KeeperOpCode,
  type KeeperWrite,
  keeperWritesOf,
  type OpCodeOf,
  type OpCodeWithin,
  operationsOf,
  pathProblem,
  sequenceSuffix,
} from "@rookery/protocol/internal";
import {
  type AclList,
  type AskedAcl,
  type AuthConfig,
  encodeAcl,
  fixAcl,
  type Identity,
  isOpenToAll,
  OPEN_ACL_BYTES,
  permits,
} from "../acl.ts";
import { Subtrees } from "../keeper/subtrees.ts";
import { endOf, Pace } from "../steps.ts";
import { isLongClose } from "../store/fetching.ts";
import { parentOf, type Tree } from "../tree.ts";
import { KIND, type Kind, Speculation, STAT, type Znode } from "../znode.ts";
import { CarriedTallies } from "./carried-tallies.ts";
import { readPin } from "./pin.ts";
import { countedBy, isMalformedQuota, isRootQuota, type OnQuota } from "./quotas.ts";
import {
  type Change,
  type CreateChange,
  type MultiChange,
  type Operation,
  sessionIdOf,
  type Transaction,
} from "./transaction.ts";

/** The client that asks. */
export interface Requester {
  readonly sessionHigh: number;
  readonly sessionLow: number;
  readonly identities: readonly Identity[];
}

export interface PrepareConfig extends AuthConfig {
  /** Whether TTL nodes may be created. */
  readonly extendedTypes: boolean;
  readonly enforceQuota: boolean;
  readonly reconfigEnabled: boolean;
  /**
   * The caller asks {@link Preparer.ready} before each request. Then the end of a session with more ephemerals than one
   * step handles is decided at once: nothing reads them before they are deleted, and nothing else is decided until
   * then.
   */
  readonly closesInBulk?: boolean;
  /**
   * The caller uses {@link Preparer.prepareStep}, asks {@link Preparer.ready} before each step, and counts what
   * {@link Preparer.uncounted} names. Then no member has to count a new quota's subtree while it applies.
   */
  readonly carriesTallies?: boolean;
  /**
   * The transactions that are proposed and not applied. Without them, a recursive remove fails where one of them
   * creates a child, and a pin misses a znode that they replace.
   */
  readonly inFlight?: () => Iterable<Transaction>;
  /**
   * Called for each sequential create, with the parent's counter. From {@link SEQUENCE_END} on, the create is refused.
   */
  readonly onSequence?: (parent: string, counter: number, who: Requester) => void;
  /** A znode that the server itself reads. A write of data that it does not accept fails with BADARGUMENTS. */
  readonly validated?: { readonly path: string; accepts(data: Uint8Array | null): boolean };
}

/**
 * The first sequence number that is not given out. After it the counter turns negative, and such names sort before all
 * others, so several clients would hold one lock. ZooKeeper's counter sticks at this number, so an imported parent may
 * have used it already.
 */
export const SEQUENCE_END = 0x7fff_ffff;

/** The operations that change or check one znode, alone or in a multi. */
type Single = Exclude<OpCodeOf<"write">, typeof OpCode.multi | typeof OpCode.reconfig> | OpCodeWithin<"multi">;

/** Highest TTL, in milliseconds. Source: specification §7.4. */
const TTL_MS_MAX = 0xff_ffff_ffffn;

/** In place of an error code: the request is undone, and must be asked again. Error codes are negative. */
const UNDECIDED = 1;

const NO_DATA = new Uint8Array(0);
const OPEN = Buffer.from(OPEN_ACL_BYTES);

/**
 * Decides requests. It records on the tree's znodes what they will be, together with itself as the author.
 *
 * A member that leads again takes a new preparer. That makes everything void that an earlier preparer proposed and that
 * was lost.
 */
export class Preparer {
  private readonly tree: Tree;
  private readonly config: PrepareConfig;
  private readonly onQuota: OnQuota;
  /** Marks this preparer's speculations. Cached znodes outlive a leader's term, so they must not refer to its state. */
  private readonly token = Symbol("preparer");
  /** The log index that the transaction in preparation will have. */
  private index = 0;
  /** Nothing may be decided until the entry with this index has been applied. */
  private barrier = 0;
  /** About the root's ACL that was proposed last. No multi can contain a setACL, so this is never taken back. */
  private isProposedRootUnconfirmed = false;
  /**
   * Sessions whose creation or closing was proposed here, with the index of that proposal.
   * Those that have been applied are forgotten in time.
   */
  private readonly sessions = new Map<bigint, { readonly index: number; readonly exists: boolean }>();
  /**
   * Each speculation that the present multi has changed, and then a copy from before. Of an outdated one only the ACL
   * is restored, since the cache does not count the memory of a proposed list.
   */
  private undo: (Speculation | AclList)[] | undefined;
  /**
   * The request of which {@link prepareStep} has decided a part. Whatever else is decided takes that part back first.
   */
  private unfinished: { readonly key: object; readonly steps: Generator<undefined, Change | number> } | undefined;
  private readonly carried: CarriedTallies;

  constructor(tree: Tree, config: PrepareConfig, onQuota: OnQuota) {
    this.tree = tree;
    this.config = config;
    this.onQuota = onQuota;
    this.carried = new CarriedTallies(tree);
  }

  /** Whether a request may be decided now. If not, ask again when more has been applied. */
  get ready(): boolean {
    return !this.tree.busy && this.tree.applied.index >= this.barrier;
  }

  /**
   * The subtrees whose tallies the last step has missed. Its request is undone, and other requests may be decided until
   * they are counted.
   */
  get uncounted(): readonly string[] {
    return this.carried.uncounted;
  }

  /**
   * Decides a request. Never throws for what a client sent: a mistake becomes a transaction that fails.
   * @param input - Stands at the request's record. Data in the transaction is a view on it.
   * @param index - The log index at which the transaction will be proposed.
   */
  prepare(opcode: number, input: JuteReader, who: Requester, xid: number, index: number, timeMs: number): Transaction {
    const transaction = this.decided(who, xid, timeMs, this.decide(opcode, input, who, index));
    if (transaction === undefined) throw new Error("a preparer that carries tallies needs prepareStep");
    return transaction;
  }

  private decide(opcode: number, input: JuteReader, who: Requester, index: number): Change | number {
    this.begin(index);
    try {
      if (isCompound(opcode)) return endOf(this.compound(opcode, input, who));
      if (opcode === OpCode.reconfig) return this.reconfig();
      return this.single(opcode as Single, input, who, false) as Change | number;
    } catch (error) {
      return codeOf(error);
    }
  }

  private decided(who: Requester, xid: number, timeMs: number, change: Change | number): Transaction | undefined {
    if (change === UNDECIDED) return undefined;
    const transaction = transactionOf(who, xid, timeMs, change);
    const { tallies } = this.carried;
    return tallies === undefined ? transaction : { ...transaction, tallies };
  }

  /** Whether a request that has passed all checks has the tallies that it needs. */
  private hasTallies(): boolean {
    if (this.carried.take(this.index)) return true;
    if (this.uncounted.length === 0) this.barrier = this.index - 1;
    return false;
  }

  /**
   * Like {@link prepare}, but a request with many operations takes one call per step. Entries may be applied between
   * the calls.
   * @param key - Stands for the request. With another key or another index, the request begins again.
   * @returns Undefined until the last step.
   */
  prepareStep(
    key: object,
    opcode: number,
    input: JuteReader,
    who: Requester,
    xid: number,
    index: number,
    timeMs: number,
  ): Transaction | undefined {
    if (!isCompound(opcode)) return this.decided(who, xid, timeMs, this.decide(opcode, input, who, index));
    let { unfinished } = this;
    if (unfinished?.key !== key || index !== this.index) {
      this.begin(index);
      unfinished = { key, steps: this.compound(opcode, new JuteReader(input.source, input.position, input.end), who) };
    }
    this.unfinished = undefined;
    try {
      const step = unfinished.steps.next();
      if (step.done === true) return this.decided(who, xid, timeMs, step.value);
    } catch (error) {
      return transactionOf(who, xid, timeMs, codeOf(error));
    }
    this.unfinished = unfinished;
    return undefined;
  }

  /** Whether {@link prepareStep} is in the middle of this request. */
  isPreparing(key: object | undefined): boolean {
    return key !== undefined && this.unfinished?.key === key;
  }

  private begin(index: number): void {
    this.abortUnfinished();
    this.tree.shed();
    this.carried.reset();
    this.index = index;
  }

  private abortUnfinished(): void {
    // mutation: undo-abandoned-multi
    this.unfinished?.steps.return(undefined as never);
    this.unfinished = undefined;
  }

  /** Creates a session, or gives an existing one a new timeout. From now on the session may have ephemerals. */
  prepareSession(
    id: bigint,
    who: Requester,
    timeoutMs: number,
    xid: number,
    index: number,
    timeMs: number,
    passwordHash?: Uint8Array,
  ): Transaction {
    this.abortUnfinished();
    this.speculateSession(id, index, true);
    return transactionOf(who, xid, timeMs, { type: "createSession", timeoutMs, passwordHash });
  }

  /**
   * Closes a session. The transaction names every ephemeral that the session will hold once everything proposed has
   * been applied.
   */
  prepareClose(
    sessionId: bigint,
    who: Requester,
    inFlight: Iterable<Transaction>,
    xid: number,
    index: number,
    timeMs: number,
  ): Transaction {
    this.begin(index);
    this.speculateSession(sessionId, index, false);
    const held = this.tree.sessions.get(sessionId)?.ephemerals;
    if (this.config.closesInBulk === true && held !== undefined && isLongClose(this.tree, held)) {
      this.barrier = index;
      return transactionOf(who, xid, timeMs, { type: "closeSession", paths: [] });
    }
    const paths = new Set(held);
    for (const { sessionHigh, sessionLow, change } of inFlight) {
      if (sessionHigh !== who.sessionHigh || sessionLow !== who.sessionLow) continue;
      const operations = change.type === "multi" ? change.operations : [change];
      for (const one of operations) {
        if (one.type === "create" && one.kind === KIND.ephemeral) paths.add(one.path);
      }
    }
    const alive: string[] = [];
    for (const path of paths) {
      const node = this.tree.peek(path);
      if (node === undefined) continue;
      // When this is applied, the path may belong to another session. Mark as deleted only what this transaction will
      // delete.
      const { exists, kind, owner } = this.seen(node);
      if (!exists || kind !== KIND.ephemeral || owner !== sessionId) continue;
      alive.push(path);
      this.removeSpeculatively(node);
    }
    return transactionOf(who, xid, timeMs, { type: "closeSession", paths: fitsOneRecord(alive) ? alive : [] });
  }

  /**
   * Removes a container or TTL node that the collector found. Undefined if the znode may not go any more, or if that
   * depends on proposals that are not applied yet. In the second case the collector will find it again.
   */
  prepareCollect(path: string, index: number, timeMs: number): Transaction | undefined {
    this.begin(index);
    const node = this.tree.peek(path);
    if (node === undefined) return undefined;
    const seen = this.seen(node);
    // mutation: collect-when-settled
    if (seen.index > this.tree.applied.index || !this.tree.mayCollect(node, timeMs)) return undefined;
    this.removeSpeculatively(node);
    return { sessionHigh: 0, sessionLow: 0, xid: 0, timeMs, change: { type: "delete", path } };
  }

  /** Whether the client may change the ensemble's members. That takes the right to write the znode that shows them. */
  mayReconfigure(who: Requester): boolean {
    this.abortUnfinished();
    const node = this.tree.peek(CONFIG);
    return node !== undefined && permits(this.seen(node).acl, Permission.WRITE, who.identities, this.config, CONFIG);
  }

  /** The version that a znode will have when everything proposed has been applied. */
  versionOf(node: Znode): number {
    this.abortUnfinished();
    return this.seen(node).version;
  }

  /** The answer of a standalone server. In an ensemble the server decides this request by itself. */
  private reconfig(): number {
    return this.config.reconfigEnabled ? ErrorCode.UNIMPLEMENTED : ErrorCode.RECONFIGDISABLED;
  }

  private single(opcode: Single, input: JuteReader, who: Requester, inMulti: boolean): Operation | number {
    switch (opcode) {
      case OpCode.create:
      case OpCode.create2:
      case OpCode.createContainer:
      case OpCode.createTTL:
        return this.create(opcode, input, who, inMulti);
      case OpCode.delete:
        return this.delete(input, who, inMulti);
      case OpCode.setData:
        return this.setData(input, who, inMulti);
      case OpCode.setACL:
        return this.setAcl(input, who);
      case OpCode.check:
        return inMulti ? this.check(input, who) : ErrorCode.UNIMPLEMENTED;
      default:
        // A write that is missing above does not compile.
        opcode satisfies never;
        return ErrorCode.MARSHALLINGERROR;
    }
  }

  private create(opcode: number, input: JuteReader, who: Requester, inMulti: boolean): CreateChange | number {
    const path = input.string();
    const data = input.buffer();
    const open = this.skipOpenAcl(input);
    const asked = open ? null : readAcl(input);
    const flags = input.int();
    const ttl = opcode === OpCode.createTTL ? input.long() : -1n;
    if (flags < 0 || flags > 6) return ErrorCode.BADARGUMENTS;
    const withTtl = flags === CreateFlag.PERSISTENT_WITH_TTL || flags === CreateFlag.PERSISTENT_SEQUENTIAL_WITH_TTL;
    if (withTtl && !this.config.extendedTypes) return ErrorCode.UNIMPLEMENTED;
    if (withTtl && (ttl <= 0n || ttl > TTL_MS_MAX)) return ErrorCode.BADARGUMENTS;
    // ZooKeeper's server dies when it applies a TTL create without a TTL flag. So this is refused alone, and a plain
    // create in a multi.
    if (opcode === OpCode.createTTL && !withTtl && !inMulti) return ErrorCode.BADARGUMENTS;
    if (path === null) return ErrorCode.MARSHALLINGERROR;
    // The caller should not have let this request through. Without a session, nothing would ever remove the znode.
    const ephemeral = flags === CreateFlag.EPHEMERAL || flags === CreateFlag.EPHEMERAL_SEQUENTIAL;
    if (ephemeral && !this.hasSession(sessionIdOf(who))) return ErrorCode.SESSIONEXPIRED;
    const slash = path.lastIndexOf("/");
    if (slash < 0 || path.includes("\0")) return ErrorCode.BADARGUMENTS;
    // In a multi, a TTL create without a TTL flag is a plain create. Source: ZooKeeper HEAD, MultiOperationRecord and
    // Op.create.
    const type = opcode === OpCode.createTTL && !withTtl ? OpCode.create : opcode;
    const acl = open ? NO_DATA : this.fixedAcl(asked, who);
    if (acl === undefined) return ErrorCode.INVALIDACL;

    const parent = this.tree.peek(slash === 0 ? "/" : path.slice(0, slash));
    const above = parent === undefined ? undefined : this.seen(parent);
    if (parent === undefined || above === undefined || !above.exists) return ErrorCode.NONODE;
    if (!permits(above.acl, Permission.CREATE, who.identities, this.config, parent.path)) return ErrorCode.NOAUTH;
    const sequential =
      flags === CreateFlag.PERSISTENT_SEQUENTIAL ||
      flags === CreateFlag.EPHEMERAL_SEQUENTIAL ||
      flags === CreateFlag.PERSISTENT_SEQUENTIAL_WITH_TTL;
    if (sequential && opcode === KeeperOpCode.createIfNotExists) return ErrorCode.BADARGUMENTS;
    if (sequential) {
      const counter = above.cversion >>> 0;
      this.config.onSequence?.(parent.path, counter, who);
      if (counter >= SEQUENCE_END) return ErrorCode.BADARGUMENTS;
    }
    const full = sequential ? path + sequenceSuffix(above.cversion) : path;
    const held = this.tree.peekChild(parent, full, slash);
    if (held !== undefined && this.seen(held).exists) return ErrorCode.NODEEXISTS;
    if (pathProblem(full) !== undefined) return ErrorCode.BADARGUMENTS;
    if (above.kind === KIND.ephemeral) return ErrorCode.NOCHILDRENFOREPHEMERALS;
    if (isRootQuota(full) || isMalformedQuota(full, data) || this.isInvalidData(full, data))
      return ErrorCode.BADARGUMENTS;
    const quota = this.quota(full, 1, data === null ? 0 : data.length);
    if (quota !== ErrorCode.OK) return quota;
    const counted = countedBy(full);
    if (counted !== undefined && this.config.carriesTallies === true) {
      this.carried.note(counted);
      if (!inMulti && !this.hasTallies()) return UNDECIDED;
    }

    const kind = kindOf(type, flags, inMulti);
    const list = this.tree.proposedAcl(acl);
    const node = held ?? this.tree.placeholder(full, parent);
    const made = this.touch(node);
    made.exists = true;
    made.version = 0;
    made.aversion = 0;
    made.cversion = 0;
    made.numChildren = 0;
    made.kind = kind;
    made.owner = kind === KIND.ephemeral ? sessionIdOf(who) : 0n;
    made.acl = list;
    const grown = this.touch(parent);
    grown.cversion = (grown.cversion + 1) | 0;
    grown.numChildren++;
    return {
      type: "create",
      path: full,
      data,
      acl,
      kind,
      ttlMs: kind === KIND.ttl ? Number(ttl) : 0,
      parentCversion: grown.cversion,
      withStat: type !== OpCode.create || kind === KIND.container,
    };
  }

  private delete(input: JuteReader, who: Requester, inMulti: boolean): Operation | number {
    const path = input.string();
    const version = input.int();
    if (path === null) return ErrorCode.MARSHALLINGERROR;
    const slash = path.lastIndexOf("/");
    if (slash < 0 || path.includes("\0") || isSpecial(path)) return ErrorCode.BADARGUMENTS;
    const parent = this.tree.peek(slash === 0 ? "/" : path.slice(0, slash));
    const above = parent === undefined ? undefined : this.seen(parent);
    if (parent === undefined || above === undefined || !above.exists) return ErrorCode.NONODE;
    if (!permits(above.acl, Permission.DELETE, who.identities, this.config, parent.path)) return ErrorCode.NOAUTH;
    const node = this.tree.peekChild(parent, path, slash);
    const seen = node === undefined ? undefined : this.seen(node);
    if (node === undefined || seen === undefined || !seen.exists) return ErrorCode.NONODE;
    if (version !== -1 && version !== seen.version) return ErrorCode.BADVERSION;
    if (!inMulti && this.missesPin(input, node)) return ErrorCode.BADVERSION;
    if (seen.numChildren !== 0) return ErrorCode.NOTEMPTY;
    this.touch(node).exists = false;
    this.touch(parent).numChildren--;
    return { type: "delete", path };
  }

  private setData(input: JuteReader, who: Requester, inMulti: boolean): Operation | number {
    const path = input.string();
    const data = input.buffer();
    const version = input.int();
    if (path === null) return ErrorCode.BADARGUMENTS;
    const node = this.tree.peekDecoded(path);
    const seen = node === undefined ? undefined : this.seen(node);
    if (node === undefined || seen === undefined || !seen.exists || path === "") {
      return pathProblem(path) === undefined ? ErrorCode.NONODE : ErrorCode.BADARGUMENTS;
    }
    if (!permits(seen.acl, Permission.WRITE, who.identities, this.config, path)) return ErrorCode.NOAUTH;
    if (isMalformedQuota(path, data)) return ErrorCode.BADARGUMENTS;
    if (this.config.enforceQuota) {
      const quota = this.quota(path, 0, (data === null ? 0 : data.length) - (node.exists ? node.dataLength : 0));
      if (quota !== ErrorCode.OK) return quota;
    }
    if (version !== -1 && version !== seen.version) return ErrorCode.BADVERSION;
    if (!inMulti && this.missesPin(input, node)) return ErrorCode.BADVERSION;
    if (this.isInvalidData(path, data)) return ErrorCode.BADARGUMENTS;
    const touched = this.touch(node);
    touched.version = nextVersion(touched.version);
    return { type: "setData", path, data, version: touched.version };
  }

  private setAcl(input: JuteReader, who: Requester): Operation | number {
    const path = input.string();
    const asked = readAcl(input);
    const version = input.int();
    if (path === null || pathProblem(path) !== undefined) return ErrorCode.BADARGUMENTS;
    const acl = this.fixedAcl(asked, who);
    if (acl === undefined) return ErrorCode.INVALIDACL;
    const node = this.tree.peek(path);
    const seen = node === undefined ? undefined : this.seen(node);
    if (node === undefined || seen === undefined || !seen.exists) return ErrorCode.NONODE;
    if (!permits(seen.acl, Permission.ADMIN, who.identities, this.config, path)) return ErrorCode.NOAUTH;
    if (version !== -1 && version !== seen.aversion) return ErrorCode.BADVERSION;
    if (this.missesPin(input, node)) return ErrorCode.BADVERSION;
    const unconfirmed = path === "/" && !this.isOperator(who, node);
    const touched = this.touch(node);
    touched.aversion = nextVersion(touched.aversion);
    touched.acl = this.tree.proposedAcl(acl);
    const change = { type: "setAcl", path, acl, aversion: touched.aversion } as const;
    if (path === "/") this.isProposedRootUnconfirmed = unconfirmed;
    return unconfirmed ? { ...change, unconfirmed } : change;
  }

  /** Whether the request names a czxid (`pin.ts`), and the path will have another znode when its turn comes. */
  private missesPin(input: JuteReader, node: Znode): boolean {
    const czxid = readPin(input);
    if (czxid === undefined) return false;
    for (const { change } of this.config.inFlight?.() ?? []) {
      const operations = change.type === "multi" ? change.operations : [change];
      if (operations.some((one) => one.type === "create" && one.path === node.path)) return true;
    }
    return !node.exists || node.wire.readBigInt64BE(node.stat + STAT.czxid) !== czxid;
  }

  /** Whether a client that may change the root's ACL has that right from the configuration or from an operator. */
  private isOperator({ identities }: Requester, root: Znode): boolean {
    if (identities.some(({ scheme }) => scheme === "super")) return true;
    const { acl, aversion } = this.seen(root);
    const isUnconfirmed = aversion === root.aversion ? this.tree.isRootUnconfirmed : this.isProposedRootUnconfirmed;
    return !isUnconfirmed && !isOpenToAll(acl, this.config);
  }

  private check(input: JuteReader, who: Requester): Operation | number {
    const path = input.string();
    const version = input.int();
    // ZooKeeper fails the whole multi at this, before it checks any operation.
    if (path === null) throw new ProtocolError("NULL_VALUE", "a check without a path");
    if (pathProblem(path) !== undefined) return ErrorCode.BADARGUMENTS;
    const node = this.tree.peek(path);
    const seen = node === undefined ? undefined : this.seen(node);
    if (seen === undefined || !seen.exists) return ErrorCode.NONODE;
    if (!permits(seen.acl, Permission.READ, who.identities, this.config, path)) return ErrorCode.NOAUTH;
    if (version !== -1 && version !== seen.version) return ErrorCode.BADVERSION;
    return { type: "check" };
  }

  /**
   * A write of ClickHouse Keeper's becomes a multi also when it comes alone (`keeper/results.ts`). Source: ClickHouse,
   * KeeperStorage.
   */
  private *compound(opcode: number, input: JuteReader, who: Requester): Generator<undefined, Change | number> {
    const asked = opcode === OpCode.multi ? operationsOf(input) : keeperWritesOf(opcode, input);
    if (asked.length > this.tree.step) yield;
    const change = yield* this.multi(asked, input, who);
    if (change === UNDECIDED) return change;
    const [first] = change.operations;
    return opcode !== OpCode.multi && opcode !== KeeperOpCode.multi && first?.type === "failure" ? first : change;
  }

  /**
   * A multi succeeds or fails as a whole. If it fails or is aborted, everything that its earlier operations changed in
   * the speculations is taken back. What is applied between two steps changes nothing for it: speculations have all
   * that in them already.
   */
  private *multi(
    asked: readonly KeeperWrite[],
    input: JuteReader,
    who: Requester,
  ): Generator<undefined, MultiChange | typeof UNDECIDED> {
    const { tree } = this;
    const operations: Operation[] = [];
    const undo: NonNullable<typeof this.undo> = [];
    const pace = new Pace(tree.step, tree);
    let subtrees: Subtrees | undefined;
    this.undo = undo;
    try {
      for (let slot = 0; slot < asked.length; slot++) {
        const { opcode, position } = asked[slot] as KeeperWrite;
        input.position = position;
        let result: Operation | number;
        if (opcode === KeeperOpCode.removeRecursive) {
          subtrees ??= this.subtrees(who, operations);
          result = yield* this.removeRecursive(input, who, subtrees, operations);
        } else if (opcode === KeeperOpCode.createIfNotExists) result = this.createIfNotExists(input, who);
        else if (opcode === KeeperOpCode.checkNotExists) result = this.checkNotExists(input, who);
        else result = this.single(opcode, input, who, true);
        if (typeof result === "number") return failedMulti(asked.length, slot, result);
        operations.push(result);
        if (!pace.isStep()) continue;
        tree.shed();
        yield;
      }
      if (!this.hasTallies()) return UNDECIDED;
      undo.length = 0;
      return { type: "multi", operations };
    } finally {
      for (let at = 0; at < undo.length; at += 2) {
        const speculation = undo[at] as Speculation;
        const before = undo[at + 1] as Speculation | AclList;
        if (before instanceof Speculation) speculation.copy(before);
        else {
          speculation.index = 0;
          speculation.acl = before;
        }
      }
      this.undo = undefined;
    }
  }

  /** The opposite of a check: it holds where the znode is absent or has another version. */
  private checkNotExists(input: JuteReader, who: Requester): Operation | number {
    const checked = this.check(input, who);
    if (typeof checked !== "number") return ErrorCode.NODEEXISTS;
    return checked === ErrorCode.NONODE || checked === ErrorCode.BADVERSION ? { type: "check" } : checked;
  }

  private createIfNotExists(input: JuteReader, who: Requester): Operation | number {
    const made = this.create(KeeperOpCode.createIfNotExists, input, who, true);
    return made === ErrorCode.NODEEXISTS ? { type: "check" } : made;
  }

  /** Adds the deletes to `operations`, and returns the check that ends them. A znode that is absent is no error. */
  private *removeRecursive(
    input: JuteReader,
    who: Requester,
    subtrees: Subtrees,
    operations: Operation[],
  ): Generator<undefined, Operation | number> {
    const path = input.text();
    const limit = input.uint();
    if (pathProblem(path) !== undefined || isSpecial(path)) return ErrorCode.BADARGUMENTS;
    const parent = this.tree.peek(parentOf(path));
    if (parent !== undefined && this.seen(parent).exists && !this.mayDelete(parent, who)) return ErrorCode.NOAUTH;
    yield* subtrees.fetching(path, limit);
    const top = this.tree.peek(path);
    const paths = top !== undefined && this.seen(top).exists ? subtrees.of(top, limit) : [];
    if (typeof paths === "number") return paths;
    const pace = new Pace(this.tree.step, this.tree);
    for (const each of paths) {
      if (pace.isStep()) yield;
      // The znode may have left the cache since it was found.
      this.removeSpeculatively(this.tree.peek(each) as Znode);
      operations.push({ type: "delete", path: each });
    }
    return { type: "check" };
  }

  private subtrees(who: Requester, earlier: readonly Operation[]): Subtrees {
    const { inFlight } = this.config;
    return new Subtrees(this.tree, {
      seen: (node) => this.seen(node),
      mayDelete: (node) => this.mayDelete(node, who),
      *changes() {
        yield* earlier;
        for (const { change } of inFlight?.() ?? []) yield change;
      },
    });
  }

  private mayDelete(node: Znode, who: Requester): boolean {
    return permits(this.seen(node).acl, Permission.DELETE, who.identities, this.config, node.path);
  }

  /** The znode as it will be when everything proposed has been applied. */
  private seen(node: Znode): Speculation {
    let seen = node.speculation;
    if (seen === undefined) {
      seen = new Speculation(node.acl);
      node.speculation = seen;
    }
    if (seen.index > this.tree.applied.index && seen.by === this.token) return seen;
    seen.by = this.token;
    seen.index = 0;
    seen.exists = node.exists;
    seen.version = node.version;
    seen.aversion = node.aversion;
    seen.cversion = node.storedCversion;
    seen.numChildren = node.numChildren;
    seen.kind = node.kind;
    seen.owner = node.owner;
    seen.acl = node.acl;
    return seen;
  }

  private touch(node: Znode): Speculation {
    const seen = this.seen(node);
    if (this.undo !== undefined && seen.index !== this.index)
      this.undo.push(seen, seen.index === 0 ? seen.acl : new Speculation(seen.acl).copy(seen));
    seen.index = this.index;
    return seen;
  }

  /**
   * Whether the session will exist when everything proposed has been applied. A local session, which only its server
   * knows, does not.
   */
  private hasSession(id: bigint): boolean {
    const proposed = this.sessions.get(id);
    if (proposed !== undefined && proposed.index > this.tree.applied.index) return proposed.exists;
    return this.tree.sessions.has(id);
  }

  private speculateSession(id: bigint, index: number, exists: boolean): void {
    const { applied } = this.tree;
    // The map is in the order of the indexes, since a session that is proposed again moves to the end.
    for (const [known, proposed] of this.sessions) {
      if (proposed.index > applied.index) break;
      this.sessions.delete(known);
    }
    this.sessions.delete(id);
    this.sessions.set(id, { index, exists });
  }

  private removeSpeculatively(node: Znode): void {
    this.touch(node).exists = false;
    const parent = this.tree.peek(parentOf(node.path));
    if (parent !== undefined) this.touch(parent).numChildren--;
  }

  private isInvalidData(path: string, data: Uint8Array | null): boolean {
    const { validated } = this.config;
    return validated !== undefined && path === validated.path && !validated.accepts(data);
  }

  private quota(path: string, addedCount: number, addedBytes: number): number {
    return this.config.enforceQuota ? this.tree.quotas.check(path, addedCount, addedBytes, this.onQuota) : ErrorCode.OK;
  }

  /** Skips the list if it is world:anyone with all permissions, as most lists are. */
  private skipOpenAcl(input: JuteReader): boolean {
    const { position, source } = input;
    if (input.remaining < OPEN.length || OPEN.compare(source, position, position + OPEN.length) !== 0) return false;
    input.skip(OPEN.length);
    return true;
  }

  private fixedAcl(asked: readonly AskedAcl[] | null, who: Requester): Uint8Array | undefined {
    const fixed = fixAcl(asked, who.identities, this.config);
    if (fixed === undefined) return undefined;
    const bytes = encodeAcl(fixed);
    return OPEN.equals(bytes) ? NO_DATA : bytes;
  }
}

function isCompound(opcode: number): boolean {
  return opcode === OpCode.multi || isKeeperWrite(opcode);
}

function codeOf(error: unknown): number {
  if (error instanceof ProtocolError) return ErrorCode.MARSHALLINGERROR;
  throw error;
}

function transactionOf(
  { sessionHigh, sessionLow }: Requester,
  xid: number,
  timeMs: number,
  change: Change | number,
): Transaction {
  return {
    sessionHigh,
    sessionLow,
    xid,
    timeMs,
    change: typeof change === "number" ? { type: "failure", code: change } : change,
  };
}

/** The operations before the one that failed report OK, and the later ones report that they were not tried. */
function failedMulti(length: number, failed: number, code: number): MultiChange {
  const operations = Array.from({ length }, (_, slot): Operation => {
    if (slot === failed) return { type: "failure", code };
    return { type: "failure", code: slot < failed ? ErrorCode.OK : ErrorCode.RUNTIMEINCONSISTENCY };
  });
  return { type: "multi", operations };
}

/**
 * How many bytes of paths a closeSession may name. If there are more, it names none, which means all ephemerals of the
 * session.
 */
const CLOSE_PATH_BYTES_MAX = 1 << 20;

function fitsOneRecord(paths: readonly string[]): boolean {
  let bytes = 0;
  for (const path of paths) bytes += 3 * path.length;
  return bytes <= CLOSE_PATH_BYTES_MAX;
}

const CONFIG = "/zookeeper/config";

/** Paths that cannot be deleted. Source: ZooKeeper 3.9, DataTree.isSpecialPath. */
function isSpecial(path: string): boolean {
  return path === "/" || path === "/zookeeper" || path === "/zookeeper/quota" || path === CONFIG;
}

/** A list as the client asked for it. An entry's scheme may be null, which no valid scheme is. */
function readAcl(input: JuteReader): readonly AskedAcl[] | null {
  const count = input.count(12);
  if (count < 0) return null;
  const entries: AskedAcl[] = [];
  for (let left = count; left > 0; left--)
    entries.push({ perms: input.int(), scheme: input.string(), id: input.string() });
  return entries;
}

function nextVersion(version: number): number {
  const next = (version + 1) | 0;
  return next === -1 ? 0 : next;
}

function kindOf(opcode: number, flags: number, inMulti: boolean): Kind {
  if (opcode === OpCode.createContainer || (inMulti && flags === CreateFlag.CONTAINER)) return KIND.container;
  if (flags === CreateFlag.PERSISTENT_WITH_TTL || flags === CreateFlag.PERSISTENT_SEQUENTIAL_WITH_TTL) return KIND.ttl;
  return flags === CreateFlag.EPHEMERAL || flags === CreateFlag.EPHEMERAL_SEQUENTIAL ? KIND.ephemeral : KIND.persistent;
}
