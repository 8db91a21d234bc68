/** The examples of lock-in-node.md, and the README's lock. */
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { connect } from "@rookery/client";
import { JobQueue, jsonCodec, Locks, MultiLock, textCodec } from "@rookery/recipes";
import { startTestServer } from "@rookery/server/testing";
import { type Process, start } from "@rookery/testkit/process";
import { expect, it, onTestFinished, vi } from "vitest";

const page = readFileSync(new URL("../pages/lock-in-node.md", import.meta.url), "utf8");
const examples = [...page.matchAll(/```js\n([\s\S]*?)```/g)].map(([, code]) => code);
const [first = "", lost = "", fenced = "", worker = "", tried = "", cron = "", ...later] = examples;
const [several = "", passed = "", ...untested] = later;

/** `run` gives an example the names of the first program, and the functions that stand for the reader's own. */
async function open() {
  const server = await startTestServer();
  const zk = await connect(server.connectString);
  onTestFinished(() => zk.close().then(() => server.stop()));
  const locks = new Locks(zk, "/locks/invoices");
  const run = (code: string, own: Record<string, unknown>): Promise<void> => {
    const names = { zk, locks, JobQueue, jsonCodec, Locks, MultiLock, textCodec, ...own };
    const body = `return (async () => {${code.replace(/^import .*/gm, "")}})()`;
    return new Function(...Object.keys(names), body)(...Object.values(names));
  };
  return { server, zk, locks, run };
}

function startProgram(code: string, address: string): Process {
  const input = code.replace("127.0.0.1:2181", address);
  return start([process.execPath, "--input-type=module"], { input, cwd: import.meta.dirname });
}

it("every example of lock-in-node.md has a test", () => {
  expect(untested).toEqual([]);
});

it("the README's program waits for the key, prints its token, and exits", async () => {
  const { server, zk } = await open();
  const readme = readFileSync(new URL("../../../README.md", import.meta.url), "utf8");
  const [, code = ""] = /```js\n([\s\S]*?)```/.exec(readme) ?? [];
  const key = new Locks(zk, "/locks/orders").get("order 17");
  const lease = await key.acquire();
  const child = startProgram(code, server.connectString);
  await expect.poll(async () => (await zk.exists(key.path))?.numChildren).toBe(2);
  await lease.release();
  const stdout = expect.stringMatching(/^locked, with token \d+\n$/);
  expect(await child.exit()).toMatchObject({ status: 0, stdout, stderr: "" });
});

it("two processes that run the first program wait for the key, get a token each, and exit", async () => {
  const { server, zk, locks } = await open();
  const key = locks.get("order 17");
  const lease = await key.acquire();
  const queued = async (tickets: number) => {
    const child = startProgram(first, server.connectString);
    await expect.poll(async () => (await zk.exists(key.path))?.numChildren).toBe(tickets);
    return child;
  };
  const children = [await queued(2), await queued(3)];
  await lease.release();
  let last: bigint = lease.token;
  for (const child of children) {
    const { status, stdout, stderr } = await child.exit();
    expect({ status, stderr }).toEqual({ status: 0, stderr: "" });
    const [, token = "0"] = /^waiting for order 17\nwriting the invoice, with token (\d+)\ndone\n$/.exec(stdout) ?? [];
    expect(BigInt(token)).toBeGreaterThan(last);
    last = BigInt(token);
  }
  expect((await zk.exists(key.path))?.numChildren ?? 0).toBe(0);
});

it("the check of the signal stops the work after a lost lock, and withLock rejects without it too", async () => {
  const { zk, locks, run } = await open();
  const renderInvoice = async () => {
    const [holder] = await locks.get("order 17").contenders();
    await zk.delete(holder?.path as string);
    // The holder's watch may be set only now.
    await zk.sync();
  };
  const sendInvoice = vi.fn();
  await expect(run(lost, { renderInvoice, sendInvoice })).rejects.toMatchObject({ code: "NO_NODE" });
  expect(sendInvoice).not.toHaveBeenCalled();
  const unchecked = run(lost.replace("signal.throwIfAborted();", ""), { renderInvoice, sendInvoice });
  await expect(unchecked).rejects.toMatchObject({ code: "LEASE_LOST" });
  expect(sendInvoice).toHaveBeenCalledOnce();
});

