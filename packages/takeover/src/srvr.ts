/** What a server says of itself to the word `srvr`, which every ZooKeeper and every Rookery answers. */
import type { Network } from "./host.ts";

export interface Srvr {
  readonly isRookery: boolean;
  readonly version: string;
  readonly mode: string;
  readonly zxid: bigint;
  readonly znodes: number;
  readonly connections: number;
}

/** Undefined unless a server answers there that takes writes. */
export async function srvrOf(network: Network, address: string): Promise<Srvr | undefined> {
  const text = await network.ask(address, "srvr").catch(() => "");
  const value = (name: string) => new RegExp(`^${name}: (.*)$`, "m").exec(text)?.[1]?.trim();
  const [mode, zxid, version = ""] = [value("Mode"), value("Zxid"), value("Zookeeper version")];
  if (mode === undefined || mode === "read-only" || !/^0x[0-9a-f]+$/.test(zxid ?? "")) return undefined;
  return {
    isRookery: version.includes("-rookery-"),
    version: /^[\d.]+/.exec(version)?.[0] ?? "",
    mode,
    zxid: BigInt(zxid as string),
    znodes: Number(value("Node count") ?? 0),
    // The question has one of its own.
    connections: Math.max(0, Number(value("Connections") ?? 0) - 1),
  };
}

/** Which kind of server serves at these addresses. Rookery wins: ZooKeeper can have no quorum beside it. */
export async function whoServes(
  network: Network,
  addresses: readonly string[],
): Promise<"Rookery" | "ZooKeeper" | undefined> {
  const all = (await Promise.all(addresses.map((address) => srvrOf(network, address)))).flatMap((one) => one ?? []);
  return all.length === 0 ? undefined : all.some(({ isRookery }) => isRookery) ? "Rookery" : "ZooKeeper";
}
