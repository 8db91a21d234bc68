import { describe, expect, it, onTestFinished, vi } from "vitest";
import { anonymousBytes, controlGroupLimit, groupGauge, socketGauge } from "./memory-limit.ts";

const UNLIMITED_V1 = "9223372036854771712\n";
const v1 = (root = "/", options = "rw,memory") =>
  `40 36 0:36 ${root} /sys/fs/cgroup/memory rw,relatime shared:9 - cgroup cgroup ${options}\n`;
const v2 = (root = "/", directory = "/sys/fs/cgroup") => `46 36 0:42 ${root} ${directory} rw - cgroup2 cgroup2 rw\n`;

function readerOf(groups: string, mounts: string, files: Record<string, string>) {
  const all: Record<string, string> = { "/proc/self/cgroup": groups, "/proc/self/mountinfo": mounts };
  return (path: string) => all[path] ?? files[path.replace("/sys/fs/cgroup/", "")] ?? "";
}

const limitOf = (...system: Parameters<typeof readerOf>) => controlGroupLimit(readerOf(...system));

describe("the memory limit under cgroup v2", () => {
  it.each([
    ["the group itself", { "a.slice/b/c/memory.max": "100\n", "a.slice/memory.max": "300\n" }],
    ["a grandparent", { "a.slice/b/c/memory.max": "max\n", "a.slice/memory.max": "100\n" }],
    ["a parent whose limit is lower", { "a.slice/b/c/memory.max": "200\n", "a.slice/b/memory.max": "100\n" }],
    ["the root of a namespace", { "memory.max": "100\n" }],
    ["a parent's memory.high", { "a.slice/b/memory.high": "100\n", "a.slice/b/memory.max": "200\n" }],
  ])("the cgroup v2 memory limit is that of %s", (_, files) => {
    expect(limitOf("0::/a.slice/b/c\n", v2(), { ...files, "a.slice/other/memory.max": "1\n" })).toBe(100);
  });

  it("the cgroup v2 memory limit is found below a mount of a subtree, at a directory with a space", () => {
    const files = { "/my groups/c/memory.max": "100\n", "/my groups/pod/c/memory.max": "1\n" };
    expect(limitOf("0::/pod/c\n", v2("/pod", "/my\\040groups"), files)).toBe(100);
  });

  it("the cgroup v2 memory limit is infinite if no group has one", () => {
    expect(limitOf("0::/a\n", v2(), { "a/memory.max": "max\n", "a/memory.high": "max\n" })).toBe(Infinity);
  });
});

describe("the memory limit under cgroup v1", () => {
  it("the cgroup v1 memory limit is that of a parent, also beside an empty unified hierarchy and with joined controllers", () => {
    const files = { "memory/a/b/memory.limit_in_bytes": UNLIMITED_V1, "memory/a/memory.limit_in_bytes": "100\n" };
    const mounts = v1("/", "rw,cpu,memory") + v2("/", "/sys/fs/cgroup/unified");
    expect(limitOf("5:pids:/x\n4:cpu,memory:/a/b\n0::/\n", mounts, files)).toBe(100);
  });

  it.each(["/ecs/task/container", "/"])(
    "the cgroup v1 memory limit is that of a parent which the container cannot see, from %s",
    (group) => {
      const files = {
        "memory/memory.limit_in_bytes": UNLIMITED_V1,
        "memory/memory.stat": "rss 5\nhierarchical_memory_limit 100\nhierarchical_memsw_limit 50\n",
      };
      expect(limitOf(`4:memory:${group}\n`, v1("/ecs/task/container"), files)).toBe(100);
    },
  );
});

it.each([
  ["0::/a/b\n", v2(), "", "memory.max", "anon 30\nfile 500\nshmem 4\n"],
  [
    "4:memory:/a/b\n",
    v1(),
    "memory/",
    "memory.limit_in_bytes",
    "rss 1\ntotal_cache 500\ntotal_rss 30\ntotal_shmem 4\n",
  ],
])("the usage of a limited group leaves out cached files, for %j", (groups, mounts, root, limit, stat) => {
  const files = {
    [`${root}a/b/${limit}`]: UNLIMITED_V1,
    [`${root}a/${limit}`]: "100\n",
    [`${root}a/memory.stat`]: stat,
  };
  expect(groupGauge(readerOf(groups, mounts, files))()).toEqual([{ limitBytes: 100, usedBytes: 34 }]);
});

describe("socket buffers", () => {
  it("socket buffers count towards the usage of a limited group under cgroup v2", () => {
    const read = readerOf("0::/a\n", v2(), { "a/memory.max": "100\n", "a/memory.stat": "anon 30\nsock 50\n" });
    expect(groupGauge(read)()).toEqual([{ limitBytes: 100, usedBytes: 80 }]);
  });

  it("socket buffers are measured anew each time, in the nearest group with the memory controller", () => {
    const parent = { "a/memory.max": "100\n", "a/memory.stat": "sock 90\n" };
    const files = { ...parent, "a/b/memory.max": "max\n", "a/b/memory.stat": "sock 5\n" };
    const measure = socketGauge(readerOf("0::/a/b/c\n", v2(), files));
    expect(measure()).toBe(5);
    files["a/b/memory.stat"] = "sock 7\n";
    expect(measure()).toBe(7);
  });

  it("socket buffers of the whole machine are not counted", () => {
    expect(socketGauge(readerOf("0::/\n", v2(), { "memory.stat": "sock 5\n" }))()).toBe(0);
  });
});

it("a system without control groups has no memory limit", () => {
  expect(controlGroupLimit(() => "")).toBe(Infinity);
});

describe("the process's own memory", () => {
  it("is what Linux counts as anonymous", () => {
    expect(anonymousBytes(() => "VmRSS:\t9000 kB\nRssAnon:\t2048 kB\n")).toBe(2 * 2 ** 20);
  });

  it("is estimated from the heap when the process can open no file", () => {
    const memoryUsage = vi.spyOn(process, "memoryUsage").mockImplementation(() => {
      throw new Error("EMFILE: too many open files, uv_resident_set_memory");
    });
    onTestFinished(() => memoryUsage.mockRestore());
    expect(anonymousBytes(() => "")).toBeGreaterThan(2 ** 20);
  });
});
