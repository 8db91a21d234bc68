import { once } from "node:events";
import { digestId } from "@rookery/client";
import { type ItemContext, JobQueue, textCodec } from "@rookery/recipes";
import { expect, it } from "vitest";
import { run } from "../../test/running.ts";
import { CONSOLE_HEADER } from "./api.ts";

const ANN = { perms: 31, scheme: "digest", id: digestId("ann:secret") };
const READERS = { perms: 1, scheme: "world", id: "anyone" };

/** A queue that only Ann may change. Its job `dead` has failed, `flaky` backs off, and `stuck` hangs. */
async function open() {
  const running = await run();
  const zk = await running.connect();
  await zk.addAuth("digest", "ann:secret");
  const queue = new JobQueue(zk, "/q", { codec: textCodec, acl: [ANN, READERS] });
  for (const jobId of ["dead", "flaky", "stuck"]) await queue.add(jobId, { jobId });
  const work = async (job: string, { signal }: ItemContext) => {
    if (job === "stuck") await once(signal, "abort");
    throw new Error(`${job} is broken`);
  };
  const stop = new AbortController();
  const onFailure = (_: unknown, { jobId }: ItemContext) => (jobId === "dead" ? "fail" : "retry");
  const consuming = queue.consume(work, { signal: stop.signal, graceMs: 0, failurePauseMs: 300_000, onFailure });
  const end = () => {
    stop.abort();
    return consuming;
  };
  await expect.poll(async () => (await queue.get("stuck"))?.state).toBe("active");

  const send = async (name: string, cookie: string, body?: object) => {
    const headers = { [CONSOLE_HEADER]: "1", cookie, host: "localhost", origin: "http://localhost" };
    const post = body && { method: "POST", body: JSON.stringify(body) };
    return running.ask(`/console/api/${name}`, { headers, ...post });
  };
  const visitor = async (user: string) => {
    const [cookie = ""] = (await send("login", "", { user, password: "secret" })).headers["set-cookie"] as string[];
    return async (name: string, body?: object) => {
      const { status, text } = await send(name, cookie.split(";", 1)[0] as string, body);
      return { status, ...JSON.parse(text) };
    };
  };
  return { zk, queue, end, ann: await visitor("ann"), bob: await visitor("bob"), [Symbol.asyncDispose]: end };
}

it("the console lists the jobs that the library lists, and hides what an ACL hides", async () => {
  await using opened = await open();
  const { zk, queue, ann, bob } = opened;
  expect((await bob("znode?path=/q")).isQueue).toBe(true);
  expect((await bob("znode?path=/q/ids")).isQueue).toBe(false);
  for (const state of ["active", "retrying", "failed"] as const) {
    const { jobs } = await queue.list({ state });
    expect([jobs.length, (await bob(`jobs?path=/q&state=${state}`)).jobs]).toEqual([1, jobs]);
    expect((await bob(`jobs?path=/q&id=${jobs[0]?.id}`)).jobs).toEqual(jobs);
  }
  await zk.setAcl(`${(await queue.get("dead"))?.path}/reason`, [ANN]);
  const errors = [ann, bob].map(async (ask) => (await ask("jobs?path=/q&state=failed")).jobs[0].lastError);
  expect(await Promise.all(errors)).toEqual([expect.stringContaining("dead is broken"), undefined]);
  for (const query of ["path=/q&state=stuck", "path=/q&id=", "path=/", "path=q"])
    expect((await ann(`jobs?${query}`)).status).toBe(400);
});

it("the console pauses, retries and removes for a visitor whom the ACL allows it", async () => {
  await using opened = await open();
  const { zk, queue, ann, bob } = opened;
  const [flaky, dead, stuck] = await Promise.all(["flaky", "dead", "stuck"].map((id) => queue.get(id)));
  const changes = [
    { action: "pause" },
    { action: "retry", job: flaky?.path },
    { action: "retry", job: dead?.path },
    { action: "remove", job: stuck?.path, force: true },
  ];
  const before = await queue.list();
  for (const change of changes) expect(await bob("jobs", { path: "/q", ...change })).toMatchObject({ status: 403 });
  expect(await ann("jobs", { path: "/q", action: "remove", job: stuck?.path })).toMatchObject({ status: 409 });
  expect([await queue.list(), await queue.isPaused()]).toEqual([before, false]);

  for (const change of changes) expect(await ann("jobs", { path: "/q", ...change })).toEqual({ status: 200 });
  const { jobs, isPaused } = await ann("jobs?path=/q");
  expect([isPaused, ...jobs]).toMatchObject([true, { id: "dead", state: "waiting" }, { id: "flaky", attempts: 1 }]);
  expect(jobs[1].dueMs).toBeUndefined();
  expect((await zk.getAcl(jobs[0].path)).acl).toEqual([ANN, READERS]);
});

it("the console removes a job from a queue whose locks' container has gone", async () => {
  await using opened = await open();
  const { zk, queue, end, ann } = opened;
  await end();
  await expect.poll(async () => (await queue.counts()).active).toBe(0);
  await zk.deleteRecursive("/q-locks");
  const job = (await queue.get("flaky"))?.path;
  expect(await ann("jobs", { path: "/q", action: "remove", job })).toEqual({ status: 200 });
  expect([await queue.has("flaky"), (await zk.getAcl("/q-locks")).acl]).toEqual([false, [ANN, READERS]]);
});
