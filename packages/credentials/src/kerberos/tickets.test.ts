import { createSocket } from "node:dgram";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { afterAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { SaslError } from "../logins/exchange.ts";
import { REAL_FILES } from "../logins/files.ts";
import { Fields, makeDer, makeInteger, readDer } from "./fields.ts";
import { NO_LAYER, unwrap, wrap } from "./gss-tokens.ts";
import { GssapiServer, ReplayCache } from "./gssapi.ts";
import { GssapiCaller } from "./gssapi-caller.ts";
import { requestTgt, tgsPrincipalOf } from "./kdc-exchanges.ts";
import { KdcNetwork } from "./kdc-network.ts";
import { TYPES } from "./kerberos-crypto.ts";
import { makeEncryptedData, makeFields, makeName, makeRealm, makeTime, USAGE } from "./kerberos-values.ts";
import { Keytab } from "./keytab.ts";
import { readKrb5Conf } from "./krb5-conf.ts";
import { rc4 } from "./rc4.ts";
import { clientWith, keytabOf, newKey } from "./test-kdc.ts";
import { fromKdc, Tickets } from "./tickets.ts";

const directory = mkdtempSync(join(tmpdir(), "rookery-tickets-"));
afterAll(() => rmSync(directory, { recursive: true }));
function file(name: string, content: string | Buffer): string {
  writeFileSync(join(directory, name), content);
  return join(directory, name);
}

const principal = "zkquorum/h1@R.TEST";
const client = "learner/h2@R.TEST";
const NOW = Date.parse("2026-05-04T03:02:01.500Z");
const NOTHING = Buffer.alloc(0);
const errorOf = (code: number) => makeDer(0x7e, makeFields({ 6: makeInteger(code) }));

function newService(type = 18) {
  const key = newKey(type);
  const keytab = new Keytab(file(`${Math.random()}`, keytabOf([{ principal, version: 1, key }])), principal);
  const onWeak = vi.fn();
  const server = new GssapiServer({
    keytab,
    principal,
    replays: new ReplayCache(),
    nowMs: () => NOW,
    mutual: true,
    encryptionTypes: TYPES,
    onWeak,
  });
  return {
    key,
    keytab,
    server,
    onWeak,
    ticket: clientWith({ client, service: principal, key, version: 1, nowMs: NOW }).ticket,
  };
}

describe("a GSSAPI client with a ticket", () => {
  it.each(TYPES)("a client with a ticket of type %i authenticates, and only RC4 is reported as weak", (type) => {
    const { server, ticket, onWeak } = newService(type);
    const caller = new GssapiCaller(ticket, NOW);
    const offer = server.step(caller.answer(server.step(caller.answer(NOTHING)).token as Buffer)).token as Buffer;
    expect(caller.isComplete).toBe(false);
    expect(server.step(caller.answer(offer)).user).toBe(client);
    expect(caller.isComplete).toBe(true);
    expect(onWeak.mock.calls).toEqual(type === 23 ? [[client]] : []);
  });

  it("a client rejects its own reflected token, and the proof of an earlier authentication", () => {
    const { server, ticket } = newService();
    const first = new GssapiCaller(ticket, NOW);
    const token = first.answer(NOTHING);
    expect(() => first.answer(token)).toThrow("did not complete mutual");
    const second = new GssapiCaller(ticket, NOW + 1000);
    second.answer(NOTHING);
    expect(() => second.answer(server.step(token).token as Buffer)).toThrow("another authentication exchange");
    expect(() => second.answer(NOTHING)).toThrow("already ended");
  });

  it.each(TYPES)("a client with a ticket of type %i rejects a reflected, modified or truncated message", (type) => {
    const key = newKey(type);
    const token = wrap(key, "acceptor", 7, NO_LAYER);
    expect(unwrap(key, "acceptor", token)).toEqual(NO_LAYER);
    expect(() => unwrap(key, "initiator", token)).toThrow(SaslError);
    expect(() => unwrap(key, "acceptor", Buffer.from(token).fill(9, token.length - 5))).toThrow(SaslError);
    for (const at of token.keys()) expect(() => unwrap(key, "acceptor", token.subarray(0, at))).toThrow(SaslError);
  });

  it("RC4 matches the test vectors of RFC 6229", () => {
    expect(rc4(Buffer.of(1, 2, 3, 4, 5), Buffer.alloc(8)).toString("hex")).toBe("b2396305f03dc027");
  });
});

describe("the answer of a KDC", () => {
  const { key, keytab, ticket } = newService();
  const answered = (change: Record<number, Buffer>, by = key) => {
    const ask = async (_: string, message: Buffer) => {
      const part = makeFields({
        0: makeFields({ 0: makeInteger(18), 1: makeDer(4, ticket.session.key) }),
        2: new Fields(new Fields(readDer(readDer(message).body)).get(4)).get(7).raw,
        7: makeTime(NOW),
        9: makeRealm(principal),
        10: makeName(tgsPrincipalOf(principal)),
        ...change,
      });
      return makeDer(
        0x6b,
        makeFields({ 5: ticket.bytes, 6: makeEncryptedData(by, USAGE.firstReply, makeDer(0x79, part)) }),
      );
    };
    return requestTgt(keytab, { conf: new Map(), ask, nowMs: () => NOW });
  };

  it("a KDC's reply is accepted only with the keytab's key, for this request and this service", async () => {
    expect((await answered({})).session).toEqual(ticket.session);
    await expect(answered({}, newKey(18))).rejects.toThrow("a different key");
    await expect(answered({ 2: makeInteger(-1) })).rejects.toThrow("does not match the request");
    await expect(answered({ 10: makeName(client) })).rejects.toThrow(`issued a ticket for ${client}`);
  });

  it("a KDC's error is explained", async () => {
    await expect(
      requestTgt(keytab, { conf: new Map(), ask: async () => errorOf(37), nowMs: () => NOW }),
    ).rejects.toThrow("clock skew");
  });

  it("a KDC is asked over UDP if TCP fails, and UDP is then tried first", async () => {
    const onCall = vi.fn((socket) =>
      socket
        .on("error", () => {})
        .resume()
        .write("HTTP/1.1 400"),
    );
    const tcp = createServer(onCall).listen(0, "127.0.0.1");
    await once(tcp, "listening");
    const { port } = tcp.address() as AddressInfo;
    const udp = createSocket("udp4", (_, from) => udp.send(errorOf(6), from.port, from.address));
    onTestFinished(() => void [tcp.close(), udp.close()]);
    const network = new KdcNetwork();
    const ask = () => network.ask(new Map([["realms R.TEST kdc", [`127.0.0.1:${port}`]]]), "R.TEST", Buffer.of(1));
    await expect(ask()).rejects.toMatchObject({
      code: "KDC_UNREACHABLE",
      message: expect.stringMatching(/over TCP: the reply is too long.*over UDP/),
    });
    await once(udp.bind(port, "127.0.0.1"), "listening");
    expect([await ask(), await ask()]).toEqual([errorOf(6), errorOf(6)]);
    expect(onCall).toHaveBeenCalledTimes(2);
  });
});

describe("tickets", () => {
  const { ticket, keytab } = newService();

  it("tickets are fetched once, stay in use during a KDC outage, and are requested at a limited rate", async () => {
    let nowMs = NOW;
    const fetch = vi.fn().mockResolvedValueOnce(ticket).mockRejectedValue(new Error("down"));
    const tickets = new Tickets(fetch, () => nowMs);
    expect(await Promise.all([tickets.ticketFor("a"), tickets.ticketFor("a")])).toEqual([ticket, ticket]);
    nowMs = ticket.endsMs - 1;
    expect(await tickets.ticketFor("a")).toBe(ticket);
    nowMs++;
    for (const _ of [1, 2]) await expect(tickets.ticketFor("a")).rejects.toThrow("down");
    expect(fetch).toHaveBeenCalledTimes(2);
  });

  it("a ticket is fetched again after authentication has failed", async () => {
    let nowMs = NOW;
    const newer = { ...ticket };
    const tickets = new Tickets(vi.fn().mockResolvedValueOnce(ticket).mockResolvedValue(newer), () => nowMs);
    await tickets.ticketFor("a");
    nowMs += 6000;
    tickets.reportFailure("a");
    await expect.poll(() => tickets.ticketFor("a")).toBe(newer);
  });

  it.each([
    [{ keytab }, "no KDC of R.TEST is configured"],
    [{ ticketCache: "KCM:0" }, "is not a file"],
    [{ ticketCache: join(directory, "none") }, "run kinit"],
    [{ ticketCache: file("half", Buffer.from("0504000000000001ffffffff00000000", "hex")) }, "truncated"],
  ])("a ticket that cannot be fetched is reported with the reason (%#)", async (source, reason) => {
    const krb5Conf = file("quiet.conf", "[libdefaults]\ndns_lookup_kdc = false");
    await expect(fromKdc({ ...source, krb5Conf }, () => NOW)("a/b")).rejects.toThrow(reason);
  });
});

describe("krb5.conf", () => {
  it("krb5.conf is read with included directories, comments, a BOM and CRLF", () => {
    mkdirSync(join(directory, "d"));
    for (const name of ["a.conf", "a.conf~"]) file(`d/${name}`, "[realms]\nR = {\nkdc = one\n}");
    const lines = [
      `\uFEFFincludedir ${directory}/d`,
      "[realms]",
      " R =",
      " {",
      "#kdc = old",
      "inner = {",
      "kdc = no",
      "}",
      "kdc=two:750 # new",
      "}",
    ];
    const conf = readKrb5Conf(`${directory}/absent${delimiter}${file("main.conf", lines.join("\r\n"))}`, REAL_FILES);
    expect(conf.get("realms R kdc")).toEqual(["one", "two:750"]);
  });

  it("a krb5.conf that includes itself is refused", () => {
    expect(() => readKrb5Conf(file("loop", `include ${directory}/loop`), REAL_FILES)).toThrow("includes itself");
  });
});
