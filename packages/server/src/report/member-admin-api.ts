/** Implements the admin API on a running member. */

import type { EpochRow } from "@rookery/consensus";
import { zxidAt } from "@rookery/consensus/internal";
import type { Watcher } from "@rookery/tree";
import { CONFIG_PATH } from "@rookery/tree/internal";
import { configText } from "../ensemble/ensemble-text.ts";
import type { LimitsDocument } from "../limits-document.ts";
import type { Client } from "../member/clients/client.ts";
import type { Member } from "../member/member.ts";
import type { PathLoad } from "../member/metrics/hot-paths.ts";
import type {
  AdminApi,
  AdminEvent,
  ClusterApi,
  ConfigurationFacts,
  ConnectionFacts,
  LearnerFacts,
  ServerFacts,
  SessionFacts,
  SlowRequestFacts,
} from "./admin-api.ts";
import { type AdminScope, type Permit, permitOf } from "./admin-authorization.ts";
import { letters, publishedIdOf } from "./connections.ts";
import { type ConsoleApi, consoleApiOf } from "./console-api.ts";
import { closeConnection, type Ended, endSession, shedConnections, transferLeadership } from "./control.ts";
import { type Asker, type Check, checksOf } from "./health.ts";
import { type Metric, metrics } from "./metrics.ts";
import type { Report } from "./report.ts";
import { setLimits } from "./set-limits.ts";
import { nodeCount, proposalSizes } from "./srvr.ts";
import { VERSION } from "./version.ts";

export function adminApiOf(report: Report): AdminApi {
  return new MemberAdminApi(report);
}

class MemberAdminApi implements AdminApi {
  readonly console: ConsoleApi;
  private readonly report: Report;

  constructor(report: Report) {
    this.report = report;
    this.console = consoleApiOf(report);
  }

  private get member(): Member {
    return this.report.member;
  }

  get serving(): boolean {
    return this.member.role.serving;
  }

  get traceMask(): bigint {
    return this.report.traceMask;
  }

  set traceMask(mask: bigint) {
    this.report.traceMask = mask;
  }

  health(asker?: Asker): readonly Check[] {
    return checksOf(this.member, asker);
  }

  server(): ServerFacts {
    const { member, report } = this;
    const { stats, tree, options } = member.base;
    const { role, phase, leader } = member.replication.role;
    const [last, min, max] = proposalSizes(report);
    return {
      version: VERSION,
      mode: member.role.mode,
      readOnly: member.role.isReadOnly,
      sid: member.base.sid,
      leader: leader === 0 ? undefined : leader,
      phase: options.ensemble === undefined ? undefined : role === "looking" ? "election" : phase,
      zxid: zxidOf(tree.applied.epoch, tree.applied.counter),
      startedMs: member.base.startedMs,
      uptimeMs: report.runtime.wallMs() - member.base.startedMs,
      packetsReceived: stats.metrics.packets_received,
      packetsSent: stats.metrics.packets_sent,
      outstanding: member.connections.outstanding,
      connections: member.connections.clients.size,
      latencyMs: { min: stats.latency.min, average: stats.latency.average, max: stats.latency.max },
      responseBytes: { last: stats.responseBytesLast, min: stats.responseBytesMin, max: stats.responseBytesMax },
      proposalBytes:
        member.role.leading === undefined || options.ensemble === undefined ? undefined : { last, min, max },
      authFailures: stats.metrics.auth_failed_count,
      slowFlushes: stats.metrics.slow_flush_count,
      znodes: nodeCount(report),
      ...member.base.engine.sizes(),
    };
  }

  configuration(): ConfigurationFacts {
    const { member, report } = this;
    const { options } = member.base;
    const { ensemble } = member.membership;
    const self = ensemble?.members.find(({ sid }) => sid === member.base.sid);
    return {
      clientPort: report.clientPort,
      dataFolder: options.dataDirectory ?? "",
      logFolder: options.logDirectory ?? options.dataDirectory ?? "",
      tickTimeMs: options.tickTimeMs,
      maxClientConnections: options.maxClientConnections,
      minSessionTimeoutMs: member.handshakes.minTimeoutMs,
      maxSessionTimeoutMs: member.handshakes.maxTimeoutMs,
      serverId: self === undefined ? 0 : (self.id ?? self.sid),
      listenBacklog: options.clientPortListenBacklog ?? -1,
      ensemble,
    };
  }

