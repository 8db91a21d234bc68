/**
 * Finds out the state of each server of the ensemble. This server is asked within the process, and the others at their
 * client ports: with `srvr`, which every server answers, `mntr`, which may be refused, and `well` if they do not serve.
 * Servers are asked only while the console is open, and at most once a second.
 */
import { ask, whyNotServing as askWhyNotServing } from "@rookery/protocol/internal";
import type { AdminApi, MemberSample } from "@rookery/server";
import type { Role, ServerMetrics, ServerState } from "./api.ts";
import type { History } from "./event-history.ts";
import { problemOf, readMntr, readSrvr, type SrvrReport } from "./four-letter-words.ts";
import { whyNotServing } from "./refusal.ts";

const POLL_INTERVAL_MS = 1000;
const DEADLINE = { timeoutMs: 1500 };
/** Answers older than this many milliseconds are not shown: the visitor waits for new ones. */
const STALE_AFTER_MS = 4000;

interface Target {
  readonly id: number;
  readonly sid: number;
  readonly host: string;
  readonly port: number | undefined;
  readonly voter: boolean;
}

/** The last answer of one server. */
interface LastAnswer {
  readonly role: Role | undefined;
  readonly problem: string | undefined;
  readonly figures: ServerMetrics | undefined;
  readonly silentSince: number | undefined;
  readonly totals: ReadonlyMap<string, number> | undefined;
}

export class Ensemble {
  private readonly lastAnswers = new Map<number, LastAnswer>();
  private readonly history: History;
  private readonly nowMs: () => number;
  private askedMs = Number.NEGATIVE_INFINITY;
  private answeredMs = Number.NEGATIVE_INFINITY;
  private asking: Promise<void> | undefined;

  constructor(history: History, nowMs: () => number) {
    this.history = history;
    this.nowMs = nowMs;
  }

  /**
   * The last known states. If they are old, this waits for new answers, so that stale states are not shown as current.
   */
  async poll(admin: AdminApi): Promise<readonly ServerState[]> {
    const targets = targetsOf(admin);
    const nowMs = this.nowMs();
    if (this.asking === undefined && nowMs - this.askedMs >= POLL_INTERVAL_MS) {
      this.askedMs = nowMs;
      this.asking = this.pollAll(admin, targets).finally(() => {
        this.asking = undefined;
        this.answeredMs = this.nowMs();
      });
    }
    if (nowMs - this.answeredMs > STALE_AFTER_MS) await this.asking;
    const isLeaderKnown =
      admin.console.moment().leader !== 0 || targets.some(({ sid }) => this.lastAnswers.get(sid)?.role === "leader");
    return targets.map((target) => {
      const { id, host, port, voter } = target;
      const { role: answered, problem, figures, silentSince } = this.lastAnswers.get(target.sid) ?? NOTHING;
      const role = answered === "no leader" && isLeaderKnown ? "not serving" : answered;
      return { id, host, port, voter, role, problem, silentSince, figures };
    });
  }

  private async pollAll(admin: AdminApi, targets: readonly Target[]): Promise<void> {
    const self = admin.server().sid;
    const moment = admin.console.moment();
    await Promise.all(
      targets.map(async (target) => {
        const { sid } = target;
        const before = this.lastAnswers.get(sid) ?? NOTHING;
        try {
          this.lastAnswers.set(
            sid,
            sid === self ? ownState(admin, before, this.nowMs()) : await this.pollOne(target, before, moment),
          );
        } catch (error) {
          const silentSince = before.silentSince ?? this.history.lostSince.get(sid) ?? this.nowMs();
          this.lastAnswers.set(sid, { ...before, role: undefined, problem: problemOf(error as Error), silentSince });
        }
      }),
    );
    this.updateLag(targets);
  }

