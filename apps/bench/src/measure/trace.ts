/** Reads the log of `strace -f -yy -xx`: system calls by name, and the messages that a server sent to its peers. */

export interface Trace {
  readonly calls: Readonly<Record<string, number>>;
  readonly messages: number;
}

/** The length of the frame that begins at this offset, with its header. */
export type Framing = (bytes: Buffer, offset: number) => number;

/** A call that another thread interrupts has a second line, `<... resumed>`, which does not match. */
const CALL = /^\d+ +(\w+)\(/;
const SEND = /^\d+ +(?:write|writev|sendto|sendmsg)\(\d+<TCP(?:v6)?:\[\S+?:(\d+)->/;
const STRING = /"((?:\\x[0-9a-f]{2})*)"/g;

/** @param clientPort - Every TCP connection with another local port leads to a peer. */
export function readTrace(log: string, clientPort: number, framing: Framing): Trace {
  const calls: Record<string, number> = {};
  let messages = 0;
  for (const line of log.split("\n")) {
    const name = CALL.exec(line)?.[1];
    if (name === undefined) continue;
    calls[name] = (calls[name] ?? 0) + 1;
    const port = SEND.exec(line)?.[1];
    if (port !== undefined && Number(port) !== clientPort) messages += countFrames(bytesOf(line), framing);
  }
  return { calls, messages };
}

function bytesOf(line: string): Buffer {
  const escaped = [...line.matchAll(STRING)].map(([, text]) => text).join("");
  return Buffer.from(escaped.replaceAll("\\x", ""), "hex");
}

/** One writer never fills a socket's buffer, so each call sends complete frames. */
function countFrames(bytes: Buffer, framing: Framing): number {
  let frames = 0;
  let offset = 0;
  for (; offset + 4 <= bytes.length; frames++) offset += framing(bytes, offset);
  if (offset !== bytes.length) throw new Error(`cannot count peer messages: ${bytes.length} bytes end within a frame`);
  return frames;
}
