/**
 * Makes a subtree of a cluster equal to another one, step by step in path order. Steps are pipelined in order, so that
 * a parent exists before its children. Each step is idempotent, so a lost connection or a second run does no harm.
 */
import {
  type Acl,
  type Client,
  type CreateOptions,
  isCoordinationError,
  isTransient,
  Permission,
} from "@rookery/client";
import { Failure, failureOf } from "./failure.ts";
import { deleteQuota, type Quota, replaceQuota, sameQuota } from "./quota.ts";
import {
  allowsAnyone,
  CREATED_ANEW,
  type Entry,
  isCreatedAnew,
  nextSequenceOf,
  sameAcl,
  sameData,
} from "./tree-entry.ts";
import type { Pair } from "./tree-join.ts";
import { again, childPath, isBelow, parentPath, unlessGone } from "./walk.ts";

const STEPS_MAX = 256;
const STEP_BYTES_MAX = 8 * 1024 * 1024;
/** How many temporary children one transaction creates and deletes when it advances a znode's sequence counter. */
const FILLERS_PER_TRANSACTION = 500;
const FILLER_NAME = "rookery-copy";
/** The most by which a sequence counter is advanced. More would take a server many minutes. */
const SEQUENCE_GAP_MAX = 10_000_000;
/** The schemes whose identities the ACL scheme `auth` stands for. */
const AUTHENTICATED_SCHEMES = ["digest", "sasl", "x509"];

export interface Counts {
  created: number;
  changed: number;
  deleted: number;
  same: number;
  /** Ephemerals that were left out of the copy, or left alone at the target. */
  ephemerals: number;
  /** Znodes that are only at the target and were left there. */
  others: number;
  failed: number;
  bytes: number;
}

export interface WriterOptions {
  readonly zk: Client;
  /** The copy's root at the target. */
  readonly root: string;
  readonly deletes: boolean;
  /** Whether a znode that was created anew at the target may lose its data. */
  readonly overwrites: boolean;
  /** Whether sequence counters are advanced to those of the source. */
  readonly keepsCounters: boolean;
  readonly signal: AbortSignal;
  readonly failed: (text: string) => void;
  /** Sets the ACL of the cluster's root. @throws {@link Failure} */
  readonly setRootAcl: (acl: readonly Acl[]) => Promise<void>;
}

interface Step {
  readonly path: string;
  /** Performs the step. It is idempotent. */
  readonly act: () => Promise<unknown>;
}

/** A znode whose subtree is not finished. */
interface Open {
  readonly path: string;
  /** The ACL that the znode gets in the end. Undefined if it has that already. */
  readonly acl: readonly Acl[] | undefined;
  /** The source's sequence counter. */
  readonly sequence: number | undefined;
  /** The target's, with the children that the copy has created. */
  reached: number;
  /** The quota that the znode gets at the end, or null if it loses its own. Undefined if it has the right one. */
  readonly quota?: Quota | null | undefined;
  /** Whether the znode is only at the target. It is deleted after all znodes below it. */
  readonly isExtra: boolean;
  /** Whether something below the znode stays, so that the znode must stay, too. */
  isKept: boolean;
}

export class TreeWriter {
  readonly counts: Counts = {
    created: 0,
    changed: 0,
    deleted: 0,
    same: 0,
    ephemerals: 0,
    others: 0,
    failed: 0,
    bytes: 0,
  };
  private readonly options: WriterOptions;
  private readonly open: Open[] = [];
  private steps: Step[] = [];
  /** These wait for all other steps of their batch, which may still need a temporary ACL, or set one. */
  private finalAcls: Step[] = [];
  private bytes = 0;
  private own: Promise<Acl | undefined> | undefined;

  constructor(options: WriterOptions) {
    this.options = options;
  }

