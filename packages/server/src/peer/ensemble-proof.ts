/**
 * How a caller proves over TLS that it has the data of the ensemble. Every member has written down which disks founded the ensemble, and no
 * client learns their identities. The proof is bound to the connection, so nobody can use it on another one.
 */
import { createHmac, timingSafeEqual } from "node:crypto";
import type { Socket } from "node:net";
import { TLSSocket } from "node:tls";

export interface Founder {
  readonly sid: number;
  readonly nonce: number;
}

const LABEL = "EXPORTER-rookery-ensemble";
const BINDING_BYTES = 32;

/** Undefined without TLS, and while no ensemble is known. */
export function ensembleProof(socket: Socket, founders: readonly Founder[], caller: number): Buffer | undefined {
  if (!(socket instanceof TLSSocket) || socket.destroyed || founders.length === 0) return undefined;
  const binding = socket.exportKeyingMaterial(BINDING_BYTES, LABEL, Buffer.alloc(0));
  const secret = founders.map(({ sid, nonce }) => `${sid} ${nonce}`).join("\n");
  return createHmac("sha256", secret).update(`${caller}\n`).update(binding).digest();
}

export function isEqual(a: Uint8Array | undefined, b: Uint8Array | undefined): boolean {
  return a !== undefined && b !== undefined && a.length === b.length && timingSafeEqual(a, b);
}
