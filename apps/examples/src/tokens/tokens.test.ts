import { connect } from "@rookery/client";
import { startTestServer } from "@rookery/server/testing";
import { expect, it } from "vitest";
import { signToken, tokenProvider } from "./main.ts";

const SECRET = "a secret of the test's";
const LATER = Date.now() + 60_000;

it("the token provider gives each user with a token a private directory", async () => {
  await using server = await startTestServer({ authenticationProviders: [tokenProvider(SECRET)] });
  const login = (name: string) =>
    connect(server.connectString, { auth: [{ scheme: "token", credentials: signToken(SECRET, name, LATER) }] });
  await using ann = await login("ann");
  await using bob = await login("bob");
  const acl = [{ perms: 31, scheme: "token", id: "owner" }];
  await ann.create("/home");
  for (const name of ["ann", "bob"]) await ann.create(`/home/${name}`, "", { acl });
  await ann.create("/home/ann/letter", "dear Bob", { acl });
  await expect(bob.get("/home/ann/letter")).rejects.toMatchObject({ code: "NO_AUTH" });
  await expect(ann.create("/home/bob/letter", "")).rejects.toMatchObject({ code: "NO_AUTH" });
  await bob.create("/home/bob/letter", "dear Ann", { acl });
});

it("the token provider refuses tokens that have expired or have a wrong signature", async () => {
  await using server = await startTestServer({ authenticationProviders: [tokenProvider(SECRET)] });
  for (const credentials of [signToken(SECRET, "ann", 1), signToken("guessed", "ann", LATER), "ann"]) {
    const refused = connect(server.connectString, { auth: [{ scheme: "token", credentials }] });
    await expect(refused.then((client) => client.get("/"))).rejects.toMatchObject({ code: "AUTH_FAILED" });
  }
});