  private async pollOne(target: Target, before: LastAnswer, moment: MemberSample): Promise<LastAnswer> {
    const { host, port } = target;
    if (port === undefined) return connectedState(target, moment, "its server line names no client port without TLS");
    const answerTo = (word: string) =>
      ask({ host, port }, word, DEADLINE).catch((error) => (error.code === "ENODATA" ? "" : Promise.reject(error)));
    // One after the other, since a server counts each of these connections in its connection count.
    const srvr = await answerTo("srvr");
    const mntr = await answerTo("mntr");
    const parsed = readSrvr(srvr);
    const totals = readMntr(mntr);
    if (parsed === undefined) {
      if (srvr === "") return connectedState(target, moment, "it closes the connection without an answer");
      const problem = await askWhyNotServing({ host, port }, DEADLINE);
      // Its earlier metrics may be those of another process.
      return { role: "no leader", problem, figures: undefined, silentSince: undefined, totals };
    }
    return {
      role: ROLES[parsed.mode] ?? "no leader",
      problem:
        totals === undefined
          ? "it refuses mntr, so some metrics are missing. Add mntr to 4lw.commands.whitelist"
          : undefined,
      figures: metricsOf(parsed, totals, before, this.nowMs()),
      silentSince: undefined,
      totals,
    };
  }

  /**
   * Computes how far each server is behind the leader, by their zxids. A server that reports no delay counts as caught
   * up, since the servers are not sampled at the same time.
   */
  private updateLag(targets: readonly Target[]): void {
    const leader = [...this.lastAnswers.values()].find(({ role }) => role === "leader")?.figures;
    if (leader === undefined) return;
    for (const { sid } of targets) {
      const lastAnswers = this.lastAnswers.get(sid);
      if (lastAnswers?.figures === undefined || lastAnswers.figures.behindMs === 0 || lastAnswers.role === undefined)
        continue;
      const behind = Number(BigInt(`0x${leader.zxid}`) - BigInt(`0x${lastAnswers.figures.zxid}`));
      // In a new epoch the counter begins again, and the difference means nothing.
      this.lastAnswers.set(sid, {
        ...lastAnswers,
        figures: { ...lastAnswers.figures, behind: behind > 0 && behind < 2 ** 32 ? behind : 0 },
      });
    }
  }
}

const NOTHING: LastAnswer = {
  role: undefined,
  problem: undefined,
  figures: undefined,
  silentSince: undefined,
  totals: undefined,
};

const ROLES: Readonly<Record<string, Role>> = {
  standalone: "alone",
  leader: "leader",
  follower: "follower",
  observer: "observer",
  "read-only": "read-only",
};

function targetsOf(admin: AdminApi): readonly Target[] {
  const { ensemble, clientPort } = admin.configuration();
  const host = admin.console.clientAddress?.host ?? "127.0.0.1";
  const self = admin.server().sid;
  if (ensemble === undefined) return [{ id: self, sid: self, host, port: plain(clientPort), voter: true }];
  const own = ensemble.members.find(({ sid }) => sid === self);
  return ensemble.members.map((member) => ({
    id: member.sid,
    sid: member.sid,
    // A loopback address that servers share would lead to this server each time.
    host:
      member.clientHost === undefined ||
      member.clientHost === "0.0.0.0" ||
      (member.sid !== self && member.clientHost === own?.clientHost && member.clientPort === own.clientPort)
        ? member.host
        : member.clientHost,
    // The servers of one ensemble usually have the same client port, unless they share a host.
    port: plain(member.clientPort ?? (member.sid !== self && member.host === own?.host ? -1 : clientPort)),
    voter: member.role === "participant",
  }));
}

/** A TLS-only server has no plaintext port, and −1 in its target. */
function plain(port: number): number | undefined {
  return port > 0 ? port : undefined;
}

/**
 * The state of a server that answers no four-letter words, such as a TLS-only one. This server still knows whether it
 * is connected to that one, and whether it leads.
 *
 * @throws Error if this server has no connection to it.
 */
function connectedState({ sid, voter }: Target, { missing, leader }: MemberSample, problem: string): LastAnswer {
  if (missing.includes(sid)) throw new Error(problem);
  const role = leader === 0 ? "no leader" : leader === sid ? "leader" : voter ? "follower" : "observer";
  return { ...NOTHING, role, problem: `${problem}, so its metrics are missing` };
}

