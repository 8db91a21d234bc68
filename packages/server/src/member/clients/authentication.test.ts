import { CLIENT_SCOPE, DigestMd5Client } from "@rookery/credentials/internal";
import { OpCode } from "@rookery/protocol/client";
import { describe, expect, it, vi } from "vitest";
import { ask, frame, type HandTransport, type Rig, request, rig } from "../../../test/harness.ts";
import type { ServerOptions } from "../../options.ts";
import type { AuthenticationProvider } from "../../sasl/authentication-provider.ts";

const users = new Map([
  ["bob", "bobsecret"],
  ["super", "adminsecret"],
]);

function saslFrame(xid: number, token: Uint8Array | null): Buffer {
  return frame(xid, OpCode.sasl, (out) => out.buffer(token));
}

const create = (xid: number, path: string, scheme: string, id: string) =>
  request(xid, OpCode.create, { path, data: null, acl: [{ perms: 31, scheme, id }], flags: 0 });

/** Both steps of a SASL exchange, and the replies to the client. */
async function login({ send, runtime }: Rig, client: HandTransport, user: string, password: string): Promise<string[]> {
  client.take();
  let last = Buffer.alloc(0);
  const { write } = client;
  client.write = (bytes) => {
    last = Buffer.from(bytes);
    return write.call(client, bytes);
  };
  send(client, saslFrame(1, Buffer.alloc(0)));
  const one = new DigestMd5Client(CLIENT_SCOPE, user, password);
  if (last.readInt32BE(20) >= 0) send(client, saslFrame(2, one.answer(last.subarray(24))));
  await runtime.settle();
  return client.take();
}

async function told(client: HandTransport, { send, runtime }: Rig, ...frames: Buffer[]): Promise<string[]> {
  client.take();
  send(client, ...frames);
  await runtime.settle();
  return client.take();
}

describe("SASL", () => {
  it("a sasl ACL admits the authenticated user, and nobody else", async () => {
    const server = await rig({ sasl: { users } });
    const bob = await server.connect();
    const eve = await server.connect();
    expect(await login(server, bob, "bob", "bobsecret")).toEqual(["1: zxid 0 err 0 +105", "2: zxid 0 err 0 +44"]);
    const made = await told(bob, server, create(3, "/mine", "auth", ""), ask.get(4, "/mine"));
    expect(made).toEqual(["3: zxid 3 err 0 +9", "4: zxid 3 err 0 +72"]);
    expect(await told(eve, server, ask.get(1, "/mine"))).toEqual(["1: zxid 3 err -102"]);
    expect(await told(eve, server, create(2, "/hers", "sasl", "a@b@c"))).toEqual(["2: zxid 4 err -114"]);
  });

  it("without SASL users, the server answers with a null token, and rejects sasl ACLs", async () => {
    const server = await rig();
    const client = await server.connect();
    expect(await login(server, client, "bob", "bobsecret")).toEqual(["1: zxid 0 err 0 +4"]);
    expect(await told(client, server, create(2, "/a", "sasl", "bob"))).toEqual(["2: zxid 2 err -114"]);
    expect(client.closed).toBe("");
  });

  it("a failed SASL exchange gets ZooKeeper's error code and null token, and is closed", async () => {
    const cases: readonly (readonly [Partial<ServerOptions>, string, string])[] = [
      [{}, "2: zxid 0 err -115 +4", "ended"],
      [{ enforceAuthSchemes: ["sasl"] }, "2: zxid 0 err -124 +4", "ended"],
      [{ sasl: { users, admitFailed: true } }, "2: zxid 0 err 0 +4", ""],
      [{ sasl: { users, admitFailed: true }, enforceAuthSchemes: ["sasl"] }, "2: zxid 0 err -124 +4", "ended"],
    ];
    for (const [options, reply, closed] of cases) {
      const server = await rig({ sasl: { users }, ...options });
      const client = await server.connect();
      expect((await login(server, client, "bob", "wrong")).at(-1)).toBe(reply);
      expect(client.closed).toBe(closed);
    }
  });

  it("SASL can be required before any other request", async () => {
    const server = await rig({ sasl: { users }, enforceAuthSchemes: ["sasl"] });
    const bob = await server.connect();
    const eve = await server.connect();
    await login(server, bob, "bob", "bobsecret");
    expect(await told(bob, server, ask.exists(3, "/no"))).toEqual(["3: zxid 2 err -101"]);
    expect(await told(eve, server, ask.exists(3, "/no"))).toEqual(["3: zxid 0 err -124"]);
    expect(eve.closed).toBe("ended");
    expect(server.member.base.stats.metrics.auth_failed_count).toBe(1);
  });

  it.each([
    ["bob", "bobsecret", true],
    ["bob", "before", true],
    ["super", "before", false],
    ["gone", "before", false],
  ])("an old password counts only for its own user, while that exists: %s with %s", async (user, password, isIn) => {
    const oldPasswords = new Map(["bob", "gone"].map((name) => [name, "before"]));
    const server = await rig({ sasl: { users, oldPasswords } });
    const client = await server.connect();
    await login(server, client, user, password);
    expect(client.closed === "").toBe(isIn);
  });

  it("SASL supports super users, and an ACL id that matches every authenticated user", async () => {
    const server = await rig({ sasl: { users, superUsers: ["super"], anyUserId: "everybody" } });
    const bob = await server.connect();
    const admin = await server.connect();
    const eve = await server.connect();
    await login(server, bob, "bob", "bobsecret");
    await login(server, admin, "super", "adminsecret");
    await told(admin, server, create(3, "/a", "sasl", "alice"), create(4, "/b", "sasl", "everybody"));
    const both = [ask.get(5, "/a"), ask.get(6, "/b")];
    expect((await told(admin, server, ...both)).map((waitList) => waitList.slice(0, -4))).toEqual([
      "5: zxid 5 err 0",
      "6: zxid 5 err 0",
    ]);
    expect(await told(bob, server, ...both)).toEqual(["5: zxid 5 err -102", "6: zxid 5 err 0 +72"]);
    expect(await told(eve, server, ...both)).toEqual(["5: zxid 5 err -102", "6: zxid 5 err -102"]);
  });
});

