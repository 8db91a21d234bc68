import { EventEmitter, once } from "node:events";
import { StorageError } from "@rookery/storage";
import { describe, expect, it, vi } from "vitest";
import { Top } from "../src/console/top.ts";
import { run } from "./running.ts";

const SUPER = "super:D/InIHSb7yEEbrWz8b9l71RjZJU=";
const post = (body: object, authorization = "digest super:test") => ({
  method: "POST",
  headers: { authorization },
  body: JSON.stringify(body),
});

describe("an operator", () => {
  it("sees where the load comes from", async () => {
    const { connect, command } = await run();
    const client = await connect();
    await client.create("/hot");
    await client.create("/hot/mine", "", { mode: "ephemeral" });
    for (let n = 0; n < 5; n++) await client.get("/hot");
    expect((await command("hot_paths")).paths).toMatchObject([
      { path: "/hot", reads: 5, writes: 1 },
      { path: "/hot/mine", writes: 1 },
    ]);
    expect((await command("hot_paths")).parents).toContainEqual({ path: "/hot", reads: 0, writes: 1 });
    expect((await command("sessions")).sessions).toMatchObject([{ ephemerals: ["/hot/mine"], local: false }]);
    expect((await command("slow_requests")).error).toBeNull();
  });

  it("sets limits with the right credentials, and gets an error for invalid limits", async () => {
    const { connect, command, ask } = await run({ superDigest: SUPER });
    const change = { target: "address:127.0.0.1", limits: { watches: 0 } };
    expect((await ask("/commands/set_limits", post(change, "digest super:wrong"))).status).toBe(401);
    for (const wrong of [{}, { ...change, target: "all" }, { ...change, limits: { watches: -1 } }])
      expect((await ask("/commands/set_limits", post(wrong))).status).toBe(400);
    expect((await command("set_limits", post(change))).error).toBeNull();
    expect((await command("limits")).limits).toEqual({ "address:127.0.0.1": { watches: 0 } });
    await expect((await connect()).get("/", { watch() {} })).rejects.toMatchObject({ code: "TIMEOUT" });
  });

  it("is told why a state cannot be compacted", async () => {
    const { command } = await run({ superDigest: SUPER });
    expect(await command("compact", post({}))).toMatchObject({ error: "this storage engine has no compaction" });
  });

  it("sees which znodes are largest, including those just written", async () => {
    const { connect, command } = await run();
    const client = await connect();
    await client.create("/a/b", "x".repeat(2000), { parents: true });
    await client.create("/c", "x".repeat(3000));
    const { znodes, error } = await command("largest_znodes");
    expect([(znodes as unknown[]).slice(0, 2), error]).toEqual([
      [
        { path: "/c", bytes: 3000 },
        { path: "/a/b", bytes: 2000 },
      ],
      null,
    ]);
  });

  it("sees a znode that was just written in the console's top lists", async () => {
    const { connect, server } = await run();
    await (await connect()).create("/new/child", "x".repeat(3000), { parents: true });
    const top = new Top(() => 0);
    const written = expect.arrayContaining([expect.objectContaining({ bytes: 3000 })]);
    await expect.poll(() => top.answer(server.admin)).toMatchObject({ largest: written, heaviest: written });
  });

  it.each(["full", "hung"])("sees the largest stored znodes while the disk is %s", async (fault) => {
    const { connect, command, server, engine } = await run();
    const client = await connect();
    await client.create("/old", "x".repeat(2000));
    await server.commit();
    const disk = new EventEmitter();
    const commit = vi.spyOn(engine.state, "commit").mockImplementation(async () => {
      if (fault === "hung") await once(disk, "recovered");
      throw new StorageError("FULL", "the disk is full");
    });
    await client.create("/new", "x".repeat(3000));
    const answer = await command("largest_znodes");
    commit.mockRestore();
    disk.emit("recovered");
    expect(answer).toMatchObject({ znodes: [{ path: "/old", bytes: 2000 }], error: null });
  });

  it("needs the right password to end a session, which deletes its ephemerals", async () => {
    const { connect, command, ask } = await run({ superDigest: SUPER });
    const client = await connect();
    await client.create("/mine", "", { mode: "ephemeral" });
    const [{ session_id }] = (await command("sessions")).sessions as [{ session_id: string }];
    expect((await ask("/commands/end_session", { method: "POST" })).status).toBe(401);
    expect((await ask("/commands/end_session", post({ session_id }, "digest super:wrong"))).status).toBe(401);
    expect((await ask("/commands/end_session", post({ session_id: "0x77" }))).status).toBe(404);
    expect((await ask("/commands/end_session", post({ session_id: 5 }))).text).toContain("the body must be");
    expect(await command("end_session", post({ session_id }))).toMatchObject({ session_id, error: null });
    const other = await connect();
    await other.sync();
    expect(await other.exists("/mine")).toBeUndefined();
  });

  it("needs all permissions at the root to shed connections", async () => {
    const { connect, command, ask } = await run({ superDigest: SUPER });
    const client = await connect();
    await client.addAuth("digest", "boss:pw");
    await client.addAuth("digest", "super:test");
    await client.setAcl("/", [
      { scheme: "auth", id: "", perms: 31 },
      { scheme: "world", id: "anyone", perms: 1 },
    ]);
    // A single permission for `world:anyone` is not enough, though it is for ZooKeeper.
    expect((await ask("/commands/shed", post({ percentage: 100 }, "digest a:b"))).status).toBe(403);
    expect((await ask("/commands/shed", post({ percentage: 101 }, "digest boss:pw"))).status).toBe(400);
    expect(await command("shed", post({ percentage: 100 }, "digest boss:pw"))).toMatchObject({ connections_shed: 1 });
  });

  it("wrong passwords get 429 after 60 attempts", async () => {
    const { ask } = await run({ superDigest: SUPER });
    const answers = [];
    for (let n = 0; n < 62; n++) answers.push((await ask("/commands/shed", post({}, `digest super:${n}`))).status);
    expect(answers.slice(0, 60)).toEqual(Array(60).fill(401));
    expect(answers.slice(60)).toEqual([429, 429]);
  });
});