  async add({ path, source, target, hasBelow }: Pair): Promise<void> {
    while (this.open.length > 0 && !isBelow(path, (this.open.at(-1) as Open).path)) await this.close();
    const { counts } = this;
    if (source === undefined) this.extra(path, target as Entry);
    else if (source.isEphemeral) counts.ephemerals++;
    else if (source.problem !== undefined) this.fail(path, `the source cannot be read: ${source.problem}`);
    else if (target === undefined) await this.create(source, hasBelow);
    else if (target.isEphemeral) this.fail(path, "the target has an ephemeral there, which belongs to a session");
    else if (!this.options.overwrites && isCreatedAnew(source, target)) this.fail(path, CREATED_ANEW);
    else await this.change(source, target, hasBelow);
    if (this.steps.length + this.finalAcls.length >= STEPS_MAX || this.bytes >= STEP_BYTES_MAX) await this.flush();
  }

  async end(): Promise<void> {
    while (this.open.length > 0) await this.close();
    await this.flush();
  }

  private extra(path: string, { isEphemeral, quota }: Entry): void {
    if (!this.options.deletes || isEphemeral) {
      this.counts[isEphemeral ? "ephemerals" : "others"]++;
      const above = this.open.at(-1);
      if (above !== undefined) above.isKept = true;
      return;
    }
    this.open.push({
      path,
      acl: undefined,
      sequence: undefined,
      reached: 0,
      isExtra: true,
      isKept: false,
      quota: quota === undefined ? undefined : null,
    });
  }

  private async create(source: Entry, hasBelow: boolean): Promise<void> {
    const { zk, signal, overwrites } = this.options;
    const { path, data, acl, mode, ttlMs, quota } = source;
    const at = this.absolute(path);
    const sequence = this.sequenceAbove(source, 0);
    const getsChildren = hasBelow || sequence !== undefined;
    const first = getsChildren && !allowsChildren(acl) ? await this.temporaryAcl(acl) : acl;
    const how: CreateOptions = {
      acl: first,
      signal,
      ...(mode === undefined ? {} : { mode }),
      ...(ttlMs === undefined ? {} : { ttlMs }),
    };
    this.push(path, data, async () => {
      try {
        await zk.create(at, data, how);
      } catch (error) {
        if (!isCoordinationError(error, "NODE_EXISTS")) throw error;
        // The znode was created by an attempt whose reply was lost, or by somebody else.
        if (overwrites) await this.replaceData(at, data, await this.shieldOf(acl));
        else if (!(await zk.get(at, { signal })).data.equals(data ?? Buffer.alloc(0))) throw new Failure(CREATED_ANEW);
        await zk.setAcl(at, first, { signal });
      }
    });
    this.counts.created++;
    const above = this.open.at(-1);
    if (above?.path === parentPath(path)) above.reached++;
    if (!getsChildren && quota === undefined) return;
    const last = first === acl ? undefined : acl;
    this.open.push({ path, acl: last, sequence, reached: 0, quota, isExtra: false, isKept: false });
  }

  /** The source's sequence counter, if the target's must be advanced to it. */
  private sequenceAbove({ sequence = 0 }: Entry, reached: number): number | undefined {
    return this.options.keepsCounters && sequence > reached ? sequence : undefined;
  }

  private async change(source: Entry, target: Entry, hasBelow: boolean): Promise<void> {
    const { zk, signal } = this.options;
    const { path, data, acl, quota } = source;
    const reached = target.sequence ?? 0;
    const sequence = this.sequenceAbove(source, reached);
    const getsChildren = hasBelow || sequence !== undefined;
    const at = this.absolute(path);
    const isData = (target.problem !== undefined && target.isMasked !== true) || !sameData(data, target.data);
    const isAcl = target.problem !== undefined || !sameAcl(acl, target.acl);
    const isRoot = this.isClusterRoot(path);
    const shield = isData && isAcl && !isRoot ? await this.shieldOf(acl) : undefined;
    if (isData) this.pushChange(path, data, () => this.replaceData(at, data, shield));
    // An ACL that forbids creating children is set after all znodes below exist.
    const isLater = isAcl && (isRoot || shield !== undefined || (getsChildren && !allowsChildren(acl)));
    if (isAcl && !isLater) this.pushChange(path, null, () => zk.setAcl(at, acl, { signal }));
    const isSurplus = quota === undefined && !this.options.deletes;
    const isQuota = !isSurplus && !sameQuota(quota, target.quota);
    this.counts[isData || isAcl || isQuota ? "changed" : "same"]++;
    if (getsChildren || isLater || isQuota)
      this.open.push({
        path,
        acl: isLater ? acl : undefined,
        isExtra: false,
        isKept: false,
        sequence,
        reached,
        quota: isQuota ? (quota ?? null) : undefined,
      });
  }

