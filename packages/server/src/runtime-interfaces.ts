/**
 * The interfaces through which a member gets time, scheduling and client connections. Those for peers are in
 * `ensemble/peer-network-interface.ts`.
 */
import type { Identity } from "@rookery/tree";

export interface Timer {
  stop(): void;
}

/** Clocks and scheduling. They are injected, so that a simulator can control both. */
export interface Runtime {
  /** Wall clock, integer milliseconds since 1970. */
  wallMs(): number;
  /** Milliseconds from an arbitrary start, with a fraction. Never goes back. */
  monotonicMs(): number;
  /** Runs `task` after everything that is already readable has been read. */
  defer(task: () => void): void;
  /** Runs `task` once after `ms`, unless stopped before. Does not keep the process alive. */
  after(ms: number, task: () => void): Timer;
  /** Runs `task` every `ms` until stopped. Does not keep the process alive. */
  every(ms: number, task: () => void): Timer;
}

/** A part of a client's output. Shared bytes never change, and may go to many clients. */
export interface OutputPart {
  readonly bytes: Buffer;
  readonly isShared: boolean;
}

/** One client's byte stream, as the member sees it. */
export interface Transport {
  /** The peer's address as text. An IPv4-mapped IPv6 address is written as IPv4. */
  readonly address: string;
  readonly port: number;
  /** The identities that the connection itself authenticates, for example with a certificate. */
  readonly identities?: readonly Identity[] | undefined;
  /** The admin port has admitted its user, so `enforce.auth.schemes` is not checked again. */
  readonly isAdmitted?: boolean;
  /** Whether sent data is encrypted. Undefined means false. */
  readonly secure?: boolean;
  /**
   * Queues bytes for sending. They belong to the transport until it has sent them. Returns true if it needs none of the
   * bytes any more that it was ever given, so that their memory may be written again.
   */
  write(bytes: Buffer): boolean;
  /**
   * Hands bytes straight to the kernel, and returns how many it took. It is called only while no bytes are pending, and
   * keeps none. Undefined for a transport that cannot, such as one with TLS.
   */
  readonly writeAtOnce?: ((parts: Buffer[]) => number) | undefined;
  /**
   * The asynchronous form of `writeAtOnce`. The transport sends the parts in order, and reports its progress to
   * `Connections.taken`. Until then the caller keeps them unchanged and counts their memory.
   */
  readonly lend?: ((parts: readonly OutputPart[]) => void) | undefined;
  /**
   * Bytes queued and not yet taken by the kernel. When they have fallen to 0, the transport calls
   * `Connections.drained`.
   */
  pendingBytes(): number;
  /** Delivers frames again, in a later turn, after the pump has stopped them. */
  resume(): void;
  /** Accepts frames of up to so many bytes from now on, if that is more than `frameBytesMax`. */
  allowFrames?(bytesMax: number): void;
  /** Sends what is queued, then closes. */
  end(): void;
  /** Closes at once. */
  destroy(): void;
}