describe("a custom authentication provider", () => {
  const team: AuthenticationProvider = {
    scheme: "team",
    identify: (credentials) => (Buffer.from(credentials).toString() === "s3cret" ? "ann" : undefined),
    permits: (identity, aclId, { path }) => aclId === "home" && path.startsWith(`/${identity}`),
  };
  const withProvider = (provider: Partial<AuthenticationProvider>, extra: Partial<ServerOptions> = {}, logger = {}) =>
    rig({ authenticationProviders: [{ ...team, ...provider }], ...extra }, undefined, logger);

  it("a provider identifies a client, and decides which ACLs match it", async () => {
    const server = await withProvider({});
    const ann = await server.connect();
    expect(await told(ann, server, ask.auth(-4, "team", "s3cret"))).toEqual(["-4: zxid 0 err 0"]);
    await told(ann, server, create(1, "/ann", "team", "home"), create(2, "/bob", "team", "home"));
    expect(await told(ann, server, ask.get(3, "/ann"), ask.get(4, "/bob"))).toEqual([
      "3: zxid 3 err 0 +72",
      "4: zxid 3 err -102",
    ]);
    const eve = await server.connect();
    expect(await told(eve, server, ask.auth(-4, "team", "guess"))).toEqual(["-4: zxid 0 err -115"]);
    expect(eve.closed).toBe("ended");
  });

  it("a client's later requests wait for an asynchronous provider", async () => {
    let say: (id: string | undefined) => void = () => {};
    const identify = () =>
      new Promise<string | undefined>((resolve) => {
        say = resolve;
      });
    const server = await withProvider({ identify });
    const ann = await server.connect();
    ann.take();
    server.send(ann, ask.auth(-4, "team", "s3cret"), ask.get(1, "/"));
    await server.runtime.settle();
    expect(ann.take()).toEqual([]);
    say("ann");
    await server.runtime.settle();
    expect(ann.take()).toEqual(["-4: zxid 0 err 0", "1: zxid 1 err 0 +72"]);
  });

  it("a provider that times out, throws or rejects fails the client, and its credentials are not logged", async () => {
    const said: string[] = [];
    const tell = (fields: object, message: string) => void said.push(JSON.stringify(fields) + message);
    const logger = { debug: tell, info: tell, warn: tell, error: tell };
    const failing: readonly AuthenticationProvider["identify"][] = [
      () => new Promise(() => {}),
      (credentials) => {
        throw new Error(`cannot parse ${Buffer.from(credentials)}`);
      },
      (credentials) => Promise.reject(new Error(`no such token: ${Buffer.from(credentials)}`)),
      () => 7 as never,
    ];
    for (const identify of failing) {
      const server = await withProvider({ identify }, {}, { logger });
      const ann = await server.connect();
      ann.take();
      server.send(ann, ask.auth(-4, "team", "s3cret"));
      await server.runtime.advance(5000);
      expect(ann.take()).toEqual(["-4: zxid 0 err -115"]);
      expect(ann.closed).toBe("ended");
    }
    const told = said.filter((waitList) => waitList.includes("provider failed"));
    expect(told).toHaveLength(3);
    expect(told.join()).toContain("no such token: (hidden)");
    expect(said.join()).not.toContain("s3cret");
  });

  it("a provider that throws in an ACL check permits nothing, and the error is logged", async () => {
    const warn = vi.fn();
    const permits = () => {
      throw new Error("oops");
    };
    const server = await withProvider({ permits }, {}, { logger: { debug() {}, info() {}, warn, error() {} } });
    const ann = await server.connect();
    await told(ann, server, ask.auth(-4, "team", "s3cret"), create(1, "/a", "auth", ""));
    expect(await told(ann, server, ask.get(2, "/a"))).toEqual(["2: zxid 2 err -102"]);
    expect(server.failures).toEqual([]);
    expect(warn).toHaveBeenCalledExactlyOnceWith(
      expect.objectContaining({ scheme: "team", reason: "it threw during an ACL check: oops" }),
      "an authentication provider failed",
    );
  });
});

describe("an enforced authentication scheme", () => {
  const authenticationProviders = [{ scheme: "token", identify: () => "ann" }];

  it("the server does not start if an enforced scheme is neither built in nor a provider's", async () => {
    await rig({ authenticationProviders, enforceAuthSchemes: ["token", "digest"] });
    await expect(rig({ authenticationProviders, enforceAuthSchemes: ["Token"] })).rejects.toMatchObject({
      code: "SASL_SETUP",
      message: expect.stringContaining("names Token"),
    });
  });
});