  /** The ACL that a znode needs before it gets data that `acl` protects. Undefined if anyone may read that data. */
  private async shieldOf(acl: readonly Acl[]): Promise<readonly Acl[] | undefined> {
    return allowsAnyone(acl, Permission.READ) ? undefined : this.temporaryAcl(acl);
  }

  /** Writes nothing unless the shield is in place, since the znode's present ACL may let others read. */
  private async replaceData(at: string, data: Buffer | null, shield: readonly Acl[] | undefined): Promise<void> {
    const { zk, signal } = this.options;
    if (shield !== undefined) await zk.setAcl(at, shield, { signal });
    await zk.set(at, data, { signal });
  }

  /** Finishes the last open znode, since its subtree is complete. */
  private async close(): Promise<void> {
    const { zk, signal } = this.options;
    const { path, acl, sequence, reached, quota, isExtra, isKept } = this.open.pop() as Open;
    const at = this.absolute(path);
    const above = this.open.at(-1);
    if (isExtra) {
      if (isKept) {
        this.counts.others++;
        if (above !== undefined) above.isKept = true;
        return;
      }
      this.pushChange(path, null, () => zk.delete(at, { signal }));
      this.counts.deleted++;
      if (quota !== undefined) await this.limit(at, quota);
      return;
    }
    if (sequence !== undefined && sequence > reached) {
      await this.flush();
      await this.advanceSequence(at, sequence);
    }
    if (quota !== undefined) {
      await this.flush();
      await this.limit(at, quota);
    }
    if (acl === undefined) return;
    if (this.isClusterRoot(path)) await this.closeRoot(acl);
    else this.finalAcls.push({ path, act: () => unlessGone(false, () => zk.setAcl(at, acl, { signal })) });
  }

  private isClusterRoot(path: string): boolean {
    return this.absolute(path) === "/" && this.options.zk.chroot === "";
  }

  private async closeRoot(acl: readonly Acl[]): Promise<void> {
    const { setRootAcl, signal } = this.options;
    await this.flush();
    try {
      await again(signal, () => setRootAcl(acl));
    } catch (error) {
      if (signal.aborted) throw error;
      this.fail("/", `its ACL was not copied: ${failureOf(error).message}`);
    }
  }

  private async limit(at: string, quota: Quota | null): Promise<void> {
    const { zk, signal } = this.options;
    try {
      if (zk.chroot !== "") throw new Failure(`this session is below ${zk.chroot} and sees no quotas`);
      await again(signal, () => (quota === null ? deleteQuota(zk, at, signal) : replaceQuota(zk, at, quota, signal)));
    } catch (error) {
      if (signal.aborted) throw error;
      this.fail(at, `its quota was not copied: ${failureOf(error).message}`);
    }
  }

  /**
   * Servers number sequential znodes by how many children their parent has ever had. If a copy has had fewer, new
   * children would get numbers that were used before. So this creates and deletes children until the copy has had
   * as many.
   */
  private async advanceSequence(at: string, sequence: number): Promise<void> {
    const { zk, signal } = this.options;
    try {
      for (;;) {
        const stat = await again(signal, () => zk.exists(at, { signal }));
        const missing = stat === undefined ? 0 : sequence - nextSequenceOf(stat);
        if (missing <= 0) return;
        if (missing > SEQUENCE_GAP_MAX) throw new Failure(`that is ${missing} more than it has had`);
        const transaction = zk.transaction();
        for (let count = Math.min(missing, FILLERS_PER_TRANSACTION); count > 0; count--)
          transaction.create(childPath(at, FILLER_NAME)).delete(childPath(at, FILLER_NAME));
        await unlessGone(false, () => again(signal, () => transaction.commit({ signal })));
      }
    } catch (error) {
      if (signal.aborted) throw error;
      this.fail(
        at,
        `its next sequential child would not get the number ${sequence}: ${failureOf(error).message}. ` +
          "rookery import, restore and takeover keep every counter. To let numbers repeat, use --without-counters",
      );
    }
  }

