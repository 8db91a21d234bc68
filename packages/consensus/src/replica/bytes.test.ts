/** The bytes that cross between a replica and its program. */
import { chainOf, openMemoryEngine } from "@rookery/storage";
import { expect, it, onTestFinished } from "vitest";
import { REPLICA_TABLES, Replica, type Rows } from "../index.ts";

const KEY = Uint8Array.of(1);

async function leaderWith<Result>(apply: (command: Uint8Array, rows: Rows) => Result): Promise<Replica<Result>> {
  const storage = openMemoryEngine({ tables: REPLICA_TABLES, sid: 1 });
  const after = (ms: number, act: () => void) => clearTimeout.bind(null, setTimeout(act, ms));
  const clock = { nowMs: () => performance.now(), random: () => 0, after };
  const replica = await Replica.open({ sid: 1, members: [1], storage, chainOf, apply, clock, send() {} });
  replica.stopped.catch(() => {});
  onTestFinished(() => replica.stop());
  await expect.poll(() => replica.role.canPropose).toBe(true);
  return replica;
}

it("a replica refuses text as a command, a key or a value", async () => {
  const replica = await leaderWith((_, rows) => rows.put(KEY, "text" as never));
  await expect(replica.propose("text" as never)).rejects.toThrow("the command is of type string");
  await expect(replica.read("text" as never)).rejects.toThrow("the key is of type string");
  await expect(replica.propose(KEY)).rejects.toMatchObject({ code: "UNKNOWN" });
  await expect(replica.stopped).rejects.toThrow("a value is of type string");
});

it("a replica keeps the bytes that it was given, whatever the program does with them afterwards", async () => {
  const replica = await leaderWith((command, rows) => {
    const key = KEY.slice();
    rows.put(key, command);
    key.fill(0);
    command.fill(0);
  });
  const command = Uint8Array.of(7);
  const key = KEY.slice();
  const proposed = replica.propose(command);
  command.fill(0);
  await proposed;
  const read = replica.read(key);
  key.fill(0);
  expect(await read).toEqual(Uint8Array.of(7));
});

it("a replica does not acknowledge a change that an asynchronous apply makes too late", async () => {
  const replica = await leaderWith(async (command, rows) => rows.put(KEY, await Promise.resolve(command)));
  await expect(replica.propose(KEY)).rejects.toThrow("apply must be synchronous");
});
