import { expect, it } from "vitest";
import { heapEnvironment, heapFlags, isRepeatable } from "./heap-limit.ts";

const flagsFor = (processMib: number, heapMib: number, given = "") =>
  heapFlags({ processBytes: processMib * 2 ** 20, heapBytes: heapMib * 2 ** 20 }, given);

it("raises the heap limit on a large machine", () => {
  expect(flagsFor(32_768, 4144)).toEqual(["--max-old-space-size=16384"]);
});

it("lowers the limits of both generations under a memory limit that Node has missed", () => {
  expect(flagsFor(256, 4288)).toEqual(["--max-old-space-size=256", "--max-semi-space-size=1"]);
  expect(flagsFor(1024, 4288, "--max-semi-space-size=8")).toEqual(["--max-old-space-size=512"]);
});

it.each([
  [1024, 560],
  [8192, 4288],
])("leaves the heap limit that Node chooses for %i MiB", (processMib, heapMib) => {
  expect(flagsFor(processMib, heapMib)).toEqual([]);
});

it.each(["--max-old-space-size=100", "--max_old_space_size=100", "--max-old-space-size-percentage=5"])(
  "leaves the heap limit of %s, so it never starts a third time",
  (flag) => expect(flagsFor(32_768, 148, `--inspect ${flag}`)).toEqual([]),
);

it.each([
  [256, 259, "", ["--max-semi-space-size=1"]],
  [256, 259, "--max-semi-space-size=1", []],
  [384, 259, "", ["--max-semi-space-size=8"]],
  [512, 259, "", ["--max-semi-space-size=16"]],
  [512, 4288, "", ["--max-old-space-size=256", "--max-semi-space-size=16"]],
  [2048, 4288, "", ["--max-old-space-size=1024", "--max-semi-space-size=16"]],
  [512, 280, "--max-semi-space-size=8", []],
  [512, 259, "--require=./agent.cjs", []],
  [512, 259, "--inspect -r agent", []],
])("sizes the young generation for %i MiB, with a heap of %i MiB and the flags %j", (mib, heapMib, given, flags) => {
  expect(flagsFor(mib, heapMib, given)).toEqual(flags);
});

it.each([
  [512, { TZ: "UTC" }, { TZ: "UTC", MALLOC_ARENA_MAX: "1" }],
  [256, { MALLOC_ARENA_MAX: "4" }, { MALLOC_ARENA_MAX: "4", MALLOC_MMAP_THRESHOLD_: "131072" }],
  [1024, { TZ: "UTC" }, { TZ: "UTC" }],
])("only a small server has one arena: %i MiB, with %j", (mib, given, environment) => {
  expect(heapEnvironment({ processBytes: mib * 2 ** 20, heapBytes: 0 }, given)).toEqual(environment);
});

it.each([
  ["/usr/bin/node", "node main.js serve --config a", true],
  ["/usr/bin/node", "node wrapper.js", false],
  ["/opt/glibc/ld-linux-x86-64.so.2", "ld.so node main.js serve --config a", false],
])("a server repeats only its own command: %s, started as %j", (execPath, command, repeats) => {
  const argv = [execPath, "/opt/main.js", "serve", "--config", "a"];
  expect(isRepeatable({ execPath, argv }, `${command.replaceAll(" ", "\0")}\0`)).toBe(repeats);
});
