/**
 * Random histories on few paths against a plain map. Commits, counts and lists advance in single steps between the
 * transactions, so every reader meets a znode in every place: in a memtable, in an object, in the engine, or in all.
 */
import { JuteReader } from "@rookery/protocol/client";
import { type Stream, stream } from "@rookery/stage/chance";
import { describe, expect, it } from "vitest";
import { pageByCreation } from "../src/children/creation-page.ts";
import type { Listed } from "../src/children/listing.ts";
import { FilteredList } from "../src/keeper/filtered-list.ts";
import { endOf } from "../src/steps.ts";
import { parentOf, type Tree } from "../src/tree.ts";
import { ALICE, type Ask, Listener, Member, OPEN, requester } from "./member.ts";

const NAMES = ["a", "b", "c", "\u4e2d"];
const below = (parent: string) => NAMES.map((name) => `${parent}/${name}`);
const PARENTS = ["/a", "/b", "/a/a"];
const PATHS = ["/a", "/b", ...PARENTS.flatMap(below), `/b/${"long".repeat(500)}`];
const QUOTA = "/zookeeper/quota/a";
const OUTER = "/zookeeper/quota/zookeeper";
const STATS = `${QUOTA}/zookeeper_stats`;
const ACLS = [OPEN, OPEN, [...OPEN, { perms: 31, ...ALICE }]];

interface Plain {
  readonly data: string;
  readonly isEphemeral: boolean;
  readonly createdIn: number;
}

class History {
  private readonly chance: Stream;
  private readonly member: Member;
  /** It applies the same transactions, commits at other times, and keeps every change in an object. */
  private readonly reference = new Member();
  private readonly plain = new Map<string, Plain>();
  private listener = new Listener();
  private commit: AsyncGenerator<undefined, never> = this.committing();
  private readers: Generator<undefined, void>[] = [];

  constructor(seed: number) {
    this.chance = stream(seed, "history");
    const cacheBytesMax = this.chance.one([0, 3000, 1 << 20]);
    const childrenHeldMax = this.chance.one([0, 1, 2, 100]);
    this.member = new Member({ tree: { cacheBytesMax, childrenHeldMax, step: this.chance.one([1, 1, 3]) } });
    Reflect.set(this.reference.tree, "mayBeRow", () => false);
    this.member.proposeSession(1n);
    // The second quota counts the znodes that show the usage, its own included.
    const paths = [QUOTA, `${QUOTA}/zookeeper_limits`, OUTER, `${OUTER}/zookeeper_limits`, `${OUTER}/zookeeper_stats`];
    for (const path of paths) this.propose({ op: "create", path });
    this.watch();
  }

  private get tree(): Tree {
    return this.member.tree;
  }

  async run(): Promise<void> {
    const { chance, member } = this;
    const commitShare = chance.one([0.1, 0.3, 0.5]);
    for (let left = 400; left > 0; left--) {
      const share = chance.unit();
      if (chance.happens(commitShare)) await this.commit.next();
      else if (share < 0.6) {
        this.propose(share < 0.45 ? this.ask() : { op: "multi", asks: [this.ask(), this.ask()] });
        while (member.inFlight.length > 0 && chance.happens(0.85)) this.applyNext();
      } else if (share < 0.7) this.look(chance.one(PATHS));
      else if (share < 0.8) this.readers.push(this.reading(chance.one(PARENTS)));
      else if (share < 0.97) this.readers = this.readers.filter((reader) => reader.next().done !== true);
      else if (share < 0.985) await this.reference.commit();
      else if (share < 0.995) this.propose({ op: this.plain.has(STATS) ? "delete" : "create", path: STATS });
      else await this.restart();
    }
    while (member.inFlight.length > 0) this.applyNext();
    for (const reader of this.readers) endOf(reader);
    for (const path of PATHS) this.look(path);
    await this.restart();
    for (const one of [member, this.reference]) await one.commit();
    expect(member.dump()).toEqual(this.reference.dump());
    expect(member.recounted()).toBe(this.tree.digest);
  }

  private async *committing(): AsyncGenerator<undefined, never> {
    const { tree, engine } = this.member;
    for (;;) {
      const taking = tree.takingCommit();
      let taken = taking.next();
      for (; taken.done !== true; taken = taking.next()) {
        if (this.chance.happens(0.3)) yield;
      }
      const stored = engine.state.commit(taken.value.changes, taken.value.applied);
      await new Promise(setImmediate);
      yield;
      await this.member.landHeld();
      await stored;
      yield;
      yield* tree.endingCommit();
      yield;
    }
  }

  /** A kill, or a start from a snapshot of the store. */
  private async restart(): Promise<void> {
    await this.member.restart();
    if (this.tree.commitIndex > 0 && this.chance.happens(0.5)) await this.member.rebuild();
    [this.commit, this.readers] = [this.committing(), []];
    if (this.tree.sessions.size === 0) this.member.proposeSession(1n);
    this.watch();
  }

  private watch(): void {
    this.listener = new Listener();
    this.tree.watches.addPersistentRecursive("/", this.listener);
  }

  private ask(): Ask {
    const { chance } = this;
    const path = chance.one(PATHS);
    const data = Buffer.alloc(chance.one([0, 1, 2, 5, 9, 1024, 1025]), chance.one(NAMES.slice(0, 3)));
    if (this.plain.has(path) !== chance.happens(0.1))
      return chance.happens(0.7) ? { op: "delete", path } : { op: "setData", path, data };
    const flags = !PARENTS.includes(path) && chance.happens(0.15) ? 1 : 0;
    return { op: "create", path, data, flags, acl: chance.one(ACLS) };
  }

