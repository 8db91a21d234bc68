/**
 * The client handshake: from the connect request to an open session, new or resumed.
 * **Invariant**: only the leader declares a session expired, and only after a quorum has confirmed its leadership and
 * its log up to that point is applied.
 *
 * **Invariant**: when the first request of a resumed session is read, each write of its earlier connections has been
 * applied here or will never take effect.
 */
import { timingSafeEqual } from "node:crypto";
import { JuteReader, OpCode, ProtocolError } from "@rookery/protocol/client";
import { sessionPassword } from "@rookery/protocol/internal";
import type { PeerMessage } from "@rookery/protocol/peer";
import { DEFAULT_OPTIONS } from "../options.ts";
import type { MemberContext } from "./base/context.ts";
import { type Client, type ClientState, proposalOf, type ServerSession, type Sessions } from "./clients/client.ts";
import { ConnectionThrottle } from "./clients/connection-throttle.ts";
import type { Connections } from "./clients/connections.ts";
import { reportRefusal } from "./clients/limit-errors.ts";
import type { Forwarder } from "./roles/forwarder.ts";
import type { LeaderRole } from "./roles/leader-role.ts";
import type { Role } from "./roles/role.ts";
import type { Syncs } from "./roles/syncs.ts";
import type { Replication } from "./state/replication.ts";
import type { Writes } from "./writes.ts";

type Revalidate = Extract<PeerMessage, { type: "revalidate" }>;

/** What a connection is told when it gets its session. */
interface SessionGrant {
  /** The session's entries up to this index are those of earlier connections. */
  readonly index: number;
  /** The log will show it if the session moves to another server. */
  readonly isLogged: boolean;
}

export class Handshakes {
  /** The shortest and the longest session timeout that a client can get. */
  readonly minTimeoutMs: number;
  readonly maxTimeoutMs: number;
  private readonly input = new JuteReader();
  /** Undefined if the rate of new sessions is unlimited. */
  readonly throttle: ConnectionThrottle | undefined;

  constructor(
    private readonly base: MemberContext,
    private readonly role: Role,
    private readonly replication: Replication,
    private readonly connections: Connections,
    private readonly sessions: Sessions,
    private readonly syncs: Syncs,
    private readonly writes: Writes,
  ) {
    const options = { ...DEFAULT_OPTIONS, ...base.options };
    this.minTimeoutMs = options.minSessionTimeoutMs ?? 2 * options.tickTimeMs;
    this.maxTimeoutMs = options.maxSessionTimeoutMs ?? 20 * options.tickTimeMs;
    if (options.connectionTokens > 0) this.throttle = new ConnectionThrottle(options, base.turn.nowMs, Math.random);
  }

  receive(client: Client, buffer: Buffer, start: number, end: number): void {
    const { input } = this;
    input.reset(buffer, start, end);
    let asked: { high: number; low: number; timeoutMs: number; id: bigint; password: Uint8Array | null };
    try {
      input.int();
      asked = {
        high: input.int(),
        low: input.uint(),
        timeoutMs: input.int(),
        id: input.long(),
        password: input.buffer(),
      };
      client.dialect.noteReadOnly(input.remaining >= 1 ? input.bool() : undefined);
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      this.connections.drop(client, "undecodable connect request");
      return;
    }
    if (!this.isAdmitted(asked.id)) {
      this.base.stats.metrics.connection_rejected++;
      reportRefusal(this.base, client, "connection_throttle_tokens");
      this.connections.drop(client, "too many sessions are opened at once (connection_throttle_tokens)");
      return;
    }
    this.base.stats.metrics.connection_request_count++;
    const { epoch, counter } = this.base.tree.applied;
    if (asked.high !== (epoch | 0) ? asked.high > (epoch | 0) : asked.low > counter) {
      this.connections.drop(client, "client has seen a later zxid");
      return;
    }
    if (!this.mayServe(client)) return;
    const timeoutMs = Math.min(Math.max(asked.timeoutMs, this.minTimeoutMs), this.maxTimeoutMs);
    if (asked.id === 0n) this.newSession(client, timeoutMs);
    else this.resumeSession(client, asked.id, asked.password, timeoutMs);
  }

  private isAdmitted(id: bigint): boolean {
    const { throttle } = this;
    if (throttle === undefined) return true;
    const isLocal = this.base.options.ensemble?.localSessions === true;
    if (!throttle.admits(id !== 0n ? "renew" : isLocal ? "local" : "global", this.base.turn.nowMs)) return false;
    this.base.stats.metrics.connection_token_deficit.add(throttle.deficit);
    return true;
  }

