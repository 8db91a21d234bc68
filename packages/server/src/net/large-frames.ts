/**
 * Bounds how many large requests are in memory at a time. The member's bounds only see complete requests, and always take a client's first
 * one. So without this, memory would grow with the number of clients that write large values.
 */
import type { Runtime, Timer } from "../member/base/ports.ts";

/** A connection that holds more than this of an incomplete frame needs a slot to read on. */
export const LARGE_FRAME_BYTES = 64 * 1024;
/** A slot is free again after so many milliseconds in any case, so that clients that send slowly cannot block the others. */
const SLOT_MS = 2000;
/** How often waiting connections look for a slot, in milliseconds. */
const LOOK_MS = 2;

export interface Sender {
  /** Whether it has a large frame that is incomplete, or requests that are not answered. */
  readonly isBusy: boolean;
  /** It has got the slot that it waited for. */
  admitted(): void;
}

export class LargeFrames {
  /** Oldest first. A slot is freed only when it is needed, so the end of a request costs nothing. */
  private slots: { readonly sender: Sender; readonly sinceMs: number }[] = [];
  private readonly waiting = new Set<Sender>();
  private timer: Timer | undefined;

  constructor(
    private readonly slotsMax: number,
    private readonly runtime: Pick<Runtime, "after" | "monotonicMs">,
  ) {}

  /** Takes a slot for one frame. After a false, the sender must stop reading until it is admitted. */
  take(sender: Sender): boolean {
    if (this.waiting.size === 0 && this.hasSlot(sender)) return true;
    this.waiting.add(sender);
    this.timer ??= this.runtime.after(LOOK_MS, this.look);
    return false;
  }

  private readonly look = (): void => {
    for (const sender of this.waiting) {
      if (!this.hasSlot(sender)) break;
      this.waiting.delete(sender);
      sender.admitted();
    }
    this.timer = this.waiting.size === 0 ? undefined : this.runtime.after(LOOK_MS, this.look);
  };

  private hasSlot(sender: Sender): boolean {
    const nowMs = this.runtime.monotonicMs();
    if (this.slots.length >= this.slotsMax || nowMs - (this.slots[0]?.sinceMs ?? nowMs) >= 2 * SLOT_MS)
      this.slots = this.slots.filter(({ sender, sinceMs }) => sender.isBusy && nowMs - sinceMs < SLOT_MS);
    if (this.slots.length >= this.slotsMax) return false;
    this.slots.push({ sender, sinceMs: nowMs });
    return true;
  }
}
