/**
 * The text of `/zookeeper/config`. Each ZooKeeper server writes it for itself, and only a reconfiguration is a
 * transaction. A leader sends the newest text that it has seen to each learner that joins.
 */
import type { EnsembleMember } from "@rookery/server";
import { membership } from "@rookery/server/internal";
import { isEveryAddress } from "../settings.ts";

export const CONFIG = "/zookeeper/config";

/** A learner's position when it has joined. */
export interface Joined {
  readonly epoch: number;
  /** The zxid of its last transaction. */
  readonly zxid: bigint;
  /** `reconfigEnabled`. */
  readonly isDynamic: boolean;
}

/** The text that clients must read: `held`, unless the leader has `reported` a change that no transaction carries. */
export function effectiveText(held: string, reported: string, { epoch, zxid, isDynamic }: Joined): string {
  const start = BigInt(epoch) << 32n;
  // Older leaders give a static configuration the zxid of their start, and show that to learners alone.
  const text = !isDynamic && versionIn(reported) === start ? reported.replace(/^version=.*/m, "version=0") : reported;
  const version = versionIn(text);
  const isProposed = version > zxid && version > start;
  if (isProposed || version < versionIn(held)) return held;
  return version === versionIn(held) && haveSameLines(held, text) ? held : text;
}

export function versionIn(text: string): bigint {
  return BigInt(`0x${/^version=([0-9a-f]{1,16})$/m.exec(text)?.[1] ?? 0}`);
}

/** N of each `server.N` line. */
export function idsIn(text: string): readonly number[] {
  return [...linesIn(text).keys()].filter((key) => key.startsWith("server.")).map((key) => Number(key.slice(7)));
}

/** The servers whose lines can be read. */
export function serversIn(text: string): readonly EnsembleMember[] {
  const lines = [...linesIn(text)].map(([key, value]) => ({ key, value, place: CONFIG }));
  const server = lines.filter(({ key }) => key.startsWith("server."));
  return membership({ server, weight: [], group: [] }).members.map(({ member }) => member);
}

/** Compares two texts. A server may have 0.0.0.0 in its own line, which does not count as a difference. */
function haveSameLines(one: string, other: string): boolean {
  const ours = linesIn(one);
  const theirs = linesIn(other);
  const isOwn = (value: string) => isEveryAddress(value.split(":", 1)[0] ?? "") || /^\[[0:]+\]/.test(value);
  const matches = ([key, value]: readonly [string, string]) => {
    const their = theirs.get(key);
    return their !== undefined && (their === value || isOwn(their) || isOwn(value));
  };
  return ours.size === theirs.size && [...ours].every(matches);
}

function linesIn(text: string): ReadonlyMap<string, string> {
  return new Map([...text.matchAll(/^(\w+\.\d+)=(.*)$/gm)].map(([, key = "", value = ""]) => [key, value]));
}
