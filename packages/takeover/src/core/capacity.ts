/**
 * Compares ZooKeeper's live load with the limits that Rookery will have on this host. The check assumes that one server
 * is down, and that the others have its clients.
 */
import { sizeText } from "@rookery/protocol/internal/size-text";
import type { Finding } from "../control-messages.ts";
import type { MemberLimits } from "../host.ts";
import { count } from "./commands.ts";

/** What ZooKeeper's servers report. A server that does not answer is left out of the lists. */
export interface LiveLoad {
  readonly servers: number;
  /** The number of connections of each server. */
  readonly connections: readonly number[];
  readonly watches: readonly number[];
  /** What a typical watch counts against `watchBytesMax`. */
  readonly bytesPerWatch: number;
  /** The largest reply that any server has sent, in bytes. */
  readonly replyBytes: number;
}

/** The largest of the tree's znodes, by its data and by the list of its children. */
export interface Largest {
  readonly data: { readonly path: string; readonly bytes: number };
  readonly list: { readonly path: string; readonly bytes: number };
}

/** @param largest - Undefined if the tree was not read. */
export function compareLoad(load: LiveLoad, largest: Largest | undefined, limits: MemberLimits): readonly Finding[] {
  const when = load.servers > 1 ? "with one server down, " : "";
  const connections = shareOf(load.connections, load.servers) ?? 0;
  const watches = shareOf(load.watches, load.servers);
  const found: Finding[] = [];
  const add = (level: Finding["level"], text: string) => found.push({ level, text });

  const clients = `${when}a server gets up to ${count(connections, "connection")}`;
  const { connectionsMax = Number.POSITIVE_INFINITY, maxCnxns } = limits;
  if (connections > connectionsMax)
    add(
      "stop",
      `${clients}, and the limit of open files allows ${connectionsMax}. Raise it: ulimit -n, or LimitNOFILE`,
    );
  // ZooKeeper has the same limit, so this does not block a takeover.
  if (maxCnxns > 0 && connections > maxCnxns) add("note", `${clients}, and maxCnxns is ${maxCnxns}. Raise it`);

  const watchBytes = (watches ?? 0) * load.bytesPerWatch;
  if (watches === undefined)
    add("note", "ZooKeeper's watches are not compared with Rookery's limit. Add mntr to 4lw.commands.whitelist");
  else if (watchBytes > limits.watchBytesMax)
    add(
      "stop",
      `${when}a server gets up to ${watchesText(watches)}, about ${sizeText(watchBytes)}, and watchBytesMax is ${sizeText(limits.watchBytesMax)}. ` +
        "Give Rookery more memory, or raise the setting",
    );

  if (largest !== undefined && largest.data.bytes > limits.frameBytesMax)
    add(
      "stop",
      `${largest.data.path} has ${count(largest.data.bytes, "byte")}, and Rookery's jute.maxbuffer is ${limits.frameBytesMax}. Raise it`,
    );

  const replyBytes = Math.max(load.replyBytes, largest?.list.bytes ?? 0);
  const reply =
    replyBytes === largest?.list.bytes
      ? `the list of the children of ${largest.list.path}`
      : "ZooKeeper's largest reply";
  if (replyBytes > limits.longReplyBytesMax)
    add(
      "note",
      `${reply} has ${sizeText(replyBytes)}, and longReplyBytesMax is ${sizeText(limits.longReplyBytesMax)}. ` +
        "Other large reads wait while it is sent. Give Rookery more memory, or raise the setting",
    );

  if (found.some(({ level }) => level === "stop")) return found;
  const held = watches === undefined ? "" : ` and ${watchesText(watches)}`;
  const sizes = largest === undefined ? "" : ", and the largest znode";
  return [
    { level: "ok", text: `${when}Rookery's limits allow ${count(connections, "connection")}${held}${sizes}` },
    ...found,
  ];
}

/** What each remaining server carries. The clients of the failed one spread evenly, and a busy server keeps its own. */
function shareOf(each: readonly number[], servers: number): number | undefined {
  if (each.length === 0) return undefined;
  const busiest = Math.max(...each);
  if (servers === 1) return busiest;
  const others = each.toSorted((a, b) => b - a)[1] ?? busiest;
  return Math.ceil(busiest + others / (servers - 1));
}

function watchesText(watches: number): string {
  return `${watches.toLocaleString("en")} ${watches === 1 ? "watch" : "watches"}`;
}
