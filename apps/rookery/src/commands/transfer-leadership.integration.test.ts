import { setTimeout as after } from "node:timers/promises";
import { expect, it } from "vitest";
import { ask, ELECTION_TIMEOUT, freePorts, useRookery } from "../../test/processes.ts";

const { run, start } = useRookery();

it("transfer-leadership finds the leader among the servers, and moves it", { timeout: 300_000 }, async () => {
  const base = await freePorts();
  const sids = [1, 2];
  const lines = sids.map(
    (sid) => `--server=${sid}=127.0.0.1:${base + sid}:${base + 3 + sid};127.0.0.1:${base + 6 + sid}`,
  );
  const admins = sids.map((sid) => `127.0.0.1:${base + 9 + sid}`);
  const servers = await Promise.all(
    sids.map((sid) =>
      start(...lines, ELECTION_TIMEOUT, `--myid=${sid}`, `--data-dir=${sid}`, {
        ROOKERY_ADMIN_SERVER_PORT: `${base + 9 + sid}`,
      }),
    ),
  );
  const modes = () => Promise.all(servers.map(async ({ port }) => /Mode: (\w+)/.exec(await ask(port, "srvr"))?.[1]));
  while ((await modes()).includes(undefined)) await after(100);
  const to = (await modes()).indexOf("follower") + 1;
  expect(run("transfer-leadership", "--to=7", ...admins)).toMatchObject({
    code: 1,
    problem: expect.stringContaining("server 7 is not a connected voter"),
  });
  expect(run("transfer-leadership", `--to=${to}`, ...admins)).toMatchObject({
    code: 0,
    out: expect.stringContaining(`server ${to} is the leader`),
  });
  await expect.poll(async () => (await modes())[to - 1]).toBe("leader");
});
