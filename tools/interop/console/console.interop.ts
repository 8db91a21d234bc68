/** The console as people use it, in a real Chromium. */
import { expect, it } from "vitest";
import { writeTree } from "./large-tree.ts";
import { BEHIND_PROXY, startNginx } from "./nginx.ts";
import { Stand } from "./stand.ts";

it("opens a tree of a million znodes, and finds the last of 100,000 children", async () => {
  const shelves = Object.fromEntries(Array.from({ length: 9 }, (_, at) => [`shelf-${at}`, 100_000]));
  await using stand = await Stand.open({ fill: (directory) => writeTree(directory, { large: 100_000, ...shelves }) });
  const { page } = stand;
  await stand.visit("#/tree/large");
  await page.getByText("(100,000)").first().waitFor();
  const list = page.getByRole("tree");
  await list.focus();
  await list.press("ArrowRight");
  await list.getByText("job-00000", { exact: true }).waitFor();
  // No more rows exist than can be seen.
  expect(await page.getByRole("treeitem").count()).toBeLessThan(100);
  // The next page is still on its way when the search ends.
  let deliver = () => {};
  const delivered = new Promise<void>((resolve) => {
    deliver = resolve;
  });
  await page.route(/children\?.*after=/, (route) => delivered.then(() => route.continue()));
  await list.press("End");
  await page.getByText(/of 100,000 shown/).waitFor();
  await page.keyboard.press("/");
  await page.getByRole("combobox").fill("/large/job-9999");
  await page.getByRole("option", { name: "/large/job-99999" }).waitFor();
  await page.getByRole("combobox").fill("/large/job-99999");
  await page.keyboard.press("Enter");
  await page.getByRole("article", { name: "/large/job-99999" }).waitFor();
  deliver();
  await list.getByText("job-99999", { exact: true }).waitFor();
  await page.keyboard.press("/");
  await expect.poll(() => page.getByRole("combobox").inputValue()).toBe("/");
  await page.getByRole("combobox").fill("/large/job-50000");
  await page.getByRole("option", { name: "/large/job-50000" }).waitFor();
  await page.keyboard.press("Enter");
  await list.getByText("job-50000", { exact: true }).waitFor();
  expect(stand.complaints).toEqual([]);
});

it("shows both values when somebody was faster, and saves over theirs only when told to", async () => {
  await using stand = await Stand.open();
  const { client, page } = stand;
  await client.create("/greeting", "hello");
  await stand.visit("#/tree/greeting");
  await stand.login("ann", "secret");
  await page.getByRole("button", { name: "Edit …" }).click();
  await client.set("/greeting", "good day");
  await page.getByLabel("Data of /greeting").fill("<b>hi</b>");
  await page.getByRole("button", { name: "Save" }).click();
  await page.getByText("Somebody has changed this znode").waitFor();
  await page.getByText("good day").waitFor();
  expect((await client.get("/greeting")).data.toString()).toBe("good day");
  await page.getByRole("button", { name: "Keep mine" }).click();
  await page.getByText("Replaces 8 bytes of version 1 by 9 bytes.").waitFor();
  await page.getByRole("button", { name: "Save" }).click();
  // Data is text, whatever it looks like.
  await page.locator("pre", { hasText: "<b>hi</b>" }).waitFor();
  expect((await client.get("/greeting")).data.toString()).toBe("<b>hi</b>");
  expect(stand.complaints).toEqual([]);
});

it("changes an ACL by the keyboard alone, and leaves no form behind for the next znode", async () => {
  await using stand = await Stand.open();
  const { client, page } = stand;
  await client.create("/plain", "");
  await client.create("/other", "");
  await stand.visit("#/tree/plain?tab=acl");
  await page.getByRole("button", { name: "Edit …" }).press("Enter");
  // The action that was requested before the login goes on after it.
  await page.locator("input[name=user]:focus").waitFor();
  await page.keyboard.type("ann");
  await page.keyboard.press("Tab");
  await page.keyboard.type("secret");
  await page.keyboard.press("Enter");
  await page.getByLabel("Id").fill("");
  await page.getByLabel("Scheme").fill("auth");
  await page.getByLabel("create children").press("Space");
  await page.getByRole("button", { name: "Save" }).press("Enter");
  await page.getByText("read, write, delete children, change this list").waitFor();
  await client.addAuth("digest", "ann:secret");
  const { acl } = await client.getAcl("/plain");
  expect(acl).toEqual([{ scheme: "digest", id: "ann:7RJfAeIvrl4zdj6sS2fXrQHDvHM=", perms: 27 }]);
  await page.getByRole("button", { name: "Delete …" }).press("Enter");
  await page.getByText("Deletes /plain").waitFor();
  await page.getByRole("tree").getByText("other", { exact: true }).click();
  await page.getByRole("article", { name: "/other" }).getByText("It has no data.").waitFor();
  expect(await page.getByText("Nothing brings it back").count()).toBe(0);
  expect(stand.complaints).toEqual([]);
});

