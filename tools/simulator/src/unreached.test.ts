import { expect, it } from "vitest";
import { unreachedIn } from "./unreached.ts";

it("a branch is unreached if no run has reached it", () => {
  const code = "if (a) { b(); } else if (c) { d(); } else { e(); }";
  const runWithout = (...blocks: string[]) => [
    { startOffset: 0, endOffset: code.length, count: 3 },
    ...blocks.map((block) => ({
      startOffset: code.indexOf(block),
      endOffset: code.indexOf(block) + block.length,
      count: 0,
    })),
  ];
  const runs = [runWithout("{ b(); }", "{ d(); }"), runWithout("{ d(); }", "{ e(); }")];
  expect(unreachedIn(code, runs)).toEqual([code.indexOf("d()")]);
});
