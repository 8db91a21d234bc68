/**
 * Writes the archives beside this file with the servers of the checkout it is run in: `node …/data/make.mjs [NAME…]` from its root, which
 * holds commit ed334a1. Archives that are there are never written again. `sqlite` needs Node 22.13.
 */
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { basePort, command, Server, SUPER, serverLine } from "./servers.mjs";
import { acls, buffer, int, long, OP, OPEN, Zk } from "./zk.mjs";

const here = dirname(fileURLToPath(import.meta.url));
const scratch = mkdtempSync(join(tmpdir(), "promises-make-"));
process.on("exit", () => rmSync(scratch, { recursive: true, force: true }));
const YEARS = 1_000_000_000_000; // 31 of them, ms
const world = (perms) => ({ perms, scheme: "world", id: "anyone" });
const pause = (ms) => new Promise((r) => setTimeout(r, ms));
const commit = execFileSync("git", ["rev-parse", "--short", "HEAD"]).toString().trim();

/** Every kind of znode and of change. Resolves to the client whose session owns the ephemerals; it must stay open. */
async function fill(zk, root) {
  const at = (name) => `${root}/${name}`;
  await zk.create(root, "");
  await zk.create(at("null"), null);
  await zk.create(at("large"), Buffer.alloc(700_000, "Every byte of a large znode must be there again. "));
  await zk.create(at("binary"), Buffer.from(Array.from({ length: 256 }, (_, i) => i)));
  await zk.create(at("grüße, 世界, \u00a0 и так далее"), "names in unicode, Daten auch: äöü 🐦");
  await zk.create(at("n".repeat(2100)), "a name longer than a key of the store may be");
  let deep = at("deep");
  for (let i = 0; i < 6; i++, deep += `/${i}`) await zk.create(deep, `${i}`);
  await zk.create(at("changed"), "0");
  for (let i = 1; i <= 5; i++) await zk.set(at("changed"), `${i}`);
  await zk.setAcl(at("changed"), [world(31), world(1)]);
  await zk.setAcl(at("changed"), OPEN);
  // Counters that went on.
  await zk.create(at("queue"), "");
  for (let i = 0; i < 9; i++) await zk.create(at("queue/job-"), `${i}`, { kind: 2 });
  for (let i = 0; i < 7; i++) await zk.delete(at(`queue/job-${`${i}`.padStart(10, "0")}`));
  await zk.create(at("emptied"), "all children were deleted");
  for (let i = 0; i < 5; i++) await zk.delete(await zk.create(at("emptied/x-"), "", { kind: 2 }));
  await zk.create(at("container"), "", { kind: 4 });
  await zk.create(at("container/child"), "");
  await zk.create(at("ttl"), "lives for 31 years", { kind: 5, ttlMs: YEARS });
  // ACLs of all schemes that are built in.
  const ann = await Zk.open(zk.port, { auth: "ann:secret" });
  await ann.create(at("acl-auth"), "the creator's", { acl: [{ perms: 31, scheme: "auth", id: "" }] });
  await ann.close();
  await zk.create(at("acl-digest"), "only for bob", {
    acl: [{ perms: 31, scheme: "digest", id: "bob:PAh/iaNZCxKj+orsN4w4l4/4yt0=" }],
  });
  await zk.create(at("acl-mixed"), "", {
    acl: [world(1), { perms: 14, scheme: "ip", id: "10.0.0.0/8" }, { perms: 31, scheme: "digest", id: "eve:abc=" }],
  });
  // Quotas, soft and hard, with their usage.
  await zk.create(at("quota"), "12345");
  await zk.create(at("quota/child"), "678");
  const quota = `/zookeeper/quota${at("quota")}`;
  for (let end = quota.indexOf("/", 17); end > 0; end = quota.indexOf("/", end + 1))
    await zk.create(quota.slice(0, end), "").catch(() => {});
  await zk.create(quota, "");
  await zk.create(`${quota}/zookeeper_limits`, "count=10,bytes=1000=;byteHardLimit=2000;countHardLimit=20");
  await zk.create(`${quota}/zookeeper_stats`, "count=0,bytes=0");
  await zk.create(at("quota/later"), "9");
  const create = (path, data, kind = 0) => [
    int(OP.create),
    Buffer.from([0]),
    int(-1),
    buffer(path),
    buffer(data),
    acls(OPEN),
    int(kind),
  ];
  await zk.call(OP.multi, [
    ...create(at("multi"), "made"),
    ...create(at("multi/seq-"), "", 2),
    int(OP.setData),
    Buffer.from([0]),
    int(-1),
    buffer(at("multi")),
    buffer("changed"),
    int(0),
    int(-1),
    Buffer.from([1]),
    int(-1),
  ]);
  const gone = await Zk.open(zk.port);
  await gone.create(at("ephemeral-gone"), "", { kind: 1 });
  await gone.close();
  const owner = await Zk.open(zk.port, { timeoutMs: 3_600_000 });
  await owner.create(at("ephemeral"), "mine", { kind: 1 });
  await owner.create(at("queue/job-"), "mine, too", { kind: 3 });
  return owner;
}

