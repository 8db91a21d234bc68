/** `rookery dev` as people run it: a process that starts others. */
import { once } from "node:events";
import { mkdirSync, readdirSync } from "node:fs";
import { connect, createServer } from "node:net";
import { join } from "node:path";
import { sendSignal } from "@rookery/testkit/cleanup";
import { describe, expect, it, onTestFailed } from "vitest";
import { ask, freePorts, useRookery } from "../../test/processes.ts";

const at = useRookery();
const { run, startDev } = at;

describe("rookery dev", { timeout: 120_000 }, () => {
  it("dev starts a server, reports when it is ready, runs typed commands, and exits with 0", async () => {
    const ensemble = await startDev("--servers=1");
    await ensemble.said(`Ready. Clients connect to 127.0.0.1:${ensemble.clientPort}`);
    expect(await ask(ensemble.clientPort, "ruok")).toBe("imok");

    ensemble.type("?");
    await ensemble.said(/^· 1 +standalone +127\.0\.0\.1:\d+ +- +\d+ +0x\w+ +0$/m);
    ensemble.type("k 1");
    await ensemble.said("server 1 was killed: s 1 starts it again");
    ensemble.type("s 1");
    await ensemble.said("server 1 serves, alone");
    ensemble.type("p 1");
    await ensemble.said("server 1 is paused: p 1 resumes it");
    // Stopping resumes a paused server.
    ensemble.child.kill("SIGINT");
    await ensemble.said("server 1 has stopped");
    expect(await ensemble.ended).toEqual({ code: 0, signal: null });
    expect(readdirSync(join(at.directory, "rookery-dev"))).toEqual(["server-1"]);
  });

  it("dev reports a server that dies, and exits with 1 when none is left", async () => {
    const ensemble = await startDev("--servers=1", "--", "--tick-time=soon");
    await ensemble.said("must be a whole number of milliseconds");
    await ensemble.said("server 1 exited unexpectedly with code 2: s 1 starts it again");
    expect(await ensemble.ended).toEqual({ code: 1, signal: null });
  });

  it("dev leaves no server running when it is killed", async () => {
    const ensemble = await startDev("--servers=1", "--", "--nio-sessionless-cnxn-timeout=600000");
    await ensemble.said("Ready.");
    ensemble.type("?");
    const [, pid] = await ensemble.said(/^· 1 +standalone +\S+ +- +(\d+)/m);
    const client = connect(ensemble.clientPort, "127.0.0.1");
    await once(client, "connect");
    // The server closes its clients when it stops, and would keep this one for ten minutes.
    const closed = once(client.resume(), "close");
    ensemble.child.kill("SIGKILL");
    onTestFailed(() => sendSignal(Number(pid), "SIGKILL"));
    await closed;
  });

  it("dev changes nothing if a port is in use, and suggests a free one", async () => {
    const other = createServer().listen(await freePorts(), "127.0.0.1");
    await once(other, "listening");
    const { port } = other.address() as { port: number };
    const { code, problem } = run("dev", `--client-port=${port - 1}`);
    other.close();
    expect(code).toBe(1);
    expect(problem).toMatch(new RegExp(`Port ${port} on 127\\.0\\.0\\.1 is in use, .* rookery dev --client-port \\d+`));
    expect(readdirSync(at.directory)).toEqual([]);
  });

  it("dev refuses the data of an ensemble of another size", async () => {
    mkdirSync(join(at.directory, "rookery-dev", "server-1"), { recursive: true });
    expect(run("dev", `--client-port=${await freePorts()}`)).toMatchObject({
      code: 2,
      problem: expect.stringContaining("Use --servers 1, --fresh to start over"),
    });
    expect(run("dev", "--servers=10")).toMatchObject({ code: 2, problem: expect.stringContaining("from 1 to 9") });
  });
});
