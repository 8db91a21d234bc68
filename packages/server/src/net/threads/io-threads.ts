/**
 * The I/O threads, as the main thread sees them. The main thread accepts each connection and applies the limits. It
 * then transfers the socket, unread, to the thread that has the fewest. That thread runs the TLS handshake and the
 * `Connection`. If a thread ends unexpectedly, the server stops, as it does after an uncaught error in the main thread.
 */
import { Socket } from "node:net";
import { extname } from "node:path";
import { MessageChannel, type TransferListItem, Worker } from "node:worker_threads";
import type { TlsIdentity } from "../../secure/key-store-reloader.ts";
import { type ClientTransport, type Framing, plainAddress } from "../../sockets/connection.ts";
import type { ClientLink } from "../client-link.ts";
import { Channel, createChannel, type Receiver } from "./channel.ts";
import { ChunkScheduler } from "./output-scheduler.ts";
import {
  type MainMessage,
  type PortMode,
  RING_BYTES,
  ToMain,
  ToWorker,
  type WorkerMessage,
  type WorkerSetup,
} from "./protocol.ts";
import { type Peer, RemoteConnection } from "./remote-connection.ts";
import type { EventLoop } from "./utilization.ts";

/**
 * The slice is longer than the pump's budget, so that requests wait in inboxes, where clients take turns, and not in
 * the ring. The replies of one callback share a wake-up.
 */
const PACING = { sliceMs: 4, defer: (task: () => void) => process.nextTick(task) };
/** Ids stay small integers for V8. */
const ID_MASK = 2 ** 30 - 1;
/** An I/O thread's garbage is short-lived and small. V8's default would take up to 192 MiB per thread. */
const YOUNG_GENERATION_MIB = 12;

export interface IoThreadsHost {
  identitiesOf(subject: string | undefined): Peer["identities"];
  link(transport: ClientTransport): ClientLink;
  onRefused(address: string, reason: string): void;
  onFailure(error: Error): void;
}

/** Node has no flag for this ability. One that has it rejects an unconnected socket with an error of its own. */
export function canTransferSockets(): boolean {
  const { port1 } = new MessageChannel();
  const socket = new Socket();
  try {
    port1.postMessage(socket, [socket as unknown as TransferListItem]);
    return true;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "ERR_WORKER_HANDLE_NOT_TRANSFERABLE";
  } finally {
    port1.close();
  }
}

export class IoThreads {
  /** Resolves when all threads run. Rejects if one cannot start. */
  readonly ready: Promise<void>;
  private readonly threads: readonly IoThread[];

  constructor(count: number, framing: Framing, identity: TlsIdentity | undefined, host: IoThreadsHost) {
    const tls = identity && { options: identity.options, files: identity.material.files };
    const threads = Array.from({ length: count }, (_, at) => new IoThread(at + 1, { framing, tls }, host));
    this.threads = threads;
    if (identity !== undefined)
      identity.onChange = ({ files }) => {
        for (const { channel } of threads) channel.post({ type: "certificates", files });
      };
    this.ready = this.flushed().then(() => {
      for (const { failure } of threads) {
        if (failure !== undefined) throw failure;
      }
    });
    // The listener may fail before it awaits the threads.
    this.ready.catch(() => {});
  }

  get loops(): readonly EventLoop[] {
    return this.threads.map(({ worker }) => worker.performance);
  }

  get outstandingHandshakes(): number {
    return this.threads.reduce((sum, { handshakes }) => sum + handshakes, 0);
  }

  /** Takes over a socket that has not been read. `onClosed` is called once, when the connection has closed. */
  adopt(socket: Socket, mode: PortMode, onClosed: () => void): void {
    const least = this.threads.reduce((best, next) => (next.sockets.size < best.sockets.size ? next : best));
    least.adopt(socket, mode, onClosed);
  }

  /** Resolves when the threads have passed all earlier output to their sockets, as far as these take it. */
  async flushed(): Promise<void> {
    await Promise.all(this.threads.map((thread) => thread.ping()));
  }

  /** Ends unfinished handshakes. Open connections stay, and each thread ends with its last one. */
  close(): void {
    for (const thread of this.threads) thread.close();
  }
}

interface Adopted {
  readonly address: string;
  readonly port: number;
  readonly onClosed: () => void;
  isHandshaking: boolean;
  connection: RemoteConnection | undefined;
}

class IoThread implements Receiver<MainMessage> {
  readonly worker: Worker;
  readonly channel: Channel<WorkerMessage, MainMessage>;
  readonly sockets = new Map<number, Adopted>();
  handshakes = 0;
  failure: Error | undefined;
  private readonly chunks: ChunkScheduler;
  private readonly pongs: (() => void)[] = [];
  private lastId = 0;
  private state: "running" | "closing" | "terminating" | "exited" = "running";

