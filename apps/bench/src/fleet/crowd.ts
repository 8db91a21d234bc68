/** The sockets and the one timer of all clients of a thread. */
import { readFileSync } from "node:fs";
import { connect } from "node:net";
import { connect as connectTls, createSecureContext, type SecureContext } from "node:tls";
import { stream } from "@rookery/stage/chance";
import { Client, type Environment, type Host, type Wire } from "./client.ts";
import { emptyJournal } from "./incidents.ts";

const TICK_MS = 50;
const POLL_MS = 10;
/** Every socket reads into this buffer, so receiving allocates nothing. */
const INPUT = Buffer.allocUnsafe(1 << 20);
const TIME_ORIGIN = performance.timeOrigin;

const waiting = new Map<() => void, () => boolean>();

/** Milliseconds since 1970, comparable between threads and processes. */
export function now(): number {
  return TIME_ORIGIN + performance.now();
}

/** Polls, since a check of thousands of clients after each reply would cost more. */
export function until(isDone: () => boolean): Promise<void> {
  if (isDone()) return Promise.resolve();
  if (waiting.size === 0) setTimeout(poll, POLL_MS);
  return new Promise((resolve) => waiting.set(resolve, isDone));
}

function poll(): void {
  for (const [resolve, isDone] of waiting) {
    if (isDone() && waiting.delete(resolve)) resolve();
  }
  if (waiting.size > 0) setTimeout(poll, POLL_MS);
}

export class Crowd implements Environment {
  readonly journal = emptyJournal();
  readonly clients: Client[] = [];
  readonly now = now;
  readonly #chance = stream(0, "reconnects");
  readonly #timeoutMs: number;
  readonly #secureContext: SecureContext | undefined;

  /** @param keyFile - The clients' key and certificate, for hosts with TLS. */
  constructor(sessionTimeoutMs: number, keyFile?: string) {
    this.#timeoutMs = sessionTimeoutMs;
    const pem = keyFile === undefined ? undefined : readFileSync(keyFile);
    this.#secureContext = pem && createSecureContext({ key: pem, cert: pem, ca: [] });
    // An immediate runs after the sockets were polled, so a late timer does not time out a client whose reply is
    // waiting.
    setInterval(() => setImmediate(() => this.#tick()), TICK_MS);
  }

  /** The client is not started. */
  add(hosts: readonly Host[]): Client {
    const client = new Client(this, hosts, this.#timeoutMs);
    this.clients.push(client);
    return client;
  }

  fraction(): number {
    return this.#chance.unit();
  }

  dial({ address, port, tls }: Host, onBytes: (chunk: Buffer, end: number) => void, onClose: () => void): Wire {
    const callback = (end: number) => {
      onBytes(INPUT, end);
      return true;
    };
    const to = { host: address, port, onread: { buffer: INPUT, callback } };
    // The server's certificate is not verified: that would cost only the generator.
    const socket = tls
      ? connectTls({ ...to, secureContext: this.#secureContext, rejectUnauthorized: false })
      : connect(to);
    socket.setNoDelay(true);
    return socket.on("error", () => {}).on("close", onClose);
  }

  #tick(): void {
    const at = now();
    for (const client of this.clients) client.tick(at);
  }
}
