import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { testDirectory } from "@rookery/testkit/vitest";
import { describe, expect, it } from "vitest";
import { clientWith, keytabOf, newKey } from "../../test/kerberos.ts";
import { cleanups, freePorts, member, station } from "../../test/stations.ts";
import { SILENT } from "../logger.ts";
import { SaslLogin } from "./login.ts";
import { frameOf, KIND } from "./login-wire.ts";
import { PeerLogin, type PeerSaslOptions } from "./peer-login.ts";

const users = new Map([["rookery", "peersecret"]]);
const learner = { user: "rookery", password: "peersecret" };
const ALL: PeerSaslOptions = { server: { users }, learner, demanded: true };

/** Two members with their own SASL options. The first calls the second. */
async function two(...options: readonly (PeerSaslOptions | undefined)[]) {
  const members = (await freePorts(2)).map((port, at) => member(at + 1, port));
  const stations = [];
  for (const [at, sasl] of options.entries()) {
    const login = sasl === undefined ? undefined : await PeerLogin.open(sasl, ["127.0.0.1"]);
    stations.push(station(at + 1, members, login === undefined ? {} : { authenticate: login.authenticate }));
  }
  for (const { mesh } of stations) await mesh.start();
  const [caller, called] = stations;
  if (caller === undefined || called === undefined) throw new Error("two are needed");
  return { caller, called, port: members[1]?.peerPort ?? 0 };
}

it("a keytab with only an RC4 key stops the start, unless RC4 is permitted", () => {
  const principal = "zookeeper/h@R.TEST";
  const keytab = join(testDirectory(), "keytab");
  writeFileSync(keytab, keytabOf([{ principal, version: 1, key: newKey(23) }]));
  const login = (policy: object) => () => new SaslLogin({ kerberos: { principal, keytab, ...policy } }, SILENT);
  expect(login({})).toThrow("allow_weak_crypto = true");
  expect(login({ encryptionTypes: [23] })).not.toThrow();
});

describe("members that authenticate", () => {
  it("members authenticate on every connection between them", async () => {
    const { caller, called } = await two(ALL, ALL);
    await Promise.all([caller.hears("up 2"), called.hears("up 1")]);
    called.mesh.send(1, { type: "readIndex", id: 7 });
    await caller.hears("2: readIndex7");
  });

  it.each([
    ["nobody logs in, and then some may", undefined, { server: { users }, demanded: false }],
    ["all may, and some do", { server: { users }, learner, demanded: false }, { server: { users }, demanded: false }],
    ["all do, and some demand it", { server: { users }, learner, demanded: false }, ALL],
  ])("peer authentication can be enabled step by step, while %s", async (_, first, second) => {
    const { caller, called } = await two(first, second);
    await Promise.all([caller.hears("up 2"), called.hears("up 1")]);
  });

  it("members refuse a server that does not authenticate, and both log why", async () => {
    const { caller, called } = await two(undefined, ALL);
    await caller.hears(/^refused 2: this server requires SASL authentication/);
    await expect
      .poll(() => called.logged.join())
      .toContain("it did not authenticate, which quorum.auth.serverRequireSasl");
    expect(caller.count("up 2")).toBe(0);
  });

  it("members refuse a wrong password, and both say why without it", async () => {
    const { caller, called } = await two({ ...ALL, learner: { user: "rookery", password: "hunter2" } }, ALL);
    await caller.hears(/^refused 2: the peer rejected this server's credentials: user "rookery" is not known/);
    await expect.poll(() => called.logged.join()).toContain('authentication failed: user \\"rookery\\"');
    expect([...caller.logged, ...called.logged].join()).not.toMatch(/hunter2|peersecret/);
  });

  it("a member does not talk to a server that cannot prove that it knows the password", async () => {
    const { caller } = await two(ALL, undefined);
    await caller.hears(
      /^refused 2: it closed the connection during SASL authentication: perhaps quorum.auth.enableSasl/,
    );
  });

  it("a member's principal must name a host of the ensemble, in the realm of its servers", async () => {
    const principal = "zkquorum/h1.example.com@EXAMPLE.COM";
    const key = newKey(18);
    const keytab = join(mkdtempSync(join(tmpdir(), "rookery-peers-")), "keytab");
    cleanups.push(() => rmSync(dirname(keytab), { recursive: true }));
    writeFileSync(keytab, keytabOf([{ principal, version: 1, key }]));
    const { authenticate } = await PeerLogin.open({ server: { kerberos: { principal, keytab } }, demanded: true }, [
      "h1.example.com",
      "H2.example.com",
    ]);
    const answerTo = async (caller: string): Promise<string> => {
      const server = createServer().listen(0, "127.0.0.1");
      await once(server, "listening");
      const socket = connect((server.address() as AddressInfo).port, "127.0.0.1");
      const [accepted] = (await once(server, "connection")) as [Socket];
      server.close();
      cleanups.push(() => void accepted.destroy());
      for (const end of [socket, accepted]) end.on("error", () => {});
      const said = authenticate(accepted, undefined).then(
        () => "let in",
        ({ message }: Error) => message,
      );
      const client = clientWith({
        client: caller,
        service: principal,
        key,
        version: 1,
        nowMs: Date.now(),
        mutual: true,
      });
      socket.write("RKSASL01");
      for (const token of [client.token, Buffer.alloc(0), client.wish()]) socket.write(frameOf(KIND.token, token));
      socket.on("data", () => {});
      const outcome = await said;
      socket.destroy();
      return outcome;
    };
    expect(await answerTo("learner/h2.example.com@EXAMPLE.COM")).toBe("let in");
    for (const stranger of ["alice@EXAMPLE.COM", "http/h3.example.com@EXAMPLE.COM", "learner/h2.example.com@OTHER.ORG"])
      expect(await answerTo(stranger)).toContain(`${stranger} is not a member of this ensemble`);
  });

  it("peer authentication is not held up by callers that send nothing, too much or invalid bytes", async () => {
    const { port, called } = await two(ALL, ALL);
    const head = Buffer.from("RKSASL01");
    const tooLong = Buffer.from([0, 0xff, 0xff, 0xff, 0xff]);
    for (const bytes of [
      "",
      "RKSA",
      "GET / HTTP/1.1\r\n\r\n",
      Buffer.concat([head, tooLong]),
      Buffer.concat([head, Buffer.alloc(5), Buffer.from([0, 0, 0, 0, 3, 1, 2, 3])]),
    ]) {
      const socket = connect(port, "127.0.0.1");
      cleanups.push(() => void socket.destroy());
      socket.on("error", () => {});
      socket.resume();
      const closed = new Promise((resolve) => socket.once("close", resolve));
      socket.write(bytes);
      if (bytes.length > 4) await closed;
    }
    await called.hears("up 1");
  });
});
