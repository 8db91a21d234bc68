/**
 * The client handshake: from the connect request to an open session, new or resumed.
 * **Invariant**: a global session is declared expired only after a quorum has confirmed the leader, and its log up to
 * that point is applied.
 *
 * **Invariant**: a request to resume a session changes nothing before its password is checked.
 *
 * **Invariant**: when the first request of a resumed session is read, each write of its earlier connections has been
 * applied here or will never take effect.
 */

import { JuteReader, OpCode, ProtocolError } from "@rookery/protocol/client";
import type { PeerMessage } from "@rookery/protocol/peer";
import { hex64 } from "../java-text.ts";
import { DEFAULT_OPTIONS } from "../options.ts";
import { type Client, type ClientState, proposalOf, type ServerSession, type Sessions } from "./clients/client.ts";
import { ConnectionThrottle } from "./clients/connection-throttle.ts";
import type { Connections } from "./clients/connections.ts";
import { reportRefusal } from "./clients/limit-errors.ts";
import type { MemberContext } from "./context.ts";
import type { Replication } from "./replication/replication.ts";
import type { Forwarder } from "./roles/forwarder.ts";
import type { LeaderRole } from "./roles/leader-role.ts";
import type { Role } from "./roles/role.ts";
import type { Syncs } from "./roles/syncs.ts";
import { isPasswordOf, PASSWORD_BYTES } from "./sessions/passwords.ts";
import type { Writes } from "./writes.ts";

type Revalidate = Extract<PeerMessage, { type: "revalidate" }>;