async function client(port) {
  return Object.assign(await Zk.open(port, { auth: SUPER }), { port });
}
const sessionOf = (zk) => ({
  id: `${zk.session.id}`,
  password: zk.session.password.toString("hex"),
  timeoutMs: zk.timeoutMs,
});
/** What the next sequential znode is called: the count of children ever made there. */
function nextOf(records, prefix) {
  const parent = records.find(({ path }) => path === prefix.slice(0, prefix.lastIndexOf("/")));
  return [prefix, `${prefix}${`${(parent.cversion + parent.numChildren) / 2}`.padStart(10, "0")}`];
}

/** `folders`: name in the archive → folder. */
function keep(name, folders, records, about) {
  const packed = join(scratch, "packed");
  rmSync(packed, { recursive: true, force: true });
  mkdirSync(packed);
  for (const [as, folder] of Object.entries(folders)) {
    // Zeros become holes, so that unpacking does not write them.
    execFileSync("cp", ["-r", "--sparse=always", folder, join(packed, as)]);
    for (const file of ["lock", "control", "backup.sock"]) rmSync(join(packed, as, file), { force: true });
  }
  const target = join(here, `${name}.tar.xz`);
  const sorted = ["--sort=name", "--owner=0", "--group=0", "--numeric-owner"];
  execFileSync("tar", [...sorted, "--sparse", "-cJf", target, "-C", packed, ...Object.keys(folders)], {
    env: { ...process.env, XZ_OPT: "-9e" },
  });
  writeFileSync(
    join(here, `${name}.jsonl`),
    [{ written: commit, ...about }, ...records].map((each) => `${JSON.stringify(each)}\n`).join(""),
  );
  console.log(
    `${name}: ${records.length} znodes, ${statSync(target).size} + ${statSync(join(here, `${name}.jsonl`)).size} bytes`,
  );
}

function folder(name) {
  const path = join(scratch, name);
  mkdirSync(path, { recursive: true });
  return path;
}

/** A server alone that is filled, with a part in the state and changes of every kind in the log alone; then `end`. */
async function alone(name, lines, end) {
  const server = await new Server(folder(`${name}/1`), basePort, { lines }).start().serving();
  const zk = await client(basePort);
  const first = await fill(zk, "/committed");
  await pause(7000); // the state is committed after five seconds
  await zk.create("/tail", "");
  for (let i = 0; i < 4; i++) await zk.create("/tail/x-", `${i}`, { kind: 2 });
  await zk.set("/committed/changed", "in the tail");
  await zk.setAcl("/committed/changed", [world(15)]);
  await zk.delete("/committed/binary");
  await zk.create("/committed/queue/job-", "in the tail", { kind: 2 });
  const records = await zk.dump();
  await end(server, zk);
  for (const each of [zk, first]) each.drop();
  return [
    server,
    records,
    {
      sessions: [sessionOf(first)],
      next: ["/committed/queue/job-", "/tail/x-", "/committed/emptied/x-"].map((p) => nextOf(records, p)),
    },
  ];
}