  constructor(
    private readonly number: number,
    setup: Omit<WorkerSetup, "channel">,
    private readonly host: IoThreadsHost,
  ) {
    const [near, far] = createChannel(RING_BYTES);
    // Every build puts the entry beside this module's file, with the same extension.
    const extension = extname(new URL(import.meta.url).pathname);
    this.worker = new Worker(new URL(`io-worker${extension}`, import.meta.url), {
      name: `io-${number}`,
      workerData: { ...setup, channel: far } satisfies WorkerSetup,
      transferList: [far.messages, far.wakeups],
      // Node strips the types of sources itself, and knows no parameter properties. biome.json keeps them out.
      execArgv: extension === ".ts" ? ["--conditions=@rookery/source"] : [],
      resourceLimits: { maxYoungGenerationSizeMb: YOUNG_GENERATION_MIB },
    });
    this.channel = new Channel(near, this, PACING);
    this.chunks = new ChunkScheduler(this.channel);
    let cause: Error | undefined;
    this.worker.on("error", (error) => {
      cause = error;
    });
    this.worker.on("exit", (code) => this.onExit(code, cause));
  }

  adopt(socket: Socket, mode: PortMode, onClosed: () => void): void {
    do this.lastId = (this.lastId + 1) & ID_MASK;
    while (this.sockets.has(this.lastId));
    const id = this.lastId;
    const address = plainAddress(socket.remoteAddress ?? "");
    const isHandshaking = mode !== "plain";
    this.sockets.set(id, { address, port: socket.remotePort ?? 0, onClosed, isHandshaking, connection: undefined });
    if (isHandshaking) this.handshakes++;
    try {
      this.channel.post({ type: "socket", id, socket, mode }, [socket]);
    } catch {
      // The transfer needs a second descriptor for a moment, and another thread may have taken the last one.
      socket.destroy();
      this.onClosed(id);
    }
  }

  ping(): Promise<void> {
    if (this.state === "exited") return Promise.resolve();
    this.channel.post({ type: "ping" });
    return new Promise((resolve) => this.pongs.push(resolve));
  }

  close(): void {
    if (this.state !== "running") return;
    this.state = "closing";
    this.channel.post({ type: "close" });
    this.terminateIfIdle();
  }

  onRecord(kind: number, id: number, value: number, bytes: Buffer, start: number, end: number, isOwned: boolean): void {
    const connection = this.sockets.get(id)?.connection;
    if (kind === ToMain.frames) connection?.onFrames(bytes, start, end, isOwned);
    else if (kind === ToMain.closed) this.onClosed(id);
    else connection?.onSignal(kind, value);
  }

  onMessage(message: MainMessage): void {
    if (message.type === "pong") this.pongs.shift()?.();
    else if (message.type === "refused") this.host.onRefused(message.address, message.reason);
    else if (message.type === "opened") this.onOpened(message.id, message.secure, message.subject);
    else this.sockets.get(message.id)?.connection?.onMessage(message);
  }

  private onOpened(id: number, secure: boolean, subject: string | undefined): void {
    const adopted = this.sockets.get(id);
    if (adopted === undefined) return;
    this.endHandshake(adopted);
    // The member may have stopped already.
    if (this.state !== "running") {
      this.channel.send(ToWorker.destroy, id);
      return;
    }
    const peer = { address: adopted.address, port: adopted.port, secure, identities: this.host.identitiesOf(subject) };
    adopted.connection = new RemoteConnection(id, peer, this.channel, this.chunks, this.host.link);
  }

  private endHandshake(adopted: Adopted): void {
    if (adopted.isHandshaking) this.handshakes--;
    adopted.isHandshaking = false;
  }

  private onClosed(id: number): void {
    const adopted = this.sockets.get(id);
    if (adopted === undefined) return;
    this.sockets.delete(id);
    this.endHandshake(adopted);
    adopted.connection?.onClosed();
    adopted.onClosed();
    this.terminateIfIdle();
  }

  private terminateIfIdle(): void {
    if (this.state !== "closing" || this.sockets.size > 0) return;
    this.state = "terminating";
    void this.worker.terminate();
  }

  /** Node has closed the thread's sockets. */
  private onExit(code: number, cause: Error | undefined): void {
    const wasExpected = this.state === "terminating";
    this.state = "exited";
    this.channel.close();
    for (const id of Array.from(this.sockets.keys())) this.onClosed(id);
    for (const resolve of this.pongs.splice(0)) resolve();
    if (wasExpected) return;
    const reason = cause?.message ?? `exit code ${code}`;
    const message = `I/O thread ${this.number} has stopped (${reason}); ioThreads=0 runs the server without I/O threads`;
    this.failure = Object.assign(new Error(message, { cause }), { code: "IO_THREAD_FAILED" });
    this.host.onFailure(this.failure);
  }
}
