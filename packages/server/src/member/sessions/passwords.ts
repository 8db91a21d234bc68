/**
 * The passwords of sessions, and the ids under which reports show them.
 *
 * A *secret* password is made by the server that opens the session. The log and the state have only its hash, so every
 * member can check it, and no backup contains it. A session without a hash has a *public* password, which follows from
 * its id by ZooKeeper's formula. ZooKeeper and Rookery 1.8 know no other kind.
 *
 * **Rule**: a new session gets a secret password, unless one of those servers may have to resume it.
 *
 * **Rule**: no report shows the id of a session with a public password. It shows an alias.
 */
import { createHmac, hash, timingSafeEqual } from "node:crypto";
import { sessionPassword } from "@rookery/protocol/internal";
import { PEER_PROTO } from "@rookery/protocol/internal/peer";
import { hex64 } from "../../java-text.ts";
import type { MemberContext } from "../context.ts";
import type { Session } from "./session.ts";

/** The length of a password, which the C client requires, and of its hash. */
export const PASSWORD_BYTES = 16;

export interface PasswordPorts {
  /** 32 random bytes, new at each start. Secret passwords and aliases are derived from them. */
  readonly secret: Uint8Array;
  /** Whether a takeover is under way, so that ZooKeeper may get the sessions back. */
  readonly isTakingOver?: (() => boolean) | undefined;
}

export class Passwords {
  /** The servers that ran 1.8 when they were last connected. One that is down may come back unchanged. */
  private readonly older = new Set<number>();
  /** The aliases that reports have shown, by session id, and the other way round. */
  private readonly aliases = new Map<bigint, bigint>();
  private readonly idsByAlias = new Map<bigint, bigint>();

  constructor(
    private readonly base: MemberContext,
    private readonly ports: PasswordPorts,
    private readonly isMember: (sid: number) => boolean,
  ) {}

  onLinkUp(sid: number): void {
    if ((this.base.peers?.protocolOf?.(sid) ?? PEER_PROTO.max) < PEER_PROTO.max) this.older.add(sid);
    else this.older.delete(sid);
  }

  /** Whether every server that may have to resume a new session can check a secret password. */
  private get areSecret(): boolean {
    // mutation: public-password-beside-older-server
    const hasOlderMember = [...this.older].some(this.isMember);
    return !hasOlderMember && this.ports.isTakingOver?.() !== true;
  }

  /** The hash for a session that this server opens now. Undefined gives it a public password. */
  hashForNew(id: bigint): Uint8Array | undefined {
    return this.areSecret ? hashOf(this.derive("password", id)) : undefined;
  }

  /** The hash that goes to this leader with the creation of a session. A leader of 1.8 would refuse one. */
  hashToForward({ passwordHash }: Session<unknown>, leader: number): Uint8Array | undefined {
    return this.older.has(leader) ? undefined : passwordHash;
  }

  /**
   * The hash that this leader logs. It decides again, because a server that has just started has not met all members
   * yet. The client of a local session already has its password, so that one stays.
   */
  hashToLog({ passwordHash }: Session<unknown>): Uint8Array | undefined {
    return this.areSecret || this.base.options.ensemble?.localSessions === true ? passwordHash : undefined;
  }

  /** The password of a session that this process has opened. */
  issued(session: Session<unknown>): Uint8Array {
    return session.passwordHash === undefined ? sessionPassword(session.id) : this.derive("password", session.id);
  }

  /**
   * The unsigned id that the admin port and the four-letter words show. An alias keeps the byte that names the server,
   * and is valid in this process only.
   */
  publishedId(session: Session<unknown>): bigint {
    const id = BigInt.asUintN(64, session.id);
    if (!hasAlias(session)) return id;
    const alias =
      this.aliases.get(session.id) ?? ((id >> 56n) << 56n) | (this.derive("alias", id).readBigUInt64BE() >> 8n);
    if (session.state === "gone") return alias;
    this.aliases.set(session.id, alias);
    this.idsByAlias.set(alias, session.id);
    return alias;
  }

  /** The id of the session that a report has shown under this alias. */
  idOfAlias(alias: bigint): bigint | undefined {
    return this.idsByAlias.get(BigInt.asUintN(64, alias));
  }

  /** The session has ended. */
  forget(id: bigint): void {
    const alias = this.aliases.size === 0 ? undefined : this.aliases.get(id);
    if (alias === undefined) return;
    this.aliases.delete(id);
    this.idsByAlias.delete(alias);
  }

  /** The same id in hexadecimal. Most sessions need no bigint for it. */
  publishedHex(session: Session<unknown>): string {
    return hasAlias(session) ? this.publishedId(session).toString(16) : hex64(session.high, session.low);
  }

  private derive(purpose: "password" | "alias", id: bigint): Buffer {
    return createHmac("sha256", this.ports.secret).update(`${purpose} ${id}`).digest().subarray(0, PASSWORD_BYTES);
  }
}

function hasAlias({ passwordHash }: Session<unknown>): boolean {
  // mutation: alias-for-public-password
  return passwordHash === undefined;
}

export function isPasswordOf({ id, passwordHash }: Session<unknown>, password: Uint8Array): boolean {
  if (password.length !== PASSWORD_BYTES) return false;
  // mutation: secret-password
  if (passwordHash === undefined) return timingSafeEqual(password, sessionPassword(id));
  return timingSafeEqual(hashOf(password), passwordHash);
}

/** A password has 128 random bits, so its hash needs neither a salt nor stretching. */
function hashOf(password: Uint8Array): Uint8Array {
  return Uint8Array.from(hash("sha256", password, "buffer").subarray(0, PASSWORD_BYTES));
}
