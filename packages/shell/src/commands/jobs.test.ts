import { once } from "node:events";
import { hostname } from "node:os";
import { CREATOR_ALL_ACL, connect, digestId } from "@rookery/client";
import { DelayQueue, JobQueue, textCodec } from "@rookery/recipes";
import { startTestServer } from "@rookery/server/testing";
import { expect, it, onTestFinished } from "vitest";
import { openShell } from "../../test/shell.ts";

const TIME = /\d{4}-\d\d-\d\dT[\d:.]+Z/g;

/** A protected queue, whose job `dead` has failed and whose job `stuck` hangs. */
async function open(json = false) {
  const server = await startTestServer();
  const auth = [{ scheme: "digest", credentials: "app:secret" }];
  const zk = await connect(server.connectString, { auth, acl: CREATOR_ALL_ACL });
  const queue = new JobQueue(zk, "/q", { codec: textCodec });
  const shell = openShell(server.connectString, { json });
  const stop = new AbortController();
  for (const jobId of ["dead", "stuck", "next"]) await queue.add(`${jobId} data`, { jobId });
  const work = async (_: string, { jobId, signal }: { jobId?: string; signal: AbortSignal }) => {
    if (jobId === "dead") throw new Error("no mailbox");
    if (jobId === "stuck") await once(signal, "abort");
    signal.throwIfAborted();
  };
  const consuming = queue.consume(work, { signal: stop.signal, graceMs: 0, onFailure: () => "fail" });
  onTestFinished(async () => {
    stop.abort();
    await Promise.all([consuming, shell.shell.close()]);
    await zk.close();
    await server.stop();
  });
  await expect.poll(async () => (await queue.get("stuck"))?.state).toBe("active");
  await shell.outputOf("addauth digest app:secret");
  return { zk, queue, run: async (line: string) => (await shell.outputOf(line)).replace(TIME, "TIME") };
}

it("jobs lists a queue in pages, and shows who runs a job and why one has failed", async () => {
  const { run } = await open();
  const stuck = `active    stuck  attempts=0  worker=${hostname()}:${process.pid}  started=TIME\n`;
  expect(await run("jobs list --limit 1 /q")).toBe(
    "waiting   next  attempts=0\nMore may follow: --after job-100-0-next-0000000003\n",
  );
  expect(await run("jobs list --after job-100-0-next-0000000003 /q")).toBe(stuck);
  expect(await run("jobs list --state active /q")).toBe(stuck);
  expect(await run("jobs list --state delayed /q")).toBe("No delayed jobs.\n");
  expect(await run("jobs list --state failed /q")).toBe(
    'failed    dead  attempts=1  failed=TIME  lastError="Error: no mailbox"\n',
  );
  expect(await run("jobs get /q dead")).toMatch(
    /^state = failed$.*^data = dead data\nlastError = Error: no mailbox\n/ms,
  );
});

it("jobs keeps an id on its row, and shows a job whose data an ACL hides", async () => {
  const { zk, queue, run } = await open();
  await queue.add("data", { jobId: "a\nactive    forged", priority: 1 });
  expect(await run("jobs list --limit 1 /q")).toMatch(/^waiting {3}"a\\nactive {4}forged" {2}attempts=0\nMore/);
  await zk.setAcl((await queue.get("next"))?.path as string, [{ perms: 31, scheme: "digest", id: digestId("a:b") }]);
  expect(await run("jobs get /q next")).toMatch(/^state = waiting$.*data cannot be read/ms);
});

it("jobs prints with --json what the library returns", async () => {
  const { queue, run } = await open(true);
  const lines = (await run("jobs list /q")).trim().split("\n");
  expect(lines.slice(0, -1).map((line) => JSON.parse(line).item)).toEqual((await queue.list()).jobs);
});

it("jobs pauses a queue, interrupts a job only with --force, and keeps the ACL of what it restores", async () => {
  const { zk, queue, run } = await open();
  expect(await run("jobs pause /q")).toBe("Paused /q. Running jobs go on.\n");
  expect(await run("jobs list /q")).toMatch(/^\/q is paused/);
  expect(await run("jobs remove /q stuck")).toBe("A worker is running this job. Add --force to interrupt it.\n");
  expect(await run("jobs remove --force /q stuck")).toBe("Removed stuck.\n");
  expect(await run("jobs retry /q next")).toMatch(/has not run yet/);
  expect(await run("jobs retry /q dead")).toBe("Retrying dead.\n");
  const { jobs } = await queue.list();
  expect(jobs.map(({ id, state }) => `${id} ${state}`)).toEqual(["dead waiting", "next waiting"]);
  for (const path of [jobs[0]?.path as string, "/q/ids/dead"])
    expect((await zk.getAcl(path)).acl).toEqual([{ perms: 31, scheme: "digest", id: digestId("app:secret") }]);
  await Promise.all([once(queue.events, "deadLettered"), run("jobs resume /q")]);
  expect(await run("jobs remove /q dead")).toBe("Removed dead.\n");
  expect((await queue.counts()).failed).toBe(0);
});

it("jobs refuses a mistake, and changes nothing", async () => {
  const { zk, queue, run } = await open();
  await new DelayQueue(zk, "/delays").offer("item", { delayMs: 1 });
  for (const [line, said] of [
    ["jobs list /delays", "is a DelayQueue or an IdQueue"],
    ["jobs pause /missing", "Node does not exist: /missing"],
    ["jobs pause /q next", "and no id"],
    ["jobs remove /q", "and the id of a job"],
    ["jobs remove --state failed /q next", "has no option --state"],
    ["jobs remove /q nobody", "no such job"],
    ["jobs list --state stuck /q", "must be one of"],
    ["jobs list --limit 0 /q", "positive whole number"],
    ["jobs drop /q", "list|get|pause"],
  ] as const)
    expect(await run(line)).toContain(said);
  expect([await queue.size(), await queue.isPaused()]).toEqual([2, false]);
});
