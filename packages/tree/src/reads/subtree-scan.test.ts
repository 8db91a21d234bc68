import fc from "fast-check";
import { describe, expect, it, vi } from "vitest";
import { Member } from "../../test/member.ts";
import { endOf } from "../steps.ts";
import { Scanner } from "../store/scanner.ts";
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
});
