/**
 * Runs in a pod and creates one znode after the other through the service, in one session. `GET /HOST,HOST` reports on
 * the time since the last report: writes, the longest time without one, acknowledged writes that one of these servers
 * lacks, and sessions that were lost.
 */
import { createServer } from "node:http";
import { setTimeout as pause } from "node:timers/promises";
import { connect } from "@rookery/client";

const zk = await connect(`${process.env.SERVICE}:2181`, {
  connectTimeoutMs: 120_000,
  sessionTimeoutMs: Number(process.env.SESSION_MS),
});
await zk.create("/written", "");
await zk.create("/session", "", { mode: "ephemeral" });
const acknowledged = [];
let reported = 0;
let longestMs = 0;
let last = performance.now();

createServer(async (request, response) => {
  try {
    if (request.url === "/voters") {
      const { data } = await zk.get("/zookeeper/config");
      response.end(`${`${data}`.split(":participant").length - 1}`);
    } else response.end(await report(request.url.slice(1).split(","), response));
  } catch (error) {
    console.log(`${request.url}: ${error.message}`);
    response.writeHead(503).end();
  }
}).listen(8000, "127.0.0.1");

for (let number = 0; ; number++) {
  try {
    await zk.create(`/written/${number}`, "");
    acknowledged.push(`${number}`);
    const gapMs = performance.now() - last;
    if (gapMs > 500) console.log(`no write for ${Math.round(gapMs)} ms`);
    longestMs = Math.max(longestMs, gapMs);
    last = performance.now();
  } catch (error) {
    console.log(error.message);
  }
  await pause(25);
}

async function report(hosts, response) {
  const expected = [...acknowledged];
  let lost = 0;
  for (const host of hosts) {
    const one = await connect(`${host}:2181`);
    try {
      await one.sync("/written");
      const names = new Set((await one.getChildren("/written")).children);
      lost += expected.filter((name) => !names.has(name)).length;
    } finally {
      await one.close();
    }
  }
  const session = (await zk.exists("/session")) ? "kept" : "lost";
  const gapMs = Math.round(Math.max(longestMs, performance.now() - last));
  const writes = expected.length - reported;
  // A caller that has timed out asks again, and must still see the gap.
  if (!response.destroyed) [reported, longestMs] = [expected.length, 0];
  return `${writes} ${gapMs} ${lost} ${session}\n`;
}
