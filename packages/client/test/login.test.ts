import { startTestServer } from "@rookery/server/testing";
import { describe, expect, it } from "vitest";
import { connect } from "../src/index.ts";

const sasl = { users: new Map([["bob", "bobsecret"]]) };

describe("SASL authentication", () => {
  it("gives this client what ACLs give its user", async () => {
    await using server = await startTestServer({ sasl });
    await using bob = await connect(server.connectString, { sasl: { user: "bob", password: "bobsecret" } });
    await using other = await connect(server.connectString);
    expect(await bob.whoAmI()).toContainEqual({ scheme: "sasl", id: "bob" });
    await bob.create("/mine", "x", { acl: [{ perms: 31, scheme: "sasl", id: "bob" }] });
    await expect(other.get("/mine")).rejects.toMatchObject({ code: "NO_AUTH" });
  });

  it("that is refused, or not understood, fails with the reason and without the password", async () => {
    await using server = await startTestServer({ sasl });
    await using plain = await startTestServer();
    const wrong = connect(server.connectString, { sasl: { user: "bob", password: "hunter2" } });
    await expect(wrong).rejects.toMatchObject({ code: "AUTH_FAILED", message: expect.stringContaining('user "bob"') });
    await expect(wrong).rejects.not.toMatchObject({ message: expect.stringContaining("hunter2") });
    const unknown = connect(plain.connectString, { sasl: { user: "bob", password: "bobsecret" } });
    await expect(unknown).rejects.toMatchObject({ message: expect.stringContaining("does not support SASL") });
  });

  it("by Kerberos names what is missing, where it is", async () => {
    await using server = await startTestServer({ sasl });
    const missing = connect(server.connectString, { sasl: { mechanism: "GSSAPI" } });
    await expect(missing).rejects.toMatchObject({
      code: "AUTH_FAILED",
      message: expect.stringMatching(/npm package kerberos.*libkrb5/),
    });
  });
});
