/** Connect strings: `host:port,host:port/chroot`. Source: ZooKeeper Programmer's Guide, "ZooKeeper Sessions". */
import { pathProblem } from "@rookery/protocol/internal";
import { badArgument } from "../errors.ts";

export interface Host {
  /** A name or an address; IPv6 without brackets. */
  readonly host: string;
  /** 0 if `host` is a service name, whose servers and ports come from DNS SRV records. */
  readonly port: number;
  /** Servers with a lower number are tried first. Default 0. */
  readonly priority?: number | undefined;
  /** The share of clients among servers of one priority. Only the target of an SRV record has it. */
  readonly weight?: number | undefined;
}

export interface ConnectTarget {
  readonly hosts: readonly Host[];
  /** Absolute, or empty if there is no chroot. */
  readonly chroot: string;
}

const DEFAULT_PORT = 2181;
/** The prefix of a connect string whose names are SRV service names, as in ZooKeeper. */
const SERVICES = /^\s*dns-srv:\/\//i;
/** Matches an SRV service name, which needs no prefix: `_client._tcp.zk.example.org`. */
const SERVICE = /^_[^.]+\._tcp\./i;
const HELP = 'such as "10.0.0.1:2181,[::1]:2181,zk.example.org" or "zk1:2181,zk2:2181/chroot"';
/**
 * Matches a server that is written after the chroot by mistake. A znode name may contain a comma, but text after a
 * comma that has a port, a dot or a path is taken for a server.
 */
const SERVER_IN_PATH =
  /,\s*(?:\[[^\]]*\]|[^\s,:[\]/]+:\d+\s*(?:[,/]|$)|[^\s,:[\]/]+\/|[^\s,:[\]/]+\.[^\s,:[\]/]+\s*(?:,|$))/;

/** @throws CoordinationError `BAD_ARGUMENTS`, which says what is wrong with which part. */
export function parseConnectString(text: string): ConnectTarget {
  if (typeof text !== "string" || text.trim() === "")
    throw badArgument(
      `The connect string is ${text === "" ? "empty" : typeof text === "string" ? JSON.stringify(text) : String(text)}: give servers, ${HELP}.`,
    );
  if (SERVICES.test(text)) {
    const names = text.replace(SERVICES, "");
    if (/^[^/]*:/.test(names))
      throw badArgument(
        `The connect string ${JSON.stringify(text)} has a port, but SRV records provide the port: remove it.`,
      );
    const { hosts, chroot } = parseConnectString(names);
    return { hosts: hosts.map(({ host }) => ({ host, port: 0 })), chroot };
  }
  const scheme = /^\s*([a-z][a-z0-9+.-]*:\/\/)/i.exec(text)?.[1];
  if (scheme !== undefined)
    throw badArgument(
      `The connect string ${JSON.stringify(text)} begins with ${scheme}, which belongs to URLs: leave it out, and write ${HELP}.`,
    );
  const whole = text.trim();
  const slash = whole.indexOf("/");
  const list = slash < 0 ? whole : whole.slice(0, slash);
  const path = slash < 0 ? "" : whole.slice(slash);
  if (SERVER_IN_PATH.test(path))
    throw badArgument(
      `The connect string ${JSON.stringify(text)} has a server after a path. The chroot goes after the last server: write ${HELP}.`,
    );
  const problem = path === "" || path === "/" ? undefined : pathProblem(path);
  if (problem !== undefined) throw badArgument(`The chroot of the connect string ${JSON.stringify(text)}: ${problem}`);
  const parts = list.split(",").map((part) => part.trim());
  // ZooKeeper's own client accepts a comma at the end, and many programs write such lists.
  if (parts.length > 1 && parts.at(-1) === "") parts.pop();
  const hosts = parts.map((part) => parseHost(part, text));
  return { hosts, chroot: path === "/" ? "" : path };
}

/** Whether the DNS must be asked for the servers. */
export function isService({ port }: Host): boolean {
  return port === 0;
}

export function formatHost({ host, port }: Host): string {
  return host.includes(":") ? `[${host}]:${port}` : `${host}:${port}`;
}

function parseHost(part: string, whole: string): Host {
  const match =
    /^\[(?<six>[0-9a-fA-F:.]+(?:%[\w.-]+)?)\](?::(?<port>\d+))?$/.exec(part) ??
    /^(?<name>[^\s:[\]/]+)(?::(?<port>\d+))?$/.exec(part);
  const { six, name, port } = match?.groups ?? {};
  const host = six ?? name;
  if (host === undefined)
    throw badArgument(
      `${JSON.stringify(part)} in the connect string ${JSON.stringify(whole)} is not a server: write ${HELP}.`,
    );
  if (port === undefined && SERVICE.test(host)) return { host, port: 0 };
  const number = port === undefined ? DEFAULT_PORT : Number(port);
  if (number < 1 || number > 65_535)
    throw badArgument(`The port of ${JSON.stringify(part)} in the connect string must be 1 to 65535.`);
  return { host, port: number };
}