function ownState(admin: AdminApi, before: LastAnswer, nowMs: number): LastAnswer {
  const facts = admin.server();
  const moment = admin.console.moment();
  const totals = new Map([
    ["cnt_latency", moment.latency.count],
    ["sum_latency", moment.latency.sum],
    ["cnt_fsynctime", moment.flushes.count],
    ["sum_fsynctime", moment.flushes.sum],
  ]);
  return {
    role: moment.serving ? (ROLES[facts.mode] ?? "no leader") : "no leader",
    problem: moment.serving ? undefined : whyNotServing(admin),
    silentSince: undefined,
    totals,
    figures: {
      at: nowMs,
      zxid: BigInt.asUintN(64, facts.zxid).toString(16),
      behind: moment.behindMs === 0 ? 0 : moment.behind,
      behindMs: moment.behindMs,
      latencyMs: recent(before.totals, totals, "latency") ?? before.figures?.latencyMs ?? facts.latencyMs.average,
      latencyMaxMs: facts.latencyMs.max,
      flushMs: recent(before.totals, totals, "fsynctime") ?? before.figures?.flushMs ?? averageOf(totals, "fsynctime"),
      freeBytes: admin.console.freeBytes(),
      connections: facts.connections,
      startedAt: facts.startedMs,
      leadsSince: facts.mode === "leader" ? moment.roleSinceMs : undefined,
      version: facts.version.split("-")[0] ?? "",
      unfit: moment.unfit,
    },
  };
}

function metricsOf(parsed: SrvrReport, totals: LastAnswer["totals"], before: LastAnswer, nowMs: number): ServerMetrics {
  const since = (name: string) => {
    const ageMs = totals?.get(name);
    return ageMs === undefined ? undefined : nowMs - ageMs;
  };
  return {
    at: nowMs,
    zxid: parsed.zxid,
    behind: 0,
    behindMs: totals?.get("behind_ms") ?? 0,
    latencyMs: latencyOf(before.totals, totals) ?? before.figures?.latencyMs ?? parsed.averageMs,
    latencyMaxMs: parsed.maxMs,
    flushMs: recent(before.totals, totals, "fsynctime") ?? before.figures?.flushMs ?? averageOf(totals, "fsynctime"),
    freeBytes: totals?.get("disk_free_bytes"),
    connections: Math.max(0, parsed.connections - 1),
    startedAt: since("uptime"),
    leadsSince: since("leader_uptime"),
    version: parsed.version,
    unfit: parsed.unfit,
  };
}

/** The average latency of reads and updates together. */
function latencyOf(before: LastAnswer["totals"], now: LastAnswer["totals"]): number | undefined {
  const reads = change(before, now, "readlatency");
  const updates = change(before, now, "updatelatency");
  const count = (reads?.count ?? 0) + (updates?.count ?? 0);
  return count === 0 ? undefined : ((reads?.sum ?? 0) + (updates?.sum ?? 0)) / count;
}

/** The average since the last answer; undefined if nothing was counted since. */
function recent(before: LastAnswer["totals"], now: LastAnswer["totals"], name: string): number | undefined {
  const since = change(before, now, name);
  return since === undefined || since.count === 0 ? undefined : since.sum / since.count;
}

function averageOf(totals: LastAnswer["totals"], name: string): number | undefined {
  const count = totals?.get(`cnt_${name}`) ?? 0;
  return count === 0 ? undefined : (totals?.get(`sum_${name}`) ?? 0) / count;
}

function change(before: LastAnswer["totals"], now: LastAnswer["totals"], name: string) {
  const [count, sum] = [`cnt_${name}`, `sum_${name}`].map((key) => (now?.get(key) ?? 0) - (before?.get(key) ?? 0));
  // A server that has restarted counts from zero again.
  return before === undefined || count === undefined || sum === undefined || count < 0 || sum < 0
    ? undefined
    : { count, sum };
}
