/** How an ensemble of processes comes to exist, and what happens to a second one on its addresses. */
import { setTimeout as after } from "node:timers/promises";
import { describe, expect, it } from "vitest";
import {
  ask,
  createZnode,
  ELECTION_TIMEOUT,
  freePorts,
  readZnode,
  type Started,
  useRookery,
} from "../../test/processes.ts";

const { run, start } = useRookery();

describe("an ensemble that grows beyond its server lines", { timeout: 300_000 }, () => {
  it("autoJoin needs a permit, and the ensemble of a false one is refused and reported", async () => {
    const base = await freePorts();
    const admin = `127.0.0.1:${base + 10}`;
    const line = (sid: number) =>
      `--server=${sid}=127.0.0.1:${base + sid}:${base + 3 + sid};127.0.0.1:${base + 6 + sid}`;
    const shared = ["--auto-join", "--standalone-enabled=false", ELECTION_TIMEOUT, line(1)];
    const first = (directory: string) => [...shared, "--myid=1", `--data-dir=${directory}`];

    const one = await start(...first("older"), { ROOKERY_ADMIN_SERVER_PORT: `${base + 10}` });
    expect(run("bootstrap", "--timeout=1", admin, `127.0.0.1:${base + 11}`)).toMatchObject({
      code: 1,
      problem: expect.stringContaining(`127.0.0.1:${base + 11} (ECONNREFUSED)`),
    });
    expect(await ask(one.port, "well")).toContain('run "rookery bootstrap"');
    const [, older] =
      /^The ensemble is bootstrapped\. Its cluster id is (\w{16})\./.exec(run("bootstrap", admin).out) ?? [];
    expect(older).toBeDefined();
    expect((await fetch(`http://${admin}/commands/bootstrap`, { method: "POST" })).status).toBe(409);
    const later = await Promise.all(
      [2, 3].map((sid) => start(...shared, line(sid), `--myid=${sid}`, `--data-dir=${sid}`, `--cluster-id=${older}`)),
    );
    for (const server of later) await reaches(server, "follower");
    // This write follows both changes of the members in the log of both servers.
    for (const { port } of later) await createZnode(port, `/through-${port}`, "");

    for (const { child } of later) child.kill("SIGSTOP");
    one.child.kill("SIGKILL");
    await one.ended;
    const younger = await start(...first("younger"), { ROOKERY_ADMIN_SERVER_PORT: `${base + 10}` });
    expect(await ask(younger.port, "well")).toContain("autoJoin is set");
    const [, own] = /Its cluster id is (\w{16})/.exec(run("bootstrap", admin).out) ?? [];
    await reaches(younger, "leader");
    await createZnode(younger.port, "/kept", "yes");
    for (const { child } of later) child.kill("SIGCONT");
    const reported = `The line of server 1 leads to ensemble ${own}`;
    await expect.poll(() => ask(later[0]?.port ?? 0, "srvr"), { timeout: 60_000 }).toContain(reported);
    expect(await readZnode(younger.port, "/kept")).toBe("yes");
    expect(run("serve", ...first("older"), `--cluster-id=${own}`)).toMatchObject({
      code: 3,
      problem: expect.stringContaining(`belongs to ensemble ${older}, and clusterId is ${own}`),
    });
  });
});

// Other systems have no second loopback address.
it.runIf(process.platform === "linux")(
  "rookery bootstrap names the setting that lets it reach a server, and then succeeds",
  { timeout: 120_000 },
  async () => {
    const base = await freePorts();
    const flags = ["--myid=1", "--standalone-enabled=false", "--db-autocreate=false", "--data-dir=data"];
    const line = `--server=1=127.0.0.2:${base + 1}:${base + 2};127.0.0.1:${base}`;
    const env = { ROOKERY_ADMIN_SERVER_PORT: `${base + 3}` };
    const local = await start(...flags, line, env);
    expect(run("bootstrap", "--timeout=1", `127.0.0.2:${base + 3}`)).toMatchObject({
      code: 1,
      problem: expect.stringContaining("set admin.serverAddress"),
    });
    local.child.kill();
    await local.ended;
    const reachable = await start(...flags, line, "--admin-server-address=127.0.0.2", env);
    expect(run("bootstrap", `127.0.0.2:${base + 3}`).code).toBe(0);
    await reaches(reachable, "leader");
  },
);

it("rookery bootstrap lists the valid forms of an address", () => {
  expect(run("bootstrap", "zk-1/admin")).toMatchObject({ code: 2, problem: expect.stringContaining("host:port") });
});

async function reaches({ port }: Started, mode: string): Promise<void> {
  while (!(await ask(port, "srvr")).includes(`Mode: ${mode}`)) await after(100);
}
