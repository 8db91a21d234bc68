/** Reads the file in which `kinit` keeps tickets, in its versions 3 and 4. */
import { SaslError } from "../logins/exchange.ts";
import type { Ticket } from "./gssapi-caller.ts";

export function parseTicketCache(bytes: Buffer): readonly Ticket[] {
  let at = 0;
  const take = (length: number) => {
    at += length;
    if (at > bytes.length) throw new SaslError("the ticket cache is truncated");
    return bytes.subarray(at - length, at);
  };
  const number = (length = 4) => take(length).readUIntBE(0, length);
  const data = () => take(number());
  const principal = () => {
    // This skips the type of the name.
    take(4);
    const count = number();
    const realm = data();
    const parts: Buffer[] = [];
    while (parts.length < count) parts.push(data());
    return `${parts.join("/")}@${realm}`;
  };
  const skipList = () => {
    for (let left = number(); left > 0; left--) take(take(6).readUInt32BE(2));
  };

  const version = number(2);
  if (version !== 0x0503 && version !== 0x0504) throw new SaslError("the ticket cache is not of version 3 or 4");
  if (version === 0x0504) take(number(2));
  principal();
  const tickets: Ticket[] = [];
  while (at < bytes.length) {
    const client = principal();
    const service = principal();
    if (version === 0x0503) take(2);
    const session = { type: number(2), key: data() };
    // The end is the third of four times. Five bytes of flags, the addresses and the rights follow.
    const endsMs = take(21).readUInt32BE(8) * 1000;
    skipList();
    skipList();
    tickets.push({ client, service, session, endsMs, bytes: data() });
    // This skips a second ticket.
    data();
  }
  return tickets;
}
