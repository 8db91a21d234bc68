/** What is on the screen is current, or is marked. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { connect, digestId } from "@rookery/client";
import { removeDirectory, temporaryDirectory } from "@rookery/testkit/cleanup";
import { freePort } from "@rookery/testkit/ports";
import { start } from "@rookery/testkit/process";
import { rookeryCommand } from "@rookery/testkit/server";
import { expect, it, onTestFinished } from "vitest";
import { BEHIND_PROXY, startNginx } from "./nginx.ts";
import { launchChromium, newPage, Stand } from "./stand.ts";

const GONE = { state: "detached" } as const;

it("stops showing an ACL that the visitor may no longer see", async () => {
  await using stand = await Stand.open();
  const { client, page } = stand;
  await client.create("/x", "");
  await stand.visit("#/tree/x?tab=acl");
  await page.getByRole("cell", { name: "Everybody" }).waitFor();
  await client.setAcl("/x", [{ scheme: "ip", id: "10.0.0.0/8", perms: 31 }]);
  await page.getByRole("cell", { name: "Everybody" }).waitFor(GONE);
  await page.getByText("The ACL of /x does not allow this").waitFor();
  expect(stand.complaints).toEqual([]);
});

it("hides protected data in every tab after a logout, and admits a logout that has failed", async () => {
  await using stand = await Stand.open();
  const { client, page } = stand;
  await client.create("/x", "classified", { acl: [{ scheme: "digest", id: digestId("ann:secret"), perms: 31 }] });
  await stand.visit("#/tree/x");
  await stand.login("ann", "secret");
  const other = await page.context().newPage();
  await other.goto(page.url());
  await other.getByText("classified").waitFor();

  await page.route(/logout/, (route) => route.abort(), { times: 1 });
  await page.getByRole("button", { name: "Log out" }).click();
  await page.getByText("Logout failed").waitFor();
  await page.getByText("ann", { exact: true }).waitFor();
  await page.getByRole("button", { name: "Log out" }).click();
  await other.getByText("classified").waitFor(GONE);
  await other.getByRole("banner").getByRole("button", { name: "Log in" }).waitFor();
  expect(await other.getByRole("button", { name: "Download" }).count()).toBe(0);
  expect(stand.complaints).toEqual([]);
});

it("says that a session is over", async () => {
  await using stand = await Stand.open();
  const { client, page } = stand;
  await stand.visit(`#/sessions?id=${BigInt.asUintN(64, client.sessionId).toString(16)}`);
  await page.getByText("It expires after").waitFor();
  await client.close();
  await page.getByText("This session is over.").waitFor();
  expect(await page.getByRole("article").getByText("Last seen").count()).toBe(0);
  expect(stand.complaints).toEqual([]);
});

it("keeps the rows of a long list current, and the open znode whose row is out of view", async () => {
  await using stand = await Stand.open();
  const { client, page } = stand;
  const tree = page.getByRole("tree");
  await client.create("/big", "");
  await Promise.all(Array.from({ length: 1500 }, (_, at) => client.create(`/big/item-${1000 + at}`, "x")));
  await stand.visit("#/tree/big/item-1900");
  await tree.getByText("item-1900", { exact: true }).waitFor();
  await client.create("/big/item-1902b", "");
  await client.set("/big/item-1901", "x".repeat(77));
  await tree.getByText("item-1902b").waitFor();
  await tree.getByText("77 B").waitFor();

  await client.create("/big/item-2200b", "");
  await tree.evaluate((list) => list.scrollTo(0, 290 * 24));
  await tree.getByText("item-2200b").waitFor();
  await client.delete("/big/item-1900");
  await page.getByText("or no longer").waitFor();
  expect(stand.complaints).toEqual([]);
});

it("marks the screen as stale when a proxy answers for a dead server", async () => {
  await using stand = await Stand.open({ flags: BEHIND_PROXY });
  await using nginx = await startNginx(stand.url);
  const { page } = stand;
  await page.goto(`${nginx.url}zk/`);
  await page.getByText("Standalone server, up").waitFor();
  await stand.killServer();
  await page.getByRole("alert").getByText("No answer").waitFor();
  expect(stand.complaints).toEqual([]);
});

async function startEnsemble() {
  const directory = temporaryDirectory("rookery-console-");
  onTestFinished(() => removeDirectory(directory));
  const ports = async () => ({
    client: await freePort(),
    admin: await freePort(),
    peer: await freePort(),
    election: await freePort(),
  });
  const all = [await ports(), await ports(), await ports()];
  const lines = all.map(
    ({ client, peer, election }, at) => `server.${at + 1}=127.0.0.1:${peer}:${election};127.0.0.1:${client}`,
  );
  return all.map(({ client, admin }, at) => {
    const config = join(directory, `${at + 1}.cfg`);
    writeFileSync(
      config,
      [...lines, `dataDir=${join(directory, `${at + 1}`)}`, `admin.serverPort=${admin}`].join("\n"),
    );
    const launch = () => start(rookeryCommand(["serve", "--config", config, `--myid=${at + 1}`]));
    let child = launch();
    onTestFinished(() => child.kill().then(() => {}));
    return {
      id: at + 1,
      address: `127.0.0.1:${client}`,
      url: `http://127.0.0.1:${admin}/`,
      async restart() {
        await child.kill();
        child = launch();
      },
    };
  });
}

it("shows the true uptimes after a restart, and names the servers that know other addresses", async () => {
  const servers = await startEnsemble();
  const browser = await launchChromium();
  onTestFinished(() => browser.close());
  const page = await newPage(browser);
  const serving = async ({ address }: { address: string }) =>
    (await connect(address, { connectTimeoutMs: 120_000 })).close();
  for (const server of servers) await serving(server);
  const leaderText = page.getByText(/Server \d has been the leader for/);
  const reign = async () => {
    const [, id, amount, unit] =
      /Server (\d) has been the leader for (\d+) (s|min)/.exec((await leaderText.textContent()) ?? "") ?? [];
    return { id: Number(id), seconds: Number(amount) * (unit === "s" ? 1 : 60) };
  };
  await page.goto(servers[0]?.url ?? "");
  await expect.poll(async () => (await reign()).seconds).toBeGreaterThanOrEqual(15);
  const before = await reign();
  const [watcher, restarted] = servers.filter(({ id }) => id !== before.id);
  if (watcher === undefined || restarted === undefined) throw new Error("there are no two followers");

  await page.goto(watcher.url);
  const uptime = page
    .getByRole("row", { name: /^Uptime/ })
    .getByRole("cell")
    .nth(restarted.id - 1)
    .locator("span");
  const startedMs = async () => Date.parse(/\((.*)\)/.exec((await uptime.getAttribute("title")) ?? "")?.[1] ?? "");
  await expect.poll(startedMs).toBeGreaterThan(0);
  const restartedMs = Date.now();
  await restarted.restart();
  await serving(restarted);
  await expect.poll(startedMs).toBeGreaterThan(restartedMs);
  await page.goto(restarted.url);
  expect((await reign()).seconds).toBeGreaterThanOrEqual(before.seconds);

  await using _client = await connect(watcher.address, { connectTimeoutMs: 120_000 });
  await page.goto(`${restarted.url}#/sessions?find=127.0.0.1:`);
  await page.getByText(new RegExp(`Search also in the console of .*server ${watcher.id} `)).waitFor();
  expect(await page.getByText("No session has").count()).toBe(0);
});

it("keeps the tree and the live log, marked as stale, while the server does not serve", async () => {
  await using stand = await Stand.open();
  const { client, page } = stand;
  const logged = page.getByRole("listitem").filter({ hasText: "changed/x" });
  const banner = page.getByRole("alert").filter({ hasText: "No current data" });
  await client.create("/x", "");
  await stand.visit("#/tree/x?tab=live");
  await page.getByText("Changes here and below show as they happen.").waitFor();
  await client.set("/x", "1");
  await logged.waitFor();
  const json = { code: "not serving", error: "There is no leader." };
  await page.route(/api\/(znode|children)/, (route) => route.fulfill({ status: 503, json }));
  await Promise.all([page.waitForResponse(/znode/), page.waitForResponse(/children/)]);
  await banner.waitFor();
  await page.getByRole("tree").getByText("x", { exact: true }).waitFor();
  await page.unrouteAll();
  await banner.waitFor(GONE);
  await client.delete("/x");
  await page.getByText("or no longer").waitFor();
  expect(await logged.count()).toBe(1);
  expect(stand.complaints).toEqual([]);
});
