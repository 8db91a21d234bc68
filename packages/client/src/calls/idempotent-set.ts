/**
 * A set that is safe to repeat: Curator's `idempotent()`. Every attempt names the same version, so at most one of them
 * is applied.
 */
import { isCoordinationError } from "../errors.ts";
import type { CallOptions, GetResult, Stat, VersionOptions } from "../types.ts";
import { repeat } from "./repeat.ts";

/** The client methods that {@link setIdempotent} uses. */
export interface Writer {
  readonly sessionId: bigint;
  set(path: string, data: Uint8Array | null, options: VersionOptions): Promise<Stat>;
  get(path: string, options: CallOptions): Promise<GetResult>;
}

const UNTIL_DONE = { retries: Number.POSITIVE_INFINITY, pauseMsMax: 1000 };

/**
 * The set also succeeds if the znode has the next version and this data.
 *
 * @param wanted - With −1, the version is read first.
 */
export function setIdempotent(
  client: Writer,
  path: string,
  data: Uint8Array | null,
  wanted: number,
  limits: CallOptions,
): Promise<Stat> {
  /** The version of the attempt whose reply was lost. */
  let lost: number | undefined;
  const act = async () => {
    for (;;) {
      const version = lost ?? (wanted === -1 ? (await client.get(path, limits)).stat.version : wanted);
      try {
        return await client.set(path, data, { version, ...limits });
      } catch (error) {
        if (isCoordinationError(error) && error.outcome === "unknown") lost = version;
        if (!isCoordinationError(error, "BAD_VERSION")) throw error;
        if (lost === undefined && wanted === -1) continue;
        const found = await client.get(path, limits);
        const isSame = data === null ? found.isNull === true : found.isNull !== true && found.data.equals(data);
        if (isNext(found.stat.version, version) && isSame) return found.stat;
        throw error;
      }
    }
  };
  const sessionId = () => client.sessionId;
  return repeat(act, { ...UNTIL_DONE, operation: "setData", path, isIdempotent: true, limits, sessionId });
}

/** Versions wrap at 32 bits. Rookery and newer ZooKeeper servers skip −1, and older ones do not. */
function isNext(version: number, before: number): boolean {
  return version === ((before + 1) | 0) || (before === -2 && version === 0);
}