  private propose(ask: Ask): void {
    this.member.propose(ask, requester(1n));
  }

  private applyNext(): void {
    const { transaction, index } = this.member.inFlight[0] ?? expect.fail();
    const { change } = transaction;
    expect(this.member.applyNext().results).toEqual(this.reference.applyEncoded(transaction).results);
    const events: string[] = [];
    for (const one of change.type === "multi" ? change.operations : [change]) {
      if (!("path" in one)) continue;
      const before = this.plain.get(one.path);
      expect(before === undefined, one.path).toBe(one.type === "create");
      const data = "data" in one ? Buffer.from(one.data ?? []).toString() : "";
      if (one.type === "create") this.plain.set(one.path, { data, isEphemeral: one.kind === 1, createdIn: index });
      else if (one.type === "delete") this.plain.delete(one.path);
      else this.plain.set(one.path, { ...(before as Plain), data });
      events.push(`${1 + ["create", "delete", "setData"].indexOf(one.type)} ${one.path}`);
    }
    expect(this.listener.heard()).toEqual(events);
    expect(this.tree.digest).toBe(this.reference.tree.digest);
    if (!this.plain.has(STATS) || !this.plain.has(`${QUOTA}/zookeeper_limits`) || this.chance.happens(0.7)) return;
    const { count, bytes } = this.usageOf((path) => `${path}/`.startsWith("/a/"));
    expect(this.member.data(STATS)).toBe(`count=${count},bytes=${bytes}`);
  }

  private look(path: string): void {
    const node = this.chance.happens(0.5) ? this.tree.read(path) : this.tree.find(path);
    expect(node?.data()?.toString(), path).toBe(this.plain.get(path)?.data);
    if (node === undefined) return;
    const expected = this.reference.tree.find(path);
    expect([node.wire.toString("hex"), node.acl.entries]).toEqual([
      expected?.wire.toString("hex"),
      expected?.acl.entries,
    ]);
    const names = this.namesBelow(path);
    const page = names.filter((name) => name > "a" && name.length === 1).slice(0, 2);
    expect(this.tree.pageOf(node, { after: "a" }, 2)).toEqual(page);
    if (this.chance.happens(0.3)) expect(this.member.children(path)).toEqual(names);
  }

  /** Each of these reads takes steps, and must show the state as of its last one. */
  private *reading(path: string): Generator<undefined, void> {
    const { tree } = this;
    const kind = this.chance.one(["count", "count", "list", "filtered", "by creation"]);
    const plainOf = (name: string) => this.plain.get(`${path}/${name}`) as Plain;
    const node = tree.find(path);
    if (kind === "count") {
      // Other counts displace the kept one, so that the next has to walk again.
      for (let other = 0; other < 8; other++) endOf(tree.tallies.counting(`/none${other}`, true));
      const tally = yield* tree.tallies.counting(path);
      expect(tally).toEqual({ path, ...this.usageOf((one) => one.startsWith(`${path}/`)) });
    } else if (kind === "by creation") {
      const page = yield* pageByCreation(tree, path, { minCzxid: 0n, offset: 0 }, 100, 1 << 20);
      const names = this.namesBelow(path).sort((a, b) => plainOf(a).createdIn - plainOf(b).createdIn);
      expect(page?.names ?? []).toEqual(names);
    } else if (kind === "filtered") {
      const list = new FilteredList(tree, path, false, () => true);
      yield* list.reading();
      list.close();
      expect(namesIn(list.listed)).toEqual(this.namesBelow(path).filter((name) => !plainOf(name).isEphemeral));
    } else if (node !== undefined && node.children === undefined) {
      const listed = yield* tree.listing(node);
      if (listed !== undefined) expect(namesIn(listed)).toEqual(this.namesBelow(path));
    }
  }

  private namesBelow(parent: string): string[] {
    const paths = [...this.plain.keys()].filter((path) => parentOf(path) === parent);
    return paths.map((path) => path.slice(parent.length + 1)).sort();
  }

  private usageOf(isCounted: (path: string) => boolean): { count: number; bytes: number } {
    const counted = [...this.plain].filter(([path]) => isCounted(path));
    return { count: counted.length, bytes: counted.reduce((sum, [, { data }]) => sum + data.length, 0) };
  }
}

function namesIn(listed: Listed | undefined): string[] {
  const input = new JuteReader(Buffer.concat(listed?.names ?? []));
  return Array.from({ length: listed?.count ?? 0 }, () => input.text()).sort();
}

describe("the tree", () => {
  // kills mutation: tombstone-hides-older-row, row-needs-settled-znode, row-outdates-change, ended-znode-is-no-change
  // kills mutation: count-has-rows, usage-is-no-row
  it("agrees with a plain map through commits, kills, snapshots, quotas and watches", async () => {
    const first = Number(process.env.MODEL_SEED ?? 1);
    for (let seed = first; seed < first + Number(process.env.MODEL_RUNS ?? 200); seed++) {
      await new History(seed).run().catch((cause) => {
        throw new Error(`MODEL_SEED=${seed} MODEL_RUNS=1`, { cause });
      });
    }
  }, 700_000);
});
