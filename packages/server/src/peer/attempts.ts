/** Keeps the last failed attempt to connect to each peer, and warns of a peer that stays unreachable. */
import { isIP } from "node:net";
import { connectionAdvice, type FailedAttempt } from "../ensemble/unreachable.ts";
import type { PeerMeshOptions } from "./mesh-options.ts";
import type { PeerConnection } from "./peer-connection.ts";
import type { Roster } from "./roster.ts";
import type { Endpoint } from "./sockets.ts";

/** The delay before the first warning, which a restart does not take, and the interval between warnings. */
const WARN_AFTER_MS = 30_000;
const WARN_EVERY_MS = 600_000;

export class Attempts {
  private readonly failed = new Map<number, { readonly attempt: FailedAttempt; warnAtMs: number }>();

  constructor(
    private readonly options: Pick<PeerMeshOptions, "runtime" | "logger">,
    private readonly peers: Roster,
    private readonly ownLoopback: () => string | undefined,
  ) {}

  /** Undefined while the peer is connected, and until an attempt has failed. */
  lastOf(sid: number): FailedAttempt | undefined {
    return this.failed.get(sid)?.attempt;
  }

  /** A control connection has ended before it has carried a message. */
  onFailed(connection: PeerConnection, target: Endpoint, reason: string): void {
    const { sid, address, triedAddress } = connection;
    if (this.peers.get(sid)?.connections.control?.isProven === true) return;
    const attempt = {
      ...target,
      address: address || (isIP(target.host) === 0 ? triedAddress : target.host),
      ...causeOf(connection, reason),
      ownLoopback: this.ownLoopback(),
    };
    const warnAtMs = this.failed.get(sid)?.warnAtMs ?? this.options.runtime.monotonicMs() + WARN_AFTER_MS;
    this.failed.set(sid, { attempt, warnAtMs });
  }

  onConnected(sid: number): void {
    this.failed.delete(sid);
  }

  /** Must be called periodically. */
  tick(): void {
    const { runtime, logger } = this.options;
    for (const [sid, failure] of this.failed) {
      const member = this.peers.get(sid)?.member;
      if (member === undefined) this.failed.delete(sid);
      if (member === undefined || runtime.monotonicMs() < failure.warnAtMs) continue;
      failure.warnAtMs = runtime.monotonicMs() + WARN_EVERY_MS;
      const { attempt } = failure;
      const { host, port, address, error } = attempt;
      logger.warn(
        { code: "PEER_UNREACHABLE", sid, host, port, address, error },
        `a peer stays unreachable. ${connectionAdvice([member.id ?? sid], [attempt])}`,
      );
    }
  }
}

function causeOf(
  { refusal, errorCode: code, malformed }: PeerConnection,
  reason: string,
): Pick<FailedAttempt, "cause" | "error"> {
  if (refusal !== undefined) {
    const what = refusal.isRemote ? "it rejects this server" : "the handshake failed";
    return { cause: refusal.isInterrupted ? "network" : "rejected", error: `${what}: ${refusal.reason}` };
  }
  if (malformed) return { cause: "network", error: `something else answers there (${reason})` };
  if (code === "ECONNREFUSED") return { cause: "closed", error: `the port is closed (${code})` };
  if (code === "ENOTFOUND" || code?.startsWith("EAI_"))
    return { cause: "unresolved", error: `its host name does not resolve (${code})` };
  return { cause: "network", error: code === undefined ? reason : `the connection failed (${code})` };
}
