/** The addresses of a connect string. */
import type { Address } from "@rookery/protocol/internal";

const DEFAULT_PORT = 2181;

/** The servers of a connect string, without its chroot. */
export function addressesOf(servers: string): readonly Address[] {
  return servers
    .replace(/\/.*$/s, "")
    .split(",")
    .map((text) => text.trim())
    .filter((text) => text !== "")
    .map((text) => {
      const { six, name, port } = /^(?:\[(?<six>[^\]]+)\]|(?<name>[^:]+))(?::(?<port>\d+))?$/.exec(text)?.groups ?? {};
      return { host: six ?? name ?? text, port: port === undefined ? DEFAULT_PORT : Number(port) };
    });
}

export function addressText({ host, port }: Address): string {
  return host.includes(":") ? `[${host}]:${port}` : `${host}:${port}`;
}
