import { expect, it } from "vitest";
import { perRequest, readProfile } from "./profile.ts";

const DUMP = `events: Ir
summary: 1

fn=0x00000000280d5ed4
0 100
cfn=memcpy
calls=2 0
0 30
+1 5

fn=memcpy
12 20
-3 10
* 0

fn=0x00000000280d5ed4'2
0 7

fn=0x0000000028000000
0 1

totals: 143
`;
const PERF_MAP = `280d5ed4 10 JS:~earlier node:buffer:1:2
280d5ed4 2c0 JS:*'setData file:///a%20clone/packages/tree/dist/index.js:6477:10
`;

it("a function has its own instructions, at all levels of recursion, and under the name of the latest code", () => {
  expect(Object.fromEntries(readProfile(DUMP, PERF_MAP))).toEqual({
    "setData (tree)": 112,
    memcpy: 30,
    "0x0000000028000000": 1,
  });
});

it("a dump that is cut or does not add up is refused", () => {
  expect(() => readProfile(DUMP.replace("totals: 143", ""), PERF_MAP)).toThrow("add up to 143, not to NaN");
  expect(() => readProfile(DUMP.replace("0 7", "0 8"), PERF_MAP)).toThrow("add up to 144, not to 143");
});

it("a count that is too low for the process to have served the requests is refused", () => {
  const profile = new Map([["reply", 60_000]]);
  expect(perRequest(profile, 10)).toEqual(new Map([["reply", 6000]]));
  expect(() => perRequest(profile, 300)).toThrow("only 200 instructions");
});
