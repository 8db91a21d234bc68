/** A worker: takes the lock, reads the book's last number, works, writes the next number, lets the lock go. */
import { setTimeout as sleep } from "node:timers/promises";
import { type Client, isCoordinationError, type Zxid } from "@rookery/client";
import { type Lease, Mutex } from "@rookery/recipes";
import { messageOf, openClient, type ProgramContext } from "../support/program.ts";

export interface WorkerOptions extends ProgramContext {
  /** The worker's name, for messages. */
  readonly name: string;
  /** Where the book is, `http://host:port`. */
  readonly book: string;
  /** How many invoices the worker writes before it exits. */
  readonly invoices: number;
  /** How long the worker holds the lock for each invoice, in milliseconds. */
  readonly workMs: number;
  /** How long the process blocks during its first invoice, in milliseconds. */
  readonly stallMs: number;
}

const PATH = "/examples/lock/invoices";

/** The book has seen a later holder of the lock. */
class FencedError extends Error {}

export async function runWorker(options: WorkerOptions): Promise<void> {
  const { name, invoices, signal, out } = options;
  await using client = await openClient(options);
  const mutex = new Mutex(client, PATH, { id: name });
  let { stallMs } = options;
  for (let written = 0; written < invoices;) {
    const working = mutex.withLock(
      async (lease) => {
        out(`${name} has the lock, token ${lease.token}.`);
        try {
          const number = await writeInvoice(lease, { ...options, stallMs });
          written++;
          out(`${name} wrote invoice ${number}.`);
        } catch (error) {
          if (error instanceof FencedError && (await isHeld(client, lease)))
            throw new Error(`The book has tokens from another ensemble: ${error.message}. Move its file away.`);
          if (error instanceof FencedError)
            out(`${name} was fenced, and the book rejected its write: ${error.message}.`);
          else if (lease.signal.aborted && !signal.aborted)
            out(`${name} lost the lock, and wrote nothing: ${messageOf(lease.signal.reason)}.`);
          else throw error;
        }
        stallMs = 0;
      },
      { signal },
    );
    // The book has accepted or rejected each write by its token, so a lost lock leaves nothing to undo.
    await working.catch((error) => isCoordinationError(error, "LEASE_LOST") || Promise.reject(error));
  }
}

/** Asks the servers whether the lock is held, since this process may not have noticed its loss yet. */
async function isHeld(client: Client, { path, signal }: Lease): Promise<boolean> {
  try {
    return (await client.exists(path, { signal })) !== undefined;
  } catch (error) {
    if (isCoordinationError(error)) return false;
    throw error;
  }
}

async function writeInvoice(lease: Lease, options: WorkerOptions): Promise<number> {
  const { name, book, workMs, stallMs, signal, out } = options;
  const { number } = await ask(`${book}/last`, lease.token);
  await sleep(workMs, undefined, { signal: AbortSignal.any([signal, lease.signal]) });
  // The first safeguard. It cannot see a pause that follows it, and the fencing token is then the second.
  lease.signal.throwIfAborted();
  if (stallMs > 0) {
    out(`${name} pauses for ${stallMs} ms.`);
    blockEventLoop(stallMs);
  }
  const invoice = { number: number + 1, by: name };
  await ask(`${book}/invoices`, lease.token, { method: "POST", body: JSON.stringify(invoice) });
  return invoice.number;
}

/**
 * Deliberately without the lease's signal: a request that was sent cannot be cancelled, and its outcome is worth
 * knowing.
 */
async function ask(url: string, token: Zxid, request: RequestInit = {}): Promise<{ readonly number: number }> {
  let response: Response;
  try {
    response = await fetch(url, { ...request, headers: { "fencing-token": String(token) } });
  } catch (error) {
    const advice = "Start it with: node dist/lock/main.js book";
    throw new Error(`The book does not answer at ${url}. ${advice}`, { cause: error });
  }
  const body = (await response.json()) as { readonly number: number; readonly error?: string };
  if (response.status === 409) throw new FencedError(body.error);
  if (!response.ok) throw new Error(`The book answers ${response.status} to ${url}: ${body.error}`);
  return body;
}

/** Blocks the process, as a long GC pause would: no timer, heartbeat or event runs meanwhile. */
function blockEventLoop(ms: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
}