it("shows changes as they happen, and the time that was chosen by dragging over a chart", async () => {
  await using stand = await Stand.open();
  const { client, page } = stand;
  await client.create("/news", "");
  await stand.visit("#/tree/news?tab=live");
  await page.getByText("Changes here and below show as they happen.").waitFor();
  await client.create("/news/<i>first", "");
  await client.set("/news", "second");
  const lines = page.getByRole("article").getByRole("listitem");
  await lines.filter({ hasText: "changed/news" }).waitFor();
  expect(await lines.allInnerTexts()).toHaveLength(2);
  await lines.filter({ hasText: "created/news/<i>first" }).waitFor();
  await page.keyboard.press("2");
  const chart = page.locator(".u-over").first();
  const { x, y, width } = (await chart.boundingBox()) as { x: number; y: number; width: number };
  await page.mouse.move(x + 0.25 * width, y + 20);
  await page.mouse.down();
  await page.mouse.move(x + 0.5 * width, y + 20, { steps: 4 });
  await page.mouse.up();
  await page.waitForURL(/from=\d+&to=\d+/);
  const { searchParams } = new URL(page.url().replace("#/load", ""));
  // A quarter of the 5 minutes that are shown of a server that has just started.
  expect(Number(searchParams.get("to")) - Number(searchParams.get("from"))).toBeCloseTo(75_000, -4);
  expect(stand.complaints).toEqual([]);
});

it("marks what others change, and says who holds a lock", async () => {
  await using stand = await Stand.open();
  const { client, page } = stand;
  await client.create("/locks/report", "", { parents: true });
  const lock = "/locks/report/_c_1f2b0c1d-6c1e-4a5e-9b53-0d8a3c0b1000-lock-";
  await client.create(lock, "app-7", { mode: "ephemeral", sequential: true });
  await client.create(lock, "app-8", { mode: "ephemeral", sequential: true });
  await stand.visit("#/tree/locks/report");
  await page.getByText(/held by app-7 \(queued \d+ s ago\); 1 client is waiting/).waitFor();
  await client.create("/new", "");
  await page.getByRole("tree").getByText("new", { exact: true }).waitFor();
  await client.delete("/new");
  await page.getByRole("tree").getByText("new", { exact: true }).waitFor({ state: "detached" });
  expect(stand.complaints).toEqual([]);
});

it("sets a limit that the server then enforces, and removes it", async () => {
  await using stand = await Stand.open();
  const { client, page } = stand;
  await stand.visit("#/limits");
  await stand.login("ann", "secret");
  await page.getByRole("textbox", { name: "Address" }).fill("127.0.0.1");
  await page.getByRole("combobox", { name: /^Limit/ }).selectOption("ephemerals");
  await page.getByLabel("Value").fill("none");
  await page.getByRole("button", { name: "Set the limit" }).click();
  await page.getByRole("alert").getByText("must be a whole number").waitFor();
  await page.getByLabel("Value").fill("0");
  await page.getByRole("button", { name: "Set the limit" }).click();
  const remove = page.getByRole("button", { name: "Remove ephemerals of address:127.0.0.1" });
  await remove.waitFor();
  await page.getByRole("cell", { name: "0", exact: true }).waitFor();
  await expect(client.create("/lock", "", { mode: "ephemeral" })).rejects.toMatchObject({ code: "SYSTEM_ERROR" });
  await remove.click();
  await page.getByText("No limits are set.").waitFor();
  await client.create("/lock", "", { mode: "ephemeral" });
  expect(stand.complaints).toEqual([]);
});

it("shows free pages after deletes, and releases them on request", async () => {
  await using stand = await Stand.open();
  const { client, page } = stand;
  const freePages = page.getByRole("row", { name: /Free pages/ });
  await stand.visit("#/capacity");
  for (let at = 0; at < 10; at++) await client.create(`/${at}`, Buffer.alloc(900_000));
  await page.getByRole("row", { name: /Used pages.* 8\.\d MiB/ }).waitFor();
  for (let at = 0; at < 10; at++) await client.delete(`/${at}`);
  await freePages.getByText(/\d MiB/).waitFor();
  await stand.login("ann", "secret");
  await page.getByRole("button", { name: "Compact now" }).click();
  await page.getByRole("status").getByText("Compacted").waitFor();
  await freePages.getByText(/KiB|bytes/).waitFor();
  expect(stand.complaints).toEqual([]);
});

it("says since when a server does not answer, and keeps what it showed", async () => {
  await using stand = await Stand.open();
  const { page } = stand;
  await stand.visit("");
  await page.getByText("Standalone server, up").waitFor();
  await stand.killServer();
  await page.getByRole("alert").getByText("No answer").waitFor();
  await page.getByText("Standalone server, up").waitFor();
  expect(stand.complaints).toEqual([]);
});

it("works below a path of nginx, beside a second one, and keeps the bytes of a text from Windows", async () => {
  await using stand = await Stand.open({ flags: BEHIND_PROXY });
  await using nginx = await startNginx(stand.url);
  const { client, page } = stand;
  for (const name of ["zk", "bare"]) {
    const path = `/${name}.ini`;
    await client.create(path, "\ufeff[größe]\r\nwidth=1\r\n");
    await page.goto(`${nginx.url}${name}#/tree${path}`);
    await page.getByText("UTF-8 with BOM, CRLF").waitFor();
    await stand.login(`user-${name}`, "secret");
    await page.getByRole("button", { name: "Edit …" }).click();
    await page.getByLabel(`Data of ${path}`).press("Control+End");
    await page.keyboard.type("height=2\n");
    await page.getByRole("button", { name: "Save" }).click();
    await page.locator("pre", { hasText: "height=2" }).waitFor();
    expect((await client.get(path)).data.toString()).toBe("\ufeff[größe]\r\nwidth=1\r\nheight=2\r\n");
  }
  await page.goto(`${nginx.url}zk/#/tree/zk.ini?tab=live`);
  await page.getByText("user-zk", { exact: true }).waitFor();
  await page.getByText("Changes here and below show as they happen.").waitFor();
  await client.set("/zk.ini", "");
  await page.getByRole("listitem").filter({ hasText: "changed/zk.ini" }).waitFor();
  expect(await page.context().cookies(`${nginx.url}wiki/`)).toEqual([]);
  expect(stand.complaints).toEqual([]);
});
