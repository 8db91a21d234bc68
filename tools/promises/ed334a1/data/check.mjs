/** Opens all data kept here with the checkout this runs in, and compares what is there with what was. `node …/data/check.mjs [NAME…]`. */
import { execFileSync } from "node:child_process";
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  statfsSync,
  symlinkSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { basePort, claim, command, Server, SUPER } from "./servers.mjs";
import { Zk } from "./zk.mjs";

const here = dirname(fileURLToPath(import.meta.url));
/** In memory where there is room: what a slow disk does to segments of 64 MiB is not the question here. */
function roomiest() {
  try {
    const { bavail, bsize } = statfsSync("/dev/shm");
    if (bavail * bsize > 2 ** 31) return "/dev/shm";
  } catch {}
  return tmpdir();
}
const scratch = realpathSync(mkdtempSync(join(roomiest(), "promises-data-")));
process.on("exit", () => rmSync(scratch, { recursive: true, force: true }));
let differences = 0;
let znodes = 0;
const leftOut = [];

/** At most 10 lines an archive are printed, all are counted. */
function reporter(name) {
  let said = 0;
  return (text) => {
    differences++;
    if (said++ < 10) console.log(`data: ${name}: ${text}`);
    else if (said === 11) console.log(`data: ${name}: … and more`);
  };
}

const shorten = (path) => JSON.stringify(path.length > 100 ? `${path.slice(0, 60)}…(${path.length})` : path);
function compare(expected, found, differs) {
  const there = new Map(found.map((record) => [record.path, record]));
  for (const record of expected) {
    const now = there.get(record.path);
    there.delete(record.path);
    if (now === undefined) differs(`${shorten(record.path)} is gone`);
    else
      for (const [field, value] of Object.entries(record)) {
        const [was, is] = [JSON.stringify(value), JSON.stringify(now[field])];
        if (was !== is) differs(`${shorten(record.path)} ${field} was ${was}, is ${is}`);
      }
  }
  for (const path of there.keys()) differs(`${shorten(path)} was not there`);
}

/** Makes the data folders that an archive stands for: id → folder. */
async function unpack(name, about, folder, differs) {
  execFileSync("tar", ["-xJf", join(here, `${name}.tar.xz`), "-C", folder]);
  if (about.kind === "folders") {
    const ids = readdirSync(folder).filter((id) => /^\d+$/.test(id));
    if (about.disk !== undefined) {
      // The disk is mounted elsewhere now, and the link was made anew.
      rmSync(join(folder, "1", "log"));
      symlinkSync(join(folder, about.disk, "log"), join(folder, "1", "log"));
    }
    return ids;
  }
  const made = join(folder, "1");
  if (about.kind === "zookeeper") {
    await command(["import", join(folder, "zookeeper"), "--data-dir", made]);
    return ["1"];
  }
  const backups = join(folder, "backups");
  await command(["verify", `${backups}/`]);
  const earlier = join(folder, "earlier");
  await command(["restore", `${backups}/`, "--data-dir", earlier, "--to-zxid", about.until.zxid]);
  const { out } = await command(["state", earlier, "--json"]);
  const paths = out
    .trimEnd()
    .split("\n")
    .map((line) => JSON.parse(line).path)
    .filter((path) => path !== undefined);
  if (paths.length !== about.until.count || !paths.includes("/later") || paths.includes("/last"))
    differs(`restored up to ${about.until.zxid} it has ${paths.length} znodes, had ${about.until.count}`);
  await command(["restore", `${backups}/`, "--data-dir", made]);
  return ["1"];
}

/** A file of the shell's `cp` becomes znodes again. */
async function checkTree(expected, folder, port, differs) {
  mkdirSync(join(folder, "1"));
  const server = new Server(join(folder, "1"), port).start();
  let zk;
  try {
    await server.serving();
    const file = join(here, "tree.json");
    await command(["shell", "--server", `127.0.0.1:${port}`, "-q"], {
      input: `addauth digest ${SUPER}\ncp ${file} /copied\ndiff ${file} /copied\n`,
    });
    zk = await Zk.open(port, { auth: SUPER });
    compare(
      expected,
      (await zk.dump()).filter(({ path }) => path.startsWith("/copied")),
      differs,
    );
  } finally {
    zk?.drop();
    await server.stop("SIGKILL");
  }
}

