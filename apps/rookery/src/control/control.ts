/**
 * The control socket in the data directory, through which a local command asks the running server for a backup or a
 * drain. Whoever may write to the socket may change the data's files too, so there is no
 * authentication. The protocol is HTTP, which gives errors a standard form.
 */
import { rm } from "node:fs/promises";
import type { IncomingMessage, ServerResponse } from "node:http";
import { connect } from "node:net";
import { join } from "node:path";
import { Readable } from "node:stream";
import { json } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import { BackupError, type BackupErrorCode, takeFull, takeIncremental } from "@rookery/backup";
import { countersIn, snapshotBytesOf, writeSnapshot, zxidOf } from "@rookery/backup/internal";
import type { Drain, DrainState, Logger } from "@rookery/server";
import { DescriptorBudget } from "@rookery/server/internal";
import { type LogPosition, type StorageEngine, StorageError } from "@rookery/storage";
import { openSocketAddress, withSocketAddress } from "@rookery/storage/internal";
import { Refusal } from "../stored-data/refusal.ts";

// An import would read all exports of the module, and so load the WebSocket client at each start.
const { createServer, request } = process.getBuiltinModule("node:http");

/** A state in ZooKeeper's format, with the facts that must be stored beside it. */
export interface ZooKeeperSnapshot {
  /** About how many bytes there are, or 0 if that is not known. */
  readonly totalBytes: number;
  readonly bytes: AsyncIterable<Uint8Array>;
  readonly zxid: bigint;
  /** The highest epoch that this server has promised. */
  readonly epoch: number;
  close(): Promise<void>;
}

const SOCKET = "control";
const DRAIN_PATH = "/drain";
/**
 * A reader that reads nothing for this many milliseconds is disconnected. In that time it must upload one part of a
 * large object to a bucket.
 */
const STALLED_MS = 600_000;
/** A server that sends nothing for so long counts as hung. Until then, it may be serving other backups. */
const ANSWER_MS = 3_600_000;
/** A running server acknowledges a request within this time, however long its answer takes. */
const ACKNOWLEDGED_MS = 20_000;
/** The HTTP trailer that has the reason for an incomplete backup. */
const FAILURE = "failure";

export interface Control {
  close(): Promise<void>;
}

/** What a backup must know of the engine that it is taken from. */
export interface BackupJob {
  readonly engine: StorageEngine;
  /** When the backup was requested. */
  readonly askedMs: number;
  /**
   * Whether the engine holds everything that was acknowledged before `askedMs`. A server without a leader cannot know.
   */
  readonly isCurrent: boolean;
  /** Why the state lacks what the log holds: the disk is full. Undefined if it lacks nothing. */
  readonly full: StorageError | undefined;
}

/**
 * For a copy of the state alone, as in ZooKeeper's format.
 * @throws If acknowledged writes may be missing from the state.
 */
export function requireCurrentState({ isCurrent, full }: BackupJob): void {
  if (full !== undefined) throw full;
  // mutation: snapshot-needs-leader
  if (!isCurrent)
    throw new Refusal(
      "No leader confirms this server's data, so acknowledged writes may be missing. Use a server that has a leader. " +
        'If no majority can be started, stop all servers, and export the one for which "rookery verify" shows the highest zxid, with --without-newer-writes.',
    );
}

/** How many callers may wait for their turn, for each kind of backup. */
const WAITING_MAX = 16;
/** How long a backup waits for a leader to confirm what has been acknowledged. This outlasts an election. */
const LEADER_MS = 10_000;

/**
 * Streams a running server's data to one reader at a time. A copy of the state holds a snapshot open, and the server
 * needs snapshots itself, too. Incremental backups read only the log, so they have a queue of their own: they do not
 * wait for a large full backup.
 */
export class BackupService {
  readonly engine: StorageEngine;
  readonly #commit: (timeoutMs: number) => Promise<boolean>;
  readonly #logger: Logger | undefined;
  readonly #queues = { state: new SerialQueue(), log: new SerialQueue() };

