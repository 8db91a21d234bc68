/** Finds the KDCs of a realm, and carries one message there and back. Source: RFC 4120, section 7.2. */
import { createSocket } from "node:dgram";
import { lookup, Resolver } from "node:dns/promises";
import { once } from "node:events";
import { connect } from "node:net";
import { KdcUnreachableError, SaslError } from "../logins/exchange.ts";
import { errorCodeOf } from "./kdc-exchanges.ts";
import { isOff, type Krb5Conf } from "./krb5-conf.ts";

const ANSWER_MS_MAX = 3000;
const ANSWER_BYTES_MAX = 1 << 17;
const KDCS_MAX = 8;
/** The KDC error codes that mean: try another KDC or transport. */
const UNAVAILABLE = 29;
const TOO_LONG = 52;

interface Kdc {
  readonly host: string;
  readonly port: number;
}

export class KdcNetwork {
  /** The KDC and transport that worked last are tried first, so a KDC that is down causes only one timeout. */
  private worked = "";

  /** Tries all KDCs over TCP, and then over UDP. */
  async ask(conf: Krb5Conf, realm: string, message: Buffer): Promise<Buffer> {
    const kdcs = (await kdcsOf(conf, realm)).slice(0, KDCS_MAX);
    if (kdcs.length === 0)
      throw new SaslError(`no KDC of ${realm} is configured: add one to krb5.conf, as kdc = HOST:88`);
    const ways = Object.entries({ TCP: overTcp, UDP: overUdp })
      .flatMap(([kind, send]) => kdcs.map((kdc) => ({ kdc, send, name: `${kdc.host}:${kdc.port} over ${kind}` })))
      .sort((a, b) => Number(b.name === this.worked) - Number(a.name === this.worked));
    const failures: string[] = [];
    for (const { kdc, send, name } of ways) {
      const signal = AbortSignal.timeout(ANSWER_MS_MAX);
      try {
        const answer = await send(kdc, message, signal);
        const code = errorCodeOf(answer);
        if (code === UNAVAILABLE) throw new Error("it is not available");
        if (code === TOO_LONG) throw new Error("the reply is too large for UDP");
        this.worked = name;
        return answer;
      } catch (error) {
        const { code, message: reason } = error as NodeJS.ErrnoException;
        failures.push(`${name}: ${signal.aborted ? "silent" : (code ?? reason)}`);
      }
    }
    throw new KdcUnreachableError(`no KDC of ${realm} answers (${failures.join("; ")})`);
  }
}

async function kdcsOf(conf: Krb5Conf, realm: string): Promise<readonly Kdc[]> {
  const named = conf.get(`realms ${realm} kdc`)?.flatMap((line) => line.split(/[\s,]+/));
  if (named !== undefined) {
    return named.flatMap((one) => {
      const [, inBrackets, host = inBrackets, port = 88] =
        /^(?:tcp\/|udp\/)?(?:\[(.+)\]|([^:/]+))(?::(\d+))?$/.exec(one) ?? [];
      return host === undefined ? [] : [{ host, port: Number(port) }];
    });
  }
  if (isOff(conf, "dns_lookup_kdc") ?? isOff(conf, "dns_fallback")) return [];
  const resolver = new Resolver({ timeout: ANSWER_MS_MAX, tries: 1 });
  const find = (kind: string) => resolver.resolveSrv(`_kerberos._${kind}.${realm}.`);
  const records = await find("tcp")
    .catch(() => find("udp"))
    .catch(({ code }) => {
      if (code === "ENOTFOUND" || code === "ENODATA") return [];
      throw new KdcUnreachableError(`krb5.conf names no KDC of ${realm}, and DNS does not answer (${code})`);
    });
  return records
    .filter(({ name }) => name !== "")
    .sort((a, b) => a.priority - b.priority)
    .map(({ name, port }) => ({ host: name, port }));
}

/** The sockets are unreferenced, so that they do not keep a process alive after its server has stopped. */
async function overTcp(kdc: Kdc, message: Buffer, signal: AbortSignal): Promise<Buffer> {
  const socket = connect({ ...kdc, signal }).unref();
  const length = Buffer.alloc(4);
  length.writeUInt32BE(message.length);
  socket.write(Buffer.concat([length, message]));
  let held = Buffer.alloc(0);
  for await (const chunk of socket) {
    held = Buffer.concat([held, chunk]);
    if (held.length < 4) continue;
    const end = 4 + held.readUInt32BE();
    if (end > ANSWER_BYTES_MAX) throw new Error("the reply is too long");
    if (held.length >= end) return held.subarray(4, end);
  }
  throw new Error("it closed the connection");
}

async function overUdp({ host, port }: Kdc, message: Buffer, signal: AbortSignal): Promise<Buffer> {
  const { address, family } = await lookup(host);
  const socket = createSocket(family === 6 ? "udp6" : "udp4").unref();
  try {
    socket.on("error", () => {}).connect(port, address);
    await once(socket, "connect", { signal });
    socket.send(message);
    return (await once(socket, "message", { signal }))[0];
  } finally {
    socket.close();
  }
}
