import fc from "fast-check";
import { describe, expect, it, vi } from "vitest";
import { type Ask, Member } from "../../test/member.ts";
import { endOf } from "../steps.ts";
import { Scanner } from "../store/scanner.ts";
import { hasChildrenIn } from "../znode.ts";
import { scanningBelow } from "./subtree-scan.ts";

function count({ engine }: Member, path: string, step = 1000): number {
  let found = 0;
  endOf(scanningBelow(engine.state, path, new Scanner(step), undefined, () => void found++));
  return found;
}

describe("a scan below a path", () => {
  it("finds every descendant, however the subtrees' ids are mixed", async () => {
    const creates = fc.array(fc.tuple(fc.nat(), fc.constantFrom(0, 0, 700, 3000)), { maxLength: 80, size: "max" });
    await fc.assert(
      fc.asyncProperty(creates, fc.constantFrom(1, 3, 1000), async (made, step) => {
        const member = new Member();
        const paths = [""];
        for (const [parent, bytes] of made) {
          paths.push(`${paths[parent % paths.length]}/${parent % 7}-${paths.length}`);
          member.do({ op: "create", path: paths.at(-1) as string, data: Buffer.alloc(bytes) });
        }
        await member.commit();
        for (const path of paths.slice(1))
          expect(count(member, path, step)).toBe(paths.filter((other) => other.startsWith(`${path}/`)).length);
      }),
      { numRuns: 20 },
    );
  });

  it("reads neighbouring parents in one pass, and skips a large subtree between them", async () => {
    const member = new Member();
    const create = (path: string) => member.do({ op: "create", path });
    create("/in");
    for (let at = 0; at < 200; at++) {
      if (at === 100) {
        create("/out");
        for (let other = 0; other < 1000; other++) create(`/out/${other}`);
      }
      create(`/in/${at}`);
      create(`/in/${at}/child`);
    }
    await member.commit();
    const scan = vi.spyOn(member.engine.state, "scan");
    const scanner = new Scanner(500);
    let steps = 1;
    for (const _ of scanningBelow(member.engine.state, "/in", scanner, undefined, () => {})) steps++;
    // The top's children, and the parents on each side of the gap. The 400 rows fit into one step.
    expect([scan.mock.calls.length, steps]).toEqual([3, 1]);
  });

  it("holds only some of many parents at a time, and still weighs each subtree whole", async () => {
    const member = new Member();
    const parents = 12_000;
    member.do({ op: "create", path: "/top" });
    for (let first = 0; first < parents; first += 500) {
      const asks = Array.from({ length: 500 }, (_, at) => first + at).flatMap((n): Ask[] => [
        { op: "create", path: `/top/${n}` },
        { op: "create", path: `/top/${n}/child`, data: Buffer.alloc(n === 7000 ? 3 : n === 11_000 ? 2 : 1) },
      ]);
      member.do({ op: "multi", asks });
    }
    await member.commit();
    const pending = { now: 1, most: 0 };
    const visit = (record: Uint8Array) => {
      if (hasChildrenIn(record)) pending.most = Math.max(pending.most, ++pending.now);
    };
    endOf(scanningBelow(member.engine.state, "/top", new Scanner(1000), undefined, visit, () => pending.now--));
    expect(pending).toEqual({ now: 0, most: 8192 });
    expect(endOf(member.tree.heaviest(3))).toEqual([
      { path: "/top", znodes: 24_001, bytes: 12_003 },
      { path: "/top/7000", znodes: 2, bytes: 3 },
      { path: "/top/11000", znodes: 2, bytes: 2 },
    ]);
  });
});
