/** Sends one of ZooKeeper's four-letter words to a client port, and reads the answer. */
import { connect as connectPlain, isIP, type Socket } from "node:net";
import type { ConnectionOptions } from "node:tls";

export interface Address {
  readonly host: string;
  readonly port: number;
}

export interface AskOptions {
  readonly timeoutMs: number;
  readonly tls?: ConnectionOptions | undefined;
  readonly signal?: AbortSignal | undefined;
}

const ANSWER_BYTES_MAX = 4 * 1024 * 1024;

/**
 * Rejects with the socket's error, with the code `ETIMEDOUT` if the answer is not complete in time, and with `ENODATA`
 * if the server closes the connection without one.
 */
export function ask({ host, port }: Address, word: string, { timeoutMs, tls, signal }: AskOptions): Promise<string> {
  return new Promise((resolve, reject) => {
    const parts: Buffer[] = [];
    let bytes = 0;
    // SNI takes a host name, never an IP address.
    const servername = isIP(host) === 0 ? host : "";
    const socket: Socket =
      tls === undefined
        ? connectPlain({ host, port })
        : process.getBuiltinModule("node:tls").connect({ servername, ...tls, host, port });
    const fail = (code: string, message: string) => {
      socket.destroy();
      reject(Object.assign(new Error(message), { code }));
    };
    const timer = setTimeout(() => fail("ETIMEDOUT", `no answer within ${timeoutMs} ms`), timeoutMs);
    const abort = () => fail("ABORT_ERR", "stopped");
    signal?.addEventListener("abort", abort);
    socket.on(tls === undefined ? "connect" : "secureConnect", () => socket.write(word));
    socket.on("data", (part) => {
      parts.push(part);
      bytes += part.length;
      if (bytes > ANSWER_BYTES_MAX) fail("EMSGSIZE", "the answer is too long");
    });
    socket.on("error", reject);
    socket.on("close", () => {
      clearTimeout(timer);
      signal?.removeEventListener("abort", abort);
      if (bytes === 0) fail("ENODATA", "the server closed the connection without an answer");
      else resolve(Buffer.concat(parts).toString());
    });
  });
}

/**
 * Why a server does not serve clients, from the four-letter word `well`. Undefined if it serves, does not answer, or
 * does not know the word, like ZooKeeper and earlier releases.
 */
export async function whyNotServing(address: Address, options: AskOptions): Promise<string | undefined> {
  const why = (await ask(address, "well", options).catch(() => "")).trim();
  // The reason is one line of text. A port for TLS or HTTP answers something else.
  return !/^\P{C}+$/u.test(why) || why === "yes" || why.startsWith("well is not executed") ? undefined : why;
}
