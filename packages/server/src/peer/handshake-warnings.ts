/**
 * Decides whether an interrupted handshake is worth a warning. A peer that rejects this server's TLS or authentication
 * may just disconnect. But so does one that stops, or that drops its own call because this server's has arrived. Only
 * the first kind goes on doing so.
 */

/**
 * Interruptions count as a rejection once they have lasted so long. A rejected server dials every one to two seconds.
 */
const LASTING_MS = 2000;
/** After so long without an interruption, the earlier ones are forgotten. */
const FORGOTTEN_MS = 5000;
const SOURCES_MAX = 256;

export class Interruptions {
  private readonly series = new Map<number | string, { readonly firstMs: number; readonly lastMs: number }>();

  /**
   * Notes an interruption, and returns whether it is one of a lasting series.
   * @param source - The server that was dialled, or the address of a caller.
   */
  isLasting(source: number | string, nowMs: number): boolean {
    const { series } = this;
    for (const [key, { lastMs }] of series) {
      if (nowMs - lastMs > FORGOTTEN_MS) series.delete(key);
    }
    const firstMs = series.get(source)?.firstMs ?? nowMs;
    // So many sources are no restart.
    if (!series.has(source) && series.size >= SOURCES_MAX) return true;
    series.set(source, { firstMs, lastMs: nowMs });
    return nowMs - firstMs >= LASTING_MS;
  }

  /** A handshake with this server has succeeded. */
  onConnected(sid: number, address: string): void {
    this.series.delete(sid);
    this.series.delete(address);
  }
}
