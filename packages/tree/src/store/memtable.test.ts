import { openMemoryEngine } from "@rookery/storage";
import fc from "fast-check";
import { describe, expect, it, vi } from "vitest";
import { bytes, cacheOf, Member } from "../../test/member.ts";
import { endOf } from "../steps.ts";
import { BufferedStore } from "./buffered-store.ts";
import { Memtable } from "./memtable.ts";
import { STATE_TABLES, TABLE } from "./schema.ts";

describe("a memtable", () => {
  it.each([1, 65_535])("holds a value of %i bytes", (length) => {
    const rows = new Memtable();
    rows.create(bytes("a"), length);
    expect(rows.get(bytes("a"))?.length).toBe(length);
  });

  it.each<[string, (rows: Memtable) => unknown, string]>([
    ["an empty value", (rows) => rows.create(bytes("new"), 0), "a value of 0 bytes"],
    ["a value whose length exceeds 16 bits", (rows) => rows.create(bytes("new"), 65_536), "a value of 65536 bytes"],
    ["a key that it could not compare", (rows) => rows.create(Buffer.alloc(3600), 1), "a key of 3600 bytes"],
    ["a second create", (rows) => rows.create(bytes("live"), 1), "a row that exists"],
    ["a second delete", (rows) => rows.delete(bytes("gone")), "a row that is deleted"],
  ])("refuses %s, and stays as it was", (_, change, message) => {
    const rows = new Memtable();
    rows.create(bytes("live"), 1);
    rows.delete(bytes("gone"));
    const { usedBytes } = rows;
    expect(() => change(rows)).toThrow(message);
    expect([rows.count, rows.usedBytes]).toEqual([2, usedBytes]);
  });
});

describe("the store with its memtables", () => {
  // Few keys, which are prefixes of each other and differ before and behind a word's end.
  const key = fc.stringMatching(/^(aaa|aaaa)?[a\xff]{1,3}$/);
  const action = fc.oneof(
    { weight: 6, arbitrary: fc.record({ toggle: key }) },
    fc.record({ from: key, to: key, limit: fc.option(fc.nat(5), { nil: undefined }), stopAt: fc.nat(20) }),
    fc.constant("commit" as const),
  );
  const raw = (text: string) => Buffer.from(text, "latin1");
  const text = (from: Uint8Array) => Buffer.from(from).toString("latin1");

  it("reads and scans as one sorted map does, in every phase of a commit", async () => {
    const property = fc.asyncProperty(fc.array(action, { maxLength: 80, size: "max" }), async (actions) => {
      const { state } = openMemoryEngine({ tables: STATE_TABLES });
      const store = new BufferedStore(state);
      const model = new Map<string, string>();
      async function* committing() {
        for (;;) {
          const changes = endOf(store.taking(2));
          yield;
          yield await state.commit(changes, state.applied);
          yield store.endCommit();
        }
      }
      const phases = committing();
      for (const [at, one] of actions.entries()) {
        if (one === "commit") await phases.next();
        else if ("toggle" in one) {
          const value = store.get(TABLE.node, raw(one.toggle));
          expect(value && text(value)).toBe(model.get(one.toggle));
          if (model.delete(one.toggle)) store.rows.delete(raw(one.toggle));
          else {
            model.set(one.toggle, `${at}`.padEnd(300));
            store.rows.create(raw(one.toggle), 300).write(`${at}`.padEnd(300));
          }
        } else {
          const found: string[][] = [];
          const range = {
            from: raw(one.from),
            to: raw(one.to),
            ...(one.limit === undefined ? {} : { limit: one.limit }),
          };
          store.scan(TABLE.node, range, (name, value) => found.push([text(name), text(value)]) <= one.stopAt);
          const inRange = [...model].filter(([name]) => name >= one.from && name < one.to);
          const sorted = inRange.sort(([a], [b]) => (a < b ? -1 : 1));
          expect(found).toEqual(sorted.slice(0, one.limit).slice(0, one.stopAt + 1));
          store.scanKeys(TABLE.due, range, () => expect.fail("a row of another table"));
        }
      }
    });
    await fc.assert(property, { numRuns: 300 });
  });

  it.each([
    ["b", ["a", "skipped b"]],
    ["untranslated", ["a", "skipped c", "d"]],
  ])("a scan that ends at the engine's deleted row %s has visited all rows before it", (deleted, expected) => {
    const { state } = openMemoryEngine({ tables: STATE_TABLES });
    state.scanKeys = (_, { onSkipped }, visit) => {
      if (onSkipped?.(raw(deleted)) !== false) visit(raw("c"));
    };
    const store = new BufferedStore(state);
    for (const name of "ad") store.rows.create(raw(name), 1);
    store.rows.delete(raw("c"));
    const seen: string[] = [];
    const onSkipped = (name: Uint8Array) => seen.push(`skipped ${text(name)}`) > 0 && text(name) !== deleted;
    store.scanKeys(TABLE.node, { from: raw("a"), to: raw("e"), onSkipped }, (name) => void seen.push(text(name)));
    expect(seen).toEqual(expected);
  });
});

