/**
 * The web console's interface to a running member, in addition to `AdminApi`: the current metrics for its charts, and
 * znodes a page at a time. No answer takes longer for a larger tree.
 */

import { type Acl, JuteReader, OpCode, type SessionId, type Stat } from "@rookery/protocol/client";
import { kindOf, stat as statCodec } from "@rookery/protocol/internal";
import type { Identity, PageStart, Registration, Size, Weight, Znode } from "@rookery/tree";
import { KIND } from "@rookery/tree";
import { authenticate, fixAcl, permits } from "@rookery/tree/internal";
import { isLocalCaller } from "../ensemble/addresses.ts";
import { SILENT } from "../logger.ts";
import type { Client } from "../member/clients/client.ts";
import type { Member } from "../member/member.ts";
import type { LatencyCounts } from "../member/metrics/latency-counts.ts";
import type { ToleranceSummary } from "../member/roles/failure-tolerance.ts";
import { passwordsOf, SaslLogin } from "../sasl/login.ts";
import { certificateIdentities } from "../secure/x509-scheme.ts";
import { isEveryAddress } from "../sockets/listen.ts";
import { isSame } from "./admin-authorization.ts";
import { demandOf } from "./admission.ts";
import { addressOf, publishedIdOf } from "./connections.ts";
import { type ConsoleChange, type ConsoleUser, type ConsoleWatcher, change, watch } from "./console-sessions.ts";
import type { Report } from "./report.ts";

/** A sample of a member's metrics. Counters increase from the member's start, until they are reset. */
export interface MemberSample {
  /** By the wall clock. */
  readonly atMs: number;
  readonly startedMs: number;
  /**
   * The leader that this server knows of, also while it does not serve, and the last epoch that it has accepted. The
   * leader is 0 when it knows none. A standalone server leads itself.
   */
  readonly leader: number;
  readonly epoch: number;
  /** Since when this server leads or follows; 0 while it does neither. */
  readonly roleSinceMs: number;
  readonly serving: boolean;
  /** The voters to which this server has no connection. */
  readonly missing: readonly number[];
  /** Why this server is unhealthy; undefined while it is healthy. */
  readonly unfit: string | undefined;
  readonly behindMs: number;
  /** How many entries the leader is known to have committed that are not applied here. */
  readonly behind: number;
  /** How long the log's flushes have been behind, in milliseconds. */
  readonly flushingMs: number;
  readonly reads: number;
  readonly writes: number;
  readonly latency: Total;
  readonly latencies: LatencyCounts;
  readonly flushes: Total;
  readonly connectionsRefused: number;
  readonly requestsRefused: number;
  readonly connections: number;
  readonly outstanding: number;
}

/** How many values were measured, and their sum. */
export interface Total {
  readonly count: number;
  readonly sum: number;
}

export type Identities = readonly Identity[];

/** What a visitor of the admin port has shown. */
export interface Visitor {
  readonly address: string;
  /** The address is that of a proxy, or comes from one on another machine, so the visitor is not local. */
  readonly isRelayed?: boolean | undefined;
  /** The name in a certificate that the clients' trust store accepts. */
  readonly subject?: string | undefined;
  /** `user:password`. */
  readonly credentials?: string | undefined;
}

export interface Admission extends ConsoleUser {
  /** Undefined if the visitor may reach the tree. Otherwise it says what is missing, and how to get in. */
  readonly demand: string | undefined;
}

export interface ZnodeContent {
  readonly stat: Stat;
  readonly data: Buffer;
  readonly acl: readonly Acl[];
}

export interface ZnodeFacts {
  readonly name: string;
  readonly kind: keyof typeof KIND;
  /** Only for the kind `ttl`. */
  readonly ttlMs: number;
  /** The session of an ephemeral; 0 for other znodes. */
  readonly owner: bigint;
  readonly bytes: number;
  readonly children: number;
  readonly version: number;
  readonly cversion: number;
  readonly aversion: number;
  readonly createdMs: number;
  readonly changedMs: number;
}

export interface WatcherFacts {
  readonly session: bigint;
  readonly address: string;
  readonly kind: Registration["kind"];
  /** Where the watch is registered: at the znode itself, or at one above it. */
  readonly path: string;
}

