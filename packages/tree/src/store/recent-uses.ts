/**
 * Remembers which znodes were used lately, without holding them, as the doorkeeper of TinyLFU does. A use stays known
 * until another one takes its slot. So uniform reads of a million znodes count as repeated 1.6 % of the time.
 */
const SLOTS = 1 << 14;

export class RecentUses {
  /** Small trees never need it. */
  private hashes: Int32Array | undefined;

  /** Records a use of a znode, and returns whether an earlier one is known. */
  repeats(parentId: number, name: string): boolean {
    // FNV-1a, with a final shift that brings the high bits into the slot.
    let hash = Math.imul(parentId, 0x9e3779b1) ^ 0x811c9dc5;
    for (let at = 0; at < name.length; at++) hash = Math.imul(hash ^ name.charCodeAt(at), 0x01000193);
    const slot = (hash ^ (hash >>> 15)) & (SLOTS - 1);
    this.hashes ??= new Int32Array(SLOTS);
    if (this.hashes[slot] === hash) return true;
    this.hashes[slot] = hash;
    return false;
  }
}
