/** The statistics that a server gives about itself, by `mntr` or, if that is not allowed, by `srvr`. */
import { type Address, type AskOptions, ask } from "@rookery/protocol/internal";

export interface ServerStats {
  readonly mode: string;
  readonly version: string;
  /** How many requests came since the start. */
  readonly received: number;
  readonly connections: number;
  readonly outstanding: number;
  readonly znodes: number;
  readonly latencyMs: { readonly avg: number; readonly max: number };
  /** Undefined if only `srvr` is allowed. */
  readonly watches: number | undefined;
  readonly dataBytes: number | undefined;
}

export async function statsOf(address: Address, options: AskOptions): Promise<ServerStats> {
  const mntr = await ask(address, "mntr", options);
  if (mntr.startsWith("zk_")) return ofMntr(mntr);
  const srvr = await ask(address, "srvr", options);
  const stats = ofSrvr(srvr);
  if (stats === undefined) throw new Error(srvr.trim().split("\n")[0]);
  return stats;
}

function ofMntr(text: string): ServerStats {
  const values = new Map(text.split("\n").map((line) => line.split("\t", 2) as [string, string]));
  const number = (key: string) => Number(values.get(`zk_${key}`) ?? 0);
  return {
    mode: values.get("zk_server_state") ?? "",
    version: values.get("zk_version") ?? "",
    received: number("packets_received"),
    connections: number("num_alive_connections"),
    outstanding: number("outstanding_requests"),
    znodes: number("znode_count"),
    latencyMs: { avg: number("avg_latency"), max: number("max_latency") },
    watches: number("watch_count"),
    dataBytes: number("approximate_data_size"),
  };
}

export function ofSrvr(text: string): ServerStats | undefined {
  const value = (name: string) => new RegExp(`^${name}: (.*)$`, "m").exec(text)?.[1]?.trim();
  const mode = value("Mode");
  if (mode === undefined) return undefined;
  const [, avg = 0, max = 0] = (value("Latency min/avg/max") ?? "").split("/").map(Number);
  return {
    mode,
    version: value("Zookeeper version") ?? "",
    received: Number(value("Received") ?? 0),
    connections: Number(value("Connections") ?? 0),
    outstanding: Number(value("Outstanding") ?? 0),
    znodes: Number(value("Node count") ?? 0),
    latencyMs: { avg, max },
    watches: undefined,
    dataBytes: undefined,
  };
}
