import { describe, expect, it } from "vitest";
import type { MemberLimits } from "../host.ts";
import { compareLoad, type Largest, type LiveLoad } from "./capacity.ts";

const MIB = 2 ** 20;
const LOAD: LiveLoad = {
  servers: 3,
  connections: [600, 600, 600],
  watches: [1000, 1000, 1000],
  bytesPerWatch: MIB,
  replyBytes: 100,
};
const LARGEST: Largest = { data: { path: "/data", bytes: 1000 }, list: { path: "/list", bytes: 9 * MIB } };
/** Just enough for that load with one server down. */
const LIMITS: MemberLimits = {
  connectionsMax: 900,
  maxCnxns: 900,
  watchBytesMax: 1500 * MIB,
  longReplyBytesMax: 9 * MIB,
  frameBytesMax: 1000,
};

const linesOf = (...all: Parameters<typeof compareLoad>) =>
  compareLoad(...all).map(({ level, text }) => `${level} ${text}`);

describe("ZooKeeper's load beside Rookery's limits", () => {
  it("the capacity check passes if two of three servers can just carry the load", () => {
    expect(linesOf(LOAD, LARGEST, LIMITS)).toEqual([
      "ok with one server down, Rookery's limits allow 900 connections and 1,500 watches, and the largest znode",
    ]);
  });

  it.each([
    { limit: "connectionsMax", line: /^stop .* 900 connections, and the limit of open files allows 899/ },
    { limit: "watchBytesMax", line: /^stop .* 1,500 watches, about 1\.5 GiB, and watchBytesMax/ },
    { limit: "frameBytesMax", line: /^stop \/data has 1,000 bytes, and Rookery's jute.maxbuffer is 999/ },
  ] as const)("the capacity check fails if $limit is one too low", ({ limit, line }) => {
    expect(linesOf(LOAD, LARGEST, { ...LIMITS, [limit]: (LIMITS[limit] as number) - 1 })).toEqual([
      expect.stringMatching(line),
    ]);
  });

  it("the capacity check only notes a list above longReplyBytesMax, which is still served", () => {
    const lines = linesOf(LOAD, LARGEST, { ...LIMITS, longReplyBytesMax: 9 * MIB - 1 });
    expect(lines).toEqual([
      expect.stringMatching(/^ok/),
      expect.stringMatching(/^note .* children of \/list has 9 MiB/),
    ]);
  });

  it("the capacity check only notes a maxCnxns that ZooKeeper has as well", () => {
    expect(linesOf(LOAD, LARGEST, { ...LIMITS, maxCnxns: 899 }).at(-1)).toMatch(/^note .*maxCnxns is 899/);
  });

  it.each([
    { servers: 1, connections: [600], share: "600" },
    { servers: 2, connections: [600, 100], share: "700" },
    { servers: 3, connections: [0, 800, 100], share: "850" },
    { servers: 5, connections: [400], share: "500" },
  ])("a server's share is $share connections for $servers servers with $connections", ({ share, ...load }) => {
    const [line] = linesOf({ ...LOAD, ...load, watches: [0] }, undefined, LIMITS);
    expect(line).toContain(`allow ${share} connections`);
  });

  it("the capacity check counts ZooKeeper's largest reply, without reading the tree", () => {
    expect(linesOf({ ...LOAD, replyBytes: 10 * MIB }, undefined, LIMITS).at(-1)).toMatch(
      /^note ZooKeeper's largest reply has 10 MiB/,
    );
  });

  it("the capacity check notes if ZooKeeper does not report its watches", () => {
    expect(linesOf({ ...LOAD, watches: [] }, LARGEST, LIMITS).at(-1)).toMatch(/^note .*Add mntr/);
  });
});
