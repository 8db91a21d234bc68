import { BackupError } from "@rookery/zookeeper-files";
import { zxidText } from "@rookery/zookeeper-files/internal";
import { describe, expect, it } from "vitest";
import { bytesOf, everything, openEngine, partOf, startWorld } from "../test/world.ts";
import { restore, verify } from "./restore.ts";
import { takeFull, takeIncremental } from "./take.ts";

const TAKEN = 1_700_000_000_000;

// kills mutation: restore-applies-as-it-goes
describe("the restore of an incremental backup of 60 MB", { timeout: 120_000 }, () => {
  it.each([60, 50])("keeps a log of at most 18 MB, on its way to write %i", async (writes) => {
    await using world = await startWorld();
    const { zk, server, engine } = world;
    await zk.create("/value");
    await server.commit();
    const full = partOf(await bytesOf(takeFull(engine, TAKEN)));
    const stats = [];
    for (let at = 1; at <= 60; at++) stats.push(await zk.set("/value", Buffer.alloc(1e6, at)));
    await server.commit();
    const increment = partOf(await bytesOf(takeIncremental(engine, (await verify(full)).end, TAKEN)));

    const other = openEngine();
    let entriesMax = 0;
    await restore(other, [full, increment], { zxid: stats[writes - 1]?.mzxid }, () => {
      entriesMax = Math.max(entriesMax, other.log.last.index - other.log.firstIndex + 1);
    });
    expect(entriesMax).toBeGreaterThan(1);
    expect(entriesMax).toBeLessThanOrEqual(18);
    await using restored = await startWorld(other);
    const { data, stat } = await restored.zk.get("/value");
    expect({ byte: data[0], stat }).toEqual({ byte: writes, stat: stats[writes - 1] });
  });
});

describe("a backup", { timeout: 120_000 }, () => {
  it("a backup equals the tree at its zxid, despite concurrent writes", async () => {
    await using world = await startWorld();
    const { zk, server, engine } = world;
    const acl = [
      { perms: 31, scheme: "digest", id: "ann:x" },
      { perms: 1, scheme: "world", id: "anyone" },
    ];
    for (let n = 0; n < 300; n++) await zk.create(`/n${n % 10}/c${n}`, "x".repeat(n * 20), { parents: true });
    await zk.create("/guarded", "g", { acl });
    await zk.create("/mine", "e", { mode: "ephemeral" });
    await zk.create("/box", "", { mode: "container" });
    await zk.create(`/${"long".repeat(600)}`, "name");
    await zk.set("/n1/c1", "changed");
    const before = await everything(zk);

    await server.commit();
    const chunks = takeFull(engine, TAKEN);
    const parts = [(await chunks.next()).value as Buffer];
    for (let n = 0; n < 50; n++) await zk.create(`/later${n}`, "after the backup began");
    for await (const chunk of chunks) parts.push(chunk);
    const backup = partOf(Buffer.concat(parts));

    const other = openEngine();
    const { position } = await restore(other, [backup]);
    expect(await verify(backup)).toMatchObject({ kind: "full", position, end: position, takenMs: TAKEN });
    await using restored = await startWorld(other);
    expect(await everything(restored.zk)).toEqual(before);
    // Clients that saw later zxids may come back, so the new epoch is above every earlier one.
    expect((await restored.zk.create("/next")).stat?.czxid).toBeGreaterThan(1000n << 32n);
  });

  it("incremental backups restore to any zxid between them, and to a point in time", async () => {
    await using world = await startWorld();
    const { zk, server, engine } = world;
    await zk.create("/a", "0");
    await server.commit();
    const full = partOf(await bytesOf(takeFull(engine, TAKEN)), "full");
    const { end: first } = await verify(full);
    const stats = [];
    for (let n = 1; n <= 20; n++) stats.push(await zk.set("/a", `${n}`));
    await server.commit();
    const one = partOf(await bytesOf(takeIncremental(engine, first, TAKEN)), "one");
    const { end: second } = await verify(one);
    await zk.create("/b", "in the second increment");
    await server.commit();
    const two = partOf(await bytesOf(takeIncremental(engine, second, TAKEN)), "two");

    const at = async (until: { zxid?: bigint; timeMs?: number }) => {
      const other = openEngine();
      await restore(other, [full, one, two], until);
      await using restored = await startWorld(other);
      return { a: `${(await restored.zk.get("/a")).data}`, b: await restored.zk.exists("/b") };
    };
    expect(await at({})).toMatchObject({ a: "20", b: { version: 0 } });
    expect(await at({ zxid: stats[6]?.mzxid as bigint })).toEqual({ a: "7", b: undefined });
    expect(await at({ timeMs: Number(stats[19]?.mtimeMs) + 60_000 })).toMatchObject({ a: "20", b: {} });

    await expect(restore(openEngine(), [full, two])).rejects.toThrow(
      /two begins after .*Specify every incremental backup/,
    );
    await expect(restore(openEngine(), [one])).rejects.toThrow(/one is an incremental backup/);
    await expect(restore(openEngine(), [full], { zxid: 1n })).rejects.toThrow(
      `full holds the state at ${zxidText(first)}, which is after the requested zxid`,
    );
  });

  it("a backup with any changed, missing or extra byte is refused", async () => {
    await using world = await startWorld();
    await world.zk.create("/a", "b");
    await world.server.commit();
    const bytes = await bytesOf(takeFull(world.engine, TAKEN));
    await verify(partOf(bytes));
    const refused = async (changed: Buffer) => {
      await expect(verify(partOf(changed)).catch((error) => error)).resolves.toBeInstanceOf(BackupError);
    };
    for (let at = 0; at < bytes.length; at++) {
      const changed = Buffer.from(bytes);
      changed[at] = (changed[at] as number) ^ (1 << (at % 8));
      await refused(changed);
    }
    for (let length = 0; length < bytes.length; length += 13) await refused(bytes.subarray(0, length));
    await refused(Buffer.concat([bytes, Buffer.alloc(1)]));
  });

  it("a server without data yet refuses a backup", async () => {
    await expect(bytesOf(takeFull(openEngine(), TAKEN))).rejects.toMatchObject({ code: "OUT_OF_RANGE" });
  });

  it("an incremental backup fails with the reason if the log was trimmed", async () => {
    await using world = await startWorld();
    const beyond = { index: 99, epoch: 1, counter: 98, chain: 5 };
    await expect(bytesOf(takeIncremental(world.engine, beyond, TAKEN))).rejects.toMatchObject({ code: "GAP" });
    await world.zk.create("/a");
    await world.server.commit();
    const { applied } = world.engine.state;
    await world.zk.create("/b");
    await world.server.commit();
    const other = { ...applied, chain: applied.chain ^ 1 };
    await expect(bytesOf(takeIncremental(world.engine, other, TAKEN))).rejects.toThrow("take a full backup");
  });
});
