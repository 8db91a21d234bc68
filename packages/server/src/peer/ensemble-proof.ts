/**
 * How a caller proves over TLS that it has the data of the ensemble. Every member has recorded which disks bootstrapped
 * the ensemble, and no client learns their identities. The proof is bound to the connection, so nobody can use it on
 * another one.
 */
import { createHmac, timingSafeEqual } from "node:crypto";
import type { Socket } from "node:net";
import { TLSSocket } from "node:tls";

export interface InitialMember {
  readonly sid: number;
  readonly nonce: number;
}

const LABEL = "EXPORTER-rookery-ensemble";
const BINDING_BYTES = 32;

/** Undefined without TLS, and while no ensemble is known. */
export function ensembleProof(socket: Socket, founders: readonly InitialMember[], caller: number): Buffer | undefined {
  if (!(socket instanceof TLSSocket) || socket.destroyed || founders.length === 0) return undefined;
  const binding = socket.exportKeyingMaterial(BINDING_BYTES, LABEL, Buffer.alloc(0));
  const secret = founders.map(({ sid, nonce }) => `${sid} ${nonce}`).join("\n");
  return createHmac("sha256", secret).update(`${caller}\n`).update(binding).digest();
}

/** How long a caller whose proof was wrong waits until its next one counts, and how many callers can wait. */
const PAUSE_MS = 60_000;
const CALLERS_MAX = 1024;

/**
 * Compares proofs, and keeps callers from guessing. The ensemble's id is a checksum of the same secret, and it appears
 * in the names of backups. With one initial member, the id narrows the secret down to some two million candidates,
 * which take years to try at one a minute.
 */
export class ProofCheck {
  /** The time of each caller's last wrong proof, the earliest first. */
  private readonly failedProofMs = new Map<string, number>();

  /** @param caller - The subject of its certificate. */
  accepts(caller: string, shown: Uint8Array | undefined, right: Uint8Array | undefined, nowMs: number): boolean {
    if (shown === undefined || right === undefined || shown.length !== right.length) return false;
    for (const [one, atMs] of this.failedProofMs) {
      if (nowMs < atMs + PAUSE_MS) break;
      this.failedProofMs.delete(one);
    }
    if (this.failedProofMs.has(caller) || this.failedProofMs.size >= CALLERS_MAX) return false;
    if (timingSafeEqual(shown, right)) return true;
    this.failedProofMs.set(caller, nowMs);
    return false;
  }
}
