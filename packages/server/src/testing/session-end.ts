/**
 * Ends the session of another client, as its timeout would. It opens a connection and shows the session's id and
 * password.
 */
import { connect } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import {
  type Codec,
  connectRequest,
  connectResponse,
  errorName,
  FrameSplitter,
  formatSessionId,
  JuteReader,
  JuteWriter,
  OpCode,
  replyHeader,
  requestHeader,
  Xid,
} from "@rookery/protocol/client";
import { authPacket } from "@rookery/protocol/internal";

/**
 * How long to retry, in milliseconds. An attempt fails while the server has no leader, or if the client reconnects in
 * between.
 */
const RETRY_FOR_MS = 10_000;
const RETRY_MS = 20;
const REPLY_BYTES_MAX = 1 << 20;
const TIMEOUT_MS = 30_000;

interface Credentials {
  readonly id: bigint;
  readonly password: Uint8Array;
}

/**
 * Resolves when the session is closed and its ephemerals are gone.
 * @param port - Returns the server's port, and is asked before each try; undefined when the server does not run.
 * @param digests - Whether to show an identity of the digest scheme first, because the server demands one of everybody.
 * @throws Error if the server knows no such session, or cannot end it.
 */
export async function endSession(
  port: () => number | undefined,
  session: Credentials,
  digests: boolean,
): Promise<void> {
  const { id } = session;
  const deadlineMs = performance.now() + RETRY_FOR_MS;
  for (let tries = 0; ; tries++) {
    const at = port();
    if (at === undefined)
      throw new Error(`session ${formatSessionId(id)} cannot be expired: the server is not running`);
    const outcome = await tryToEnd(at, session, digests);
    if (outcome === "ended") return;
    if (outcome === "unknown") {
      // An earlier try may have ended the session, and its reply was lost.
      if (tries > 0) return;
      throw new Error(`the server knows no session ${formatSessionId(id)}, or it has not connected through a gate`);
    }
    if (performance.now() > deadlineMs)
      throw new Error(`session ${formatSessionId(id)} could not be ended: the server closes the connection`);
    await sleep(RETRY_MS);
  }
}

/**
 * Sends handshake and close in one write. The server then processes them together, and the client cannot reconnect in
 * between.
 */
function tryToEnd(port: number, { id, password }: Credentials, digests: boolean): Promise<"ended" | "unknown" | "cut"> {
  const socket = connect({ port, host: "127.0.0.1", noDelay: true });
  const splitter = new FrameSplitter(REPLY_BYTES_MAX);
  const handshake = {
    protocolVersion: 0,
    lastZxidSeen: 0n,
    timeoutMs: TIMEOUT_MS,
    sessionId: id,
    password,
    readOnly: false,
  };
  const auth = digests
    ? [
        encoded([
          [requestHeader, { xid: Xid.auth, type: OpCode.auth }],
          [authPacket, { type: 0, scheme: "digest", auth: Buffer.from("rookery:testing") }],
        ]),
      ]
    : [];
  socket.write(
    Buffer.concat([
      encoded([[connectRequest, handshake]]),
      ...auth,
      encoded([[requestHeader, { xid: CLOSE_XID, type: OpCode.closeSession }]]),
    ]),
  );
  return new Promise((resolve, reject) => {
    let opened = false;
    let outcome: "ended" | "unknown" | "cut" = "cut";
    socket.on("data", (chunk: Buffer) => {
      splitter.push(chunk, (buffer, start, end) => {
        const input = new JuteReader(buffer, start, end);
        if (!opened) {
          opened = true;
          if (connectResponse.decode(input).timeoutMs <= 0) outcome = "unknown";
          return true;
        }
        const { xid, err } = replyHeader.decode(input);
        if (err !== 0) {
          reject(new Error(`the server would not end session ${formatSessionId(id)}: ${errorName(err) ?? err}`));
          socket.destroy();
        } else if (xid === CLOSE_XID) outcome = "ended";
        return true;
      });
    });
    socket.on("error", () => {});
    socket.on("close", () => resolve(outcome));
  });
}

const CLOSE_XID = 1;

// biome-ignore lint/suspicious/noExplicitAny: each codec stands beside a value of its own type.
function encoded(records: readonly (readonly [Codec<any>, unknown])[]): Buffer {
  const out = new JuteWriter();
  const frame = out.beginFrame();
  for (const [codec, value] of records) codec.encode(out, value);
  out.endFrame(frame);
  return Buffer.from(out.take());
}
