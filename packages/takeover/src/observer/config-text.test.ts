import { describe, expect, it } from "vitest";
import { effectiveText, idsIn, serversIn } from "./config-text.ts";

const text = (version: string, second = "b") =>
  `server.1=a:2888:3888:participant\nserver.300=${second}:2888:3888:participant\nversion=${version}`;
const STATIC = { epoch: 2, zxid: 0x1_0000_0009n, isDynamic: false };
const DYNAMIC = { ...STATIC, isDynamic: true };

describe("the text of /zookeeper/config", () => {
  it("/zookeeper/config takes the leader's text if no transaction carries the change", () => {
    expect(effectiveText("", text("0"), STATIC)).toBe(text("0"));
    expect(effectiveText(text("0"), text("0", "c"), STATIC)).toBe(text("0", "c"));
    expect(effectiveText(text("0"), text("200000000"), DYNAMIC)).toBe(text("200000000"));
  });

  it.each([
    ["a static one has the version of the leader's start", text("0"), text("200000000"), STATIC],
    ["the leader has 0.0.0.0 in its own line", text("0"), text("0", "0.0.0.0"), STATIC],
    ["a change is only proposed", text("100000000"), text("200000001", "c"), DYNAMIC],
    ["a transaction has brought a newer one", text("100000005", "c"), text("100000000"), DYNAMIC],
  ])("/zookeeper/config is unchanged when %s", (_, held, reported, joined) => {
    expect(effectiveText(held, reported, joined)).toBe(held);
  });

  it("the servers are read from the text of /zookeeper/config", () => {
    expect(idsIn(text("0"))).toEqual([1, 300]);
    expect(serversIn(text("0")).map(({ host, peerPort }) => `${host}:${peerPort}`)).toEqual(["a:2888", "b:2888"]);
  });
});
