import { connect } from "@rookery/client";
import { startTestEnsemble, startTestServer } from "@rookery/server/testing";
import { describe, expect, it } from "vitest";
import { usePrograms } from "../support/processes.ts";

describe("the example session", () => {
  const programs = usePrograms("session");

  it("the session example runs its steps in order, and leaves no znode behind", async () => {
    await using server = await startTestServer();
    const { code, output, problems } = await programs.start(server.connectString).ended;
    expect({ code, problems }).toEqual({ code: 0, problems: "" });
    expect(output.match(/^\d+/gm)).toEqual(["1", "2", "3", "4", "5", "6", "7", "8", "9"]);
    expect(output).toContain('Its data is "good morning".');
    expect(output).toContain("Rejected, BAD_VERSION");
    expect(output.match(/reports.*: (\w+)\.$/gm)?.map((line) => line.split(": ").at(-1))).toEqual([
      "changed.",
      "changed.",
      "deleted.",
      "created.",
    ]);
    expect(output).toContain("It was removed with its session: deleted.");
    await using observer = await connect(server.connectString);
    expect((await observer.getChildren("/examples/session")).children).toEqual([]);
  });

  it("the session example keeps its session and its ephemeral znode when its server dies", async () => {
    await using ensemble = await startTestEnsemble({ servers: 3 });
    const program = programs.start(ensemble.connectString, "--stay");
    const [, session] = await program.waitForLine(/granted session (0x[0-9a-f]+)/);
    const id = BigInt(session as string);
    await program.waitForLine("exists for as long as this session");
    const server = ensemble.servers.find(({ sessions }) => sessions.includes(id));
    await server?.kill();
    await program.waitForLine("connection lost: reconnecting");
    await program.waitForLine(`session ${session}`);
    await program.waitForLine("The znode is still there.");
    const { code, output } = await program.end("SIGTERM");
    expect(code).toBe(0);
    expect(output).toContain("Disconnected");
  });

  it("the session example reports the expiry of its session, and continues in a new one", async () => {
    await using server = await startTestServer();
    const program = programs.start(server.connectString, "--stay");
    const [, session] = await program.waitForLine(/granted session (0x[0-9a-f]+)/);
    await program.waitForLine("exists for as long as this session");
    await server.expireSession(BigInt(session as string));
    await program.waitForLine("session expired: opening a new one");
    await program.waitForLine("The znode was deleted with its session.");
  });

  it("the session example loses its session after the timeout when it is killed", async () => {
    await using server = await startTestServer();
    const program = programs.start(server.connectString, "--stay");
    const [, path] = await program.waitForLine(/(\/\S+) exists for as long as this session/);
    await using observer = await connect(server.connectString);
    await using watch = await observer.watch(path as string);
    await program.end("SIGKILL");
    expect(await watch.next()).toEqual({ done: false, value: { type: "deleted", path } });
  });

  it("the session example explains how to start a server, and prints its usage", async () => {
    const gone = "127.0.0.1:1";
    const [nobody, unknown] = await Promise.all([programs.start(gone).ended, programs.start(gone, "--stays").ended]);
    expect(nobody.code).toBe(1);
    expect(nobody.problems).toContain(`Cannot open a session at ${gone}. Start one with "pnpm start"`);
    expect(unknown.code).toBe(2);
    expect(unknown.problems).toContain("Usage: node dist/session/main.js [--stay]");
  }, 120_000);
});