  /** Whether this server accepts clients now. If not, the connection has been closed. */
  private mayServe(client: Client): boolean {
    if (this.role.isReadOnly) {
      // mutation: read-only-clients
      if (client.dialect.acceptsReadOnly) return true;
      this.connections.drop(client, "there is no quorum, and the client wants to write");
      return false;
    }
    if (!this.role.hasLeader || this.role.isBehind) this.base.stats.metrics.cnxn_closed_without_zk_server_running++;
    if (!this.role.hasLeader) {
      this.connections.drop(client, "this server is not part of a quorum now");
      return false;
    }
    if (this.role.isBehind) {
      this.connections.drop(client, "this server's data is behind the committed log");
      return false;
    }
    if (this.role.leading === undefined || this.base.options.ensemble?.leaderServes !== false) return true;
    this.connections.drop(client, "the leader takes no clients (leaderServes)");
    return false;
  }

  private newSession(client: Client, timeoutMs: number): void {
    if (this.base.options.ensemble?.localSessions === true) {
      const session = this.sessions.open("local", timeoutMs);
      grant(client, this.localGrant);
      this.admit(client, session, timeoutMs);
      this.base.stats.sessionsOpened++;
      return;
    }
    // Only the leader checks its own disk. From other members, the request goes to the ensemble, which may have space
    // though this disk has none.
    if (this.role.isReadOnly || (this.role.leading !== undefined && this.base.engine.space === "none")) {
      this.connections.drop(
        client,
        this.role.isReadOnly ? "there is no quorum for a session" : "storage rejects writes; cannot create a session",
      );
      return;
    }
    const session = this.sessions.open("global", timeoutMs);
    this.attach(client, session, "opening");
    this.writes.command(proposalOf(client, session, 0, OpCode.createSession, this.base.turn.nowMs), session);
  }

  /** The entry that creates a session has been applied. */
  created(id: bigint, timeoutMs: number): void {
    const { client } = this.sessions.created(id, timeoutMs);
    if (client?.grantIndex === 0) grant(client, { index: this.base.tree.applied.index, isLogged: this.areMovesLogged });
  }

  /** Resumes a session that the client opened on this server or on another. */
  private resumeSession(client: Client, id: bigint, password: Uint8Array | null, timeoutMs: number): void {
    this.base.stats.metrics.connection_revalidate_count++;
    const known = this.sessions.all.get(id);
    // A session that is unknown here may be a global one from the other side of a partition. It has certainly expired
    // only if it must have been local to this server.
    const { localSessions = false, localSessionsUpgrading = false } = this.base.options.ensemble ?? {};
    const isGone = known === undefined && localSessions && this.sessions.wasLocal(id, localSessionsUpgrading);
    if (this.role.isReadOnly && known?.isLocal !== true && !isGone) {
      this.connections.drop(client, "a global session cannot be renewed without a quorum");
      return;
    }
    if (!isPassword(id, password)) {
      this.expired(client);
      return;
    }
    if (known?.client !== undefined) this.connections.drop(known.client, "the session moved to another connection");
    if (known?.isLocal === true) {
      this.sessions.renew(known, timeoutMs);
      this.resume(client, known, timeoutMs, this.localGrant);
    } else if (this.role.leading !== undefined) {
      this.resumeHere(client, id, timeoutMs, this.role.leading);
    } else if (this.role.forwarding !== undefined) {
      this.askLeader(client, id, timeoutMs, this.role.forwarding);
    } else {
      this.expired(client);
    }
  }

  /** Whether every move of a session that the leader decides from now on is an entry of the log. */
  get areMovesLogged(): boolean {
    const { options, peers } = this.base;
    return options.ensemble !== undefined && peers?.isZooKeeper !== true;
  }

  /** A local session cannot move. Read-only mode must end with its connections, so that their clients may write. */
  private get localGrant(): SessionGrant {
    return { index: 0, isLogged: this.areMovesLogged && !this.role.isReadOnly };
  }

  private resumeHere(client: Client, id: bigint, timeoutMs: number, leading: LeaderRole): void {
    const { base, sessions, areMovesLogged: isLogged } = this;
    client.state = "opening";
    const reopen = (valid: boolean | undefined) => this.reopen(client, valid, id, timeoutMs, { index: 0, isLogged });
    const revalidate = () => leading.revalidate(base.sid, id, timeoutMs, (isGranted) => reopen(isGranted || undefined));
    if (leading.expiry.mayResumeAtOnce(timeoutMs) && sessions.all.get(id)?.tree !== undefined && revalidate()) return;
    this.whenDecided(leading, id, (decided) => {
      if (!decided) reopen(undefined);
      else if (!revalidate()) reopen(false);
    });
  }

  /**
   * Answers a follower that asks whether its client's session is still valid. Without a verdict, the follower gets no
   * answer, and its request times out.
   */
  revalidate(leading: LeaderRole, from: number, message: Revalidate): void {
    const { replication } = this;
    const { id: question, sessionHigh, sessionLow, timeoutMs } = message;
    const id = (BigInt(sessionHigh | 0) << 32n) | BigInt(sessionLow >>> 0);
    const answer = (valid: boolean) => {
      const session = this.sessions.all.get(id);
      const index = session === undefined ? 0 : leading.owners.of(session).lastIndex;
      replication.send(from, { type: "revalidateReply", id: question, valid, index });
    };
    const revalidate = () => leading.revalidate(from, id, timeoutMs, (isGranted) => isGranted && answer(true));
    if (leading.expiry.mayResumeAtOnce(timeoutMs) && revalidate()) return;
    this.whenDecided(leading, id, (decided) => {
      if (decided && !revalidate()) answer(false);
    });
  }

