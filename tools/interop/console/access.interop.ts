/** The console on protected servers: its refusals, and the ways in. */
import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { connect as connectTcp, createServer } from "node:net";
import { join } from "node:path";
import { pipeline } from "node:stream";
import { connect, digestId } from "@rookery/client";
import { removeDirectory, temporaryDirectory } from "@rookery/testkit/cleanup";
import { freePort } from "@rookery/testkit/ports";
import { rookeryCommand } from "@rookery/testkit/server";
import { afterAll, expect, it, onTestFinished } from "vitest";
import { enterCredentials, Stand } from "./stand.ts";

const directory = temporaryDirectory("rookery-console-certs-");
afterAll(() => removeDirectory(directory));
const [node = "", ...words] = rookeryCommand(["certs", "--dir", join(directory, "certs"), "--client", "alice"]);
execFileSync(node, words);
const pem = (name: string) => join(directory, "certs", `${name}.pem`);

const SUPER = `DigestAuthenticationProvider.superDigest=${digestId("super:real")}`;
const chartSettings = async () => [
  `secureClientPort=${await freePort()}`,
  "secureClientPortAddress=0.0.0.0",
  `ssl.keyStore.location=${pem("server")}`,
  `ssl.trustStore.location=${pem("ca")}`,
];

function configured(...lines: string[]): readonly string[] {
  const file = join(directory, "zoo.cfg");
  writeFileSync(file, ["clientPortAddress=127.0.0.1", ...lines].join("\n"));
  return ["--config", file];
}

/** Relays connections from 127.0.0.6, which a server does not count as local. Returns the same address at the relay. */
async function fromAfar(address: string): Promise<string> {
  const [, port = ""] = /:(\d+)/.exec(address) ?? [];
  const relay = createServer((socket) => {
    const onward = connectTcp({ host: "127.0.0.1", port: Number(port), localAddress: "127.0.0.6" });
    pipeline(socket, onward, socket, () => {});
  });
  const own = await freePort();
  await new Promise<void>((resolve) => relay.listen(own, "127.0.0.1", resolve));
  onTestFinished(() => void relay.close());
  return address.replace(`:${port}`, `:${own}`);
}

it("refuses a remote visitor without a certificate, says how to get in, and admits the super user", async () => {
  await using stand = await Stand.open({ flags: configured(...(await chartSettings()), SUPER) });
  const { client, page } = stand;
  await client.create("/database", "jdbc-password");
  const url = await fromAfar(stand.url);
  const refusal = page.getByText(/requires a certificate of its clients.*kubectl port-forward.*super user/).first();
  await page.goto(url);
  await page.getByText("Standalone server, up").waitFor();
  await page.goto(`${url}#/tree/database`);
  await refusal.waitFor();
  await stand.login("stranger", "invented");
  await page.getByRole("button", { name: "Use other credentials" }).first().click();
  expect(await page.getByText("jdbc-password").count()).toBe(0);
  await enterCredentials(page, "super", "real");
  await page.getByText("jdbc-password").waitFor();

  const local = await stand.otherPage({});
  await local.goto(`${stand.url}#/tree/database`);
  await local.getByText("jdbc-password").waitFor();
  expect(stand.complaints).toEqual([]);
});

it("works over TLS, and applies ACLs to the visitor's certificate", async () => {
  const flags = configured(...(await chartSettings()), "admin.forceHttps=true", "admin.needClientAuth=true");
  await using stand = await Stand.open({ flags });
  const { client } = stand;
  await client.create("/orders", "for alice", { acl: [{ scheme: "x509", id: "CN=alice", perms: 31 }] });
  const url = (await fromAfar(stand.url)).replace("http:", "https:");
  const alice = readFileSync(pem("alice"));
  const clientCertificates = [{ origin: new URL(url).origin, cert: alice, key: alice }];
  const page = await stand.otherPage({ ignoreHTTPSErrors: true, clientCertificates });
  await page.goto(`${url}#/tree/orders`);
  await page.getByText("for alice").waitFor();
  await stand.login("ann", "secret", page);
  await page.getByRole("button", { name: "Edit …" }).click();
  await page.getByLabel("Data of /orders").fill("by alice");
  await page.getByRole("button", { name: "Save" }).click();
  await page.locator("pre", { hasText: "by alice" }).waitFor();
  expect(await page.context().cookies()).toMatchObject([{ secure: true, httpOnly: true }]);
});

it("admits the users of the JAAS file where clients need SASL", async () => {
  const jaas = join(directory, "jaas.conf");
  writeFileSync(jaas, 'Server { org.apache.zookeeper.server.auth.DigestLoginModule required user_ann="secret"; };');
  await using stand = await Stand.open({
    flags: configured(
      `java.security.auth.login.config=${jaas}`,
      "authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider",
      "sessionRequireClientSASLAuth=true",
    ),
    client: { sasl: { user: "ann", password: "secret" } },
  });
  const { client, page } = stand;
  await client.create("/x", "for ann", { acl: [{ scheme: "sasl", id: "ann", perms: 31 }] });
  await stand.visit("#/tree/x");
  await page
    .getByText(/authenticate with sasl.*JAAS file/)
    .first()
    .waitFor();
  await stand.login("ann", "secret");
  await page.getByRole("button", { name: "Edit …" }).click();
  await page.getByLabel("Data of /x").fill("by ann");
  await page.getByRole("button", { name: "Save" }).click();
  await page.locator("pre", { hasText: "by ann" }).waitFor();
  expect(stand.complaints).toEqual([]);
});

it("lets only the super user set a limit, which spares other addresses", async () => {
  await using stand = await Stand.open({ flags: configured(SUPER) });
  const { client, page } = stand;
  await stand.visit("#/limits");
  await stand.login("ann", "secret");
  await page.getByRole("textbox", { name: "Address" }).fill("127.0.0.6");
  await page.getByRole("combobox", { name: /^Limit/ }).selectOption("ephemerals");
  await page.getByLabel("Value").fill("0");
  await page.getByRole("button", { name: "Set the limit" }).click();
  await page.getByRole("alert").getByText("Not authorized").waitFor();
  await page.getByRole("button", { name: "Log out" }).click();
  await stand.login("super", "real");
  await page.getByRole("button", { name: "Set the limit" }).click();
  await page.getByRole("cell", { name: "address:127.0.0.6", exact: true }).waitFor();
  await using limited = await connect(await fromAfar(stand.clientAddress), { connectTimeoutMs: 120_000 });
  await expect(limited.create("/lock", "", { mode: "ephemeral" })).rejects.toMatchObject({ code: "SYSTEM_ERROR" });
  await client.create("/lock", "", { mode: "ephemeral" });
  expect(stand.complaints).toEqual([]);
});
