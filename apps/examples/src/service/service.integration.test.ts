import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { connect } from "@rookery/client";
import { JobQueue } from "@rookery/recipes";
import { startTestServer, type TestServer } from "@rookery/server/testing";
import { checkRealTime } from "@rookery/testkit/real-time";
import { describe, expect, it } from "vitest";
import { usePrograms } from "../support/processes.ts";

/** A container runtime kills a process this many milliseconds after SIGTERM. */
const LIMIT_MS = 10_000;
const TIMEOUT_MS = 60_000;

/** The faults that a process suffers before it gets SIGTERM. */
const STATES: Readonly<Record<string, (server: TestServer) => Promise<unknown> | void>> = {
  "while all is well": () => {},
  "without a server": (server) => {
    server.refuseConnections(true);
    return server.dropConnections();
  },
  "while the network is silent": (server) => server.pause(),
};

/** Loaded into a process, this makes each sleep of a minute ignore its signal, and never end. */
const HANGING = `import timers from "node:timers/promises";
import { syncBuiltinESMExports } from "node:module";
const sleep = timers.setTimeout;
timers.setTimeout = (ms, ...rest) => (ms === 60000 ? sleep(2 ** 30) : sleep(ms, ...rest));
syncBuiltinESMExports();`;

describe("the example service", () => {
  const programs = usePrograms("service");

  /** Stops the process as a container runtime would, and resolves with how it ended. */
  async function endOf(program: ReturnType<typeof programs.start>) {
    const from = performance.now();
    const ended = await program.end("SIGTERM");
    checkRealTime("the shutdown", performance.now() - from, LIMIT_MS);
    return ended;
  }

  it.each(Object.keys(STATES))(
    "the service example finishes its running job and then exits: %s",
    async (state) => {
      await using server = await startTestServer();
      const program = programs.start(server.connectString, "anna");
      await program.waitForLine("anna leads");
      const [, job] = await program.waitForLine(/anna works on job (\d+)/);
      await STATES[state]?.(server);
      const { code, problems, output } = await endOf(program);
      expect({ code, problems }).toEqual({ code: 0, problems: "" });
      expect(output).toContain(`anna completed job ${job}.`);
      expect(output).toMatch(/anna is no longer the leader\.[\s\S]*anna has stopped\.\n$/);
    },
    TIMEOUT_MS,
  );

  it.each(Object.keys(STATES))(
    "the service example exits while it is idle and another process leads: %s",
    async (state) => {
      await using server = await startTestServer();
      await using zk = await connect(server.connectString);
      await zk.create("/examples/service/config/everyMs", "60000", { parents: true });
      const leader = programs.start(server.connectString, "anna");
      await leader.waitForLine("anna completed job 1");
      const program = programs.start(server.connectString, "ben");
      await expect.poll(async () => (await zk.getChildren("/examples/service/leader")).children.length).toBe(2);
      await STATES[state]?.(server);
      const { code, problems } = await endOf(program);
      expect({ code, problems }).toEqual({ code: 0, problems: "" });
    },
    TIMEOUT_MS,
  );

  it(
    "the service example puts a job back and exits although its handler ignores its signal",
    async () => {
      await using server = await startTestServer();
      await using zk = await connect(server.connectString);
      await zk.create("/examples/service/config/jobMs", "60000", { parents: true });
      programs.env.NODE_OPTIONS = `--import=data:text/javascript,${encodeURIComponent(HANGING)}`;
      const program = programs.start(server.connectString, "anna");
      await program.waitForLine("anna works on job 1");
      expect(await endOf(program)).toMatchObject({ code: 0, problems: "" });
      const job = await new JobQueue(zk, "/examples/service/jobs").get("report-1");
      expect(job).toMatchObject({ state: "waiting", attempts: 0, crashes: 0 });
    },
    TIMEOUT_MS,
  );

  it(
    "the service example exits while it is still connecting to its first server",
    async () => {
      const silent = createServer();
      const asked = once(silent, "connection");
      await once(silent.listen(0, "127.0.0.1"), "listening");
      const program = programs.start(`127.0.0.1:${(silent.address() as AddressInfo).port}`, "anna");
      await asked;
      const { code } = await endOf(program);
      silent.close();
      expect(code).toBe(0);
    },
    TIMEOUT_MS,
  );

  it(
    "the service example runs every job although processes and the server are killed, and applies new settings",
    async () => {
      await using server = await startTestServer();
      const anna = programs.start(server.connectString, "anna");
      await anna.waitForLine("anna leads");
      const ben = programs.start(server.connectString, "ben");
      await ben.waitForLine("completed job");
      await anna.end("SIGKILL");
      await ben.waitForLine("ben leads");
      await server.kill();
      await server.start();
      await using zk = await connect(server.connectString);
      await zk.create("/examples/service/config/workers", "5", { parents: true });
      await ben.waitForLine("ben has 5 workers now");
      await ben.waitForLine("completed job");
      await zk.create("/examples/service/config/everyMs", "60000");
      await expect.poll(async () => (await zk.getChildren("/examples/service/jobs")).children).toEqual(["ids"]);
      const { output } = await endOf(ben);
      const done = new Set(
        [...`${anna.output}${output}`.matchAll(/completed job (\d+)/g)].map(([, number]) => Number(number)),
      );
      const last = Number((await zk.get("/examples/service/numbers")).data);
      // A job that was done just before its process was killed may be done again, and none is left out.
      expect([...done].sort((a, b) => a - b)).toEqual(Array.from({ length: last }, (_, at) => at + 1));
    },
    TIMEOUT_MS,
  );
});
