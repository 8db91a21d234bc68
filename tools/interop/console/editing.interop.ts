/** A change applies to the znode that the user saw, saves what was typed, and takes ordinary input. */
import { digestId } from "@rookery/client";
import type { Page } from "playwright-core";
import { expect, it } from "vitest";
import { enterCredentials, Stand } from "./stand.ts";

const press = (page: Page, name: string) => page.getByRole("button", { name, exact: true }).click();

it("spares a znode that was deleted and created again from a save, a delete and a new ACL", async () => {
  await using stand = await Stand.open();
  const { client, page } = stand;
  const replace = (data: string) => client.transaction().delete("/x").create("/x", data).commit();
  const conflict = page.getByRole("alert").filter({ hasText: "it was deleted and created again" });
  await client.create("/x", "first");
  await stand.visit("#/tree/x");
  await stand.login("ann", "secret");
  await press(page, "Edit …");
  await page.getByLabel("Data of /x").fill("mine");
  await replace("second");
  await press(page, "Save");
  await conflict.getByText("second").waitFor();
  expect(await page.getByLabel("Data of /x").inputValue()).toBe("mine");
  await press(page, "Take theirs");
  await press(page, "Cancel");

  await page.locator("pre", { hasText: "second" }).waitFor();
  await press(page, "Delete …");
  await page.getByText("Nothing brings it back").waitFor();
  await replace("third");
  await press(page, "Delete");
  await conflict.getByText("third").waitFor();
  await conflict.getByText("second").waitFor();
  await press(page, "Cancel");

  await page.getByRole("link", { name: "ACL" }).click();
  await press(page, "Edit …");
  await page.getByLabel("create children").uncheck();
  await replace("fourth");
  await press(page, "Save");
  await conflict.getByText("everything").waitFor();
  expect(await client.get("/x")).toMatchObject({ data: Buffer.from("fourth"), stat: { aversion: 0 } });
  await page.getByRole("button", { name: "Keep mine" }).click();
  await press(page, "Save");
  await page.getByText("read, write, delete children, change this list").waitFor();
  expect(stand.complaints).toEqual([]);
});

it("saves JSON as it was typed, and formats it only on request", async () => {
  await using stand = await Stand.open();
  const { client, page } = stand;
  const saved = async () => {
    await press(page, "Save");
    await page.getByRole("button", { name: "Edit …" }).waitFor();
    return (await client.get("/x")).data.toString();
  };
  await client.create("/x", '{"id": 7, "port": 80}');
  await stand.visit("#/tree/x");
  await stand.login("ann", "secret");
  await press(page, "Edit …");
  expect(await saved()).toBe('{"id": 7, "port": 80}');
  await press(page, "Edit …");
  await press(page, "Format");
  expect(await saved()).toBe('{\n  "id": 7,\n  "port": 80\n}');
  expect(stand.complaints).toEqual([]);
});

