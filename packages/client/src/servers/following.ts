/**
 * Keeps a client's list of servers in sync with the ensemble's members, as Curator's EnsembleTracker does, or with its
 * SRV records.
 */

import { detached } from "../async-context.ts";
import type { Session } from "../session/session.ts";
import type { GetResult, WatchableOptions } from "../types.ts";
import { type Host, parseConnectString } from "./connect-string.ts";

/** Watches `/zookeeper/config`. If it cannot be read, the list stays as it is until the next connection. */
export function followConfiguration(
  session: Session,
  getConfig: (options: WatchableOptions) => Promise<GetResult>,
  isSecure: boolean,
): void {
  const { servers } = session;
  const take = ({ data }: GetResult) => {
    const before = servers.members;
    const after = parseMembers(data.toString(), isSecure);
    if (after.length === 0) return;
    servers.members = after;
    servers.prefersMembers = session.isConnectedToOneOf([...before, ...after]);
    // The client may know its server by another name than the configuration does, and cannot tell then whether it was
    // removed.
    if (session.isConnectedToOneOf(before)) session.serversChanged(before, after);
  };
  const read = () => {
    if (session.state === "connected") detached(() => getConfig({ watch: read })).then(take, () => {});
  };
  session.onConnection = read;
}

/**
 * Looks the servers up every `refreshMs` while the client is connected. Without a connection, each round of attempts
 * does so.
 */
export function followRecords(session: Session, refreshMs: number): void {
  let before: readonly Host[] | undefined;
  const refresh = async () => {
    const { hosts, errors } = await session.servers.find(session.timeoutMs);
    if (errors.length > 0) return;
    if (before !== undefined) session.serversChanged(before, hosts);
    before = hosts;
  };
  session.onConnection = () => {
    if (before === undefined) void refresh();
  };
  session.every(refreshMs, () => {
    if (session.state === "connected") void refresh();
  });
}

/**
 * The client addresses in lines such as `server.1=zk1:2888:3888:participant;0.0.0.0:2181;2281`. Members without one are
 * left out.
 * Source: ZooKeeper, "Dynamic Reconfiguration", "Specifying the client port".
 */
export function parseMembers(text: string, isSecure: boolean): Host[] {
  return text.split("\n").flatMap((line) => {
    const [, peerHost, plain, secure] = /^server\.\d+=(\[.*?\]|[^:]+):[^;]*;([^;]*)(?:;(.*))?$/.exec(line.trim()) ?? [];
    const [, host, port] = /^(?:(.+):)?(\d+)$/.exec((isSecure ? secure : plain) ?? "") ?? [];
    if (port === undefined) return [];
    const isWildcard = host === undefined || /^(0\.0\.0\.0|\[[0:]+\])$/.test(host);
    try {
      return parseConnectString(`${isWildcard ? peerHost : host}:${port}`).hosts;
    } catch {
      return [];
    }
  });
}
