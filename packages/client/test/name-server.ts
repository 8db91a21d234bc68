/** A name server on loopback, for A and SRV records. This process asks only it while a test runs. */
import { createSocket } from "node:dgram";
import dns from "node:dns";
import { once } from "node:events";
import { onTestFinished } from "vitest";

export type Srv = readonly [priority: number, weight: number, port: number, target: string];

export interface NameServer {
  readonly services: Map<string, readonly Srv[]>;
  /** The names that have the address 127.0.0.1. */
  readonly hosts: Set<string>;
  mode: "answers" | "fails" | "silent";
  /** The names of the SRV queries so far. */
  readonly asked: string[];
}

const A = 1;
const SRV = 33;
const SERVFAIL = 2;
const NXDOMAIN = 3;

export async function startNameServer(): Promise<NameServer> {
  const server: NameServer = { services: new Map(), hosts: new Set(), mode: "answers", asked: [] };
  const socket = createSocket("udp4").on("message", (query, from) => {
    if (server.mode !== "silent") socket.send(answer(server, query), from.port, from.address);
  });
  await once(socket.bind(0, "127.0.0.1"), "listening");
  const before = dns.getServers();
  dns.setServers([`127.0.0.1:${socket.address().port}`]);
  onTestFinished(() => {
    dns.setServers(before);
    socket.close();
  });
  return server;
}

/** Source: RFC 1035 §4.1. */
function answer({ services, hosts, mode, asked }: NameServer, query: Buffer): Buffer {
  const labels: string[] = [];
  let at = 12;
  for (; query.readUInt8(at) > 0; at += query.readUInt8(at) + 1)
    labels.push(query.toString("latin1", at + 1, at + 1 + query.readUInt8(at)));
  const name = labels.join(".").toLowerCase();
  const type = query.readUInt16BE(at + 1);
  if (type === SRV) asked.push(name);
  const addresses = type === A && hosts.has(name) ? [Buffer.of(127, 0, 0, 1)] : [];
  const records = mode === "fails" ? [] : type === SRV ? (services.get(name) ?? []).map(srvData) : addresses;
  const code = mode === "fails" ? SERVFAIL : services.has(name) || hosts.has(name) ? 0 : NXDOMAIN;
  return Buffer.concat([
    shorts(query.readUInt16BE(0), 0x8180 | code, 1, records.length, 0, 0),
    query.subarray(12, at + 5),
    ...records.flatMap((data) => [shorts(0xc00c, type, 1, 0, 0, data.length), data]),
  ]);
}

function srvData([priority, weight, port, target]: Srv): Buffer {
  const labels = target.split(".").filter((label) => label !== "");
  const name = labels.map((label) => `${String.fromCharCode(label.length)}${label}`).join("");
  return Buffer.concat([shorts(priority, weight, port), Buffer.from(`${name}\0`, "latin1")]);
}

function shorts(...values: readonly number[]): Buffer {
  return Buffer.from(values.flatMap((value) => [value >> 8, value & 0xff]));
}
