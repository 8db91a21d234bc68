/**
 * Changes the run-time limits for an operator whom the admin port has authorised. The write goes through a session of
 * `super` within the process. So no limit can lock the operator out, and a leader of any release can decide it.
 */
import { ErrorCode, errorName, OpCode, READ_ACL } from "@rookery/protocol/client";
import { getDataResponse } from "@rookery/protocol/internal";
import { changeLimits, isWellFormed, LIMITS_PATH, type LimitsDocument, readLimits } from "../limits-document.ts";
import type { Member } from "../member/member.ts";
import { OwnSession, RequestTooLargeError, SessionLostError } from "./own-session.ts";

/** How often a change is tried when it conflicts with another, and its total timeout in milliseconds. */
const ATTEMPTS = 10;
const TIMEOUT_MS = 10_000;
const LOST = "the server is not serving, or the change timed out; it may have been applied, so check the limits";

/** Rejects with a `LimitsError` if the change is not allowed, and with another error if it could not be written. */
export async function setLimits(member: Member, target: unknown, changes: unknown): Promise<LimitsDocument> {
  changeLimits({}, target, changes);
  const session = new OwnSession(member, "127.0.0.1", [{ scheme: "super", id: "" }]);
  const timer = member.base.runtime.after(TIMEOUT_MS, () => session.destroy());
  try {
    await session.open();
    return await write(session, member.liveLimits.limits, target, changes);
  } catch (error) {
    if (error instanceof RequestTooLargeError) throw new Error("the limits would be longer than jute.maxbuffer");
    throw error instanceof SessionLostError ? new Error(LOST) : error;
  } finally {
    await session.close();
    timer.stop();
  }
}

/** @param inForce - The limits to start from if the stored ones are malformed. */
async function write(
  session: OwnSession,
  inForce: LimitsDocument,
  target: unknown,
  changes: unknown,
): Promise<LimitsDocument> {
  const path = LIMITS_PATH;
  for (let attempt = 1; ; attempt++) {
    await session.ask(OpCode.sync, { path });
    const read = await session.ask(OpCode.getData, { path, watch: false });
    const found = read.code === ErrorCode.OK ? getDataResponse.decode(read.body) : undefined;
    const stored = found?.data ?? null;
    const limits = changeLimits(isWellFormed(stored) ? readLimits(stored).limits : inForce, target, changes);
    const data = Buffer.from(JSON.stringify(limits));
    const { code } = await (found === undefined
      ? session.ask(OpCode.create, { path, data, acl: READ_ACL, flags: 0 })
      : session.ask(OpCode.setData, { path, data, version: found.stat.version }));
    if (code === ErrorCode.OK) return limits;
    const isRace = code === ErrorCode.BADVERSION || code === ErrorCode.NODEEXISTS || code === ErrorCode.NONODE;
    if (!isRace || attempt === ATTEMPTS) throw new Error(`${path} could not be written: ${errorName(code) ?? code}`);
  }
}
