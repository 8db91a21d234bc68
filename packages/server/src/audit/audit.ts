/**
 * The audit log: the writes that this server's clients made or attempted, and the ephemerals deleted with their
 * sessions. As in ZooKeeper, a write is logged by the server that its client is connected to, and the end of a session
 * by every server.
 */
import { userInfo } from "node:os";
import { JuteReader } from "@rookery/protocol/client";
import type { Identity, Transaction } from "@rookery/tree";
import { shownUser } from "@rookery/tree/internal";
import { hex64 } from "../java-text.ts";
import type { Client, Proposal } from "../member/clients/client.ts";
import type { LongWork } from "../member/scheduling/long-work.ts";
import type { AuditEvent, AuditLog } from "./event.ts";
import { type AuditedFields, type AuditedRequest, decodeAudited } from "./requests.ts";

/** How many ephemerals of one session are logged in one step. */
const EPHEMERALS_PER_STEP = 1000;

type Writable<T> = { -readonly [Key in keyof T]: T[Key] };

interface Pending {
  readonly request: AuditedRequest;
  readonly user: string;
}

export class Audit {
  private readonly log: AuditLog;
  private readonly longWork: LongWork;
  private readonly input = new JuteReader();
  /** The requests whose writes are in flight. */
  private readonly pending = new Map<Proposal, Pending>();
  private readonly users = new WeakMap<readonly Identity[], string>();

  constructor(log: AuditLog, longWork: LongWork) {
    this.log = log;
    this.longWork = longWork;
  }

  /** Records a client's write request, which is logged when its outcome is known. */
  request(proposal: Proposal, client: Client, buffer: Buffer, start: number, end: number): void {
    this.input.reset(buffer, start + 8, end);
    const request = decodeAudited(proposal.opcode, this.input);
    if (request === undefined) return;
    this.pending.set(proposal, { request, user: this.userOf(client.identities) });
  }

  private userOf(identities: readonly Identity[]): string {
    let user = this.users.get(identities);
    if (user === undefined) {
      user = [...new Set(identities.map(shownUser))].filter((name) => name !== "").join(",");
      this.users.set(identities, user);
    }
    return user;
  }

  /** The write has been applied or has failed. */
  done(proposal: Proposal, { change }: Transaction): void {
    const pending = this.pending.get(proposal);
    if (pending === undefined) return;
    this.pending.delete(proposal);
    const { request, user } = pending;
    const session = `0x${hex64(proposal.session?.high ?? 0, proposal.session?.low ?? 0)}`;
    const ip = proposal.client?.transport.address;
    const failed = change.type === "failure" || (change.type === "multi" && change.operations.some(isFailure));
    const write = ({ operation, znodeType, acl }: AuditedFields, znode: string | undefined) => {
      const event: Writable<AuditEvent> = { session, user, operation, result: failed ? "failure" : "success" };
      if (ip !== undefined) event.ip = ip;
      if (znode !== undefined) event.znode = znode;
      if (znodeType !== undefined) event.znodeType = znodeType;
      if (acl !== undefined) event.acl = acl;
      this.log.write(event);
    };
    if (failed || change.type !== "multi") {
      // A sequential znode is logged under the name that it got.
      write(request, change.type === "create" ? change.path : request.znode);
      return;
    }
    let at = 0;
    for (const made of change.operations) {
      const asked = request.operations?.[at] ?? request;
      // The deletes of a recursive remove end with a check.
      if (asked.isRecursive !== true || made.type === "check") at++;
      // ZooKeeper, too, logs neither the checks nor the ACL changes of a multi.
      if ("path" in made && made.type !== "setAcl") write(asked, made.path);
    }
  }

  /** The leader has rejected the write, and the client's connection is closed. Nothing is logged. */
  refused(proposal: Proposal): void {
    this.pending.delete(proposal);
  }

  /**
   * Logs the deletion of an ended session's ephemerals.
   * @param paths - Many are read in later time slices, so they must not change.
   */
  sessionEnds(id: bigint, paths: Iterable<string>): void {
    const steps = this.loggingEphemerals(`0x${BigInt.asUintN(64, id).toString(16)}`, paths);
    if (steps.next().done !== true) this.longWork.start("keep", steps, () => {});
  }

  private *loggingEphemerals(session: string, paths: Iterable<string>): Generator<undefined, void> {
    const operation = "ephemeralZNodeDeletionOnSessionCloseOrExpire";
    let count = 0;
    for (const znode of paths) {
      if (count++ > 0 && count % EPHEMERALS_PER_STEP === 1) yield;
      this.log.write({ session, user: SERVER_USER, operation, znode, result: "success" });
    }
  }
}

function isFailure({ type }: { readonly type: string }): boolean {
  return type === "failure";
}

/** The user as whom the server runs. */
export const SERVER_USER: string = (() => {
  try {
    return userInfo().username;
  } catch {
    // In a container, the user may have a number and no name.
    return `${process.getuid?.() ?? "unknown"}`;
  }
})();
