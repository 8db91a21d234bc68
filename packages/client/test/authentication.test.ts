import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { clientWith, GssapiCaller, keytabOf, newKey } from "@rookery/credentials/internal";
import { startTestServer } from "@rookery/server/testing";
import { testDirectory } from "@rookery/testkit/vitest";
import { describe, expect, it } from "vitest";
import { connect } from "../src/index.ts";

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

  it("a Kerberos session ends when the KDC refuses the client", async () => {
    await using started = await start();
    started.failures.push(new Error("the client principal is locked"));
    await expect(connect(started.server.connectString, started.options)).rejects.toMatchObject({ code: "AUTH_FAILED" });
  });
});
