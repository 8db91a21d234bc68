import { resolve } from "node:path";
import type { ConfigurationInput } from "@rookery/config";
import { configure } from "@rookery/config";
import { describe, expect, it } from "vitest";
import { flagsOf } from "./dev.ts";
import { parseSrvr } from "./local-server.ts";
import { describeExit, formatLogLine, parseCommand, type Row, table } from "./prompt.ts";

describe("the flags of a local server", () => {
  const request = { servers: 3, clientPort: 2181, dataDir: "/dev-data", fresh: false, settings: ["--tick-time=500"] };

  /** Reads the flags as the command line does. */
  function configured(flags: readonly string[]) {
    const of = (name: string) =>
      flags.filter((flag) => flag.startsWith(`--${name}=`)).map((flag) => flag.slice(name.length + 3));
    const read: ConfigurationInput["read"] = () => ({ text: undefined, missing: true, reason: "it does not exist" });
    return configure({
      flags: {
        clientPort: of("client-port").join(),
        clientPortAddress: of("client-port-address").join(),
        myid: of("myid").join(),
      },
      numberedFlags: { server: of("server") },
      variables: {},
      file: undefined,
      read,
    });
  }

  it("a local server's flags name all members and its own id, on the usual ports", () => {
    const outcome = configured(flagsOf(request, 2));
    if (!outcome.ok) throw new Error(JSON.stringify(outcome.problems));
    const { ensemble, values } = outcome.configuration;
    expect(values).toMatchObject({ clientPort: 2182, clientPortAddress: "127.0.0.1" });
    expect(ensemble).toMatchObject({
      sid: 2,
      members: [{ sid: 1, peerPort: 2888, electionPort: 3888 }, { sid: 2 }, { sid: 3 }],
    });
    expect(outcome.configuration.warnings).toEqual([]);
  });

  it("each local server gets its own data directory, which overrides the shared flags", () => {
    expect(flagsOf(request, 2).slice(0, 3)).toEqual([
      "--admin-server-port=8081",
      "--tick-time=500",
      `--data-dir=${resolve("/dev-data/server-2")}`,
    ]);
  });

  it("a single local server is standalone", () => {
    expect(flagsOf({ ...request, servers: 1, settings: [] }, 1)).toEqual([
      "--admin-server-port=8080",
      `--data-dir=${resolve("/dev-data/server-1")}`,
      "--client-port=2181",
      "--client-port-address=127.0.0.1",
    ]);
  });
});

describe("the prompt", () => {
  it("the prompt parses a command with a server's id", () => {
    expect(parseCommand("k 2", 3)).toEqual({ type: "kill", sid: 2 });
    expect(parseCommand(" S3 ", 3)).toEqual({ type: "start", sid: 3 });
    expect(parseCommand("p  1", 3)).toEqual({ type: "pause", sid: 1 });
    expect(parseCommand("?", 3)).toEqual({ type: "table" });
    expect(parseCommand("q", 3)).toEqual({ type: "quit" });
    expect(parseCommand("", 3)).toBeUndefined();
  });

  it("the prompt answers invalid input with the valid commands", () => {
    for (const line of ["k", "k 0", "k 4"])
      expect(parseCommand(line, 3)).toBe("k needs the number of a server, from 1 to 3");
    for (const line of ["x 1", "kill 1", "k 1 2"]) expect(parseCommand(line, 3)).toContain("s N starts it again");
  });
});

describe("a server's output", () => {
  it("`parseSrvr` reads a server's mode, or that it has no leader", () => {
    const answer =
      "Zookeeper version: 3.9\nReceived: 1\nConnections: 3\nZxid: 0x100000002\nMode: follower\nNode count: 5\n";
    expect(parseSrvr(answer)).toEqual({ role: "follower", zxid: "0x100000002", connections: 2 });
    expect(parseSrvr("This ZooKeeper instance is not currently serving requests\n")).toMatchObject({ role: "looking" });
    expect(parseSrvr("Mode: read-only\n")).toMatchObject({ role: "read-only" });
  });

  it("a JSON log line is formatted for a terminal", () => {
    const line =
      '{"level":"warn","time":"2026-01-02T03:04:05.678Z","pid":7,"code":"PEER_GONE","peer":2,"msg":"a peer is gone"}';
    expect(formatLogLine(line)).toBe("03:04:05.678 warn a peer is gone  code=PEER_GONE peer=2");
    expect(formatLogLine('{"level":"error","err":{"message":"no room"},"msg":"stopped"}')).toBe(
      "error stopped: no room",
    );
  });

  it("a log line that is not JSON is shown unchanged", () => {
    for (const line of ["rookery: Port 1 is taken.", '{"a":1}', "{broken"]) expect(formatLogLine(line)).toBe(line);
  });

  it("a server's exit is described with its reason", () => {
    expect(describeExit(2, { code: null, signal: "SIGKILL", asked: true })).toBe("server 2 was killed");
    expect(describeExit(2, { code: 0, signal: null, asked: true })).toBe("server 2 has stopped");
    expect(describeExit(2, { code: 3, signal: null, asked: false })).toBe("server 2 exited unexpectedly with code 3");
    expect(describeExit(2, { code: null, signal: "SIGKILL", asked: false })).toBe("server 2 was ended by SIGKILL");
  });
});

it("the status table shows the roles of running servers, and the process state of the others", () => {
  const status = { role: "leader", zxid: "0x1", connections: 2 } as const;
  const row: Row = { sid: 1, clientPort: 2181, peerPort: 2888, pid: 77, state: "running", status };
  expect(table([row, { ...row, sid: 2, clientPort: 2182, peerPort: 2889, state: "paused" }])).toBe(
    `server  is      for clients     for servers     pid  zxid  clients
1       leader  127.0.0.1:2181  127.0.0.1:2888  77   0x1   2
2       paused  127.0.0.1:2182  127.0.0.1:2889  77   0x1   2`,
  );
});
