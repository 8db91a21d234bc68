/** The members of an ensemble, as the settings' messages name them. `@rookery/server` reads and judges the lines. */
import type { ServerOptions } from "@rookery/server";

export type EnsembleOptions = NonNullable<ServerOptions["ensemble"]>;
export type EnsembleMember = EnsembleOptions["members"][number];

/** The number in the key of a server's line. */
export function idOf({ sid, id = sid }: EnsembleMember): number {
  return id;
}

export const SERVER_LINE = "HOST:PORT:PORT[:participant|observer][;[CLIENTHOST:]CLIENTPORT]";

/** `host:port`, with the brackets that an IPv6 address needs. */
export function joined(host: string, port: number): string {
  return `${host.includes(":") ? `[${host}]` : host}:${port}`;
}

/** The line of this server. Undefined if it is standalone. */
export function ownOf(ensemble: EnsembleOptions | undefined): EnsembleMember | undefined {
  return ensemble?.members.find(({ sid }) => sid === ensemble.sid);
}