  environment(): readonly (readonly [key: string, value: string])[] {
    return [["zookeeper.version", VERSION], ...this.report.host.environment()];
  }

  metrics(): Iterable<Metric> {
    return metrics(this.report);
  }

  *connections(): Generator<ConnectionFacts> {
    for (const client of this.member.connections.clients) yield connectionFacts(client, this.idOf(client));
  }

  *sessions(): Generator<SessionFacts> {
    const { member } = this;
    for (const session of member.sessions.all.values()) {
      const { client } = session;
      const owner = member.role.leading?.owners.of(session).owner ?? 0;
      yield {
        id: member.sessions.publishedId(session.id),
        timeoutMs: session.timeoutMs,
        local: session.isLocal,
        client: client === undefined ? undefined : { address: client.transport.address, port: client.transport.port },
        server: client === undefined ? (owner === 0 ? undefined : owner) : member.base.sid,
        ephemerals: session.tree?.ephemerals ?? NO_PATHS,
        watches: client === undefined ? 0 : member.base.tree.watches.countOf(client),
      };
    }
  }

  *expiries(): Generator<readonly [number, readonly bigint[]]> {
    const { member, report } = this;
    const { wallOffsetMs } = report;
    for (const [dueMs, sessions] of member.sessions.clock.sets())
      yield [dueMs + wallOffsetMs, sessions.map(({ id }) => member.sessions.publishedId(id))];
  }

  *learners(): Generator<LearnerFacts> {
    const { core } = this.member.replication;
    for (const { sid, voter, active, needsSnapshot, match, isHealthy } of core.learners.values())
      yield {
        sid,
        voter,
        synced: active && !needsSnapshot,
        behind: core.last.index - match,
        lastZxid: lastZxidOf(core.epochs, match),
        fit: isHealthy,
      };
  }

  hotPaths(): readonly PathLoad[] {
    return this.member.base.insight.paths.hottest();
  }

  hotParents(): readonly PathLoad[] {
    return this.member.base.insight.parents.hottest();
  }

  slowRequests(): readonly SlowRequestFacts[] {
    const { wallOffsetMs } = this.report;
    return this.member.base.insight
      .slowestRequests()
      .map(({ atMs, latencyMs, opcode, path, sessionHigh, sessionLow }) => ({
        atMs: Math.round(atMs + wallOffsetMs),
        latencyMs,
        operation: letters(opcode),
        path,
        session: this.member.sessions.publishedId(zxidOf(sessionHigh, sessionLow)),
      }));
  }

  *digests(): Generator<{ readonly zxid: bigint; readonly digest: number }> {
    for (const { epoch, counter, digest } of this.member.base.tree.digestLog)
      yield { zxid: zxidOf(epoch, counter), digest };
  }

  *watchedPaths(): Generator<readonly [string, Iterable<bigint>]> {
    for (const [path, watchers] of this.member.base.tree.watches.dataWatches()) yield [path, this.idsOf(watchers)];
  }

  *watchers(): Generator<readonly [bigint, readonly string[]]> {
    const { watches } = this.member.base.tree;
    for (const client of this.member.connections.clients) {
      const paths = watches.dataPathsOf(client);
      if (paths.length > 0) yield [this.idOf(client), paths];
    }
  }

  watchSummary(): { readonly watchers: number; readonly paths: number; readonly total: number } {
    return this.member.base.tree.watches.summary();
  }

  configText(): string | undefined {
    const { tree } = this.member.base;
    return tree.busy ? undefined : tree.find(CONFIG_PATH)?.data()?.toString("utf8");
  }

  configFileText(): string {
    const { located, version } = this.member.membership;
    return configText(located, version);
  }

  nextConfigChange(): Promise<void> {
    return new Promise((resolve) => this.member.membership.awaitingChange.push(resolve));
  }

  lastSnapshot(): { readonly zxid: bigint; readonly atMs: number } {
    const { applied } = this.member.base.engine.state;
    return { zxid: zxidOf(applied.epoch, applied.counter), atMs: this.member.base.stats.committedMs };
  }

