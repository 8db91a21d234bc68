/**
 * The entry of an I/O thread. It runs the TLS handshakes and the connections of the sockets that it is given, and
 * answers no request by itself.
 *
 * Tests run it from the sources, through Node's type stripping. So no module that it loads may have parameter
 * properties.
 */
import type { Socket } from "node:net";
import { setDefaultHighWaterMark } from "node:stream";
import { workerData } from "node:worker_threads";
import { RUNTIME } from "../../runtime.ts";
import { TlsAcceptor } from "../../secure/acceptor.ts";
import { CertificateValidator } from "../../secure/certificate-validator.ts";
import type { TlsCredentials } from "../../secure/key-store-reloader.ts";
import { loadMaterial, type Material } from "../../secure/material.ts";
import { Connection } from "../../sockets/connection.ts";
import { Channel, type Receiver } from "./channel.ts";
import {
  ARENA_BYTES,
  type MainMessage,
  type PortMode,
  ToMain,
  ToWorker,
  type WorkerMessage,
  type WorkerSetup,
} from "./protocol.ts";
import { Relay } from "./relay.ts";
import { copyBytes } from "./ring.ts";

/** The requests that one poll of the sockets brings share a wake-up of the main thread. */
const PACING = { sliceMs: 2, defer: RUNTIME.defer };

class SocketServer implements Receiver<WorkerMessage> {
  private readonly framing: WorkerSetup["framing"];
  private readonly channel: Channel<MainMessage, WorkerMessage>;
  private readonly identity: TlsCredentials | undefined;
  private readonly acceptor: TlsAcceptor | undefined;
  private readonly relays = new Map<number, Relay>();
  private readonly arena = Buffer.allocUnsafeSlow(ARENA_BYTES);
  /** Resolves when the newest certificates are in use. Handshakes wait for it. */
  private loaded: Promise<void> = Promise.resolve();

  constructor({ framing, channel }: WorkerSetup, identity: TlsCredentials | undefined) {
    this.framing = framing;
    this.identity = identity;
    this.channel = new Channel(channel, this, PACING);
    const onRefused = (address: string, reason: string) => this.channel.post({ type: "refused", address, reason });
    this.acceptor = identity && new TlsAcceptor({ identity, runtime: RUNTIME, checksAddresses: true, onRefused });
  }

  onRecord(kind: number, id: number, value: number, bytes: Buffer, start: number, end: number): void {
    if (kind === ToWorker.write) this.relays.get(id)?.write(bytes, start, end);
    else if (kind === ToWorker.store) copyBytes(bytes, start, end, this.arena, value);
    else if (kind === ToWorker.sendChunk) this.relays.get(id)?.sendChunk(this.partsOf(bytes, start, end), value);
    else this.relays.get(id)?.onSignal(kind, value);
  }

  onMessage(message: WorkerMessage): void {
    if (message.type === "socket") this.adopt(message.id, message.socket, message.mode);
    else if (message.type === "certificates") this.loaded = this.loaded.then(() => this.reload(message.files));
    else if (message.type === "close") void this.loaded.then(() => this.close());
    // TLS passes queued bytes on in the next iteration.
    else RUNTIME.defer(() => this.channel.post({ type: "pong" }));
  }

  private partsOf(ranges: Buffer, start: number, end: number): Buffer[] {
    const parts: Buffer[] = [];
    for (let at = start; at < end; at += 8) {
      const offset = ranges.readInt32LE(at);
      parts.push(this.arena.subarray(offset, offset + ranges.readInt32LE(at + 4)));
    }
    return parts;
  }

  private adopt(id: number, socket: Socket, mode: PortMode): void {
    const { channel, relays } = this;
    const onClosed = () => {
      relays.delete(id);
      channel.send(ToMain.closed, id);
    };
    const serve = (stream: Socket, subject: string | undefined) => {
      socket.off("close", onClosed);
      new Connection(stream, this.framing, undefined, (connection) => {
        const relay = new Relay(id, connection, channel, onClosed);
        relays.set(id, relay);
        channel.post({ type: "opened", id, secure: connection.secure, subject });
        return relay;
      });
    };
    socket.on("close", onClosed);
    if (mode === "plain") serve(socket, undefined);
    else void this.loaded.then(() => this.acceptor?.acceptTrusted(socket, mode === "unified", serve));
  }

  /** The main thread has validated the files. */
  private async reload(files: Material["files"]): Promise<void> {
    const { identity } = this;
    if (identity === undefined) return;
    identity.material = await loadMaterial(identity.options, files);
    identity.onChange(identity.material);
  }

  private close(): void {
    this.acceptor?.close();
    this.identity?.validator.close();
  }
}

async function credentialsOf({ options, files }: NonNullable<WorkerSetup["tls"]>): Promise<TlsCredentials> {
  const credentials: TlsCredentials = {
    options,
    material: await loadMaterial(options, files),
    validator: new CertificateValidator(options, () => credentials.material, RUNTIME),
    onChange: () => {},
  };
  return credentials;
}

// A transferred socket gets this thread's default. With a higher one, a paused socket would go on reading into memory.
setDefaultHighWaterMark(false, 1);
const setup = workerData as WorkerSetup;
new SocketServer(setup, setup.tls && (await credentialsOf(setup.tls)));