  /**
   * @param commit - Resolves when the engine's state holds all that was acknowledged, or to false if no leader confirms
   *   that.
   */
  constructor(engine: StorageEngine, commit: (timeoutMs: number) => Promise<boolean>, logger?: Logger) {
    this.engine = engine;
    this.#logger = logger;
    this.#commit = commit;
  }

  serve<T>(act: (given: BackupJob) => Promise<T>, what: "state" | "log" = "state"): Promise<T> {
    return this.#queues[what].enter(async () => {
      const askedMs = Date.now();
      let full: StorageError | undefined;
      const isCurrent = await this.#commit(LEADER_MS).catch((error: Error) => {
        if (!(error instanceof StorageError) || error.code !== "FULL") throw error;
        full = error;
        return true;
      });
      const incremental = what === "log";
      try {
        const result = await act({ engine: this.engine, askedMs, isCurrent, full });
        this.#logger?.info({ code: "BACKUP_SERVED", incremental, ms: Date.now() - askedMs }, "served a backup");
        return result;
      } catch (error) {
        const reason = (error as Error).message;
        this.#logger?.info({ code: "BACKUP_NOT_SERVED", incremental, reason }, "a backup was refused or aborted");
        throw error;
      }
    });
  }
}

/** A bounded queue that runs its callers one at a time. */
class SerialQueue {
  #waiting = 0;
  #last: Promise<unknown> = Promise.resolve();

