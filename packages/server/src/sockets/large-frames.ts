/**
 * Bounds the bytes of large requests in memory. The member's bounds see only complete requests, and always admit a
 * client's first one. Without this, memory would grow with the number of clients that write large values.
 *
 * A client that is rate-limited, or does not read, may keep its frame for a long time. Such frames have a lane of their
 * own, so that no other client waits behind them. So have ClickHouse's reads above `jute.maxbuffer`, which are too long
 * to go uncounted while they arrive.
 */
import type { Runtime, Timer } from "../runtime-interfaces.ts";

/** A longer frame needs a reservation. */
export const LARGE_FRAME_BYTES = 16 * 1024;
/**
 * A frame that still arrives after so many milliseconds is not counted until it is complete, so that slow links do not
 * block the others.
 */
const ARRIVING_MS_MAX = 2000;
/** How often waiting frames are checked, in milliseconds. */
const RETRY_MS = 2;
/** A reservation keeps even a closed connection in memory. So a sweep is due at twice the last count, plus this. */
const UNSWEPT_FRAMES = 16;

export interface LargeFrame {
  readonly bytes: number;
  /** It may exceed `jute.maxbuffer`. */
  readonly isOversized?: boolean;
  /** `done` once it is answered, or its connection is closed. */
  stage(): "arriving" | "unanswered" | "done";
  /** Whether its client waits for its own rate or its own reading. */
  isPaced(): boolean;
  /** It has got the reservation that it waited for. */
  admitted(): void;
}

interface Lane {
  bytesMax: number;
  /** The bytes of the reservations that counted at the last sweep, and of those since. */
  bytes: number;
  /** A frame has not fitted since the last sweep. Later ones wait behind it. */
  isBlocked: boolean;
}

export class LargeFrames {
  /** Reservations end only in a sweep, so the end of a request costs nothing. */
  private reserved: { readonly frame: LargeFrame; readonly sinceMs: number }[] = [];
  private readonly usual: Lane;
  private readonly paced: Lane;
  private readonly oversized: Lane;
  private sweptMs = 0;
  private sweepAtLength = UNSWEPT_FRAMES;
  private readonly waiting = new Set<LargeFrame>();
  private timer: Timer | undefined;

  private readonly runtime: Pick<Runtime, "after" | "monotonicMs">;

  constructor(bytesMax: number, runtime: Pick<Runtime, "after" | "monotonicMs">) {
    this.runtime = runtime;
    this.usual = { bytesMax: 0, bytes: 0, isBlocked: false };
    this.paced = { ...this.usual };
    this.oversized = { ...this.usual };
    this.resize(bytesMax);
  }

  resize(bytesMax: number): void {
    this.usual.bytesMax = bytesMax;
    this.paced.bytesMax = bytesMax / 2;
    this.oversized.bytesMax = bytesMax;
  }

  /** Reserves memory for a frame. After a false, its socket must not be read until it is admitted. */
  take(frame: LargeFrame): boolean {
    if (frame.stage() === "done") return true;
    if (this.waiting.size === 0) {
      const isDue =
        this.reserved.length >= this.sweepAtLength || this.runtime.monotonicMs() - this.sweptMs >= ARRIVING_MS_MAX;
      if (!isDue && this.reserve(frame)) return true;
      this.sweep();
      if (this.reserve(frame)) return true;
    }
    this.waiting.add(frame);
    this.timer ??= this.runtime.after(RETRY_MS, this.retry);
    return false;
  }

  private readonly retry = (): void => {
    this.sweep();
    for (const frame of this.waiting) {
      if (frame.stage() !== "done" && !this.reserve(frame)) continue;
      this.waiting.delete(frame);
      frame.admitted();
    }
    this.timer = this.waiting.size === 0 ? undefined : this.runtime.after(RETRY_MS, this.retry);
  };

  /** A frame that exceeds the whole bound is admitted alone. */
  private reserve(frame: LargeFrame): boolean {
    const lane = this.laneOf(frame);
    lane.isBlocked ||= lane.bytes > 0 && lane.bytes + frame.bytes > lane.bytesMax;
    if (lane.isBlocked) return false;
    this.reserved.push({ frame, sinceMs: this.runtime.monotonicMs() });
    lane.bytes += frame.bytes;
    return true;
  }

  private laneOf(frame: LargeFrame): Lane {
    if (frame.isOversized) return this.oversized;
    return frame.isPaced() ? this.paced : this.usual;
  }

  private sweep(): void {
    const nowMs = this.runtime.monotonicMs();
    this.sweptMs = nowMs;
    for (const lane of [this.usual, this.paced, this.oversized]) {
      lane.bytes = 0;
      lane.isBlocked = false;
    }
    this.reserved = this.reserved.filter(({ frame, sinceMs }) => {
      const stage = frame.stage();
      if (stage === "done") return false;
      if (stage === "unanswered" || frame.isOversized || nowMs - sinceMs < ARRIVING_MS_MAX)
        this.laneOf(frame).bytes += frame.bytes;
      return true;
    });
    this.sweepAtLength = 2 * this.reserved.length + UNSWEPT_FRAMES;
  }
}
