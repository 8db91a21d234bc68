/**
 * The four-letter word `cons`, and the lines about connections in other words. Source: ZooKeeper 3.9,
 * ServerCnxn.dumpConnectionInfo; specification §10.4.
 */
import { kinOf, OPERATION_CODES } from "@rookery/protocol/internal";
import { hex64 } from "../java-text.ts";
import type { Client } from "../member/clients/client.ts";
import type { Member } from "../member/member.ts";
import type { Transport } from "../runtime-interfaces.ts";
import type { Report } from "./report.ts";

export function cons({ member }: Report, asker: Client): string {
  let text = "";
  for (const client of member.connections.clients)
    text += ` ${brief(client, asker)}${sessionFields(member, client)})\n`;
  return `${text}\n`;
}

/** One line per connection, as `stat` has them. */
export function clientLines({ member }: Report, asker: Client): string {
  let text = "";
  for (const client of member.connections.clients) text += ` ${brief(client, asker)})\n`;
  return text;
}

/** A socket address as Java prints it, except for zeros in IPv6: Java does not shorten them. */
export function addressOf({ address, port }: Transport): string {
  return address.includes(":") ? `/[${address}]:${port}` : `/${address}:${port}`;
}

/** The fields that every connection has. The closing parenthesis is left to the caller, which may add more. */
function brief(client: Client, asker: Client): string {
  const { transport, waiting, stats } = client;
  // The interest ops, as ZooKeeper reports them: 1 if the client's requests are being read, plus 4 if there are bytes
  // to send.
  const interest = client === asker ? 0 : (client.inbox.isStalled ? 0 : 1) + (transport.pendingBytes() > 0 ? 4 : 0);
  return `${addressOf(transport)}[${interest}](queued=${waiting.length},recved=${stats.received},sent=${stats.sent}`;
}

/** The id under which reports show a connection's session, or 0 without one. */
export function publishedIdOf({ sessions }: Member, { session }: Client): bigint {
  return session === undefined ? 0n : sessions.passwords.publishedId(session);
}

/** The same id as the four-letter words print it. */
export function publishedTextOf({ sessions }: Member, { session }: Client): string {
  return session === undefined ? "0x0" : `0x${sessions.passwords.publishedHex(session)}`;
}

function sessionFields(member: Member, client: Client): string {
  const { session } = client;
  if (session === undefined || client.state !== "open") return "";
  const { stats } = client;
  const lastXid = stats.lastXid < 0 ? "" : `,lcxid=0x${hex64(0, stats.lastXid)}`;
  return (
    `,sid=${publishedTextOf(member, client)},lop=${letters(stats.lastOpcode)},est=${client.openedMs}` +
    `,to=${session.timeoutMs}${lastXid},lzxid=0x${hex64(stats.lastZxidHigh, stats.lastZxidLow)}` +
    `,lresp=${Math.floor(stats.lastResponseMs)},llat=${Math.floor(stats.lastLatencyMs)}` +
    `,minlat=${Math.floor(stats.minLatencyMs)},avglat=${Math.floor(stats.averageLatencyMs)}` +
    `,maxlat=${Math.floor(stats.maxLatencyMs)}`
  );
}

/** An operation as four letters, such as `GETD`. */
export function letters(opcode: number): string {
  return LETTERS.get(kinOf(opcode)) ?? "NA";
}

const LETTERS: ReadonlyMap<number, string> = new Map(
  OPERATION_CODES.map(([{ letters = "NA" }, opcode]) => [opcode, letters]),
);
