/**
 * Writes all kinds of znodes to one server and notes what clients see; compares it with what another one shows. See
 * run.sh.
 */
import assert from "node:assert/strict";
import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { CoordinationError, connect } from "@rookery/client";

const [mode, port, file = ""] = process.argv.slice(2);
const server = `127.0.0.1:${port}`;
const options = { sessionTimeoutMs: 30_000, connectTimeoutMs: 120_000 };

/** @param {import("@rookery/client").Client} zk @returns {Promise<Record<string, unknown>>} */
async function everything(zk) {
  /** @type {Record<string, unknown>} */
  const seen = {};
  for await (const path of zk.subtree("/")) {
    // Each server writes this one for itself.
    if (path === "/zookeeper/config") continue;
    const [{ data, stat }, { acl }] = await Promise.all([zk.get(path), zk.getAcl(path)]);
    seen[path] = { data: data?.toString("base64"), stat, acl };
  }
  // Bigints become text, and stay apart from numbers.
  return JSON.parse(JSON.stringify(seen, (_key, one) => (typeof one === "bigint" ? `${one}n` : one)));
}

if (mode === "write") {
  const zk = await connect(server, options);
  const acl = [
    { perms: 31, scheme: "world", id: "anyone" },
    { perms: 1, scheme: "ip", id: "10.0.0.0/8" },
  ];
  await zk.create("/zookeeper/quota/q/zookeeper_limits", "count=100,bytes=-1", { parents: true });
  await zk.create("/zookeeper/quota/q/zookeeper_stats", "count=0,bytes=0");
  await zk.create("/q", "limited");
  await zk.create("/guarded", "g", { acl });
  await zk.create("/empty");
  await zk.create("/Grüße ☕", "not only ASCII");
  await zk.create("/box", "", { mode: "container" });
  await zk.create("/soon", "gone in an hour", { mode: "ttl", ttlMs: 3_600_000 });
  const gone = await connect(server, options);
  await gone.create("/of-a-closed-session", "", { mode: "ephemeral" });
  const writing = Array.from({ length: 20 }, async (_, worker) => {
    for (let n = 0; n < 100; n++) {
      const { path } = await zk.create(`/load/w${worker}/n-`, "x".repeat(n * 7), { parents: true, sequential: true });
      await zk.set(path, `${n}`);
      if (n % 3 === 0) await zk.delete(path);
      if (n % 10 === 0) await zk.create(`/q/${worker}-${n}`, "counted");
      if (n % 25 === 0) await zk.transaction().create(`/m${worker}-${n}`, "a").set("/q", `${n}`).commit();
    }
  });
  await Promise.all(writing);
  await gone.close();
  await zk.create("/mine", "ephemeral", { mode: "ephemeral" });
  const seen = await everything(zk);
  const { id, password } = zk.detach();
  writeFileSync(file, JSON.stringify({ seen, id: `${id}`, password: Buffer.from(password).toString("base64") }));
  console.log(`${Object.keys(seen).length} znodes written`);
} else if (mode === "snapshot") {
  // In a directory, with the name that ZooKeeper's own snapshots have.
  const answer = await fetch(`http://${server}/commands/snapshot`, { headers: { authorization: "digest ann:secret" } });
  assert.equal(answer.status, 200);
  mkdirSync(file);
  const zxid = `${answer.headers.get("last_zxid")}`.slice(2);
  writeFileSync(join(file, `snapshot.${zxid}`), Buffer.from(await answer.arrayBuffer()));
} else if (mode === "stay") {
  // Writes a line for each life of the data in which this client is served. Their epochs rise.
  const zk = await connect(server, options);
  let epoch = 0n;
  for (let lives = 0; lives < 3;) {
    try {
      await zk.exists("/");
      const now = zk.lastZxid >> 32n;
      if (now > epoch) {
        appendFileSync(file, `${now}\n`);
        lives++;
      }
      epoch = now;
    } catch (error) {
      if (!(error instanceof CoordinationError)) throw error;
    }
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
  await zk.close();
  console.log("a client was served by each in turn");
} else {
  const { seen, id, password } = JSON.parse(readFileSync(file, "utf8"));
  const session = { id: BigInt(id), password: Buffer.from(password, "base64") };
  const zk = await connect(server, { ...options, session });
  const shown = await everything(zk);
  for (const path of new Set([...Object.keys(seen), ...Object.keys(shown)]))
    assert.deepEqual(shown[path], seen[path], path);
  const { stat } = await zk.get("/mine");
  assert.equal(stat.ephemeralOwner, BigInt(id));
  // Not closed: the next server knows it, too.
  zk.detach();
  console.log("the same in every field, and the session goes on");
}
