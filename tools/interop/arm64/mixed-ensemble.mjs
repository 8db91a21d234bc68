/** `mixed-ensemble.mjs RELEASE`: data moves in both directions between this build and an unpacked release for arm64. */
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { connect } from "@rookery/client";
import { exitOnSignals, temporaryDirectory } from "@rookery/testkit/cleanup";
import { freePort } from "@rookery/testkit/ports";
import { outputOf, run, until } from "@rookery/testkit/process";
import { planEnsemble, rookeryCommand, Server } from "@rookery/testkit/server";

/**
 * @import { Client } from "@rookery/client"
 * @import { Command } from "@rookery/testkit/process"
 * @typedef {(args: readonly string[]) => Command} Build
 */

exitOnSignals();
const lib = join(process.argv[2] ?? "", "lib");
/** With a heap flag, the server does not restart itself, which would leave the emulator. @type {Build} */
const arm64 = (args) => [
  "qemu-aarch64-static",
  "-cpu",
  "neoverse-n1",
  join(lib, "node"),
  "--max-old-space-size=1024",
  // Optimised code would have to be compiled, and then translated, which costs more than it saves.
  "--no-opt",
  "--no-maglev",
  "--no-sparkplug",
  join(lib, "node_modules/rookery/dist/main.js"),
  ...args,
];
/** @type {Build} */
const x64 = rookeryCommand;

/** An emulated server is some twenty times as slow. */
const SLOW = { timeoutMs: 600_000 };
const settings = { tickTime: 6000, electionTimeout: 40_000, preAllocSize: 4096, logBytesMax: "128m", logLevel: "info" };
/** What every server must have, by path. @type {Map<string, Buffer>} */
const written = new Map();

const servers = await planEnsemble(3, { settings });
const [first, second, third] = /** @type {[Server, Server, Server]} */ (servers);
const adminAddresses = [];
for (const server of servers) {
  const port = await freePort();
  server.configure({ "admin.enableServer": true, "admin.serverPort": port });
  adminAddresses.push(`127.0.0.1:${port}`);
}
await Promise.all(servers.map((server) => start(server, x64)));
process.on("uncaughtExceptionMonitor", () => {
  for (const { process: child } of servers) console.error(child.error(`has the status ${child.status}`).message);
});
await write(first, "/from-x64");
await outgrowLogs([first, second]);

await replace(third, arm64);
console.log("right: an empty arm64 server joins with a snapshot from x86-64");

// A transfer has little time, and the emulator must first translate the code of a leader.
const transfer = x64(["transfer-leadership", "--to", "3", ...adminAddresses]);
await until("a transfer of the lead", [third.process], async () => (await run(transfer, SLOW)).code === 0, SLOW);
await third.serving({ ...SLOW, mode: "leader" });
await write(third, "/from-arm64");
await check(second);
console.log("right: it leads, and x86-64 has its writes");

await replace(first, x64);
await third.process.waitFor("SNAPSHOT_SENT", { ...SLOW, stream: "output" });
console.log("right: an empty x86-64 server joins with a snapshot from arm64");

await restore(await backUp(third, arm64), x64);
await restore(await backUp(second, x64), arm64);
console.log("right: each restores a backup of the other");

await stop(third);
await start(third, x64);
await check(third);
for (const server of servers) await stop(server);
console.log("right: x86-64 serves the data directory of arm64");

/** @param {Server} server @param {Build} build */
function start(server, build) {
  server.program = (config) => build(["serve", "--config", config]);
  return server.start().serving(SLOW);
}

/** @param {Server} server */
async function stop(server) {
  assert.equal((await server.stop(SLOW)).status, 0, server.process.output);
  assert.doesNotMatch(server.process.output, /"level":"(error|fatal)"/);
}

/** Starts a server again without its data. @param {Server} server @param {Build} build */
async function replace(server, build) {
  await stop(server);
  for (const name of readdirSync(server.dataDir)) {
    if (name !== "myid") rmSync(join(server.dataDir, name), { recursive: true });
  }
  await start(server, build);
  await server.process.waitFor("SNAPSHOT_INSTALLED", { ...SLOW, stream: "output" });
  await check(server);
}

/** More znodes than lmdb takes before it would start its thread. @param {Server} server @param {string} prefix */
function write(server, prefix) {
  // Some values take several pages.
  const valueAt = (/** @type {number} */ at) => randomBytes(at % 100 === 0 ? 40_000 : at);
  const added = new Map(Array.from({ length: 1200 }, (_, at) => [`${prefix}-${at}`, valueAt(at)]));
  for (const [path, value] of added) written.set(path, value);
  return forEachZnode(server, added, (zk, path, value) => zk.createOrSet(path, value));
}

/** Writes until these servers have trimmed their logs, so that an empty one needs a snapshot. @param {Server[]} some */
function outgrowLogs(some) {
  const isTrimmed = (/** @type {Server} */ { dataDir }) =>
    !readdirSync(join(dataDir, "log")).some((name) => name.startsWith("000000000001."));
  return withClient(first, async (zk) => {
    await zk.create("/filler", "");
    const writeMore = () => zk.set("/filler", randomBytes(1_000_000)).then(() => some.every(isTrimmed));
    await until("trimmed logs", [first.process], writeMore, SLOW);
  });
}

/** @param {Server} server */
function check(server) {
  return forEachZnode(server, written, async (zk, path, value) => assert.deepEqual((await zk.get(path)).data, value));
}

/**
 * Works in small batches. Peers drop a server that is silent for 5 s, and on a busy machine the emulator may take that
 * long even so. A batch is therefore repeated after a connection loss.
 *
 * @param {Server} server @param {ReadonlyMap<string, Buffer>} znodes
 * @param {(zk: Client, path: string, value: Buffer) => Promise<unknown>} act
 */
function forEachZnode(server, znodes, act) {
  const left = [...znodes];
  return withClient(server, (zk) => {
    const nextBatch = async () => {
      const batch = left.slice(0, 50);
      try {
        await zk.sync("/");
        await Promise.all(batch.map(([path, value]) => act(zk, path, value)));
        left.splice(0, batch.length);
      } catch (error) {
        if (/** @type {{ code?: string }} */ (error).code !== "CONNECTION_LOSS") throw error;
      }
      return left.length === 0;
    };
    return until("all znodes", [server.process], nextBatch, SLOW);
  });
}

/** @param {Server} server @param {Build} build */
async function backUp(server, build) {
  const file = join(temporaryDirectory("rookery-backup-"), "full.backup");
  await outputOf(build(["backup", file, "--data-dir", server.dataDir]), SLOW);
  return file;
}

/** @param {string} file @param {Build} build */
async function restore(file, build) {
  const server = new Server(await freePort(), { settings });
  await outputOf(build(["restore", file, "--clone", "--data-dir", server.dataDir]), SLOW);
  await start(server, build);
  await check(server);
  await stop(server);
}

/** @param {Server} server @param {(zk: Client) => Promise<unknown>} use */
async function withClient(server, use) {
  const zk = await connect(server.address, { sessionTimeoutMs: 120_000, connectTimeoutMs: 120_000 });
  await use(zk).finally(() => zk.close());
}