it("keeps typed text when the znode is deleted, and asks before another tab replaces it", async () => {
  await using stand = await Stand.open();
  const { client, page } = stand;
  const field = page.getByLabel("Data of /x");
  await client.create("/x", "stored");
  await stand.visit("#/tree/x");
  await stand.login("ann", "secret");
  await press(page, "Edit …");
  await field.fill("typed");
  const declined = page.waitForEvent("dialog").then((dialog) => dialog.dismiss());
  await page.getByRole("link", { name: "ACL" }).click();
  await declined;
  await page.waitForURL(/#\/tree\/x$/);
  expect(await field.inputValue()).toBe("typed");
  await client.delete("/x");
  await page.getByText("or no longer").waitFor();
  expect(await field.inputValue()).toBe("typed");
  page.once("dialog", (dialog) => dialog.accept());
  await page.getByRole("link", { name: "Sessions" }).click();
  await page.getByLabel("Find a session").waitFor();
  expect(stand.complaints).toEqual([]);
});

it("goes to a pasted path", async () => {
  await using stand = await Stand.open();
  const { client, page } = stand;
  await client.create("/big/item-17342", "found", { parents: true });
  await stand.visit("#/tree");
  await page.getByRole("combobox").click();
  await expect.poll(() => page.getByRole("combobox").inputValue()).toBe("/");
  await page.keyboard.insertText("/big/item-17342 ");
  expect(await page.getByRole("combobox").inputValue()).toBe("/big/item-17342");
  await page.keyboard.press("Enter");
  await page.locator("pre", { hasText: "found" }).waitFor();
  expect(stand.complaints).toEqual([]);
});

it("sets a limit for an address as the Load screen shows it, with a login on the way", async () => {
  await using stand = await Stand.open();
  const { page } = stand;
  await stand.visit("#/load");
  const address = (await page.getByRole("link", { name: /^127\.0\.0\.1:\d+$/ }).textContent()) ?? "";
  await page.getByRole("link", { name: "Limits" }).click();
  await page.getByRole("textbox", { name: "Address" }).fill(address);
  await page.getByLabel("Value").fill("500");
  await press(page, "Set the limit");
  await enterCredentials(page, "ann", "secret");
  await page.getByRole("cell", { name: "address:127.0.0.1", exact: true }).waitFor();
  expect(await page.getByRole("alert").count()).toBe(0);
  expect(stand.complaints).toEqual([]);
});

it("asks before an ACL locks its author out, and shows the ACL to a user who may only administer it", async () => {
  await using stand = await Stand.open();
  const { client, page } = stand;
  await client.create("/x", "hidden", { acl: [{ scheme: "digest", id: digestId("ann:secret"), perms: 31 }] });
  await client.addAuth("digest", "ann:secret");
  await stand.visit("#/tree/x?tab=acl");
  await stand.login("ann", "secret");
  await press(page, "Edit …");
  await page.getByLabel("Id", { exact: true }).fill("ann:secret");
  await press(page, "Save");
  await page.getByText(/looks like user:password.*could not undo this/).waitFor();
  await page.getByLabel("Id", { exact: true }).fill(digestId("ann:secret"));
  await page.getByLabel("read").uncheck();
  await press(page, "Save");
  await page.getByText("You would no longer be able to read this znode.").waitFor();
  expect((await client.getAcl("/x")).stat.aversion).toBe(0);
  await press(page, "Save anyway");
  await page.getByRole("cell", { name: /^write, create children/ }).waitFor();
  await page.reload();
  await press(page, "Edit …");
  await page.getByLabel("read").check();
  await press(page, "Save");
  await page.getByRole("cell", { name: "everything" }).waitFor();
  expect(stand.complaints).toEqual([]);
});

it("has a row for the root, creates a znode with bytes, and explains a bad name in plain words", async () => {
  await using stand = await Stand.open();
  const { client, page } = stand;
  await stand.visit("#/tree");
  await page.getByRole("tree").getByRole("link", { name: "/", exact: true }).click();
  await press(page, "Create a child …");
  await enterCredentials(page, "ann", "secret");
  await page.getByLabel("Name").fill("😀");
  await page.getByLabel("Entered as").selectOption("hex");
  await page.getByRole("textbox", { name: "Data" }).fill("00 ff 7a");
  await press(page, "Create");
  expect(await page.getByRole("alert").textContent()).toMatch(
    /contains the character U\+D83D at 1, which is not allowed\.$/,
  );
  await page.getByLabel("Name").fill("blob");
  await press(page, "Create");
  await page.getByRole("article", { name: "/blob" }).getByText("00 ff 7a").waitFor();
  expect((await client.get("/blob")).data.toString("hex")).toBe("00ff7a");
  expect(stand.complaints).toEqual([]);
});

it("edits no ACL whose digests are hidden", async () => {
  await using stand = await Stand.open();
  const { client, page } = stand;
  const ann = { scheme: "digest", id: digestId("ann:secret"), perms: 31 };
  await client.create("/x", "", { acl: [ann, { scheme: "world", id: "anyone", perms: 1 }] });
  await stand.visit("#/tree/x?tab=acl");
  await stand.login("bob", "secret");
  await press(page, "Edit …");
  await press(page, "Use other credentials");
  await enterCredentials(page, "ann", "secret");
  expect(await page.getByLabel("Id", { exact: true }).first().inputValue()).toBe(ann.id);
  expect(stand.complaints).toEqual([]);
});
