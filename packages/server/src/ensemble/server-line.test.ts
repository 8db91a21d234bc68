import { describe, expect, it } from "vitest";
import { linesOf, membersIn } from "./ensemble-text.ts";
import { parseServerLine } from "./server-line.ts";

const NOWHERE = { clientHost: undefined, clientPort: undefined };

describe("a server line", () => {
  it("a server line is read as ZooKeeper writes it", () => {
    const line = { role: "participant", host: "zk1.example.org", peerPort: 2888, electionPort: 3888 };
    expect(parseServerLine("zk1.example.org:2888:3888")).toEqual({ ...line, ...NOWHERE });
    expect(parseServerLine("zk1.example.org:2888:3888:participant")).toEqual({ ...line, ...NOWHERE });
    expect(parseServerLine("zk1.example.org:2888:3888:Observer")).toEqual({ ...line, ...NOWHERE, role: "observer" });
    expect(parseServerLine("zk1.example.org:2888:3888;2181")).toEqual({
      ...line,
      clientHost: undefined,
      clientPort: 2181,
    });
    expect(parseServerLine("zk1.example.org:2888:3888:observer;10.0.0.1:2181")).toEqual({
      ...line,
      role: "observer",
      clientHost: "10.0.0.1",
      clientPort: 2181,
    });
    expect(parseServerLine("zk1.example.org:2888:3888;*:2181")).toMatchObject({ clientHost: undefined });
  });

  it("a server line has IPv6 addresses in brackets", () => {
    expect(parseServerLine("[fd00::1]:2888:3888;[::]:2181")).toMatchObject({ host: "fd00::1", clientHost: "::" });
    expect(parseServerLine("fd00::1:2888:3888")).toContain("an IPv6 address stands in brackets");
    expect(parseServerLine("[zk1]:2888:3888")).toBe("[zk1] is no IPv6 address");
    expect(parseServerLine("zk1:2888:3888;[zk1]:2181")).toBe("[zk1] is no IPv6 address");
  });

  it("a server line may have blanks around its parts and a semicolon at its end, as in ZooKeeper", () => {
    expect(parseServerLine("zk1 : 2888 :3888: observer ; 2181 ;")).toEqual(
      parseServerLine("zk1:2888:3888:observer;2181"),
    );
    expect(parseServerLine("zk1:2888:3888;")).toEqual(parseServerLine("zk1:2888:3888"));
  });

  it("a server line needs both ports, and the error explains the second", () => {
    expect(parseServerLine("zk1:2888")).toMatch(/^needs two ports, HOST:PORT:PORT, as ZooKeeper does; .* the first/);
    expect(parseServerLine("zk1")).toMatch(/^must be HOST:PORT:PORT/);
  });

  it("a server line has ports from 1 to 65535", () => {
    for (const line of ["zk1:0:3888", "zk1:2888:65536", "zk1:2888:99999999999"]) {
      expect(parseServerLine(line)).toBe("needs ports from 1 to 65535");
    }
    expect(parseServerLine("zk1:2888:3888;0")).toBe("needs a client port from 1 to 65535");
    expect(parseServerLine("zk1:1:65535;65535")).toMatchObject({
      peerPort: 1,
      electionPort: 65_535,
      clientPort: 65_535,
    });
  });

  it("a server line may have a secure client port, after the plain one", () => {
    const both = { clientPort: 2181, secureClientPort: 2281, secureClientHost: "zk1" };
    expect(parseServerLine("zk1:2888:3888;2181;zk1:2281")).toMatchObject(both);
    expect(parseServerLine("zk1:2888:3888;;2281")).toMatchObject({ clientPort: undefined, secureClientPort: 2281 });
    expect(parseServerLine("zk1:2888:3888;1;2;3")).toMatch(/^must be HOST:PORT:PORT/);
  });

  it("a server line may have several addresses, which the log keeps and no other server has", () => {
    expect(linesOf(membersIn("server.1=a:1:2:observer | [::2]:3:4|a:1:2;5"))).toBe(
      "server.1=a:1:2|[::2]:3:4:observer;0.0.0.0:5",
    );
    expect(() => membersIn("server.1=a:1:2|c:1:2\nserver.2=b:1:2|c:1:3")).toThrow("has the first port of server.1");
  });

  it("a server line that asks for an unsupported feature is refused with the reason", () => {
    expect(parseServerLine("a:1:2:observer|b:1:2:participant")).toBe("must have the same role at all its addresses");
    expect(parseServerLine("a:1:2|b")).toMatch(/^must be HOST/);
    expect(parseServerLine("zk1:2888:3888:leader")).toBe("the role must be participant or observer, not leader");
  });

  it("text that is no server line is refused", () => {
    for (const line of ["", ":2888:3888", "zk1:a:b", "zk 1:2888:3888", "zk1:2888:3888:observer:2181"]) {
      expect(parseServerLine(line)).toMatch(/^must be HOST:PORT:PORT/);
    }
    for (const client of ["a", "a:b", "2181:zk1"]) {
      expect(parseServerLine(`zk1:2888:3888;${client}`)).toMatch(/^must have \[CLIENTHOST:\]CLIENTPORT/);
    }
  });
});