describe("a small persistent znode", () => {
  it("is created and deleted without staying in the cache, and leaves nothing for the commit", () => {
    const member = new Member();
    member.do({ op: "create", path: "/p" });
    member.do({ op: "create", path: "/p/kept", data: bytes("data") });
    const objects = cacheOf(member.tree).size;
    const dirty = member.tree.dirtyCount;
    for (let n = 0; n < 100; n++) member.do({ op: "create", path: `/p/${n}` });
    expect([cacheOf(member.tree).size, member.tree.dirtyCount]).toEqual([objects, dirty + 100]);
    for (let n = 0; n < 100; n++) member.do({ op: "delete", path: `/p/${n}` });
    expect([cacheOf(member.tree).size, member.tree.dirtyCount]).toEqual([objects, dirty]);
    const get = vi.spyOn(member.engine.state, "get");
    expect([member.data("/p/kept"), get.mock.calls]).toEqual(["data", []]);
  });

  it("counts as a read of a replay only if the store has it", async () => {
    const member = new Member();
    for (const path of ["/p", "/p/stored"]) member.do({ op: "create", path });
    await member.commit();
    for (const path of ["/p/a", "/p/b"]) member.do({ op: "create", path });
    expect(member.tree.dirtyStoredCount).toBe(1);
    for (const op of ["delete", "create", "delete"] as const) member.do({ op, path: "/p/stored" });
    expect(member.tree.dirtyStoredCount).toBe(2);
  });

  it("needs no prefetch, and neither does its absence after a delete", async () => {
    const member = new Member();
    for (const path of ["/old", "/gone"]) member.do({ op: "create", path });
    await member.commit();
    member.do({ op: "delete", path: "/gone" });
    await member.startCommit();
    member.do({ op: "create", path: "/new" });
    const paths = ["/new", "/new/below", "/gone", "/old"];
    expect(paths.map((path) => member.tree.holds([{ path, withChildren: true }]))).toEqual([true, true, true, false]);
  });

  it("reaches the engine in memory that does not keep the memtable alive", () => {
    const member = new Member();
    for (let n = 0; n < 200; n++) member.do({ op: "create", path: `/${n}`, data: Buffer.alloc(1000) });
    const buffers = member.tree.takeCommit().changes.flatMap(({ key, value }) => [key, value ?? key]);
    expect(Math.max(...buffers.map(({ buffer }) => buffer.byteLength))).toBeLessThan(2 * Buffer.poolSize);
  });

  it.each([0, 1] as const)("stops a follower that is told to create it again, as kind %i", async (kind) => {
    for (const isCommitting of [false, true]) {
      const member = new Member();
      member.createSession(1n);
      const { transaction } = member.propose(
        { op: "create", path: "/a" },
        { sessionHigh: 0, sessionLow: 1, identities: [] },
      );
      member.applyAll();
      if (isCommitting) await member.startCommit();
      const again = { ...transaction, change: { ...transaction.change, kind } };
      expect(() => member.applyEncoded(again)).toThrow("create of /a, which exists");
    }
  });

  it("gets an object while the memtable is full", async () => {
    const member = new Member();
    const asks = [
      { op: "create", path: "/churn", data: Buffer.alloc(1000) },
      { op: "delete", path: "/churn" },
    ] as const;
    for (let n = 0; n < 200; n++) member.do({ op: "multi", asks: Array.from({ length: 100 }, () => asks).flat() });
    const { rows } = Reflect.get(member.tree, "store") as BufferedStore;
    expect(rows.usedBytes >>> 20).toBe(16);
    member.do({ op: "create", path: "/late" });
    expect(cacheOf(member.tree).get("/late")?.exists).toBe(true);
    await member.commit();
    expect([member.children("/"), member.recounted()]).toEqual([["late", "zookeeper"], member.tree.digest]);
  });
});
