import { expect, it } from "vitest";
import { Member } from "../../test/member.ts";
import { decodeRecord, encodeRecord, longNameOf, newWire, STAT, Znode } from "../znode.ts";
import { SPARE_BYTES } from "./znode-memory.ts";

const { acl } = new Member().tree.find("/") as Znode;

function created(data: Buffer): Znode {
  return Object.assign(new Znode("/a", "a", 1, acl), { wire: newWire(data) });
}

function resized(data: Buffer): Znode {
  const node = created(Buffer.alloc(data.length + 1));
  node.replaceData(data);
  return node;
}

function loaded(data: Buffer): Znode {
  const node = new Znode("/a", "a", 1, acl);
  decodeRecord(node, encodeRecord(created(data), acl.id, 0, undefined));
  return node;
}

it.each(Object.entries({ created, resized, loaded }))("a %s znode pins at most 1 KiB, or its own size", (_, make) => {
  const values = Array.from({ length: 500 }, (_, n) => Buffer.alloc(7 * n, n));
  for (const [n, node] of values.map(make).entries()) {
    expect(node.wire.buffer.byteLength).toBeLessThanOrEqual(Math.max(1024, node.wire.length));
    expect(node.data()?.equals(values[n] as Buffer)).toBe(true);
  }
});

it.each(Object.entries({ created, resized, loaded }))(
  "a large %s znode shares its memory with its record",
  (_, make) => {
    const data = Buffer.alloc(20_000, 7);
    const node = make(data);
    const record = encodeRecord(node, acl.id, 0, undefined);
    expect(record.buffer).toBe(node.wire.buffer);
    expect(record.buffer.byteLength).toBe(record.length + SPARE_BYTES);
    const read = new Znode("/a", "a", 1, acl);
    decodeRecord(read, record);
    expect(read.data()?.equals(data)).toBe(true);
  },
);

it.each<[string, (node: Znode) => unknown]>([
  ["a zxid", (node) => node.writeZxid(STAT.pzxid, 1, 2)],
  ["a time", (node) => node.writeTime(STAT.mtime, 3)],
  ["a version", (node) => node.writeInt(STAT.aversion, 4)],
  ["a number of children", (node) => node.writeChildren(5)],
  ["data of the same length", (node) => node.replaceData(Buffer.alloc(node.dataLength, 6))],
  ["another record", (node) => encodeRecord(node, acl.id + 1, 7, undefined)],
])("a record stays as it is when its znode gets %s", (_, change) => {
  for (const bytes of [100, 4050, 4096, 20_000]) {
    const recorded = created(Buffer.alloc(bytes, 1));
    const other = created(Buffer.alloc(bytes, 1));
    const record = encodeRecord(recorded, acl.id, 0, undefined);
    const before = Buffer.from(record);
    for (const node of [recorded, other]) change(node);
    expect(record.equals(before)).toBe(true);
    expect(recorded.wire.equals(other.wire)).toBe(true);
  }
});

it("a commit offers spare bytes only behind a record that has them", () => {
  const member = new Member();
  for (const bytes of [100, 4050, 20_000]) member.do({ op: "create", path: `/${bytes}`, data: Buffer.alloc(bytes) });
  const offered = member.tree.takeCommit().changes.filter(({ extendedValue }) => extendedValue !== undefined);
  const wire = member.tree.find("/20000")?.wire as Buffer;
  expect(offered.map(({ value }) => value?.buffer === wire.buffer)).toEqual([true]);
  expect(offered[0]?.extendedValue?.buffer).toBe(wire.buffer);
  expect(offered[0]?.extendedValue).toHaveLength(wire.byteOffset + wire.length + SPARE_BYTES);
  expect(Object.keys({ ...offered[0] }), "what a wrapping engine copies").toEqual(["table", "key", "value"]);
});

it("a large znode's record has its long name", () => {
  const record = encodeRecord(created(Buffer.alloc(20_000)), acl.id, 0, Buffer.from("long"));
  expect(longNameOf(record)).toBe("long");
});
