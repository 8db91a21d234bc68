import { OPEN_ACL, OpCode } from "@rookery/protocol/client";
import { MemoryDisk, type Meta, openMemoryEngine } from "@rookery/storage";
import { RawClient } from "@rookery/testkit/client";
import { STATE_TABLES } from "@rookery/tree";
import { describe, expect, it } from "vitest";
import { membersIn } from "../../ensemble/ensemble-text.ts";
import { startServer } from "../../server.ts";
import { countsAsEmpty } from "./misconfigured-first-start.ts";

const THREE = membersIn("server.1=a:1:2\nserver.2=b:1:2\nserver.3=c:1:2");
const ONE_AND_OBSERVER = membersIn("server.1=a:1:2\nserver.2=b:1:2:observer");
const create = (path: string) => (client: RawClient) =>
  client.call(OpCode.create, { path, data: null, acl: OPEN_ACL, flags: 0 });
const close = (client: RawClient) => client.call(OpCode.closeSession, undefined);

type More = Partial<Parameters<typeof countsAsEmpty>[1]> & Parameters<typeof countsAsEmpty>[2];
type Step = (client: RawClient) => Promise<unknown>;

/** The disks of a standalone server whose client has taken these steps: with its log alone, and with its state. */
async function disksAfter(...steps: readonly Step[]): Promise<MemoryDisk[]> {
  const disk = new MemoryDisk();
  const server = await startServer(openMemoryEngine({ tables: STATE_TABLES, disk }), { clientPort: 0 });
  if (steps.length > 0) {
    const client = await RawClient.open(server.address.port);
    for (const step of steps) await step(client);
    client.drop();
  }
  const logged = new MemoryDisk();
  logged.meta = disk.meta;
  logged.entries.push(...disk.entries);
  await server.commit();
  await server.stop();
  return [logged, disk];
}

async function verdicts(disks: readonly MemoryDisk[], sid: number, members = THREE, more: More = {}) {
  const all = new Set<boolean>();
  for (const disk of disks) {
    await using engine = openMemoryEngine({ tables: STATE_TABLES, disk });
    all.add(await countsAsEmpty(engine, { sid, members, vouched: false, ...more }, more));
  }
  return [...all];
}

function withMeta(disks: readonly MemoryDisk[], change: (meta: Meta) => Partial<Meta>): readonly MemoryDisk[] {
  for (const disk of disks) disk.meta = disk.meta && { ...disk.meta, ...change(disk.meta) };
  return disks;
}

describe("a disk that has seen only a first start", () => {
  it("counts as empty under another id if it has no vote, and is kept under its own", async () => {
    const disks = [new MemoryDisk()];
    expect([await verdicts(disks, 2), await verdicts(disks, 1)]).toEqual([[true], [false]]);
    const promised = withMeta(disks, () => ({ acceptedEpoch: 1, acceptedLeader: 3 }));
    expect(await verdicts(promised, 2)).toEqual([false]);
  });

  it("counts as empty under any id after a standalone start, also if a client has read", async () => {
    const read: Step = (client) => client.call(OpCode.getData, { path: "/", watch: false });
    for (const disks of [await disksAfter(), await disksAfter(read, close)])
      expect([await verdicts(disks, 1), await verdicts(disks, 2)]).toEqual([[true], [true]]);
  });

  it("is kept under its own id if it stays the only voter, has an open session, or is named by clusterId", async () => {
    const disks = await disksAfter();
    expect(await verdicts(disks, 1, ONE_AND_OBSERVER)).toEqual([false]);
    expect(await verdicts(disks, 1, THREE, { clusterId: disks[0]?.meta?.clusterId })).toEqual([false]);
    const connected = await disksAfter(async () => {});
    expect([await verdicts(connected, 1), await verdicts(connected, 2)]).toEqual([[false], [true]]);
  });

  it.each<[More, boolean]>([
    [{ autocreate: false }, false],
    [{ autocreate: false, vouched: true }, true],
    [{ autocreate: false, clusterId: "0123456789abcdef" }, true],
    [{ reconfigEnabled: true }, true],
  ])("is kept under its own id only if an empty disk could not go on: %j", async (more, isEmpty) => {
    const disks = await disksAfter();
    expect([await verdicts(disks, 1, THREE, more), await verdicts(disks, 2, THREE, more)]).toEqual([[isEmpty], [true]]);
  });

  // kills mutation: written-state-stays
  it.each<[string, ...Step[]]>([
    ["created a znode", create("/a")],
    ["created a znode and deleted it", create("/a"), (zk) => zk.call(OpCode.delete, { path: "/a", version: -1 })],
    ["created a quota's znode", create("/zookeeper/quota/a")],
    ["set the root's data", (zk) => zk.call(OpCode.setData, { path: "/", data: Buffer.alloc(0), version: -1 })],
    ["set the root's ACL", (zk) => zk.call(OpCode.setACL, { path: "/", acl: OPEN_ACL, version: -1 })],
  ])("is kept if a client has %s", async (_, ...steps) => {
    const disks = await disksAfter(...steps, close);
    expect([await verdicts(disks, 1), await verdicts(disks, 2)]).toEqual([[false], [false]]);
  });

  it.each<[string, (meta: Meta) => Partial<Meta>]>([
    ["has promised another server", () => ({ acceptedEpoch: 2, acceptedLeader: 2 })],
    ["was bootstrapped with others", ({ founders }) => ({ founders: [...founders, { sid: 2, nonce: 2 }] })],
    ["has the epoch of an import", () => ({ acceptedEpoch: 50_000_000 })],
  ])("is kept if it %s", async (_, change) => {
    expect(await verdicts(withMeta(await disksAfter(), change), 2)).toEqual([false]);
  });
});