export interface ConsoleApi {
  /** The address at which a program on this machine reaches the server as a client; undefined when clients need TLS. */
  readonly clientAddress: { readonly host: string; readonly port: number } | undefined;
  moment(): MemberSample;
  /** How many voters may fail now. Undefined for a standalone server. */
  tolerance?(): ToleranceSummary | undefined;
  /** The free space on the server's disk; undefined if the engine cannot measure it. */
  freeBytes(): number | undefined;
  /**
   * The visitor's identities, and whether the client ports would admit them. Ask this before anything that reads or
   * changes the tree. It checks a password, so the caller must bound guesses.
   */
  admit(visitor: Visitor): Admission;
  /** Resolves to the znode's path. Rejects with an error whose `code` names ZooKeeper's error code. */
  change(user: ConsoleUser, change: ConsoleChange): Promise<string>;
  /** Reports the changes at and below a path that the user may read. Resolves to a function that ends the watch. */
  watch(user: ConsoleUser, path: string, watcher: ConsoleWatcher): Promise<() => void>;
  /** A znode regardless of its ACL. Returns undefined if there is no such znode. */
  content(path: string): ZnodeContent | undefined;
  /** Whether these identities would have the permission after they have set this ACL. Undefined if it is invalid. */
  wouldPermit(path: string, acl: readonly Acl[], permission: number, identities: Identities): boolean | undefined;
  /** The address of a session's client, if the client is connected to this server. */
  addressOf(session: bigint): string | undefined;
  /** The paths that a session of this server watches. */
  watchesOf(session: bigint, limit: number): readonly string[];
  /** Returns undefined if there is no such znode. */
  znode(path: string): ZnodeFacts | undefined;
  /** The names of children, in an order that does not change. Returns undefined if there is no such znode. */
  names(path: string, start: PageStart, limit: number): readonly string[] | undefined;
  /** Reads in steps what `names` or `children` is going to need, so that those do not block on a slow disk. */
  fetching?(path: string, start: PageStart, limit: number, what: "names" | "children"): Generator<undefined, void>;
  /**
   * Children in the same order. There may be fewer than `limit` though more follow. Returns undefined if there is no
   * such znode.
   */
  children(path: string, start: PageStart, limit: number): readonly ZnodeFacts[] | undefined;
  /**
   * Whether a client with these identities has one of the permissions at a znode. Returns false if there is no such
   * znode.
   */
  permits(path: string, permission: number, identities: Identities): boolean;
  /** The watches of this server's clients. */
  watchers(path: string): Iterable<WatcherFacts>;
  /**
   * Commits the applied writes to the stored tree, which `heaviest` and `largest` read. It resolves within four
   * seconds, even if no commit is possible, as on a full or hung disk or while a snapshot is installed. The stored tree
   * then lacks the newest writes.
   */
  commit?(): Promise<void>;
  /** The heaviest subtrees. One walk over the stored tree finds them, with some znodes per step. */
  heaviest(count: number): Generator<undefined, readonly Weight[]>;
  /** The znodes with the most data, whatever is below them. It walks as `heaviest` does. */
  largest(count: number): Generator<undefined, readonly Size[]>;
}

/**
 * The most children that may have been created or deleted since the last state commit. A page scans all of these, and
 * more would block the event loop. The commit follows within seconds.
 */
const CHANGES_MAX = 20_000;
/** How many bytes of data one page of children may bring into memory. The children's records are read whole. */
const PAGE_BYTES_MAX = 4 << 20;
const COMMIT_TIMEOUT_MS = 2000;

export function consoleApiOf(report: Report): ConsoleApi {
  return new MemberView(report);
}

class MemberView implements ConsoleApi {
  private readonly report: Report;
  /** Callers share it until the commit ends, so that they do not pile up behind a hung disk. */
  private committing: Promise<void> | undefined;
  private saslLogin: SaslLogin | undefined;

  constructor(report: Report) {
    this.report = report;
  }

  private get member(): Member {
    return this.report.member;
  }

  get clientAddress(): ConsoleApi["clientAddress"] {
    if (this.report.clientPort < 0) return undefined;
    const { clientPortAddress } = this.member.base.options;
    return { host: isEveryAddress(clientPortAddress) ? "127.0.0.1" : clientPortAddress, port: this.report.clientPort };
  }