  /**
   * Only the current leader may declare a session gone. A leader that was paused or cut off may have been replaced
   * without noticing, and its successor may have given the session to another server. So a quorum is asked first. Then
   * everything that the log held at that time is applied, because it may create the session or end it. A proposed close
   * may also never be committed. `then` gets false if there is no answer.
   */
  private whenDecided(leading: LeaderRole, id: bigint, then: (decided: boolean) => void): void {
    this.replication.readIndex((index) => {
      this.base.turn.begin();
      if (index === undefined || this.role.leading !== leading) then(false);
      else
        this.syncs.whenApplied(index, () => {
          const session = this.sessions.all.get(id);
          const pending =
            session !== undefined && !session.isLocal && (session.state === "closing" || session.tree === undefined);
          if (pending) this.whenDecided(leading, id, then);
          else then(true);
        });
      this.base.turn.end();
    });
  }

  private askLeader(client: Client, id: bigint, timeoutMs: number, forwarding: Forwarder): void {
    const { areMovesLogged: isLogged } = this;
    client.state = "opening";
    forwarding.revalidate(id, timeoutMs, (valid, index) =>
      this.reopen(client, valid, id, timeoutMs, { index, isLogged }),
    );
  }

  /** Completes the handshake once the session is revalidated. `valid` is undefined if the leader did not answer. */
  private reopen(
    client: Client,
    valid: boolean | undefined,
    id: bigint,
    timeoutMs: number,
    granted: SessionGrant,
  ): void {
    if (client.state === "closed") return;
    if (valid === undefined) {
      this.connections.drop(client, "no leader confirmed whether the session has expired");
      return;
    }
    if (!valid) {
      this.expired(client);
      return;
    }
    // The entry that creates the session may still be on its way to this server.
    const session = this.sessions.expect(id, timeoutMs);
    if (session.client !== undefined) this.connections.drop(session.client, "the session moved to another connection");
    this.sessions.renew(session, timeoutMs);
    this.resume(client, session, timeoutMs, granted);
  }

  /**
   * Grants the session, and reads the client's requests once the session's earlier writes are applied here. The leader
   * has discarded those that it had not proposed. No leader is asked about a local
   * session, so this member also awaits the outcome of its own writes.
   * @param granted - Its index is the session's last log entry, if the leader has named it.
   */
  private resume(client: Client, session: ServerSession, timeoutMs: number, granted: SessionGrant): void {
    const { open } = this.writes;
    const index = Math.max(granted.index, this.role.leading?.owners.of(session).lastIndex ?? 0);
    grant(client, session.isLocal ? granted : { ...granted, index });
    // mutation: resume-behind-writes
    if (open.oldestOf(session.high, session.low) === undefined && this.base.tree.applied.index >= index) {
      this.admit(client, session, timeoutMs);
      return;
    }
    // From now on the connection is closed if the session ends or moves.
    this.attach(client, session, "opening");
    this.connectResponse(client, timeoutMs, session.id);
    open.whenSettled(session, () =>
      this.syncs.whenApplied(index, () => {
        if (client.state === "closed") return;
        client.state = "open";
        this.connections.liveness.heard(client, this.base.turn.nowMs);
        this.connections.wakeups.wake(client);
      }),
    );
  }

  private expired(client: Client): void {
    this.connectResponse(client, 0, 0n);
    this.connections.finish(client);
  }

  admit(client: Client, session: ServerSession, timeoutMs: number): void {
    this.attach(client, session, "open");
    this.connectResponse(client, timeoutMs, session.id);
    // mutation: wake-after-handshake
    if (client.inbox.length > 0) this.connections.wakeups.wake(client);
  }

  private attach(client: Client, session: ServerSession, state: ClientState): void {
    client.session = session;
    client.state = state;
    this.sessions.attach(session, client);
  }

  private connectResponse(client: Client, timeoutMs: number, id: bigint): void {
    const { out } = client;
    const frame = out.beginFrame();
    out.int(0);
    out.int(timeoutMs);
    out.long(id);
    out.buffer(id === 0n ? NO_PASSWORD : sessionPassword(id));
    if (client.dialect.speaksReadOnly) out.bool(this.role.isReadOnly);
    out.endFrame(frame);
    client.wrote();
  }
}

function grant(client: Client, { index, isLogged }: SessionGrant): void {
  client.grantIndex = index;
  client.continuity = isLogged ? "open" : "unlogged";
}

const NO_PASSWORD = new Uint8Array(16);

function isPassword(id: bigint, password: Uint8Array | null): boolean {
  const right = sessionPassword(id);
  return password?.length === right.length && timingSafeEqual(right, password);
}
