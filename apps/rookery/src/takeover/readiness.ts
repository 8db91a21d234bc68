/** What this host can check before a switch: whether a member would start, and how many clients it could hold. */

import { toOptions } from "@rookery/config";
import { isAllowList } from "@rookery/credentials/internal";
import { type AdminApi, STATE_TABLES, startServer } from "@rookery/server";
import { budgetOf, DEFAULT_OPTIONS, DescriptorBudget, SILENT } from "@rookery/server/internal";
import { openMemoryEngine } from "@rookery/storage";
import { memoryOfProcess } from "@rookery/storage/internal";
import type { ConnectionFacts, MemberLimits, TestClient } from "@rookery/takeover";
import { TakeoverError } from "@rookery/takeover";
import type { ReadSettings } from "../read-settings.ts";
import { loadProviders } from "../serve/providers.ts";

/** File descriptors that a server needs for itself. */
const OWN_FILES = 128;

/**
 * Starts an empty server in memory with the settings for clients, on free ports, lets the client write through it, and
 * stops it.
 */
export async function tryStart({ values, logins }: ReadSettings, client?: TestClient): Promise<void> {
  const host = client?.host ?? "127.0.0.1";
  const { server: options } = toOptions(values);
  const authenticationProviders = await loadProviders(logins.providers);
  // A client only sees its connection close. The server knows why.
  let rejection: string | undefined;
  const note = ({ reason }: { readonly reason?: unknown }) => {
    if (typeof reason === "string") rejection ??= reason;
  };
  const server = await startServer(
    openMemoryEngine({ tables: STATE_TABLES }),
    {
      ...options,
      sasl: logins.sasl,
      authenticationProviders,
      clientPort: 0,
      clientPortAddress: host,
      secureClientPort: options.secureClientPort === undefined ? undefined : 0,
      secureClientPortAddress: host,
    },
    { ...SILENT, warn: note },
  );
  try {
    await client?.write(((client.isSecure && server.secureAddress) || server.address).port);
  } catch (error) {
    if (rejection === undefined) throw error;
    throw new TakeoverError("REFUSED", `it rejects the client of takeover.clientConfig: ${rejection}`, {
      cause: error,
    });
  } finally {
    await server.stop();
  }
}

/** The clients that ZooKeeper admits with these settings, and Rookery does not. */
export function admissionNotes({ logins }: Pick<ReadSettings, "logins">): readonly string[] {
  if (logins.sasl?.kerberos === undefined || !isAllowList(logins.sasl.naming?.authToLocal ?? "")) return [];
  return [
    "security.auth_to_local has no DEFAULT, so Rookery rejects the principals that no rule matches. ZooKeeper admits them. To admit every principal, append the rule DEFAULT",
  ];
}

export function memberLimitsOf({ values }: ReadSettings): MemberLimits {
  const { server: given } = toOptions(values);
  const { maxConnections, frameBytesMax } = { ...DEFAULT_OPTIONS, ...given };
  const { watchBytesMax, longReplyBytesMax } = budgetOf(memoryOfProcess(), given).options;
  const files = new DescriptorBudget().limit;
  return {
    connectionsMax: files > 0 ? files - OWN_FILES : undefined,
    maxCnxns: maxConnections,
    watchBytesMax,
    longReplyBytesMax,
    frameBytesMax,
  };
}

export function connectionFactsOf(admin: AdminApi, { values, ensemble }: ReadSettings): ConnectionFacts {
  const { maxClientConnections, maxConnections } = { ...DEFAULT_OPTIONS, ...toOptions(values).server };
  const { connections, mode } = admin.server();
  const byAddress = new Map<string, number>();
  let busiest = 0;
  for (const { address } of admin.connections()) {
    const count = (byAddress.get(address) ?? 0) + 1;
    byAddress.set(address, count);
    busiest = Math.max(busiest, count);
  }
  const shareOf = (count: number, limit: number) => (limit > 0 ? count / limit : 0);
  const files = Number([...admin.metrics()].find(({ name }) => name === "max_file_descriptor_count")?.value);
  const takesClients = mode !== "leader" || ensemble?.leaderServes !== false;
  return {
    connectionsMax: takesClients ? (files > 0 ? files - OWN_FILES : undefined) : 0,
    limitShare: Math.max(shareOf(busiest, maxClientConnections), shareOf(connections, maxConnections)),
  };
}
