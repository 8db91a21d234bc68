/** The part of Node's `net.Socket` that the peer mesh uses, over a pair of {@link Pipe}s. */
import { EventEmitter } from "node:events";
import type { End, Medium, Pipe } from "./pipe.ts";

export class SimulatedSocket extends EventEmitter implements End {
  remoteAddress: string | undefined;
  destroyed = false;
  writableNeedDrain = false;
  /** Undefined until the socket is connected. */
  output: Pipe | undefined;
  /** Sees everything that is written, before it leaves. */
  onWrite: (bytes: Buffer) => void = () => {};
  /** Called when this end has closed, or its process has ended. */
  onReleased: () => void = () => {};
  private corked: Uint8Array[] = [];

  /** @param kernelBytes - How much the two kernels buffer. The process holds the rest, which a close loses. */
  constructor(
    private readonly medium: Medium,
    readonly host: number,
    private readonly kernelBytes: number,
  ) {
    super();
  }

  get isOpen(): boolean {
    return !this.destroyed;
  }

  get writableLength(): number {
    return Math.max(0, (this.output?.queuedBytes ?? 0) - this.kernelBytes);
  }

  // ── As `net.Socket` ────────────────────────────────────────────────────────────────────────────────────────

  setNoDelay(): void {}

  setKeepAlive(): void {}

  resume(): void {}

  cork(): void {}

  write(part: Uint8Array): void {
    this.corked.push(part);
  }

  uncork(): void {
    const bytes = Buffer.concat(this.corked);
    this.corked = [];
    this.onWrite(bytes);
    this.output?.write(bytes);
    this.writableNeedDrain ||= this.writableLength > 0;
  }

  end(): void {
    this.output?.end("close", Number.POSITIVE_INFINITY);
  }

  destroy(): void {
    if (this.destroyed) return;
    this.release();
    this.medium.inProcess(this.host, this.medium.now, () => this.emit("close"));
  }

  // ── For the network ────────────────────────────────────────────────────────────────────────────────────────

  /** The kernel closes the socket, and sends what it has taken. The process gets no event. */
  release(): void {
    if (this.destroyed) return;
    this.destroyed = true;
    this.output?.end("close", this.kernelBytes);
    this.onReleased();
  }

  /** Must be called in the socket's process. */
  fail(code: string): void {
    if (this.destroyed) return;
    this.emit("error", Object.assign(new Error(code), { code }));
    this.destroy();
  }

  onBytes(bytes: Buffer): void {
    if (!this.destroyed) this.emit("data", bytes);
  }

  onEnd(isReset: boolean): void {
    if (isReset) this.fail("ECONNRESET");
    else this.destroy();
  }

  onTaken(): void {
    if (!this.writableNeedDrain || this.writableLength > 0 || this.destroyed) return;
    this.medium.inProcess(this.host, this.medium.now, () => {
      if (!this.writableNeedDrain || this.writableLength > 0 || this.destroyed) return;
      this.writableNeedDrain = false;
      this.emit("drain");
    });
  }
}