const makers = {
  async stopped() {
    const [server, records, about] = await alone("stopped", [], (server) => server.stop());
    keep("stopped", { 1: server.folder }, records, { kind: "folders", ...about });
  },
  async killed() {
    const [server, records, about] = await alone("killed", [], (server) => server.stop("SIGKILL"));
    keep("killed", { 1: server.folder }, records, { kind: "folders", ...about });
  },
  /** The log is on another disk. `log` in the data folder is a link to it. */
  async elsewhere() {
    const disk = folder("elsewhere/disk");
    const [server, records, about] = await alone("elsewhere", [`dataLogDir=${disk}`], (server) =>
      server.stop("SIGKILL"),
    );
    keep("elsewhere", { 1: server.folder, disk }, records, { kind: "folders", disk: "disk", ...about });
  },
  async sqlite() {
    const [server, records, about] = await alone("sqlite", ["storageEngine=@rookery/storage-sqlite"], (server) =>
      server.stop("SIGKILL"),
    );
    keep("sqlite", { 1: server.folder }, records, { kind: "folders", engine: "@rookery/storage-sqlite", ...about });
  },
  /** Server 4 took the place of server 3 while the ensemble ran. The files of the others name 1, 2 and 3 still. */
  async changed() {
    const make = (sid, members) => new Server(folder(`changed/${sid}`), basePort + sid, { sid, members }).start();
    const servers = [1, 2, 3].map((sid) => make(sid, [1, 2, 3]));
    await Promise.all(servers.map((server) => server.serving()));
    let zk = await client(basePort + 1);
    const owner = await fill(zk, "/promise");
    servers.push(await make(4, [1, 2, 3, 4]).serving("observer"));
    await zk.call(16, [buffer(serverLine(4)), buffer("3"), buffer(null), long(-1)]);
    // If server 3 led, another leads now, and clients' connections were closed.
    zk.drop();
    await pause(3000);
    for (const server of servers) if (server.sid !== 3) await server.serving("(leader|follower)");
    zk = await client(basePort + 1);
    await zk.create("/since", "the members changed");
    const records = await zk.dump();
    await Promise.all(servers.map((server) => server.stop("SIGKILL")));
    zk.drop();
    owner.drop();
    const about = { sessions: [sessionOf(owner)], next: [nextOf(records, "/promise/queue/job-")] };
    keep(
      "changed",
      Object.fromEntries(servers.filter(({ sid }) => sid !== 3).map(({ sid, folder }) => [sid, folder])),
      records,
      { kind: "folders", members: { 1: [1, 2, 3], 2: [1, 2, 3], 4: [1, 2, 3, 4] }, ...about },
    );
  },
  /** A full backup, an increment, and one that is compressed; taken while the server ran. And what was there after the first increment. */
  async backups() {
    const to = folder("backups/to");
    const at = [];
    const take = async (server, ...flags) => {
      await command(["backup", `${to}/`, "--data-dir", server.folder, ...flags]);
    };
    const [, , about] = await alone("backups", [], async (server, zk) => {
      await take(server);
      await zk.create("/later", "in the first increment");
      await take(server, "--incremental");
      at.push((await zk.get("/later")).stat.czxid, (await zk.dump()).length);
      await zk.set("/later", "in the second increment");
      await zk.create("/last", "");
      await take(server, "--incremental", "--compress");
      at.push(await zk.dump());
      await server.stop("SIGKILL");
    });
    const [zxid, count, after] = at;
    keep("backups", { backups: to }, after, { kind: "backups", ...about, until: { zxid: `0x${zxid}`, count } });
  },
  /** What `rookery export` makes for ZooKeeper's servers, from a server that runs. */
  async zookeeper() {
    const to = join(folder("zookeeper"), "to");
    const [, records, about] = await alone("zookeeper", [], async (server) => {
      await command(["export", to, "--data-dir", server.folder]);
      await server.stop("SIGKILL");
    });
    keep("zookeeper", { zookeeper: to }, records, { kind: "zookeeper", ...about });
  },
  /** The file that `cp` of the shell writes. */
  async tree() {
    const server = await new Server(folder("tree/1"), basePort).start().serving();
    const zk = await client(basePort);
    const owner = await fill(zk, "/promise");
    await zk.delete("/promise/large");
    await zk.delete("/promise/ephemeral-gone").catch(() => {});
    const file = join(scratch, "tree.json");
    const { out } = await command(["shell", "--server", `127.0.0.1:${basePort}`, "-q"], {
      input: `addauth digest ${SUPER}\ncp /promise ${file}\n`,
    });
    const records = (await zk.dump()).filter(({ path, owner }) => path.startsWith("/promise") && owner === "0");
    await server.stop();
    zk.drop();
    owner.drop();
    writeFileSync(join(here, "tree.json"), readFileSync(file));
    const kept = records.map(({ path, data, acl }) => ({ path: path.replace("/promise", "/copied"), data, acl }));
    writeFileSync(
      join(here, "tree.jsonl"),
      [{ written: commit, kind: "tree" }, ...kept].map((each) => `${JSON.stringify(each)}\n`).join(""),
    );
    console.log(`tree: ${kept.length} znodes, ${statSync(file).size} bytes: ${out.trim()}`);
  },
};

for (const name of process.argv.length > 2 ? process.argv.slice(2) : Object.keys(makers)) {
  if (existsSync(join(here, `${name}.jsonl`))) console.log(`${name} is there already`);
  else await makers[name]();
}
process.exit(0);