it("a lock is kept while the server restarts", async () => {
  const { server, zk, locks, run } = await open();
  const renderInvoice = async () => {
    await Promise.all([once(zk.events, "state"), server.restart()]);
    expect(await locks.get("order 17").tryAcquire()).toBeUndefined();
  };
  const sendInvoice = vi.fn();
  await run(lost, { renderInvoice, sendInvoice });
  expect(sendInvoice).toHaveBeenCalledOnce();
});

it("three replicas that run the example of a cron job send one report for each tick", async () => {
  const { server, zk, run } = await open();
  const shutdown = new AbortController();
  const sendReport = vi.fn();
  const startMs = Date.now();
  const replicas = [1, 2, 3].map(async () => {
    await using own = await connect(server.connectString);
    await run(cron.replace("0 8 * * *", "* * * * * *"), { zk: own, shutdown, sendReport });
  });
  await expect.poll(() => sendReport.mock.calls.length).toBeGreaterThanOrEqual(4);
  shutdown.abort();
  await Promise.all(replicas);
  expect(sendReport.mock.calls.length).toBeLessThanOrEqual(Math.ceil((Date.now() - startMs) / 1000));
  expect(sendReport).toHaveBeenCalledWith("sales", { signal: expect.any(AbortSignal) });
  await run(cron, { shutdown, sendReport });
  expect(await new JobQueue(zk, "/jobs/reports").schedules()).toMatchObject([{ name: "daily", cron: "0 8 * * *" }]);
});

it("the example of fencing sends growing tokens that fit into JSON", async () => {
  const { run } = await open();
  const tokens: bigint[] = [];
  const saveInvoice = (body: object) => tokens.push(BigInt(JSON.parse(JSON.stringify(body)).token));
  await Promise.all([run(fenced, { saveInvoice }), run(fenced, { saveInvoice })]);
  expect(tokens[1]).toBeGreaterThan(tokens[0] as bigint);
});

it("the worker runs its job under the customer's lock, and finishes it after SIGTERM", async () => {
  const { server, zk, locks } = await open();
  const key = locks.get("ann");
  const lease = await key.acquire();
  const child = startProgram(worker, server.connectString);
  await expect.poll(async () => (await zk.exists(key.path))?.numChildren).toBe(2);
  expect(child.stdout).toBe("");
  child.signal("SIGTERM");
  await lease.release();
  expect(await child.exit()).toMatchObject({ status: 0, stdout: "sent the invoice of order 17\n", stderr: "" });
  expect(await new JobQueue(zk, "/jobs/invoices").get("order-17")).toBeUndefined();
});

it("the example of tryAcquire works on a free key, and skips a held one", async () => {
  const { locks, run } = await open();
  const sendReminder = vi.fn();
  await run(tried, { sendReminder });
  expect(sendReminder).toHaveBeenCalledOnce();
  await locks.withLock("order 17", () => run(tried, { sendReminder }));
  expect(sendReminder).toHaveBeenCalledOnce();
});

it("the example of MultiLock holds both keys", async () => {
  const { locks, run } = await open();
  const mergeInvoices = vi.fn(() => Promise.all(["order 17", "order 18"].map((key) => locks.get(key).tryAcquire())));
  await run(several, { mergeInvoices });
  expect(mergeInvoices).toHaveResolvedWith([undefined, undefined]);
});

it("the example that passes its lease on writes twice under one lock", async () => {
  const { run } = await open();
  const writeEntry = vi.fn();
  await run(passed, { writeEntry });
  const call = ["7", { signal: expect.any(AbortSignal) }];
  expect(writeEntry.mock.calls).toEqual([call, call]);
});