  async enter<T>(act: () => Promise<T>): Promise<T> {
    if (this.#waiting > WAITING_MAX)
      throw new Refusal(
        `${this.#waiting} backups of this server are already queued. Try again when they have finished.`,
      );
    this.#waiting++;
    const turn = this.#last.then(act);
    this.#last = turn.catch(() => {});
    try {
      return await turn;
    } finally {
      this.#waiting--;
    }
  }
}

/** The caller holds the directory's lock, so a socket that exists already belongs to a dead server. */
export async function openControl(directory: string, backups: BackupService, drain?: Drain): Promise<Control> {
  const underWay = new Set<Promise<void>>();
  const server = createServer((asked, answer) => {
    if (asked.url === DRAIN_PATH) return answerDrain(drain, asked, answer);
    void answerBackup(directory, backups, asked, answer, (streaming) => {
      // The engine must stay open until these end. Callers that still wait in the queue or for a leader find the
      // connection closed.
      const done = streaming.catch(() => {}).finally(() => underWay.delete(done));
      underWay.add(done);
      return streaming;
    });
  });
  const descriptors = new DescriptorBudget();
  server.on("connection", (socket) => descriptors.admits("operator", socket) || socket.destroy());
  await rm(join(directory, SOCKET), { force: true });
  const address = await openSocketAddress(directory, SOCKET);
  try {
    await new Promise<void>((resolve, reject) => {
      server.once("error", reject);
      server.listen(address.path, resolve);
    });
  } catch (error) {
    await address.close();
    // A file system without sockets may have made a plain file.
    await rm(join(directory, SOCKET), { force: true });
    throw error;
  }
  server.unref();
  return {
    async close() {
      server.close();
      server.closeAllConnections();
      await Promise.all(underWay);
      await address.close();
    },
  };
}

/** POST begins a drain, and DELETE undoes it. The answer is its state. */
function answerDrain(drain: Drain | undefined, { method }: IncomingMessage, answer: ServerResponse): void {
  if (method === "DELETE") drain?.undo();
  const obstacle = drain === undefined ? NO_DRAIN : method === "POST" ? drain.begin() : undefined;
  if (obstacle === undefined) answer.writeHead(200, JSON_TYPE).end(JSON.stringify(drain?.state));
  else refuse(answer, 409, "FAILED", obstacle);
}

const NO_DRAIN = "The running server cannot be drained: it is of an earlier release, or still follows ZooKeeper.";

/** @param tracked - Is called with the work that reads the engine. */
async function answerBackup(
  directory: string,
  backups: BackupService,
  asked: IncomingMessage,
  answer: ServerResponse,
  tracked: (streaming: Promise<void>) => Promise<void>,
): Promise<void> {
  const { pathname, searchParams } = new URL(asked.url ?? "/", "http://socket");
  const after = positionIn(searchParams);
  try {
    await backups.serve(
      (given) => {
        if (answer.destroyed) throw new Refusal("The caller has gone.");
        answer.setTimeout(STALLED_MS, () => answer.destroy());
        return tracked(
          pathname === "/snapshot" ? streamSnapshot(directory, given, answer) : streamBackup(given, after, answer),
        );
      },
      after === undefined ? "state" : "log",
    );
  } catch (error) {
    // The trailer has reported the error.
    if (answer.writableEnded) return;
    if (answer.headersSent || answer.destroyed) answer.destroy();
    else if (error instanceof BackupError) refuse(answer, 409, error.code, error.message);
    else refuse(answer, error instanceof Refusal ? 503 : 500, "FAILED", (error as Error).message);
  }
}

async function streamBackup(
  { engine, askedMs, isCurrent, full }: BackupJob,
  after: LogPosition | undefined,
  answer: ServerResponse,
): Promise<void> {
  // A full backup also includes the log after the state. This error code makes the command ask for one.
  if (full !== undefined && after !== undefined) throw new BackupError("TRIMMED", `Now ${full.message}.`);
  const chunks =
    after === undefined
      ? takeFull(engine, askedMs, full !== undefined, isCurrent)
      : takeIncremental(engine, after, askedMs, isCurrent);
  // Wait for the first chunk before the headers are sent, since a refusal comes before it.
  const first = await chunks.next();
  answer.writeHead(200, BYTES);
  if (first.done !== true) answer.write(first.value);
  await send(chunks, answer);
}

/** Passes the bytes on. An error ends the stream, and is reported in the trailer before it is thrown. */
async function send(chunks: AsyncIterable<Uint8Array>, answer: ServerResponse): Promise<void> {
  let failure: Error | undefined;
  async function* untilFailure(): AsyncGenerator<Uint8Array> {
    try {
      yield* chunks;
    } catch (error) {
      failure = error as Error;
      answer.addTrailers({ [FAILURE]: encodeURIComponent(failure.message) });
    }
  }
  await pipeline(Readable.from(untilFailure(), { objectMode: false }), answer);
  if (failure !== undefined) throw failure;
}

/** Sends the state in ZooKeeper's format. */
async function streamSnapshot(directory: string, job: BackupJob, answer: ServerResponse): Promise<void> {
  requireCurrentState(job);
  const { engine } = job;
  const snapshot = engine.state.snapshot({ onExpired: () => {} });
  try {
    const facts = {
      last_zxid: `0x${zxidOf(snapshot.applied).toString(16)}`,
      epoch: engine.meta.acceptedEpoch,
      [EXPECTED]: snapshotBytesOf(countersIn(snapshot)),
    };
    answer.writeHead(200, { ...BYTES, ...facts });
    await send(writeSnapshot(snapshot, { digest: false }, directory), answer);
  } finally {
    snapshot.close();
  }
}

/** The header with the approximate size of the body. Servers before 2.0 send none. */
const EXPECTED = "expected_bytes";
const BYTES = { "content-type": "application/octet-stream" };
const JSON_TYPE = { "content-type": "application/json" };

function refuse(answer: ServerResponse, status: number, code: string, message: string): void {
  answer.writeHead(status, JSON_TYPE).end(JSON.stringify({ code, message }));
}

/**
 * Asks the running server for a backup. Undefined if no server has the directory open.
 * @param timeoutMs - How long the server may be silent.
 */
export async function askForBackup(
  directory: string,
  after: LogPosition | undefined,
  timeoutMs = ANSWER_MS,
  signal?: AbortSignal,
): Promise<Readable | undefined> {
  const answer = await ask(directory, after === undefined ? "/backup" : `/backup?${queryOf(after)}`, timeoutMs, signal);
  return answer === undefined ? undefined : bodyOf(answer);
}

/** The bytes of an answer. If they end too early, the error says why. */
function bodyOf(answer: IncomingMessage): Readable {
  const bytes = async function* () {
    try {
      yield* answer;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "ECONNRESET") throw error;
      throw new Refusal(
        "The server closed the connection before the transfer was complete: it was stopped, or the transfer stalled for ten minutes. Try again.",
      );
    }
    const { [FAILURE]: why } = answer.trailers;
    if (why !== undefined) throw new Refusal(`The server could not complete the transfer: ${decodeURIComponent(why)}`);
  };
  return Readable.from(bytes(), { objectMode: false }).once("close", () => answer.destroy());
}

