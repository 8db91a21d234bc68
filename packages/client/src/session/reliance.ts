/** The leases that depend on a session. Their holders are notified before the client gives the session up. */
import { throwLater } from "../watches/watch.ts";

export class Reliance {
  private readonly holders = new Set<{ readonly onClose: () => void }>();
  private hasEnded = false;

  get isActive(): boolean {
    return this.holders.size > 0;
  }

  /** Returns the function that removes the holder. */
  add(onClose: () => void): () => void {
    const holder = { onClose };
    this.holders.add(holder);
    if (this.hasEnded) this.end();
    return () => void this.holders.delete(holder);
  }

  /** Notifies each holder once. A holder may close the client again from its callback. */
  end(): void {
    this.hasEnded = true;
    for (const holder of this.holders) {
      this.holders.delete(holder);
      try {
        holder.onClose();
      } catch (error) {
        throwLater(error);
      }
    }
  }
}
