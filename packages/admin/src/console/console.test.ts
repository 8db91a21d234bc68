import { digestId } from "@rookery/client";
import { describe, expect, it, vi } from "vitest";
import { type Reply, type Running, run } from "../../test/running.ts";
import { CONSOLE_HEADER } from "./api.ts";

const API = "/console/api";
const ANN_ONLY = [{ perms: 31, scheme: "digest", id: digestId("ann:secret") }];

function post({ ask }: Running, name: string, body: unknown, cookie = ""): Promise<Reply> {
  const headers = { [CONSOLE_HEADER]: "1", cookie, host: "localhost", origin: "http://localhost" };
  return ask(`${API}/${name}`, { method: "POST", headers, body: JSON.stringify(body) });
}

async function loggedIn(running: Running, user = "ann", password = "secret"): Promise<string> {
  const { headers } = await post(running, "login", { user, password });
  const [cookie = ""] = headers["set-cookie"] as string[];
  expect(cookie).toMatch(/; HttpOnly; SameSite=Strict$/);
  return cookie.split(";", 1)[0] as string;
}

/** The znode's identity, as the page sends it. */
function seen({ server }: Running, path: string) {
  return { path, czxid: server.admin.console.content(path)?.stat.czxid.toString(16) };
}

const text = (value: string) => ({ form: "text", value });

