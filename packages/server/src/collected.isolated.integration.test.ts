/** Nothing that lives long may refer to something that has ended. */
import { CreateFlag, OpCode } from "@rookery/protocol/client";
import { Instances } from "@rookery/stage/instances";
import { RawClient } from "@rookery/testkit/client";
import { Preparer, Tree } from "@rookery/tree";
import { beforeEach, expect, it } from "vitest";
import { Cluster, requests } from "../test/cluster.ts";
import { Client } from "./member/clients/client.ts";
import { Member } from "./member/member.ts";
import { Forwarder } from "./member/roles/forwarder.ts";
import { LeaderRole } from "./member/roles/leader-role.ts";
import { MutableSession } from "./member/sessions/session.ts";
import { SnapshotReceiver } from "./member/snapshots/snapshot-receiver.ts";
import { SnapshotSender } from "./member/snapshots/snapshot-sender.ts";
import { PeerConnection } from "./peer/peer-connection.ts";
import { Connection } from "./sockets/connection.ts";
import { startTestEnsemble, startTestServer, type TestServer } from "./testing/index.ts";

const roles = Instances.of(LeaderRole, Preparer, Forwarder);
const links = Instances.of(PeerConnection);
const connections = Instances.of(Connection, Client);
const sessions = Instances.of(MutableSession);
const servers = Instances.of(Member, Tree);
const transfers = new Instances();
followArgument(SnapshotSender.prototype, "sendChunks");
followArgument(SnapshotReceiver.prototype, "put");

/** A transfer is a plain object, which these private methods get. */
function followArgument(prototype: object, method: string): void {
  const original = Reflect.get(prototype, method);
  Reflect.set(prototype, method, function (this: object, transfer: object, ...rest: unknown[]) {
    transfers.add(transfer);
    return original.call(this, transfer, ...rest);
  });
}

beforeEach(() => {
  for (const each of [roles, links, connections, sessions, servers, transfers]) each.forget();
});

/** Leaves a znode in the cache, an ephemeral and watches of both kinds. */
async function visit({ port }: TestServer): Promise<RawClient> {
  const client = await RawClient.openAny([port]);
  await client.auth("digest", "user:password");
  await client.create("/kept-", CreateFlag.PERSISTENT_SEQUENTIAL);
  await client.create("/own-", CreateFlag.EPHEMERAL_SEQUENTIAL);
  await client.exists("/absent", true);
  await client.request(OpCode.addWatch, { path: "/", mode: 1 });
  await client.request(OpCode.sync, { path: "/" });
  return client;
}

it("past roles are collected, while the znodes that they have seen stay in the cache", async () => {
  const cluster = await Cluster.start();
  for (let term = 0; term < 4; term++) {
    const { leader } = cluster;
    for (const sid of cluster.sids) {
      const path = `/${term}-${sid}`;
      const writes = [requests.create(1, path), requests.set(2, path, "x")];
      expect(await cluster.ask(await cluster.open(sid), ...writes)).toEqual([`1: ${path}`, "2: ok"]);
    }
    // A commit clears what the leader has noted on a znode, and none follows a refused write.
    await cluster.rows(leader);
    const again = requests.create(1, `/${term}-${leader}`);
    expect(await cluster.ask(await cluster.open(leader), again)).toEqual(["1: error -110"]);
    cluster.isolate(leader);
    await cluster.until(() => ![0, leader].includes(cluster.leader));
    cluster.heal();
    await cluster.untilAllServe();
  }
  // The test's clock keeps a stopped timer until it is due.
  await cluster.advance(120_000);
  expect((await roles.survivors()).sort()).toEqual(["Forwarder", "Forwarder", "LeaderRole", "Preparer"]);
  expect(cluster.followers).toHaveLength(2);
});

it("a snapshot transfer is collected at both ends, and so is the tree that it replaced", async () => {
  const cluster = await Cluster.start({ ports: { logEntriesKept: 1, limits: { tailEntries: 2 } } });
  const [behind] = cluster.followers as [number];
  const client = await cluster.open(cluster.leader);
  cluster.isolate(behind);
  for (let xid = 1; xid <= 50; xid++) await cluster.ask(client, requests.create(xid, `/${xid}`));
  await cluster.advance(120_000);
  cluster.heal();
  await cluster.untilAllServe();
  await cluster.advance(120_000);
  expect(transfers.seen).toBe(2);
  expect(await transfers.survivors()).toEqual([]);
  expect((await servers.survivors()).filter((name) => name === "Tree")).toHaveLength(cluster.sids.length);
});

it("connections and sessions are collected after their end, on the leader and on followers", async () => {
  await using ensemble = await startTestEnsemble();
  for (const server of ensemble.servers) {
    await (await visit(server)).close();
    const abandoned = await visit(server);
    abandoned.drop();
    await (await RawClient.openAny([server.port], { session: abandoned.session })).close();
  }
  expect(Math.min(connections.seen, sessions.seen)).toBeGreaterThanOrEqual(6);
  await expect.poll(() => connections.survivors()).toEqual([]);
  await expect.poll(() => sessions.survivors()).toEqual([]);
});

it("the links to servers that have gone are collected", async () => {
  await using ensemble = await startTestEnsemble();
  const leader = await ensemble.leader();
  await (await visit(leader)).close();
  for (const server of ensemble.servers) {
    if (server !== leader) await server.kill();
  }
  expect(links.seen).toBeGreaterThanOrEqual(6);
  await expect.poll(() => links.survivors()).toEqual([]);
});

it("an embedded server is collected after its stop, with its tree and its connections", async () => {
  const server = await startTestServer();
  await visit(server);
  expect((await servers.survivors()).sort()).toEqual(["Member", "Tree"]);
  await server.stop();
  for (const each of [servers, roles, connections]) await expect.poll(() => each.survivors()).toEqual([]);
});