  /**
   * The ACL of a znode while its data and its children are written. It lets this client do so, whatever the final ACL
   * says.
   */
  private async temporaryAcl(acl: readonly Acl[]): Promise<readonly Acl[]> {
    this.own ??= this.ownEntry();
    const own = await this.own;
    return own === undefined ? acl : [...acl, own];
  }

  /** An interrupted copy leaves this entry behind. An address is the last resort, since other clients may share it. */
  private async ownEntry(): Promise<Acl | undefined> {
    const { zk, signal } = this.options;
    try {
      const identities = await again(signal, () => zk.whoAmI());
      // A second run must read the znode, or it takes it for somebody else's.
      if (identities.some(({ scheme }) => AUTHENTICATED_SCHEMES.includes(scheme)))
        return { scheme: "auth", id: "", perms: Permission.ALL };
      const perms = Permission.ALL & ~Permission.READ;
      const id = identities.find(({ scheme }) => scheme === "ip")?.id ?? "";
      // ZooKeeper knows only IPv4 addresses in ACLs.
      return /^\d+\.\d+\.\d+\.\d+$/.test(id) ? { scheme: "ip", id, perms } : undefined;
    } catch (error) {
      // Servers before ZooKeeper 3.7 do not tell clients their identities.
      if (isCoordinationError(error, "UNIMPLEMENTED")) return undefined;
      throw error;
    }
  }

  /** For a znode that the target had. If a client has deleted it since, the outcome is as if it had done so later. */
  private pushChange(path: string, data: Buffer | null, act: () => Promise<unknown>): void {
    this.push(path, data, () => unlessGone(false, act));
  }

  private push(path: string, data: Buffer | null, act: () => Promise<unknown>): void {
    this.steps.push({ path, act });
    this.bytes += data?.length ?? 0;
    this.counts.bytes += data?.length ?? 0;
  }

  private async flush(): Promise<void> {
    const { steps, finalAcls } = this;
    this.steps = [];
    this.finalAcls = [];
    this.bytes = 0;
    await this.perform(steps);
    await this.perform(finalAcls);
  }

  /** Pipelines the steps in order. Steps that failed with a transient error are retried one after the other. */
  private async perform(steps: readonly Step[]): Promise<void> {
    const { signal } = this.options;
    const results = await Promise.allSettled(steps.map(({ act }) => act()));
    signal.throwIfAborted();
    for (const [at, result] of results.entries()) {
      if (result.status === "fulfilled") continue;
      const { path, act } = steps[at] as Step;
      try {
        // A create fails if its parent's step has failed. The parent's step has been retried by now.
        if (!isTransient(result.reason) && !isCoordinationError(result.reason, "NO_NODE")) throw result.reason;
        await again(signal, act);
      } catch (error) {
        signal.throwIfAborted();
        if (!(error instanceof Failure || isCoordinationError(error)) || isTransient(error)) throw error;
        this.fail(path, failureOf(error).message);
      }
    }
  }

  private fail(path: string, why: string): void {
    this.counts.failed++;
    this.options.failed(`${path}: ${why}`);
  }

  private absolute(path: string): string {
    const { root } = this.options;
    return path === "/" ? root : root === "/" ? path : root + path;
  }
}

/** Whether anyone may create children, and delete those that advance the sequence counter. */
function allowsChildren(acl: readonly Acl[]): boolean {
  return allowsAnyone(acl, Permission.CREATE) && allowsAnyone(acl, Permission.DELETE);
}
