/** The operator of a job queue finds a stuck job, and gets rid of it. SCREENSHOT names a file for the manual's picture. */
import { once } from "node:events";
import { hostname } from "node:os";
import { type ItemContext, JobQueue, textCodec } from "@rookery/recipes";
import { expect, it } from "vitest";
import { Stand } from "./stand.ts";

it("shows a stuck job with its worker and last error, pauses its queue, and retries and removes jobs", async () => {
  await using stand = await Stand.open();
  const { client, page } = stand;
  const press = (name: string) => page.getByRole("button", { name, exact: true }).click();
  const queue = new JobQueue(client, "/jobs/mail", { codec: textCodec });
  const stop = new AbortController();
  const work = async (_: string, { jobId, attempt, signal }: ItemContext) => {
    if (jobId === "order-16") throw new Error("550 no such mailbox");
    if (jobId === "order-17" && attempt === 1) throw new Error("connect ETIMEDOUT 192.0.2.25:587");
    await once(signal, "abort");
    throw signal.reason;
  };
  const onFailure = (_: unknown, { jobId }: ItemContext) => (jobId === "order-16" ? "fail" : "retry");
  for (const jobId of ["order-16", "order-17"]) await queue.add("a receipt", { jobId });
  const consuming = queue.consume(work, {
    signal: stop.signal,
    graceMs: 0,
    concurrency: 3,
    failurePauseMs: 0,
    onFailure,
  });
  await using _ = {
    [Symbol.asyncDispose]() {
      stop.abort();
      return consuming;
    },
  };
  await expect.poll(() => queue.get("order-17")).toMatchObject({ state: "active", attempts: 1 });

  await stand.visit("#/tree/jobs/mail");
  await page.getByRole("link", { name: "Show its jobs" }).click();
  const stuck = page.locator(".jobs tbody", { hasText: "order-17" });
  await stuck.getByText(`${hostname()}:${process.pid}`).waitFor();
  await stuck.locator("summary", { hasText: "connect ETIMEDOUT" }).waitFor();
  if (process.env.SCREENSHOT !== undefined) await stuck.getByText(/active for \d+ min/).waitFor({ timeout: 200_000 });
  for (let order = 100; order < 210; order++) await queue.add("a receipt", { jobId: `order-${order}` });
  await page.getByRole("link", { name: "order-101" }).waitFor();
  await stand.login("ann", "secret");
  await stuck.waitFor();
  if (process.env.SCREENSHOT !== undefined)
    await page.screenshot({ path: process.env.SCREENSHOT, clip: { x: 0, y: 0, width: 1280, height: 560 } });

  await press("Pause …");
  await press("Pause");
  await page.getByText("This queue is paused").waitFor();
  await press("Retry order-17");
  await page.getByText("Aborts the run on").waitFor();
  await press("Retry");
  await page.getByRole("link", { name: "order-17" }).waitFor({ state: "detached" });
  expect(await queue.get("order-17")).toMatchObject({ state: "retrying", attempts: 1 });

  await page.getByRole("link", { name: "waiting" }).click();
  await page.getByRole("link", { name: "Next page" }).click();
  await page.getByRole("link", { name: "order-209" }).waitFor();
  await page.getByLabel("Job id").fill("order-16");
  await page.getByLabel("Job id").press("Enter");
  await page.locator("summary", { hasText: "550 no such mailbox" }).waitFor();
  await press("Remove order-16");
  await press("Remove");
  await page.getByText("There is no job with this id").waitFor();
  await press("Resume …");
  await press("Resume");
  await expect.poll(() => queue.counts()).toMatchObject({ active: 3, failed: 0 });
  expect(stand.complaints).toEqual([]);
});
