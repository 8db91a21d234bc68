/** Collects what is sent to a socket during an event-loop iteration, and hands it to the kernel in one call. */
import type { Socket } from "node:net";
import { writeAtOnce } from "../sockets/descriptors.ts";

export class SocketOutput {
  private parts: Uint8Array[] = [];
  private partsBytes = 0;
  private readonly isPlain: boolean;

  /**
   * @param onDrained - Called when the socket has little left to send. It may be called when it had little before, too.
   */
  constructor(
    private readonly socket: Socket,
    private readonly onDrained: () => void,
  ) {
    this.isPlain = !("encrypted" in socket);
    socket.on("drain", onDrained);
  }

  /** How many bytes the kernel has not taken yet. */
  get pendingBytes(): number {
    return this.partsBytes + this.socket.writableLength;
  }

  /** The bytes must not change afterwards. */
  add(part: Uint8Array): void {
    if (this.parts.length === 0) process.nextTick(this.flushNow);
    this.parts.push(part);
    this.partsBytes += part.length;
  }

  private readonly flushNow = (): void => {
    this.flush();
    // The socket reports only the end of a backlog that it has seen itself.
    if (!this.socket.writableNeedDrain) this.onDrained();
  };

  flush(): void {
    const { parts, partsBytes, socket } = this;
    if (parts.length === 0) return;
    this.parts = [];
    this.partsBytes = 0;
    let taken = this.isPlain ? writeAtOnce(socket, parts.length === 1 ? (parts[0] as Uint8Array) : parts) : 0;
    if (taken === partsBytes || socket.destroyed) return;
    socket.cork();
    for (const part of parts) {
      if (taken < part.length) socket.write(taken > 0 ? part.subarray(taken) : part);
      taken -= part.length;
    }
    socket.uncork();
  }
}
