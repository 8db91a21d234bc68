import { JuteReader, JuteWriter } from "@rookery/protocol/client";
import { getChildren2Response } from "@rookery/protocol/internal";
import { startTestServer, type TestServer } from "@rookery/server/testing";
import { afterAll, beforeAll, expect, it } from "vitest";
import { listening } from "../../test/support.ts";
import { type ChildrenResult, type Client, connect } from "../index.ts";
import type { Request } from "./call.ts";
import { childPages } from "./child-pages.ts";

const LONG = "y".repeat(2000);
const NAMES = [LONG, "Z", "a", "b", "b0", "ß", "中文"];
let server: TestServer;
let zk: Client;
beforeAll(async () => {
  server = await startTestServer();
  zk = await connect(server.connectString);
  for (const name of [...NAMES].reverse()) await zk.create(`/app/p/${name}`, "", { parents: true });
});
afterAll(async () => {
  await zk.close();
  await server.stop();
});

async function all<T>(items: AsyncIterable<T>): Promise<T[]> {
  const found: T[] = [];
  for await (const item of items) found.push(item);
  return found;
}

const namesOf = async (pages: AsyncIterable<ChildrenResult>) => (await all(pages)).map(({ children }) => children);

it("a paged listing returns children in order, with one request for each page that is read", async () => {
  const before = zk.stats.callsSent;
  expect(await all(zk.namespace("/app").listChildren("/p", { pageSize: 3 }))).toEqual(NAMES);
  for await (const _ of zk.listChildren("/app/p", { pageSize: 3 })) break;
  expect(zk.stats.callsSent - before).toBe(4);
  expect(await all(zk.listChildren("/app/p", { after: "b/" }))).toEqual(NAMES.slice(4));
  expect(await namesOf(zk.childPages("/app/p/a"))).toEqual([[]]);
});

it.each(["", LONG, "b", "中文"])(
  "a paged listing makes the same pages from a server's complete list: case %#",
  async (after) => {
    let requests = 0;
    const withoutPages = async <T>({ read }: Request<T>) => {
      requests++;
      const { children, stat } = await zk.getChildren("/app/p");
      const out = new JuteWriter();
      getChildren2Response.encode(out, { children, stat: { ...stat, ctime: 0n, mtime: 0n } });
      return read(new JuteReader(out.take()));
    };
    const options = { after, pageSize: 2 };
    const pages = await namesOf(childPages(withoutPages, "/app/p", "/app/p", undefined, options));
    expect([pages, requests]).toEqual([await namesOf(zk.childPages("/app/p", options)), 1]);
  },
);

it("a paged listing skips nothing while children are deleted, and watches from the first page on", async () => {
  for (const name of "abcde") await zk.create(`/q/${name}`, "", { parents: true });
  const { listener, next } = listening();
  let seen = "";
  for await (const name of zk.listChildren("/q", { pageSize: 2, watch: listener })) {
    await zk.delete(`/q/${name}`);
    if (seen === "") expect((await next()).type).toBe("childrenChanged");
    seen += name;
  }
  expect(seen).toBe("abcde");
});

it("a paged listing keeps a page below a megabyte", async () => {
  for (const name of "abc") await zk.create(`/long/${name.repeat(400_000)}`, "", { parents: true });
  expect((await namesOf(zk.childPages("/long"))).map(({ length }) => length)).toEqual([2, 1]);
});

it("a paged listing fails for a missing znode and for malformed options", async () => {
  await expect(all(zk.listChildren("/none"))).rejects.toMatchObject({ code: "NO_NODE" });
  for (const options of [{ pageSize: 0 }, { pageSize: 1.5 }, { after: 1 as never }])
    await expect(all(zk.listChildren("/", options))).rejects.toMatchObject({ code: "BAD_ARGUMENTS" });
});