  moment(): MemberSample {
    const { member, report } = this;
    const { stats, tree } = member.base;
    const { health } = member.role;
    const { core, role } = member.replication;
    const [reads, writes] = readsAndWrites(stats.requests);
    return {
      atMs: report.runtime.wallMs(),
      startedMs: member.base.startedMs,
      leader: member.leaderless.leader,
      epoch: role.epoch,
      roleSinceMs: member.role.sinceMs,
      serving: member.role.serving,
      missing: core.missing,
      unfit: health.why,
      behindMs: health.behindMs,
      behind: Math.max(0, core.leaderCommit - tree.applied.index),
      flushingMs: health.flushingMs,
      reads,
      writes,
      latency: { count: stats.latency.count, sum: stats.latency.sum },
      latencies: stats.metrics.readlatency.counts.with(stats.metrics.updatelatency.counts),
      flushes: { count: stats.metrics.fsynctime.count, sum: stats.metrics.fsynctime.sum },
      connectionsRefused: stats.metrics.connection_rejected,
      requestsRefused: stats.metrics.throttled_ops,
      connections: member.connections.clients.size,
      outstanding: member.connections.outstanding,
    };
  }

  tolerance(): ToleranceSummary | undefined {
    return this.member.resilience.summary;
  }

  freeBytes(): number | undefined {
    return this.member.base.engine.sizes().freeBytes;
  }

  admit({ address, isRelayed, subject, credentials }: Visitor): Admission {
    const { options } = this.member.base;
    const identities = [
      { scheme: "ip", id: address },
      ...(subject === undefined ? [] : certificateIdentities(subject, options.x509SuperUser)),
      ...(credentials === undefined ? [] : this.identitiesOf(credentials, address)),
    ];
    const isLocal = isRelayed !== true && isLocalCaller(address);
    return { address, identities, demand: demandOf(this.report.clientHosts, options, isLocal, identities) };
  }

  /** A password proves what it would on a client port: with `addauth digest`, and with SASL's DIGEST-MD5. */
  private identitiesOf(credentials: string, address: string): Identities {
    const { options } = this.member.base;
    const digest = authenticate("digest", Buffer.from(credentials), address, options) ?? [];
    const [user = ""] = credentials.split(":", 1);
    const isRight = (password: string) => isSame(credentials, `${user}:${password}`);
    if (options.sasl === undefined || !passwordsOf(options.sasl, user).some(isRight)) return digest;
    this.saslLogin ??= new SaslLogin(options.sasl, SILENT);
    return [...digest, ...this.saslLogin.identitiesOf(user)];
  }

  change(user: ConsoleUser, asked: ConsoleChange): Promise<string> {
    return change(this.member, user, asked, (path) => this.content(path)?.stat.czxid);
  }

  watch(user: ConsoleUser, path: string, watcher: ConsoleWatcher): Promise<() => void> {
    return watch(this.member, user, path, watcher);
  }

  content(path: string): ZnodeContent | undefined {
    const node = this.find(path);
    if (node === undefined) return undefined;
    const stat = statCodec.decode(new JuteReader(node.wire, node.stat));
    const ephemeralOwner = BigInt.asIntN(64, this.member.sessions.publishedId(stat.ephemeralOwner)) as SessionId;
    return { stat: { ...stat, ephemeralOwner }, data: node.data() ?? Buffer.alloc(0), acl: node.acl.entries };
  }

  wouldPermit(path: string, acl: readonly Acl[], permission: number, identities: Identities): boolean | undefined {
    const { options } = this.member.base;
    const entries = fixAcl(acl, identities, options);
    if (entries === undefined) return undefined;
    const world = entries.reduce((all, { scheme, perms }) => (scheme === "world" ? all | perms : all), 0);
    return permits({ entries, world }, permission, identities, options, path);
  }

  addressOf(session: bigint): string | undefined {
    const client = this.clientOf(session);
    return client === undefined ? undefined : endpointOf(client);
  }

  watchesOf(session: bigint, limit: number): readonly string[] {
    const client = this.clientOf(session);
    return client === undefined ? [] : this.member.base.tree.watches.dataPathsOf(client, limit);
  }

  private clientOf(session: bigint): Client | undefined {
    return this.member.sessions.findPublished(session)?.client;
  }

  znode(path: string): ZnodeFacts | undefined {
    const node = this.find(path);
    return node === undefined ? undefined : factsOf(this.member, node);
  }

  names(path: string, start: PageStart, limit: number): readonly string[] | undefined {
    const node = this.find(path);
    return node === undefined ? undefined : this.pageOf(node, start, limit);
  }

  children(path: string, start: PageStart, limit: number): readonly ZnodeFacts[] | undefined {
    const node = this.find(path);
    if (node === undefined) return undefined;
    const { tree } = this.member.base;
    const prefix = path === "/" ? path : `${path}/`;
    const page: ZnodeFacts[] = [];
    let bytes = 0;
    for (const name of this.pageOf(node, start, limit)) {
      const child = tree.find(`${prefix}${name}`);
      if (child === undefined) continue;
      page.push(factsOf(this.member, child));
      bytes += child.dataLength;
      if (bytes > PAGE_BYTES_MAX) break;
    }
    tree.shed();
    return page;
  }