  count(event: AdminEvent): void {
    this.member.base.stats.metrics[COUNTER_OF[event]]++;
  }

  countRestore(ms: number): void {
    this.member.base.stats.metrics.restore_time.add(Math.round(ms));
  }

  resetStatistics(): void {
    this.report.resetStatistics();
  }

  resetConnections(): void {
    this.report.resetConnections();
  }

  authorize(
    scheme: string,
    credentials: string,
    address: string,
    subject?: string,
    scope: AdminScope = "data",
  ): Permit {
    return permitOf(this.member.base, { scheme, credentials, address, subject }, scope);
  }

  aclGeneration(): number {
    return this.member.base.tree.aclGeneration;
  }

  transferLeadership(to?: number): Promise<number | string> {
    return transferLeadership(this.member, to);
  }

  limits(): LimitsDocument {
    return this.member.liveLimits.limits;
  }

  setLimits(target: unknown, changes: unknown): Promise<LimitsDocument> {
    return setLimits(this.member, target, changes);
  }

  async compact(): Promise<string | undefined> {
    const { engine } = this.member.base;
    return engine.compact === undefined ? "this storage engine has no compaction" : this.member.compactions.request();
  }

  get cluster(): ClusterApi {
    const { identity, base } = this.member;
    return {
      id: () => (identity === undefined ? base.engine.meta.clusterId : identity.own),
      exists: () => identity?.exists ?? true,
      permitBootstrap: () => identity?.permit() ?? false,
    };
  }

  endSession(id: bigint): Ended {
    return endSession(this.member, id);
  }

  closeConnection(address: string, port: number): boolean {
    return closeConnection(this.member, address, port);
  }

  shedConnections(percentage: number): number {
    return shedConnections(this.member, percentage, Math.random);
  }

  private idOf(client: Client): bigint {
    return publishedIdOf(this.member, client);
  }

  private *idsOf(watchers: Iterable<Watcher>): Generator<bigint> {
    // The member registers only its clients as watchers.
    for (const watcher of watchers) yield this.idOf(watcher as Client);
  }
}

const COUNTER_OF = {
  snapshotErrors: "snapshot_error_count",
  snapshotsLimited: "snapshot_rate_limited_count",
  insecureConnections: "insecure_admin_count",
  restoreErrors: "restore_error_count",
  restoresLimited: "restore_rate_limited_count",
} as const;

const NO_PATHS: ReadonlySet<string> = new Set();

function connectionFacts(client: Client, id: bigint): ConnectionFacts {
  const { transport, session } = client;
  return {
    address: transport.address,
    port: transport.port,
    secure: transport.secure === true,
    interest: (client.inbox.isStalled ? 0 : 1) + (transport.pendingBytes() > 0 ? 4 : 0),
    outstanding: client.waiting.length,
    received: client.stats.received,
    sent: client.stats.sent,
    openedMs: client.openedMs,
    session:
      session === undefined || client.state !== "open"
        ? undefined
        : {
            id,
            timeoutMs: session.timeoutMs,
            lastOperation: letters(client.stats.lastOpcode),
            lastXid: client.stats.lastXid,
            lastZxid: zxidOf(client.stats.lastZxidHigh, client.stats.lastZxidLow),
            lastResponseMs: client.stats.lastResponseMs,
            lastLatencyMs: client.stats.lastLatencyMs,
            minLatencyMs: client.stats.minLatencyMs,
            averageLatencyMs: client.stats.averageLatencyMs,
            maxLatencyMs: client.stats.maxLatencyMs,
          },
  };
}

function lastZxidOf(epochs: readonly EpochRow[], index: number): bigint {
  const { epoch, counter } = zxidAt(epochs, index) ?? { epoch: 0, counter: 0 };
  return zxidOf(epoch, counter);
}

/** Joins two 32-bit halves to a signed zxid, so that two halves of −1, which mean "none yet", give −1. */
function zxidOf(epoch: number, counter: number): bigint {
  return (BigInt(epoch | 0) << 32n) | BigInt(counter >>> 0);
}
