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
 * How often a version that was read may be outdated. Later calls wait meanwhile, and a busy znode would never yield.
 */
const CONFLICTS_MAX = 3;

/**
 * The set also succeeds if the znode has the next version and this data.
 *
 * @param wanted - With −1, the version is read first. If others keep changing it, a plain set is sent once instead.
 */
export async function setIdempotent(
  client: Writer,
  path: string,
  data: Uint8Array | null,
  wanted: number,
  limits: CallOptions,
): Promise<Stat> {
  /** The version of the attempt whose reply was lost. */
  let lost: number | undefined;
  let conflicts = 0;
  const act = async () => {
    while (conflicts < CONFLICTS_MAX) {
      const version = lost ?? (wanted === -1 ? (await client.get(path, limits)).stat.version : wanted);
      try {
        return await client.set(path, data, { version, ...limits });
      } catch (error) {
        if (isCoordinationError(error) && error.outcome === "unknown") lost = version;
        if (!isCoordinationError(error, "BAD_VERSION")) throw error;
        if (lost === undefined && wanted === -1) {
          conflicts++;
          continue;
        }
        const found = await client.get(path, limits);
        const isSame = data === null ? found.isNull === true : found.isNull !== true && found.data.equals(data);
        if (isNext(found.stat.version, version) && isSame) return found.stat;
        throw error;
      }
    }
    return undefined;
  };
  const sessionId = () => client.sessionId;
  const stat = await repeat(act, { ...UNTIL_DONE, operation: "setData", path, isIdempotent: true, limits, sessionId });
  return stat ?? client.set(path, data, limits);
}

/** Versions wrap at 32 bits. Rookery and newer ZooKeeper servers skip −1, and older ones do not. */
function isNext(version: number, before: number): boolean {
  return version === ((before + 1) | 0) || (before === -2 && version === 0);
}