describe("the console's API", () => {
  it("a change needs authentication and the CSRF header", async () => {
    const running = await run();
    const client = await running.connect();
    await client.create("/a", "1");
    const change = { ...seen(running, "/a"), version: 0, data: text("2") };
    const refused = await post(running, "set", change);
    expect([refused.status, JSON.parse(refused.text)]).toEqual([
      401,
      { code: "login", error: "This requires authentication." },
    ]);
    const headers = { cookie: await loggedIn(running), host: "localhost", origin: "http://localhost" };
    const form = await running.ask(`${API}/set`, { method: "POST", headers, body: JSON.stringify(change) });
    expect(form.status).toBe(403);
    expect((await client.get("/a")).data.toString()).toBe("1");
  });

  it("only an operator can change limits", async () => {
    const running = await run();
    await (await running.connect()).setAcl("/", ANN_ONLY);
    const change = { target: "server", limits: { maxCnxns: "100" } };
    const statuses: number[] = [];
    for (const cookie of ["", await loggedIn(running, "bob"), await loggedIn(running)])
      statuses.push((await post(running, "limits", change, cookie)).status);
    expect(statuses).toEqual([401, 403, 200]);
    const shown = await running.ask(`${API}/limits`, { headers: { host: "localhost" } });
    expect(JSON.parse(shown.text)).toEqual({ limits: { server: { maxCnxns: 100 } } });
  });

  it("only an operator can compact, and the capacity page shows the outcome", async () => {
    const running = await run();
    await (await running.connect()).setAcl("/", ANN_ONLY);
    const statuses: number[] = [];
    for (const cookie of ["", await loggedIn(running, "bob"), await loggedIn(running)])
      statuses.push((await post(running, "compact", {}, cookie)).status);
    expect(statuses).toEqual([401, 403, 200]);
    const shown = async () =>
      JSON.parse((await running.ask(`${API}/capacity`, { headers: { host: "localhost" } })).text);
    await expect.poll(shown, { timeout: 60_000 }).toMatchObject({
      gauges: { watch_memory_bytes: 0, cache_memory_bytes_max: expect.any(Number) },
      compaction: { error: "this storage engine has no compaction" },
    });
  });

  it("a version conflict returns the znode's current state", async () => {
    const running = await run();
    const client = await running.connect();
    await client.create("/a", "1");
    const cookie = await loggedIn(running);
    expect((await post(running, "set", { ...seen(running, "/a"), version: 0, data: text("2") }, cookie)).status).toBe(
      200,
    );
    const late = await post(running, "set", { ...seen(running, "/a"), version: 0, data: text("3") }, cookie);
    expect(late.status).toBe(409);
    expect(JSON.parse(late.text)).toMatchObject({
      code: "conflict",
      current: { data: text("2"), stat: { version: 1 } },
    });
    expect((await post(running, "delete", { ...seen(running, "/a"), version: 0 }, cookie)).status).toBe(409);
    expect((await client.get("/a")).data.toString()).toBe("2");
  });

  it("a version that has wrapped is compared like any other, and −1 cannot skip the comparison", async () => {
    const running = await run();
    await (await running.connect()).create("/a", "1");
    const cookie = await loggedIn(running);
    for (const route of ["set", "delete", "acl"]) {
      const statusWith = async (version: number) => {
        const change = { ...seen(running, "/a"), version, aversion: version, data: text("2"), acl: ANN_ONLY };
        return (await post(running, route, change, cookie)).status;
      };
      expect([await statusWith(-(2 ** 31)), await statusWith(-1)]).toEqual([409, 400]);
    }
  });

  it("a visitor sees only what the ACL allows", async () => {
    const running = await run();
    const client = await running.connect();
    await client.create("/mine", "x", { acl: ANN_ONLY });
    const visit = async (cookie: string) => {
      const { text } = await running.ask(`${API}/znode?path=/mine`, { headers: { cookie, host: "localhost" } });
      const { data, acl } = JSON.parse(text);
      return [data, acl];
    };
    expect(await visit("")).toEqual([undefined, undefined]);
    expect(await visit(await loggedIn(running))).toEqual([text("x"), ANN_ONLY]);
    expect(await visit(await loggedIn(running, "ann", "guessed"))).toEqual([undefined, undefined]);
    const listed = await running.ask(`${API}/children?path=/mine`);
    expect(listed.status).toBe(403);
  });

  it("a visitor can authenticate through an allowed proxy host, from the same origin only", async () => {
    const { ask } = await run({}, { hosts: ["tools.example"] });
    const login = (origin: string, site: string) =>
      ask(`${API}/login`, {
        method: "POST",
        headers: { [CONSOLE_HEADER]: "1", origin, "sec-fetch-site": site },
        body: JSON.stringify({ user: "ann", password: "secret" }),
      });
    const { headers } = await login("https://tools.example", "same-origin");
    expect(headers["set-cookie"]?.[0]).toMatch(/^[\w-]+=[\w-]+; HttpOnly; Secure; SameSite=Strict$/);
    expect((await login("https://tools.example", "same-site")).status).toBe(403);
    expect((await login("https://other.example", "same-origin")).text).toContain("add the name to admin.hosts");
  });

  it("a read opens no session, and a change leaves none behind", async () => {
    const running = await run();
    expect((await running.ask(`${API}/znode?path=/zookeeper`)).status).toBe(200);
    const create = { path: "/a", kind: "persistent", data: text("") };
    expect((await post(running, "create", create, await loggedIn(running))).status).toBe(200);
    expect([...running.server.admin.sessions()]).toEqual([]);
  });

  it.each([
    ["persistent", true, "/a0000000000"],
    ["container", false, "/a"],
    ["ttl", true, "/a0000000000"],
  ])("creates a %s znode", async (kind, sequential, path) => {
    const running = await run({ extendedTypes: true });
    const create = { path: "/a", kind, sequential, ttlMs: 600_000, data: text("x") };
    expect(JSON.parse((await post(running, "create", create, await loggedIn(running))).text)).toEqual({ path });
    expect(JSON.parse((await running.ask(`${API}/znode?path=${path}`)).text)).toMatchObject({ kind, data: text("x") });
  });

  it("refuses data that is longer than jute.maxbuffer", async () => {
    const running = await run({ frameBytesMax: 2000 });
    const create = { path: "/a", kind: "persistent", data: text("x".repeat(2000)) };
    expect((await post(running, "create", create, await loggedIn(running))).text).toContain("jute.maxbuffer");
  });

  it.each(["set", "delete", "acl"])("%s spares a znode that was deleted and created again", async (route) => {
    const running = await run();
    const client = await running.connect();
    await client.create("/a", "old");
    const change = { ...seen(running, "/a"), version: 0, aversion: 0, data: text("mine"), acl: ANN_ONLY };
    const old = running.server.admin.console.content("/a");
    await client.transaction().delete("/a").create("/a", "new").commit();
    const cookie = await loggedIn(running);
    const expectConflict = async () => {
      const { text: answer } = await post(running, route, change, cookie);
      expect(JSON.parse(answer).code).toBe("conflict");
      expect(await client.get("/a")).toMatchObject({ data: Buffer.from("new"), stat: { version: 0, aversion: 0 } });
    };
    await expectConflict();
    // The leader notices it too, when the console's own look at the znode came too early.
    vi.spyOn(running.server.admin.console, "content").mockReturnValue(old);
    await expectConflict();
  });

  it("a live view ends with its login, and leaves no session behind", async () => {
    const running = await run();
    const cookie = await loggedIn(running);
    const sessions = () => [...running.server.admin.sessions()].length;
    const stream = running.ask(`${API}/live?path=/`, { headers: { cookie, host: "localhost" } });
    await expect.poll(() => running.server.admin.watchSummary().total, { timeout: 60_000 }).toBe(1);
    await post(running, "logout", {}, cookie);
    expect((await stream).status).toBe(200);
    await expect.poll(sessions, { timeout: 60_000 }).toBe(0);
  });

  it("lists children a page at a time", async () => {
    const running = await run();
    const client = await running.connect();
    for (const name of ["a", "b", "c"]) await client.create(`/${name}`);
    const page = async (query: string) => {
      const { children, next, parent } = JSON.parse(
        (await running.ask(`${API}/children?path=/&limit=2&${query}`)).text,
      );
      return [children.map(({ name }: { name: string }) => name).join(" "), next, parent.children];
    };
    expect(await page("")).toEqual(["a b", "b", 4]);
    expect(await page("after=b")).toEqual(["c zookeeper", undefined, 4]);
    expect(await page("from=bb")).toEqual(["c zookeeper", undefined, 4]);
  });

  it("only an operator can end a session", async () => {
    const running = await run();
    const client = await running.connect();
    const victim = await running.connect();
    await victim.create("/here", "", { mode: "ephemeral" });
    await client.setAcl("/", ANN_ONLY);
    const id = victim.sessionId.toString(16);
    expect((await post(running, "end-session", { id }, await loggedIn(running, "bob", "b"))).status).toBe(403);
    expect((await post(running, "end-session", { id }, await loggedIn(running))).status).toBe(200);
    expect(await client.exists("/here")).toBeUndefined();
  });

  it("a malformed request is rejected with an explanation", async () => {
    const running = await run();
    const cookie = await loggedIn(running);
    for (const [name, body] of [
      ["set", { path: "a", version: 0, data: text("") }],
      ["set", { path: "/zookeeper", czxid: "0", version: 0.5, data: text("") }],
      ["set", { path: "/zookeeper", czxid: "0", version: 0, data: { form: "base64", value: "%" } }],
      ["acl", { path: "/", aversion: 0, acl: [] }],
      ["delete", { path: "/zookeeper/quota", version: 0 }],
      ["create", { path: "/a/..", kind: "persistent", data: text("") }],
    ] as const) {
      const { status, text } = await post(running, name, body, cookie);
      expect([status, JSON.parse(text).code]).toEqual([400, "bad request"]);
    }
    expect((await running.ask("/console/assets/..%2f..%2fpackage.json")).status).toBe(404);
  });
});