async function check(name, port) {
  const differs = reporter(name);
  const folder = join(scratch, name);
  const opened = [];
  let servers = [];
  try {
    const [about, ...expected] = readFileSync(join(here, `${name}.jsonl`), "utf8")
      .trimEnd()
      .split("\n")
      .map((line) => JSON.parse(line));
    if (
      about.engine === "@rookery/storage-sqlite" &&
      !(await import("node:sqlite").then(
        () => true,
        () => false,
      ))
    ) {
      leftOut.push(`${name}, which needs Node 22.13`);
      return;
    }
    mkdirSync(folder);
    znodes += expected.length;
    if (about.kind === "tree") return await checkTree(expected, folder, port, differs);
    const ids = await unpack(name, about, folder, differs);
    // An ensemble's servers have the ports they had; those alone have any.
    const lines = [
      ...(about.engine === undefined ? [] : [`storageEngine=${about.engine}`]),
      ...(about.disk === undefined ? [] : [`dataLogDir=${join(folder, about.disk)}`]),
    ];
    servers =
      about.members === undefined
        ? [new Server(join(folder, "1"), port, { lines })]
        : ids.map(
            (id) =>
              new Server(join(folder, id), basePort + Number(id), { sid: Number(id), members: about.members[id] }),
          );
    for (const server of servers) server.start();
    await Promise.all(servers.map((server) => server.serving()));
    for (const { port, sid } of servers) {
      const zk = await Zk.open(port, { auth: SUPER });
      opened.push(zk);
      await zk.sync();
      compare(expected, await zk.dump(), sid === undefined ? differs : (text) => differs(`server ${sid}: ${text}`));
    }
    const zk = opened[0];
    await permissions(servers[0].port, expected, differs);
    // Sessions go on, and keep their ephemerals until they end.
    for (const { id, password, timeoutMs } of about.sessions) {
      const session = { id: BigInt(id), password: Buffer.from(password, "hex") };
      try {
        const owner = await Zk.open(servers.at(-1).port, { session, timeoutMs });
        if (owner.timeoutMs !== timeoutMs)
          differs(`session 0x${session.id.toString(16)} has a timeout of ${owner.timeoutMs} ms, had ${timeoutMs}`);
        await owner.close();
      } catch (error) {
        differs(`session 0x${session.id.toString(16)} cannot go on: ${error.message}`);
      }
    }
    await zk.sync();
    for (const { path, owner } of expected)
      if (owner !== "0" && (await zk.get(path).catch(() => undefined)) !== undefined)
        differs(`${path} outlived its session`);
    // The data is written to as before, and opens again.
    for (const [prefix, next] of about.next) {
      const made = await zk.create(prefix, "", { kind: 2 });
      if (made !== next) differs(`the next sequential znode is ${made}, should be ${next}`);
    }
    if (servers.length > 1) return;
    const before = await zk.dump();
    zk.drop();
    const code = await servers[0].stop();
    if (code !== 0) differs(`the server stopped with ${code}: ${servers[0].said}`);
    await servers[0].start().serving();
    opened[0] = await Zk.open(servers[0].port, { auth: SUPER });
    compare(before, await opened[0].dump(), (text) => differs(`after a write and another start: ${text}`));
  } catch (error) {
    differs(error.message.replaceAll(`${scratch}/`, "").replace(/\s+/g, " ").slice(0, 500));
  } finally {
    for (const zk of opened) zk.drop();
    await Promise.all(servers.map((server) => server.run && server.stop("SIGKILL")));
    rmSync(folder, { recursive: true, force: true });
  }
}

/** ACLs are not only shown as they were, they hold: strangers are refused, whoever has the password is not. */
async function permissions(port, expected, differs) {
  const { path } = expected.find(({ path }) => path.endsWith("/acl-digest")) ?? {};
  if (path === undefined) return;
  const [stranger, bob] = [await Zk.open(port), await Zk.open(port, { auth: "bob:bobs" })];
  const [refused, taken] = await Promise.all(
    [stranger, bob].map((zk) =>
      zk.get(path).then(
        () => 0,
        ({ code }) => code,
      ),
    ),
  );
  if (refused !== -102) differs(`${path} is read without its password: ${refused}`);
  if (taken !== 0) differs(`${path} is not read with its password: ${taken}`);
  await Promise.all([stranger.close(), bob.close()]);
}

const begun = Date.now();
await claim(basePort, 40);
const only = process.argv.slice(2);
const names = readdirSync(here)
  .filter((name) => name.endsWith(".jsonl"))
  .map((name) => name.slice(0, -6))
  .filter((name) => only.length === 0 || only.includes(name));
const count = names.length;
// The ensemble, which takes longest, goes first; two archives at a time.
const todo = names.sort((a, b) => (b === "changed") - (a === "changed"));
async function work(port) {
  for (let name = todo.shift(); name !== undefined; name = todo.shift()) {
    const from = Date.now();
    await check(name, port);
    if (process.env.PROMISES_TIMES !== undefined) console.error(`data: ${name} took ${Date.now() - from} ms`);
  }
}
await Promise.all([work(basePort + 30), work(basePort + 31)]);
const took = `${((Date.now() - begun) / 1000).toFixed(0)} s`;
const without = leftOut.length === 0 ? "" : `; left out: ${leftOut.join(", ")}`;
console.log(
  differences === 0
    ? `data: ok, ${count - leftOut.length} of ${count} opened whole, ${znodes} znodes, ${took}${without}`
    : `data: ${differences} differences, ${took}${without}`,
);
process.exit(differences === 0 ? 0 : 1);