/** A client's request to resume a session. */
interface Resumption {
  readonly id: bigint;
  readonly password: Uint8Array;
  readonly timeoutMs: number;
}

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
      this.reportAhead(client, asked);
      this.connections.drop(client, "client has seen a later zxid");
      return;
    }
    if (!this.mayServe(client)) return;
    const timeoutMs = Math.min(Math.max(asked.timeoutMs, this.minTimeoutMs), this.maxTimeoutMs);
    if (asked.id === 0n) this.newSession(client, timeoutMs);
    else if (asked.password?.length !== PASSWORD_BYTES) this.expired(client);
    else this.resumeSession(client, { id: asked.id, password: Uint8Array.from(asked.password), timeoutMs });
  }

  /** Once is normal, when a client moves to a follower that lags. It lasts if the data was replaced with older data. */
  private reportAhead({ transport: { address } }: Client, seen: { readonly high: number; readonly low: number }): void {
    const { epoch, counter } = this.base.tree.applied;
    this.base.logger.info(
      { code: "CLIENT_AHEAD", address, seen: `0x${hex64(seen.high, seen.low)}`, zxid: `0x${hex64(epoch, counter)}` },
      "connection closed: the client has seen a later zxid than this server",
    );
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
    // mutation: drained-refuses-clients
    if (this.role.isDrained && client.transport.isAdmitted !== true) {
      this.connections.drop(client, "this server is drained");
      return false;
    }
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
  private resumeSession(client: Client, asked: Resumption): void {
    const { id } = asked;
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
    if (known?.tree !== undefined || known?.isLocal === true || this.role.isReadOnly) {
      this.resumeKnown(client, asked);
      return;
    }
    // The entry that creates the session, with the hash of its password, may still be on its way to this server.
    client.state = "opening";
    // mutation: await-password-hash
    this.whenDecided(this.role.leading, id, (decided) => {
      if (client.state === "closed") return;
      if (decided) this.resumeKnown(client, asked);
      else this.connections.drop(client, UNCONFIRMED);
    });
  }

  /** Continues once this member is sure to know the session, if it exists. */
  private resumeKnown(client: Client, asked: Resumption): void {
    const known = this.sessions.all.get(asked.id);
    if (known === undefined || !isPasswordOf(known, asked.password)) {
      this.expired(client);
      return;
    }
    if (known.client !== undefined) this.connections.drop(known.client, "the session moved to another connection");
    if (known.isLocal) {
      this.sessions.renew(known, asked.timeoutMs);
      this.resume(client, known, asked, this.localGrant);
    } else if (this.role.leading !== undefined) {
      this.resumeHere(client, asked, this.role.leading);
    } else if (this.role.forwarding !== undefined) {
      this.askLeader(client, asked, this.role.forwarding);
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

  private resumeHere(client: Client, asked: Resumption, leading: LeaderRole): void {
    const { id, timeoutMs } = asked;
    const { base, sessions, areMovesLogged: isLogged } = this;
    client.state = "opening";
    const reopen = (valid: boolean | undefined) => this.reopen(client, valid, asked, { index: 0, isLogged });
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
   * @param leading - Undefined on a follower, which asks its leader.
   */
  private whenDecided(leading: LeaderRole | undefined, id: bigint, then: (decided: boolean) => void): void {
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

  private askLeader(client: Client, asked: Resumption, forwarding: Forwarder): void {
    const { areMovesLogged: isLogged } = this;
    client.state = "opening";
    forwarding.revalidate(asked.id, asked.timeoutMs, (valid, index) =>
      this.reopen(client, valid, asked, { index, isLogged }),
    );
  }

  /** Completes the handshake once the session is revalidated. `valid` is undefined if the leader did not answer. */
  private reopen(client: Client, valid: boolean | undefined, asked: Resumption, granted: SessionGrant): void {
    if (client.state === "closed") return;
    if (valid === undefined) {
      this.connections.drop(client, UNCONFIRMED);
      return;
    }
    // The entry that closes the session may have been applied meanwhile.
    const session = valid ? this.sessions.all.get(asked.id) : undefined;
    if (session === undefined) {
      this.expired(client);
      return;
    }
    if (session.client !== undefined) this.connections.drop(session.client, "the session moved to another connection");
    this.sessions.renew(session, asked.timeoutMs);
    this.resume(client, session, asked, granted);
  }

  /**
   * Grants the session, and reads the client's requests once the session's earlier writes are applied here. The leader
   * has discarded those that it had not proposed. No leader is asked about a local
   * session, so this member also awaits the outcome of its own writes.
   * @param granted - Its index is the session's last log entry, if the leader has named it.
   */
  private resume(
    client: Client,
    session: ServerSession,
    { password, timeoutMs }: Resumption,
    granted: SessionGrant,
  ): void {
    const { open } = this.writes;
    const index = Math.max(granted.index, this.role.leading?.owners.of(session).lastIndex ?? 0);
    grant(client, session.isLocal ? granted : { ...granted, index });
    // mutation: resume-behind-writes
    if (open.oldestOf(session.high, session.low) === undefined && this.base.tree.applied.index >= index) {
      this.admit(client, session, timeoutMs, password);
      return;
    }
    // From now on the connection is closed if the session ends or moves.
    this.attach(client, session, "opening");
    this.connectResponse(client, timeoutMs, session.id, password);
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
    this.connectResponse(client, 0, 0n, NO_PASSWORD);
    this.connections.finish(client);
  }

  /** @param password - The one that the client has shown. A new session has none yet. */
  admit(client: Client, session: ServerSession, timeoutMs: number, password?: Uint8Array): void {
    this.attach(client, session, "open");
    this.connectResponse(client, timeoutMs, session.id, password ?? this.sessions.passwords.issued(session));
    // mutation: wake-after-handshake
    if (client.inbox.length > 0) this.connections.wakeups.wake(client);
  }

  private attach(client: Client, session: ServerSession, state: ClientState): void {
    client.session = session;
    client.state = state;
    this.sessions.attach(session, client);
  }

  private connectResponse(client: Client, timeoutMs: number, id: bigint, password: Uint8Array): void {
    const { out } = client;
    const frame = out.beginFrame();
    out.int(0);
    out.int(timeoutMs);
    out.long(id);
    out.buffer(password);
    if (client.dialect.speaksReadOnly) out.bool(this.role.isReadOnly);
    out.endFrame(frame);
    client.wrote();
  }
}

function grant(client: Client, { index, isLogged }: SessionGrant): void {
  client.grantIndex = index;
  client.continuity = isLogged ? "open" : "unlogged";
}

const NO_PASSWORD = new Uint8Array(PASSWORD_BYTES);
const UNCONFIRMED = "no leader confirmed whether the session has expired";
