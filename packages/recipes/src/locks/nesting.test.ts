import type { Client } from "@rookery/client";
import { expect, it } from "vitest";
import { catchWarnings } from "../../test/warnings.ts";
import { worldOfTest } from "../../test/world.ts";
import { Locks, MultiLock, Mutex, ReadWriteLock, Semaphore } from "./index.ts";

interface Sections {
  withLock(act: () => Promise<void>): Promise<void>;
}

const LOCKS = Object.entries<(zk: Client, options?: object) => Sections>({
  mutex: (zk, options) => new Mutex(zk, "/l", options),
  key: (zk, options) => new Locks(zk, "/l", options).get("a"),
  writer: (zk, options) => new ReadWriteLock(zk, "/l", options).write,
  semaphore: (zk, options) => new Semaphore(zk, "/l", { ...options, limit: 1 }),
  MultiLock: (zk, options) => new MultiLock([new Locks(zk, "/l", options).get("a"), new Mutex(zk, "/m")]),
});

it.each(LOCKS)("the sections that the holder of a %s starts take turns after it", async (_, create) => {
  catchWarnings("ROOKERY_NESTED_LOCK");
  const zk = await (await worldOfTest()).client();
  const lock = create(zk);
  const steps: string[] = [];
  const section = (name: string, start = () => {}) =>
    lock.withLock(async () => {
      steps.push(`${name} begins`);
      start();
      await zk.sync();
      steps.push(`${name} ends`);
    });
  const started: Promise<void>[] = [];
  await section("holder", () => started.push(section("a"), section("b")));
  await Promise.all(started);
  expect(steps).toEqual(["holder", "a", "b"].flatMap((name) => [`${name} begins`, `${name} ends`]));
});

it.each(LOCKS)("a re-entrant %s is refused with the upgrade step", async (_, create) => {
  const zk = await (await worldOfTest()).client();
  const message = expect.stringMatching(/reentrant.* once, and pass /);
  expect(() => create(zk, { reentrant: true })).toThrow(expect.objectContaining({ code: "BAD_ARGUMENTS", message }));
});

it("a timeout says when the caller's own client holds the lock", async () => {
  const world = await worldOfTest();
  const zk = await world.client();
  const other = await world.client();
  const locks = (client = zk) => [
    new Mutex(client, "/m"),
    new Semaphore(client, "/s", { limit: 1 }),
    new MultiLock([new Mutex(client, "/a")]),
  ];
  const messages = (client = zk) =>
    Promise.all(locks(client).map((lock) => lock.acquire({ timeoutMs: 20 }).catch(({ message }) => message)));
  await Promise.all(locks().map((lock) => lock.acquire()));
  for (const message of await messages()) expect(message).toMatch(/; the caller's own client holds it$/);
  for (const message of await messages(other)) expect(message).toMatch(/^(?!.*own client).*longer than/);
});