  *fetching(path: string, start: PageStart, limit: number, what: "names" | "children"): Generator<undefined, void> {
    const { tree } = this.member.base;
    const node = this.find(path);
    if (node === undefined) return;
    for (const _ of tree.fetchingPage(node, start, limit)) {
      yield;
      // A snapshot may have replaced the tree and its store.
      if (this.member.base.tree !== tree) return;
    }
    if (what === "names") return;
    let bytes = 0;
    for (const name of this.names(path, start, limit) ?? []) {
      while (this.member.base.tree.busy && !this.member.base.isEnding) yield;
      bytes += this.find(`${path === "/" ? "" : path}/${name}`)?.dataLength ?? 0;
      if (bytes > PAGE_BYTES_MAX) return;
      yield;
    }
  }

  permits(path: string, permission: number, identities: Identities): boolean {
    const { options } = this.member.base;
    const node = this.find(path);
    return node !== undefined && permits(node.acl, permission, identities, options, path);
  }

  *watchers(path: string): Generator<WatcherFacts> {
    for (const { watcher, path: at, kind } of this.member.base.tree.watches.at(path)) {
      // The member registers only its clients as watchers.
      const client = watcher as Client;
      yield { session: publishedIdOf(this.member, client), address: endpointOf(client), kind, path: at };
    }
  }

  async commit(): Promise<void> {
    // A commit that began earlier may lack this caller's writes.
    await this.committing;
    this.committing ??= new Promise((resolve) => {
      const timeout = this.report.runtime.after(COMMIT_TIMEOUT_MS, resolve);
      const end = (): void => {
        timeout.stop();
        this.committing = undefined;
        resolve();
      };
      // It rejects when the disk is full, which the member reports by itself.
      this.member.commits.commitNow(false).then(end, end);
    });
    return this.committing;
  }

  heaviest(count: number): Generator<undefined, readonly Weight[]> {
    return this.member.base.tree.heaviest(count);
  }

  largest(count: number): Generator<undefined, readonly Size[]> {
    return this.member.base.tree.largest(count);
  }

  private pageOf(node: Znode, start: PageStart, limit: number): readonly string[] {
    const { childChanges, childChangesCommitting } = node;
    if ((childChanges?.size ?? 0) + (childChangesCommitting?.size ?? 0) > CHANGES_MAX) throw new TreeBusyError();
    return this.member.base.tree.pageOf(node, start, limit);
  }

  /** The tree must not be read in the middle of a transaction. The caller then gets an error, and retries. */
  private find(path: string): Znode | undefined {
    const { tree } = this.member.base;
    if (tree.busy) throw new TreeBusyError();
    return tree.find(path);
  }
}

/**
 * A long transaction is being applied over several event-loop iterations, or very many children have just been created
 * or deleted.
 */
class TreeBusyError extends Error {
  override readonly name = "TreeBusyError";

  constructor() {
    super("a long transaction is being applied: ask again");
  }
}

const KINDS = Object.fromEntries(Object.entries(KIND).map(([name, kind]) => [kind, name])) as Readonly<
  Record<number, keyof typeof KIND>
>;

/** As Java prints it, without the leading slash. */
function endpointOf({ transport }: Client): string {
  return addressOf(transport).slice(1);
}

function factsOf({ sessions }: Member, node: Znode): ZnodeFacts {
  const { name, kind, ttlMs, owner, wire, stat } = node;
  return {
    name,
    kind: KINDS[kind] ?? "persistent",
    ttlMs,
    owner: sessions.publishedId(owner),
    bytes: node.dataLength,
    children: node.numChildren,
    version: node.version,
    cversion: wire.readInt32BE(stat + CVERSION),
    aversion: node.aversion,
    createdMs: Number(wire.readBigInt64BE(stat + CTIME)),
    changedMs: node.mtimeMs,
  };
}

/** The offsets of these fields in a Stat. Source: zookeeper.jute. */
const CTIME = 16;
const CVERSION = 36;

/** Counts reads and writes. Pings are neither. */
function readsAndWrites(requests: Float64Array): readonly [number, number] {
  let reads = 0;
  let writes = 0;
  for (let opcode = 1; opcode < requests.length; opcode++) {
    const count = requests[opcode] as number;
    if (kindOf(opcode) === "write") writes += count;
    else if (opcode !== OpCode.ping) reads += count;
  }
  return [reads, writes];
}
