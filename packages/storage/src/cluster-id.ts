/** The cluster id that follows from a meta record. */
import { checksumOf } from "./chain.ts";
import type { FounderDisk, Meta } from "./engine.ts";

/** The identity of an ensemble: 16 hex digits, made from the disks that bootstrapped it. */
export function foundersId(founders: readonly FounderDisk[]): string {
  const text = founders.map(({ sid, nonce }) => `${sid} ${nonce}`).join("\n");
  const half = (salt: string) =>
    checksumOf(Buffer.from(`${salt}\n${text}`, "utf8"))
      .toString(16)
      .padStart(8, "0");
  return half("ensemble") + half("founders");
}

/** The ensemble of a disk. A disk that is one of the initial members has none before the bootstrap is complete. */
export function clusterIdOf({
  founders,
  nonce,
  belongs,
}: Pick<Meta, "founders" | "nonce" | "belongs">): string | undefined {
  const isGuest = !founders.some((founder) => founder.nonce === nonce);
  return founders.length > 0 && (belongs || isGuest) ? foundersId(founders) : undefined;
}
