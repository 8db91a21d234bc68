import { startTestServer } from "@rookery/server/testing";
import { expect, it } from "vitest";
import { type CreateOptions, checkOptions, connect, retry, rules } from "../index.ts";

const RULES = {
  timeoutMs: rules.timeoutMs,
  acl: rules.acl,
  attemptsMax: rules.integer(1),
  old: rules.ignored,
  delayMs: rules.unsupported("Use a timer."),
};

it.each<[unknown, string]>([
  [{ timeout: 5 }, "timeout is not an option of lock. Did you mean timeoutMs? There are: acl, attemptsMax, timeoutMs."],
  [{ acls: [] }, "Did you mean acl?"],
  [{ atemptsMax: 1 }, "Did you mean attemptsMax?"],
  [{ maxAttempts: 1 }, "Did you mean attemptsMax?"],
  [{ timeout_ms: 1 }, "Did you mean timeoutMs?"],
  [{ timeoutSeconds: 1 }, "Did you mean timeoutMs?"],
  [{ ACL: [] }, "Did you mean acl?"],
  [{ requestId: "r1", timeout: 5 }, "Did you mean timeoutMs?"],
  [{ delayMs: 5 }, "delayMs is not an option of lock. Use a timer."],
  [{ delay: 5 }, "delay is not an option of lock. Use a timer."],
  [{ attemptsMax: "3" }, 'attemptsMax is "3": it must be an integer of at least 1.'],
  [{ acl: "ann:secret" }, "acl is a string: it must be a list"],
  [100, "The options of lock are 100: they must be an object"],
])("option validation refuses %j, and says what is allowed", (options, says) => {
  expect(() => checkOptions("lock", options, RULES)).toThrow(
    expect.objectContaining({ code: "BAD_ARGUMENTS", message: expect.stringContaining(says) }),
  );
});

it.each<object>([
  { colour: 1, constructor: 1, old: 1 },
  { attempt: 3, all: true, aclCache: {}, timeoutHandle: 1, timedOut: false },
  { timeout: "5s", timeoutMs: 5000 },
  { delayMs: false },
  new (class Request {
    readonly timeout = 5;
  })(),
])("option validation ignores the other fields of %j", (options) => {
  expect(() => checkOptions("lock", options, RULES)).not.toThrow();
});

it("option validation does not take one short name for a misspelling of another", () => {
  const table = { id: rules.any, data: rules.any, mode: rules.any, version: rules.any, signal: rules.any };
  const wider = { pid: 1, ip: 1, idle: 1, date: 1, database: 1, code: 1, node: 1, model: 1, session: 1, signature: 1 };
  expect(() => checkOptions("lock", wider, table)).not.toThrow();
  expect(() => checkOptions("lock", { mdoe: 1 }, table)).toThrow("Did you mean mode?");
});

it("option validation names a required option that is missing", () => {
  expect(() => checkOptions("lock", undefined, { id: rules.required(rules.string) })).toThrow(
    "lock needs the option id: it must be a string.",
  );
});

it("option validation accepts a controller, a lease or a job's context as the options of a call", async () => {
  await using server = await startTestServer();
  await using zk = await connect(server.connectString);
  const controller = new AbortController();
  const context = { path: "/queue/qn-0000000000", attempt: 1, token: 1n, signal: controller.signal };
  for (const holder of [controller, context]) {
    await zk.ensurePath("/a", holder);
    expect((await zk.get("/a", holder)).data).toHaveLength(0);
    expect(await zk.deleteRecursive("/a", holder)).toBe(1);
  }
  await zk.create("/a", "1", context);
  await zk.set("/a", "2", context);
  await expect(zk.delete("/a", { ...context, version: 0 })).rejects.toMatchObject({ code: "BAD_VERSION" });
  await retry(() => zk.delete("/a", context), context);
  const misspelt = { ...context, vesion: 3 };
  await expect(zk.delete("/a", misspelt)).rejects.toMatchObject({ code: "BAD_ARGUMENTS" });
  const malformed = { ...context, timeoutMs: -1 };
  await expect(zk.get("/a", malformed)).rejects.toMatchObject({ code: "BAD_ARGUMENTS" });
  controller.abort();
  await expect(zk.get("/a", context)).rejects.toMatchObject({ code: "ABORTED" });
});

it("option validation accepts the options of a write for a read", async () => {
  await using server = await startTestServer();
  await using zk = await connect(server.connectString);
  const options: CreateOptions = { mode: "ephemeral", parents: true, timeoutMs: 60_000 };
  await zk.create("/a/b", "1", options);
  expect(await zk.exists("/a/b", options)).toMatchObject({ dataLength: 1 });
});
