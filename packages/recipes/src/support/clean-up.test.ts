import type { Client } from "@rookery/client";
import { expect, it } from "vitest";
import { OPCODE, type RecipeServer, type World, worldOfTest } from "../../test/world.ts";
import { protectedCreate } from "./protected-create.ts";
import { type Queue, Ticket } from "./ticket.ts";

const PATH = "/places";
const ALL = 31;
const READ = 1;
const DELETE = 8;

it("a clean-up deletes a ticket that was left while the client was overloaded", async () => {
  const { server, zk, expectNothingLeft } = await start();
  const ticket = await takeTicket(zk);
  server.refuseConnections(true);
  const full = fillUpWhenSuspended(zk);
  await server.dropConnections({ session: zk.sessionId });
  await full;
  await expect(zk.exists("/one-more")).rejects.toMatchObject({ code: "OVERLOADED" });
  const left = ticket.leave();
  server.refuseConnections(false);
  await left;
  await expectNothingLeft(PATH);
});

it("a clean-up retries the deletion of a ticket after a refusal", async () => {
  const { zk, children } = await start();
  const ticket = await takeTicket(zk);
  await zk.setAcl(PATH, aclWithout(DELETE));
  await expect(ticket.leave()).rejects.toMatchObject({ code: "NO_AUTH" });
  await zk.setAcl(PATH, aclWithout(0));
  await ticket.leave();
  expect(await children(PATH)).toEqual([]);
});

it("a clean-up deletes the orphan of a lost reply although the client was overloaded", async () => {
  const { server, zk, children } = await start();
  await zk.create(PATH);
  server.refuseConnections(true);
  const full = fillUpWhenSuspended(zk);
  const lost = server.loseNextReply({ opcode: OPCODE.create, session: zk.sessionId });
  const created = protectedCreate(zk, PATH, "a-", "", { mode: "ephemeral" });
  await expect(created).rejects.toMatchObject({ code: "OVERLOADED" });
  await Promise.all([lost, full]);
  server.refuseConnections(false);
  await expect.poll(() => children(PATH)).toEqual([]);
});

it("a clean-up after a lost reply ends when the client does not renew its session", async () => {
  const { server, client } = await worldOfTest();
  const zk = await client({ renewSession: false });
  const removals: (() => Promise<void>)[] = [];
  const stop = new AbortController();
  zk.events.once("state", () => stop.abort());
  const lost = server.loseNextReply({ opcode: OPCODE.create, session: zk.sessionId });
  const protect = { onGivenUp: (remove: () => Promise<void>) => void removals.push(remove) };
  const { sessionId } = zk;
  await expect(zk.create("/a-", "", { mode: "ephemeral", protect, signal: stop.signal })).rejects.toThrow();
  await lost;
  await server.expireSession(sessionId);
  await expect.poll(() => zk.state).toBe("closed");
  expect(await Promise.all(removals.map((remove) => remove()))).toHaveLength(1);
});

it("a clean-up that fails causes no unhandled rejection", async () => {
  const { server, zk } = await start();
  await zk.create(PATH, "", { acl: aclWithout(READ) });
  const lost = server.loseNextReply({ opcode: OPCODE.create, session: zk.sessionId });
  await expect(protectedCreate(zk, PATH, "a-", "", { mode: "ephemeral" })).rejects.toMatchObject({ code: "NO_AUTH" });
  await lost;
  // Once this sync is answered, the clean-up has sent its request too.
  await zk.sync(PATH);
  await zk.exists("/");
  // Allows the code that runs after the test to delete the znode.
  await zk.setAcl(PATH, aclWithout(0));
});

async function start(): Promise<World & { readonly server: RecipeServer; readonly zk: Client }> {
  const world = await worldOfTest();
  return { ...world, zk: await world.client({ waitingMax: 1 }) };
}

async function takeTicket(client: Client): Promise<Ticket> {
  const queue: Queue = { client, path: PATH, name: "a-", id: "", acl: undefined };
  const ticket = await Ticket.take(queue, new AbortController().signal);
  await ticket.watching;
  return ticket;
}

/** Resolves when the connection has broken and a call has taken the only free slot. */
function fillUpWhenSuspended(zk: Client): Promise<void> {
  return new Promise((resolve) => {
    zk.events.once("state", () => {
      zk.exists("/filler").catch(() => {});
      resolve();
    });
  });
}

function aclWithout(permission: number) {
  return [{ perms: ALL & ~permission, scheme: "world", id: "anyone" }];
}
