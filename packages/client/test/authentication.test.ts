import { writeFileSync } from "node:fs";
import { connect as connectTcp, type Socket } from "node:net";
import { join } from "node:path";
import { setImmediate as nextIteration } from "node:timers/promises";
import { clientWith, GssapiCaller, keytabOf, newKey } from "@rookery/credentials/internal";
import { startTestGate, startTestServer } from "@rookery/server/testing";
import { testDirectory } from "@rookery/testkit/vitest";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { connectIn } from "../src/client.ts";
import { type Environment, realEnvironment } from "../src/environment.ts";
import { connect, createClient } from "../src/index.ts";

const sasl = { users: new Map([["bob", "bobsecret"]]) };

describe("SASL authentication", () => {
  it("SASL authentication gives the client the permissions of its user", async () => {
    await using server = await startTestServer({ sasl });
    await using bob = await connect(server.connectString, { sasl: { user: "bob", password: "bobsecret" } });
    await using other = await connect(server.connectString);
    expect(await bob.whoAmI()).toContainEqual({ scheme: "sasl", id: "bob" });
    await bob.create("/mine", "x", { acl: [{ perms: 31, scheme: "sasl", id: "bob" }] });
    await expect(other.get("/mine")).rejects.toMatchObject({ code: "NO_AUTH" });
  });

  it("SASL authentication that is refused or unsupported fails with the reason, and does not reveal the password", async () => {
    await using server = await startTestServer({ sasl });
    await using plain = await startTestServer();
    const wrong = connect(server.connectString, { sasl: { user: "bob", password: "hunter2" } });
    await expect(wrong).rejects.toMatchObject({ code: "AUTH_FAILED", message: expect.stringContaining('user "bob"') });
    await expect(wrong).rejects.not.toMatchObject({ message: expect.stringContaining("hunter2") });
    const unknown = connect(plain.connectString, { sasl: { user: "bob", password: "bobsecret" } });
    await expect(unknown).rejects.toMatchObject({ message: expect.stringContaining("does not support SASL") });
  });

  it("Kerberos authentication without the package `kerberos` fails with advice on what to install", async () => {
    await using server = await startTestServer({ sasl });
    const missing = connect(server.connectString, { sasl: { mechanism: "GSSAPI" } });
    await expect(missing).rejects.toMatchObject({
      code: "AUTH_FAILED",
      message: expect.stringMatching(/npm package kerberos.*libkrb5/),
    });
  });
});

describe("a function as sasl", () => {
  /** A client whose function gives what `secret.read` does, and the errors of its attempts. */
  async function start(options: { readonly connectTimeoutMs?: number; readonly sessionTimeoutMs?: number } = {}) {
    const server = await startTestServer({ sasl });
    const secret = { read: async (): Promise<unknown> => ({ user: "bob", password: "bobsecret" }) };
    const errors: Error[] = [];
    const zk = createClient(server.connectString, {
      ...options,
      sasl: () => secret.read() as Promise<typeof STALE>,
      onConnectError: (error) => errors.push(error),
    });
    const dispose = () => zk.close().then(() => server.stop());
    return { server, zk, secret, valid: secret.read, errors, [Symbol.asyncDispose]: dispose };
  }
  const STALE = { user: "bob", password: "hunter2" };

  it.each<[string, () => Promise<unknown>, string]>([
    ["gives a password that is refused", async () => STALE, 'refuses user "bob"'],
    ["throws", () => Promise.reject(new Error("the vault is sealed")), "the vault is sealed"],
    ["gives no credentials", async () => "hunter2", "The result of sasl must be"],
  ])("a client keeps its session while its function %s, and then uses the new password", async (_, read, text) => {
    await using started = await start();
    const { server, zk, secret, valid, errors } = started;
    await zk.create("/mine", "", { mode: "ephemeral" });
    const { sessionId } = zk;
    secret.read = read;
    await server.dropConnections();
    await expect.poll(() => errors.length).toBeGreaterThan(1);
    expect([zk.state, errors[0]?.message]).toEqual(["suspended", expect.stringContaining(text)]);
    expect(errors[0]?.message).not.toContain("hunter2");
    secret.read = valid;
    expect(await zk.whoAmI()).toContainEqual({ scheme: "sasl", id: "bob" });
    expect((await zk.exists("/mine"))?.ephemeralOwner).toBe(sessionId);
  });

  it.each<[string, () => Promise<typeof STALE>, string]>([
    ["gives a password that is refused", async () => STALE, 'refuses user "bob"'],
    ["throws", () => Promise.reject(new Error("the vault is sealed")), "the vault is sealed"],
  ])("a client without onConnectError warns once per outage if its function %s", async (_, wrong, text) => {
    using warn = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
    await using server = await startTestServer({ sasl });
    const valid = async () => ({ user: "bob", password: "bobsecret" });
    const read = vi.fn(valid);
    await using zk = await connect(server.connectString, { sasl: read });
    for (const outages of [1, 2]) {
      read.mockClear().mockImplementation(wrong);
      await server.dropConnections();
      await expect.poll(() => read.mock.calls.length).toBeGreaterThan(2);
      read.mockImplementation(valid);
      await zk.sync();
      const warning = [expect.stringContaining(text), expect.objectContaining({ code: "ROOKERY_CANNOT_AUTHENTICATE" })];
      expect(warn.mock.calls).toEqual(Array(outages).fill(warning));
    }
  });

  it("a function that never returns is called again", async () => {
    await using started = await start({ connectTimeoutMs: 50 });
    const { zk, secret, valid, errors } = started;
    secret.read = () => new Promise(() => {});
    zk.events.on("state", () => {});
    await expect.poll(() => errors[0]?.message).toContain("sasl gave no result within 50 ms");
    secret.read = valid;
    await expect.poll(() => zk.state).toBe("connected");
  });

  it("refused attempts do not keep the session and its ephemerals for ever", async () => {
    await using started = await start({ sessionTimeoutMs: 10_000 });
    const { server, zk, secret, valid, errors } = started;
    const states: string[] = [];
    zk.events.on("state", (state) => states.push(state));
    await zk.sync();
    const { sessionId } = zk;
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance", "Date"], shouldAdvanceTime: true });
    onTestFinished(() => void vi.useRealTimers());
    secret.read = async () => STALE;
    await server.dropConnections();
    // A pause between attempts is shorter than a step. So a server grants the session at least every 4 s.
    for (let step = 0; step < 4; step++) {
      const count = errors.length;
      await vi.advanceTimersByTimeAsync(4000);
      await vi.waitFor(() => expect(errors.length).toBeGreaterThan(count), { interval: 1 });
    }
    expect(states).toContain("expired");
    secret.read = valid;
    await vi.waitFor(() => expect(zk.state).toBe("connected"));
    expect(zk.sessionId).not.toBe(sessionId);
  });

  it("connect fails at once if the first password is refused, and createClient tries again", async () => {
    await using started = await start();
    const { server, zk, secret, valid, errors } = started;
    await expect(connect(server.connectString, { sasl: () => STALE })).rejects.toMatchObject({ code: "AUTH_FAILED" });
    secret.read = async () => STALE;
    const asked = zk.whoAmI();
    await expect.poll(() => errors.length).toBeGreaterThan(0);
    secret.read = valid;
    expect(await asked).toContainEqual({ scheme: "sasl", id: "bob" });
  });
});

