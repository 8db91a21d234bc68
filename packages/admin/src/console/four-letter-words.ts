/** Asks a server with four-letter words at its client port, and reads the answers. */
import { connect } from "node:net";

const ANSWER_BYTES_MAX = 1 << 20;

/** Resolves with the answer. Rejects with an error whose message explains why there is none. */
export function ask(host: string, port: number, word: string, timeoutMs: number): Promise<string> {
  return new Promise((resolve, reject) => {
    const socket = connect({ host, port });
    const chunks: Buffer[] = [];
    let bytes = 0;
    const fail = (message: string) => {
      socket.destroy();
      reject(new Error(message));
    };
    const timer = setTimeout(() => fail("it does not answer"), timeoutMs);
    socket.on("connect", () => socket.write(word));
    socket.on("data", (chunk: Buffer) => {
      chunks.push(chunk);
      bytes += chunk.length;
      if (bytes > ANSWER_BYTES_MAX) fail("its answer is too long");
    });
    socket.on("error", (error: NodeJS.ErrnoException) => fail(WORDS[error.code ?? ""] ?? error.message));
    socket.on("close", () => {
      clearTimeout(timer);
      resolve(Buffer.concat(chunks).toString("utf8"));
    });
  });
}

const WORDS: Readonly<Record<string, string>> = {
  ECONNREFUSED: "nothing listens at its port",
  ECONNRESET: "it closes the connection",
  EHOSTUNREACH: "there is no way to its machine",
  ENETUNREACH: "there is no way to its machine",
  ENOTFOUND: "the name of its machine is not known",
  EAI_AGAIN: "the name of its machine cannot be looked up",
  ETIMEDOUT: "it does not answer",
};

/** The answer to `srvr`. */
export interface SrvrReport {
  readonly mode: string;
  readonly zxid: string;
  readonly version: string;
  readonly averageMs: number;
  readonly maxMs: number;
  readonly connections: number;
  readonly unfit: string | undefined;
}

/** Undefined if the server says that it serves no client. */
export function readSrvr(text: string): SrvrReport | undefined {
  const line = (name: string) => new RegExp(`^${name}: (.*)$`, "m").exec(text)?.[1];
  const mode = line("Mode");
  if (mode === undefined) return undefined;
  const [, average = 0, max = 0] = (line("Latency min/avg/max") ?? "").split("/").map(Number);
  return {
    mode,
    zxid: (line("Zxid") ?? "0x0").slice(2),
    version: (line("Zookeeper version") ?? "").split("-")[0] ?? "",
    averageMs: average,
    maxMs: max,
    connections: Number(line("Connections") ?? 0),
    unfit: line("Not fit"),
  };
}

/** The numbers by name. Undefined if the server refuses the word. */
export function readMntr(text: string): ReadonlyMap<string, number> | undefined {
  if (!text.startsWith("zk_")) return undefined;
  const values = new Map<string, number>();
  for (const line of text.split("\n")) {
    const [name = "", value = ""] = line.split("\t");
    if (value !== "" && !Number.isNaN(Number(value))) values.set(name.slice(3), Number(value));
  }
  return values;
}

/** Why the server does not serve. Undefined if it does by now, or is of a release that does not know the word. */
export function readWell(text: string): string | undefined {
  const why = text.trim();
  return why === "" || why === "yes" || why.startsWith("well is not executed") ? undefined : why;
}
