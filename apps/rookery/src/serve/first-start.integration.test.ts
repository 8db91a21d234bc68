/** A beginner's first starts, with real processes and directories. */
import { existsSync, mkdirSync, readFileSync, readlinkSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { ask, createZnode, ELECTION_TIMEOUT, freePorts, readZnode, useRookery } from "../../test/processes.ts";

const at = useRookery();
const { run, start } = at;
const WAIT = { timeout: 120_000 };

async function ensemble() {
  const base = await freePorts();
  const portOf = (id: number) => base + 6 + id;
  const lines = [1, 2, 3].map((id) => `--server=${id}=127.0.0.1:${base + id}:${base + 3 + id};127.0.0.1:${portOf(id)}`);
  const flagsOf = (id: number, directory = `data${id}`) => [
    ...lines,
    ELECTION_TIMEOUT,
    `--myid=${id}`,
    `--data-dir=${directory}`,
  ];
  const serves = (id: number) => expect.poll(() => ask(portOf(id), "srvr"), WAIT).toContain("Mode: ");
  return { flagsOf, portOf, serves };
}

/** Starts a server and kills it, after a write if there is a `path`. */
async function startOnce(flags: readonly string[], path?: string): Promise<string> {
  const server = await start(...flags);
  if (path !== undefined) await createZnode(server.port, path, "kept");
  server.child.kill("SIGKILL");
  await server.ended;
  return server.problems();
}

const standalone = (directory: string) => ["--client-port=0", `--data-dir=${directory}`];

describe("a first start", { timeout: 300_000 }, () => {
  it("servers that were started with a wrong id or without their lines form an ensemble, and other files stay", async () => {
    const { flagsOf, portOf, serves } = await ensemble();
    for (const name of ["data2", "disk2"]) mkdirSync(join(at.directory, name));
    symlinkSync(join(at.directory, "disk2"), join(at.directory, "data2/log"));
    await Promise.all([
      startOnce([...standalone("data1"), "--data-log-dir=logs1"]),
      startOnce(standalone("data2")),
      startOnce(flagsOf(1, "data3")),
    ]);
    writeFileSync(join(at.directory, "data2/state.json"), "mine");
    const servers = await Promise.all([
      start(...flagsOf(1), "--data-log-dir=logs1"),
      start(...flagsOf(2)),
      start(...flagsOf(3)),
    ]);
    for (const id of [1, 2, 3]) await serves(id);
    expect(await createZnode(portOf(3), "/a", "")).toBe("/a");
    for (const { problems } of servers) expect(problems()).toContain("UNUSED_DATA_DISCARDED");
    expect(readFileSync(join(at.directory, "data2/state.json"), "utf8")).toBe("mine");
    expect(readlinkSync(join(at.directory, "data2/log"))).toBe(join(at.directory, "disk2"));
  });

  it.each(["SIGTERM", "SIGKILL"] as const)(
    "an ensemble of one keeps its data when it grows after %s, only if a guest may follow it",
    async (signal) => {
      const { flagsOf, serves } = await ensemble();
      for (const mayHaveGuests of [true, false]) {
        const guests = [`--reconfig-enabled=${mayHaveGuests}`, "--standalone-enabled=false"];
        const flags = [...flagsOf(1, `data-${mayHaveGuests}`), ...guests];
        const server = await start(...flags.filter((flag) => !/^--server=[23]/.test(flag)));
        await serves(1);
        // The session is committed after the lines, and leaves no trace.
        expect(run("shell", "-q", "-server", `127.0.0.1:${server.port}`, "ls", "/").code).toBe(0);
        server.child.kill(signal);
        await server.ended;
        expect((await startOnce(flags)).includes("UNUSED_DATA_DISCARDED")).toBe(!mayHaveGuests);
      }
    },
  );

  it.runIf(process.getBuiltinModule?.("node:sqlite") !== undefined)(
    "an unused directory of another storage engine takes any id",
    async () => {
      const { flagsOf } = await ensemble();
      const engine = `--storage-engine=${join(import.meta.dirname, "../../../../packages/storage-sqlite/dist/index.js")}`;
      await startOnce([...standalone("data2"), engine]);
      expect(await startOnce([...flagsOf(2), engine])).toContain("UNUSED_DATA_DISCARDED");
    },
  );

  it("a start completes the emptying of a directory that a crash has interrupted", async () => {
    const { flagsOf } = await ensemble();
    await startOnce(standalone("data2"));
    mkdirSync(join(at.directory, "data2/unfinished"));
    writeFileSync(join(at.directory, "data2/unfinished/emptying"), "");
    rmSync(join(at.directory, "data2/meta"));
    await start(...flagsOf(2));
    expect(existsSync(join(at.directory, "data2/unfinished"))).toBe(false);
  });

  it("data of another id is refused, and each advised command gives it the right id", async () => {
    const { flagsOf, portOf, serves } = await ensemble();
    await startOnce(standalone("data2"), "/orders");
    expect(run("backup", "full.backup", "--data-dir=data2").code).toBe(0);
    expect(run("restore", "full.backup", "--clone", "--data-dir=restored").code).toBe(0);
    expect(run("serve", ...flagsOf(3, "restored"))).toMatchObject({
      code: 3,
      problem: expect.stringContaining("run rookery restore or import again with --myid 3"),
    });
    expect(run("restore", "full.backup", "--clone", "--data-dir=again", "--myid=3").code).toBe(0);
    await startOnce(flagsOf(3, "again"));

    expect(run("serve", ...flagsOf(2))).toMatchObject({
      code: 3,
      problem: expect.stringContaining("as server 2, make sure that the file myid says so, run rookery recover here"),
    });
    writeFileSync(join(at.directory, "data2/myid"), "2\n");
    expect(run("recover", "--data-dir=data2").code).toBe(0);
    await Promise.all([1, 2].map((id) => start(...flagsOf(id))));
    await serves(1);
    expect(await readZnode(portOf(1), "/orders")).toBe("kept");
  });

  it("a standalone server that grows names the file initialize, as do the new servers, and that step suffices", async () => {
    const { flagsOf, portOf, serves } = await ensemble();
    await startOnce(standalone("data1"), "/orders");
    const [, ...added] = await Promise.all([1, 2, 3].map((id) => start(...flagsOf(id))));
    for (const id of [1, 2, 3]) {
      await expect.poll(() => ask(portOf(id), "well"), WAIT).toMatch(/only voter so far.*file initialize/s);
      expect(await ask(portOf(id), "well")).not.toMatch(/lost|recover/);
    }
    for (const { child } of added) child.kill();
    await Promise.all(added.map(({ ended }) => ended));
    for (const id of [2, 3]) writeFileSync(join(at.directory, `data${id}/initialize`), "");
    await Promise.all([2, 3].map((id) => start(...flagsOf(id))));
    await serves(3);
    expect(await readZnode(portOf(3), "/orders")).toBe("kept");
  });
});
