/**
 * The audit log: the writes that this server's clients made or attempted, and the ephemerals deleted with their
 * sessions. As in ZooKeeper, a write is logged by the server that its client is connected to, and the end of a session
 * by every server.
 */
import { userInfo } from "node:os";
import { JuteReader } from "@rookery/protocol/client";
import type { Transaction } from "@rookery/tree";
import { shownUser } from "@rookery/tree/internal";
import type { Client, Proposal } from "../member/clients/client.ts";
import type { LongWork } from "../member/scheduling/long-work.ts";
import type { AuditEvent, AuditLog } from "./event.ts";
import { type AuditedRequest, decodeAudited } from "./requests.ts";

/** How many ephemerals of one session are logged in one step. */
const EPHEMERALS_PER_STEP = 1000;

interface Pending extends AuditedRequest {
  readonly user: string;
}

export class Audit {
  private readonly log: AuditLog;
  private readonly longWork: LongWork;
  private readonly input = new JuteReader();
  /** The requests whose writes are in flight. */
  private readonly pending = new Map<Proposal, Pending>();

  constructor(log: AuditLog, longWork: LongWork) {
    this.log = log;
    this.longWork = longWork;
  }

  /** Records a client's write request, which is logged when its outcome is known. */
  request(proposal: Proposal, client: Client, buffer: Buffer, start: number, end: number): void {
    this.input.reset(buffer, start + 8, end);
    const request = decodeAudited(proposal.opcode, this.input);
    if (request === undefined) return;
    const user = client.identities.map(shownUser).filter((name) => name !== "");
    this.pending.set(proposal, { ...request, user: [...new Set(user)].join(",") });
  }

  /** The write has been applied or has failed. */
  done(proposal: Proposal, { change }: Transaction): void {
    const request = this.pending.get(proposal);
    if (request === undefined) return;
    this.pending.delete(proposal);
    const { client, session } = proposal;
    const { operation, operations = [], user, znode, znodeType, acl } = request;
    const who = {
      session: `0x${BigInt.asUintN(64, session?.id ?? 0n).toString(16)}`,
      user,
      ip: client?.transport.address,
    };
    const writeEvent = (event: Omit<AuditEvent, "user" | "session" | "ip">) =>
      this.log.write(withoutUndefined({ ...who, ...event }));
    const failed = change.type === "failure" || (change.type === "multi" && change.operations.some(isFailure));
    if (failed || change.type !== "multi") {
      // A sequential znode is logged under the name that it got.
      const name = change.type === "create" ? change.path : znode;
      writeEvent({ operation, znode: name, znodeType, acl, result: failed ? "failure" : "success" } as AuditEvent);
      return;
    }
    let at = 0;
    for (const made of change.operations) {
      const { isRecursive, ...one } = operations[at] ?? {};
      // The deletes of a recursive remove end with a check.
      if (isRecursive !== true || made.type === "check") at++;
      // ZooKeeper, too, logs neither the checks nor the ACL changes of a multi.
      if ("path" in made && made.type !== "setAcl")
        writeEvent({ ...one, znode: made.path, result: "success" } as AuditEvent);
    }
  }

  /** The leader has rejected the write, and the client's connection is closed. Nothing is logged. */
  refused(proposal: Proposal): void {
    this.pending.delete(proposal);
  }

  /** Logs the deletion of an ended session's ephemerals. */
  sessionEnds(id: bigint, paths: Iterable<string>): void {
    const all = [...paths];
    const session = `0x${BigInt.asUintN(64, id).toString(16)}`;
    const writeEvent = (from: number) => {
      for (const znode of all.slice(from, from + EPHEMERALS_PER_STEP))
        this.log.write({
          session,
          user: SERVER_USER,
          operation: "ephemeralZNodeDeletionOnSessionCloseOrExpire",
          znode,
          result: "success",
        });
    };
    writeEvent(0);
    if (all.length <= EPHEMERALS_PER_STEP) return;
    this.longWork.start("keep", rest(all.length, writeEvent), () => {});
  }
}

function* rest(length: number, writeEvent: (from: number) => void): Generator<undefined, void> {
  for (let from = EPHEMERALS_PER_STEP; from < length; from += EPHEMERALS_PER_STEP) {
    yield;
    writeEvent(from);
  }
}

function isFailure({ type }: { readonly type: string }): boolean {
  return type === "failure";
}

/** Leaves out the fields that are undefined. */
function withoutUndefined(event: { readonly [K in keyof AuditEvent]: AuditEvent[K] | undefined }): AuditEvent {
  return Object.fromEntries(Object.entries(event).filter(([, value]) => value !== undefined)) as unknown as AuditEvent;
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