/** Asks the running server for its state in ZooKeeper's format. Undefined if no server has the directory open. */
export async function askForSnapshot(directory: string, signal?: AbortSignal): Promise<ZooKeeperSnapshot | undefined> {
  const answer = await ask(directory, "/snapshot", ANSWER_MS, signal);
  if (answer === undefined) return undefined;
  const { last_zxid: zxid, epoch } = answer.headers;
  const bytes = bodyOf(answer);
  const totalBytes = Number(answer.headers[EXPECTED] ?? 0);
  return { bytes, totalBytes, zxid: BigInt(`${zxid}`), epoch: Number(epoch), close: async () => void bytes.destroy() };
}

/** Asks the running server for the state of its drain. See {@link answerDrain}. @throws {@link Refusal} */
export async function askForDrain(directory: string, method: string, signal?: AbortSignal): Promise<DrainState> {
  const answer = await ask(directory, DRAIN_PATH, ACKNOWLEDGED_MS, signal, method);
  if (answer === undefined)
    throw new Refusal(`No server is running on ${directory}. Name its data directory with --config or --data-dir.`);
  if (answer.headers["content-type"] === JSON_TYPE["content-type"]) return (await json(answer)) as DrainState;
  // An earlier release answers every path with a backup.
  answer.destroy();
  throw new Refusal(NO_DRAIN);
}

/** Whether a server has the directory open. */
export async function isServed(directory: string): Promise<boolean> {
  const connected = (path: string): Promise<boolean> =>
    new Promise((resolve) => {
      const socket = connect(path, () => resolve(true)).on("error", () => resolve(false));
      socket.on("connect", () => socket.destroy());
    });
  return withSocketAddress(directory, SOCKET, connected);
}

async function ask(
  directory: string,
  path: string,
  timeoutMs: number,
  signal?: AbortSignal,
  method = "GET",
): Promise<IncomingMessage | undefined> {
  let answer: IncomingMessage;
  try {
    answer = await withSocketAddress(
      directory,
      SOCKET,
      (socketPath) =>
        new Promise<IncomingMessage>((resolve, reject) => {
          let begun: IncomingMessage | undefined;
          // A pooled connection could lead to another server, since a socket's path may name a reused descriptor.
          const options = { socketPath, path, method, signal, agent: false, headers: { expect: "100-continue" } };
          const asked = request(options, (message) => {
            begun = message;
            asked.setTimeout(timeoutMs);
            resolve(begun);
          });
          asked.on("error", reject).end();
          asked.once("continue", () => asked.setTimeout(timeoutMs));
          asked.setTimeout(Math.min(timeoutMs, ACKNOWLEDGED_MS), () =>
            (begun ?? asked).destroy(new Refusal(`The server that has ${directory} open does not respond.`)),
          );
        }),
    );
  } catch (error) {
    if (["ENOENT", "ECONNREFUSED"].includes((error as NodeJS.ErrnoException).code ?? "")) return undefined;
    throw error;
  }
  if (answer.statusCode === 200) return answer;
  let text = "";
  for await (const chunk of answer) text += chunk;
  const { code, message } = JSON.parse(text) as { readonly code: string; readonly message: string };
  throw code === "FAILED" ? new Refusal(message) : new BackupError(code as BackupErrorCode, message);
}

function queryOf({ index, epoch, counter, chain }: LogPosition): string {
  return `index=${index}&epoch=${epoch}&counter=${counter}&chain=${chain}`;
}

function positionIn(query: URLSearchParams): LogPosition | undefined {
  if (!query.has("index")) return undefined;
  const [index = 0, epoch = 0, counter = 0, chain = 0] = ["index", "epoch", "counter", "chain"].map((name) =>
    Number(query.get(name)),
  );
  return { index, epoch, counter, chain };
}
