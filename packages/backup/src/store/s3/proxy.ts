/** Chooses the proxy for a URL from `HTTPS_PROXY`, `HTTP_PROXY` and `NO_PROXY`. Lower-case names win, as in curl. */
import { BlockList, isIP } from "node:net";
import { BackupError } from "@rookery/zookeeper-files";

type Environment = Readonly<Record<string, string | undefined>>;

/** To a proxy, these names would mean its own machine. */
const LOCAL_HOSTS: readonly string[] = ["localhost", "127.0.0.1", "::1"];

/**
 * @returns Undefined for a direct connection.
 * @throws {@link BackupError} if the proxy's URL is invalid. The message omits it, as it may have a password.
 */
export function proxyFor(url: URL, env: Environment): URL | undefined {
  const name = url.protocol === "https:" ? "HTTPS_PROXY" : "HTTP_PROXY";
  const text = (env[name.toLowerCase()] || env[name])?.trim();
  const exempt = (env.no_proxy || env.NO_PROXY || "").toLowerCase().split(/[\s,]+/);
  if (!text || LOCAL_HOSTS.includes(hostOf(url)) || exempt.some((entry) => matches(entry, url))) return undefined;
  const address = text.includes("://") ? text : `http://${text}`;
  if (/^https?:/i.test(address) && URL.canParse(address)) return new URL(address);
  throw new BackupError("REFUSED", `${name} must be an HTTP or HTTPS proxy, such as http://proxy.example.com:3128.`);
}

/** The host name or IP address, without the brackets of IPv6. */
function hostOf({ hostname }: URL): string {
  return hostname.replace(/^\[(.*)\]$/, "$1");
}

function portOf({ port, protocol }: URL): number {
  return port === "" ? (protocol === "https:" ? 443 : 80) : Number(port);
}

/** An entry of `NO_PROXY` is `*`, a CIDR range, or an address or a domain with an optional port. */
function matches(entry: string, url: URL): boolean {
  if (entry === "*") return true;
  const host = hostOf(url);
  const [, network, bits] = /^(.+)\/(\d+)$/.exec(entry) ?? [];
  if (network !== undefined) return isInRange(host, network, Number(bits));
  const [, name = entry, port] = /^\[(.+)\](?::(\d+))?$/.exec(entry) ?? /^([^:]+):(\d+)$/.exec(entry) ?? [];
  if (port !== undefined && Number(port) !== portOf(url)) return false;
  const domain = name.replace(/^\*?\./, "");
  return domain !== "" && (host === domain || (isIP(host) === 0 && host.endsWith(`.${domain}`)));
}

function isInRange(host: string, network: string, bits: number): boolean {
  const version = isIP(host);
  if (version === 0 || isIP(network) !== version || bits > (version === 4 ? 32 : 128)) return false;
  const family = version === 4 ? "ipv4" : "ipv6";
  const range = new BlockList();
  range.addSubnet(network, bits, family);
  return range.check(host, family);
}