describe("a session with Kerberos", () => {
  /** A server, and credentials whose next attempts fail with the errors in `failures`. */
  async function start() {
    const principal = "zookeeper/h@R";
    const key = newKey(18);
    const keytab = join(testDirectory(), "keytab");
    writeFileSync(keytab, keytabOf([{ principal, version: 1, key }]));
    const server = await startTestServer({ sasl: { kerberos: { principal, keytab } } });
    const failures: Error[] = [];
    async function begin() {
      if (failures.length > 0) throw failures.shift();
      const { ticket } = clientWith({ client: "bob@R", service: principal, key, version: 1, nowMs: Date.now() });
      return new GssapiCaller(ticket, Date.now());
    }
    const options = { sasl: { mechanism: "GSSAPI", begin }, sessionTimeoutMs: 30_000 } as const;
    return { server, failures, options, [Symbol.asyncDispose]: () => server.stop() };
  }

  it.each([
    Object.assign(new Error("no KDC of R answers"), { code: "KDC_UNREACHABLE" }),
    new Error(
      "Unspecified GSS failure.  Minor code may provide more information: Cannot contact any KDC for realm 'R'",
    ),
  ])("a Kerberos session begins and survives while the KDC is briefly unreachable: $message", async (failure) => {
    await using started = await start();
    const { server, failures, options } = started;
    failures.push(failure);
    await using bob = await connect(server.connectString, options);
    await bob.create("/mine", "", { mode: "ephemeral" });
    failures.push(failure, failure);
    await server.restart();
    await expect.poll(() => failures.length === 0 && bob.state).toBe("connected");
    expect(await bob.whoAmI()).toContainEqual({ scheme: "sasl", id: "bob@R" });
    expect(await bob.exists("/mine")).toBeDefined();
  });

  it.each([
    ["is not asked while the first authenticates for a second", 1000, 1],
    ["is left when the first has authenticated after all", 5000, 2],
  ])("a second server %s", async (_, slowMs, dials) => {
    await using started = await start();
    const { server, options } = started;
    await using silent = await startTestGate({ server: server.port });
    silent.pause();
    const sockets: Socket[] = [];
    const timers = new Map<() => void, number>();
    const environment: Environment = {
      ...realEnvironment,
      after(ms, act) {
        timers.set(act, ms);
        return { stop: () => void timers.delete(act) };
      },
      dial() {
        const socket = connectTcp({ host: "127.0.0.1", port: sockets.length === 0 ? server.port : silent.port });
        sockets.push(socket);
        return socket;
      },
    };
    const begin = async () => {
      await nextIteration();
      for (const [act, ms] of Array.from(timers)) if (ms <= slowMs) act();
      await nextIteration();
      return options.sasl.begin();
    };
    const slow = { ...options, sasl: { ...options.sasl, begin } };
    await using bob = await connectIn(environment, "127.0.0.1:1,127.0.0.1:2", slow);
    expect(sockets.map(({ destroyed }) => destroyed)).toEqual([false, true].slice(0, dials));
    expect(await bob.whoAmI()).toContainEqual({ scheme: "sasl", id: "bob@R" });
  });

  it("a Kerberos session ends when the KDC refuses the client", async () => {
    await using started = await start();
    started.failures.push(new Error("the client principal is locked"));
    await expect(connect(started.server.connectString, started.options)).rejects.toMatchObject({ code: "AUTH_FAILED" });
  });
});
