/**
 * Upgrades ensembles of earlier releases server by server while clients write, and takes them back in the same way. Then a server alone, which is
 * killed each time. `node tools/promises/upgrade.mjs [COMMIT…]`
 */
import { mkdirSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { basePort, Server, SUPER } from "./data/servers.mjs";
import { word, Zk } from "./data/zk.mjs";
import { builtAt } from "./earlier.mjs";
import { claimPorts } from "./ports.mjs";

const scratch = mkdtempSync(join(tmpdir(), "promises-upgrade-"));
process.on("exit", () => rmSync(scratch, { recursive: true, force: true }));
const WRITERS = 4;
let problems = 0;
let writes = 0;
function complain(text) {
  problems++;
  console.log(text);
}

const pause = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
const modeOf = async ({ port }) => /^Mode: (.*)$/m.exec(await word(port, "srvr"))?.[1];

/** Writes until `load.isOver`, and remembers what was acknowledged. Goes to another server when one is gone. */
async function write(writer, servers, load) {
  let zk;
  for (let n = 0; !load.isOver; n++) {
    try {
      zk ??= await Zk.open(servers[(writer + n) % servers.length].port, { waitMs: 1000 });
      const path = await zk.create(`/load/${writer}-${n}`, `${n}`);
      load.acknowledged.push(path.slice("/load/".length));
      const now = performance.now();
      load.gapMs = Math.max(load.gapMs, now - load.lastMs);
      load.lastMs = now;
    } catch {
      zk?.drop();
      zk = undefined;
      await pause(20);
    }
  }
  zk?.drop();
}

/** Gives each server this program, one after the other, and the leader last. */
async function roll(servers, program, what) {
  const modes = await Promise.all(servers.map(modeOf));
  const leader = servers[modes.indexOf("leader")];
  for (const server of [...servers.filter((one) => one !== leader), leader]) {
    const code = await server.stop();
    if (code !== 0) complain(`${what}: server ${server.sid} stopped with ${code}: ${server.said.trim().slice(-2000)}`);
    server.program = program;
    await server.start().serving();
  }
}

async function checkWhole(servers, { acknowledged }, what) {
  for (const { port, sid } of servers) {
    // The writers go on meanwhile.
    const written = acknowledged.slice();
    const zk = await Zk.open(port);
    await zk.sync("/");
    const there = new Set(await zk.children("/load"));
    const lost = written.filter((name) => !there.has(name));
    if (lost.length > 0) complain(`${what}: server ${sid} has lost ${lost.length} writes, such as ${lost[0]}`);
    await zk.close();
  }
}

async function upgradeEnsemble(commit) {
  const earlier = builtAt(commit);
  const sids = [1, 2, 3];
  const servers = sids.map((sid) => {
    const folder = join(scratch, commit, `${sid}`);
    mkdirSync(folder, { recursive: true });
    return Object.assign(new Server(folder, basePort + sid, { sid, peers: sids }), { program: earlier });
  });
  const load = { isOver: false, acknowledged: [], gapMs: 0, lastMs: Number.POSITIVE_INFINITY };
  try {
    for (const server of servers) server.start();
    await Promise.all(servers.map((server) => server.serving()));
    const zk = await Zk.open(servers[0].port);
    await zk.create("/load");
    await zk.close();
    load.lastMs = performance.now();
    const writers = Array.from({ length: WRITERS }, (_, writer) => write(writer, servers, load));
    for (const [program, what] of [
      [undefined, `${commit} → this release`],
      [earlier, `this release → ${commit}`],
    ]) {
      const before = load.acknowledged.length;
      await roll(servers, program, what);
      await checkWhole(servers, load, what);
      if (load.acknowledged.length === before) complain(`${what}: nothing was written meanwhile`);
    }
    load.isOver = true;
    await Promise.all(writers);
    await checkWhole(servers, load, `back at ${commit}`);
    writes += load.acknowledged.length;
    console.log(
      `${commit}: there and back with ${load.acknowledged.length} writes, ${Math.round(load.gapMs)} ms without one at most`,
    );
  } catch (error) {
    complain(`${commit}: ${error.message}`);
  } finally {
    load.isOver = true;
    await Promise.all(servers.map((server) => server.child && server.stop("SIGKILL")));
  }
}

/** A server alone that is killed: the next one has to read the log, too. */
async function upgradeAlone(commit) {
  const folder = join(scratch, `${commit}-alone`);
  mkdirSync(folder);
  const server = new Server(folder, basePort);
  const programs = [builtAt(commit), undefined, builtAt(commit), undefined, builtAt(commit)];
  try {
    for (const [at, program] of programs.entries()) {
      server.program = program;
      await server.start().serving();
      const zk = await Zk.open(server.port);
      const there = (await zk.children("/")).filter((name) => name.startsWith("at-")).length;
      if (there !== 10 * at) complain(`${commit}: after ${at} starts there are ${there} znodes and not ${10 * at}`);
      for (let n = 0; n < 10; n++) await zk.create(`/at-${at}-${n}`, "x".repeat(1000));
      zk.drop();
      await server.stop(at === 1 ? "SIGTERM" : "SIGKILL");
      if (readdirSync(folder, { recursive: true }).some((name) => /side-\d\.log$/.test(name)))
        complain(`${commit}: the log has side files while the way back is open`);
    }
    await giveWayBackUp(server, builtAt(commit), commit);
  } catch (error) {
    complain(`${commit}: a server alone: ${error.message}`);
  } finally {
    await server.stop("SIGKILL");
  }
}

/** The operator gives the way back up. The folder gets a format that earlier releases refuse, since they would overlook the side files of the log. */
async function giveWayBackUp(server, earlier, commit) {
  const adminPort = basePort + 40;
  server.program = undefined;
  await server.start(`--admin-server-port=${adminPort}`).serving();
  const authorization = `digest ${SUPER}`;
  const url = `http://127.0.0.1:${adminPort}/commands/finish_upgrade`;
  const answer = await fetch(url, { method: "POST", headers: { authorization } });
  if (!answer.ok) complain(`${commit}: finish_upgrade is answered with ${answer.status}: ${await answer.text()}`);
  const zk = await Zk.open(server.port);
  await zk.create("/last");
  zk.drop();
  // The leader writes its decision to the log within a second, and then the folder changes.
  const until = Date.now() + 60_000;
  while (!/^zk_format\t4$/m.test(await word(server.port, "mntr")) && Date.now() < until) await pause(100);
  await server.stop();
  server.program = earlier;
  server.start();
  const served = await server.serving().then(
    () => true,
    () => false,
  );
  if (served || !/format version 4/.test(server.said))
    complain(`${commit}: after the way back was given up, it ${served ? "serves" : `says ${server.said.trim()}`}`);
}

await claimPorts();
const begun = Date.now();
const commits = process.argv.length > 2 ? process.argv.slice(2) : ["ed334a1", "5f04ab2"];
for (const commit of commits) {
  await upgradeEnsemble(commit);
  await upgradeAlone(commit);
}
const took = `${Math.round((Date.now() - begun) / 1000)} s`;
console.log(
  problems === 0
    ? `ok, ${commits.join(" and ")} were upgraded and taken back, ${writes} writes, ${took}`
    : `${problems} problems, ${took}`,
);
process.exit(problems === 0 ? 0 : 1);
