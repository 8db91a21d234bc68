/** An operator who changes the ensemble through a client of its own, and leaves when it has its answer. */
import { connectRequest, connectResponse, JuteReader, JuteWriter, OpCode } from "@rookery/protocol/client";
import { reconfigRequest } from "@rookery/protocol/internal";
import type { Wire, WireEnd } from "./wire.ts";

/** The session ends by itself after this time, in milliseconds. */
const TIMEOUT_MS = 1000;

/**
 * Asks a member for a new list of servers. `told` gets the code of the answer, or undefined if the connection is lost
 * before.
 * @param open - Opens a connection to the member.
 */
export function askForMembers(
  lines: string,
  open: (end: WireEnd) => Wire,
  onAnswer: (code: number | undefined) => void,
): void {
  const request = { joiningServers: null, leavingServers: null, newMembers: lines, curConfigId: -1n };
  askOnce(OpCode.reconfig, (out) => reconfigRequest.encode(out, request), open, onAnswer);
}

/** Like {@link askForMembers}, for any request. */
export function askOnce(
  opcode: number,
  encode: (out: JuteWriter, session: bigint) => void,
  open: (end: WireEnd) => Wire,
  onAnswer: (code: number | undefined) => void,
  timeoutMs = TIMEOUT_MS,
): void {
  let asked = false;
  const wire: Wire = open({
    onFrame: (frame) => {
      const opened = asked ? undefined : connectResponse.decode(new JuteReader(frame, 0));
      if (opened !== undefined && opened.timeoutMs > 0) {
        asked = true;
        const out = new JuteWriter();
        out.int(1);
        out.int(opcode);
        encode(out, opened.sessionId);
        wire.send(Buffer.from(out.take()));
        return;
      }
      // The header of a reply: xid, zxid, code.
      onAnswer(asked ? frame.readInt32BE(12) : undefined);
      wire.close();
    },
    onClosed: () => onAnswer(undefined),
  });
  const out = new JuteWriter();
  const password = new Uint8Array(16);
  connectRequest.encode(out, {
    protocolVersion: 0,
    lastZxidSeen: 0n,
    timeoutMs,
    sessionId: 0n,
    password,
    readOnly: false,
  });
  wire.send(Buffer.from(out.take()));
}
