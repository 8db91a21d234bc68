/**
 * What TLS costs a server that many come to at once, whether it leaks by those it refuses, and whether renewed
 * certificates disturb anybody. Prints results, and fails where a guarantee is broken. Arguments: Rookery's main.js;
 * `storm` for the first part alone. Needs Linux.
 */

import { once } from "node:events";
import { readFileSync } from "node:fs";
import { connect as connectPlain } from "node:net";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { connect, createSecureContext } from "node:tls";
import { temporaryDirectory } from "@rookery/testkit/cleanup";
import { outputOf, start } from "@rookery/testkit/process";
import { fourLetterWord, rookeryCommand } from "@rookery/testkit/server";

const CLIENTS = 1000;
const REFUSED = 2000;
const AT_ONCE = 50;
const RENEWALS = 4;
/** How long a busy machine may need for what must happen. */
const PATIENCE_MS = 60_000;
/** The goal is 50 ms on a machine that does nothing else. CPU time beyond this is no matter of the machine any more. */
const TURN_MS_MAX = 250;
const [, , main = "", only = ""] = process.argv;
const directory = temporaryDirectory("rookery-guard-");
const certs = (name) => outputOf(rookeryCommand(["certs", "--dir", join(directory, name)], main));
await certs("certs");
await certs("others");
const server = start([
  process.execPath,
  "--expose-gc",
  "--import",
  new URL("monitor.mjs", import.meta.url).href,
  main,
  "serve",
  "--config",
  join(directory, "certs", "server.cfg"),
  "--data-dir",
  join(directory, "data"),
  "--log-level=error",
  "--secure-client-port=0",
  "--secure-client-port-address=127.0.0.1",
  "--max-client-cnxns=0",
]);
const port = Number((await server.waitFor(/:(\d+) \(TLS\)/))[1]);

async function monitored() {
  server.signal("SIGUSR2");
  return JSON.parse((await server.waitFor(/^monitor (.*)\n/m, { stream: "stderr" }))[1]);
}

const ca = readFileSync(join(directory, "certs", "ca.pem"));
const identity = (name) => {
  const pem = name === undefined ? undefined : readFileSync(join(directory, name, "client.pem"));
  return createSecureContext({ ca, ...(pem && { key: pem, cert: pem }) });
};
/** Resolves with the answer, "" if there was none. */
function ask(secureContext) {
  return fourLetterWord(
    connect({ host: "127.0.0.1", port, secureContext, servername: "localhost" }),
    "ruok",
    10 * PATIENCE_MS,
  );
}
function spoil(bytes, reset) {
  return new Promise((resolve) => {
    const socket = connectPlain(port, "127.0.0.1", () =>
      socket.write(Buffer.from(bytes, "hex"), () => reset && socket.resetAndDestroy()),
    );
    socket.on("error", () => {});
    socket.on("close", resolve);
    socket.resume();
  });
}

let broken = false;
function report(holds, what) {
  broken ||= !holds;
  process.stdout.write(`${holds ? "ok  " : "NOT "} ${what}\n`);
}

const good = identity("certs");

async function storm() {
  await ask(good);
  await monitored();
  const fromMs = performance.now();
  let again = 0;
  // On a busy machine a client may be too slow for the server's limits on handshakes. It comes again, as clients do.
  const served = async () => {
    while ((await ask(good)) !== "imok") again++;
  };
  await Promise.all(Array.from({ length: CLIENTS }, served));
  const tookMs = Math.round(performance.now() - fromMs);
  const seen = await monitored();
  report(true, `${CLIENTS} clients that came at once were served within ${tookMs} ms; ${again} had to come again`);
  const turn = `the server's longest turn took ${seen.turnMs} ms of CPU time, and ${seen.stoodStillMs} ms by the clock`;
  report(seen.turnMs <= TURN_MS_MAX, turn);
}

async function refusalsAndRenewals() {
  const stranger = identity("others");
  const nobody = identity(undefined);
  const ways = [
    () => ask(stranger),
    () => ask(nobody),
    () => spoil("160303000501000000ff", false),
    () => spoil("16030102000100", true),
    () => spoil("0000002c", false),
  ];
  const refuse = async (count) => {
    for (let at = 0; at < count; at += AT_ONCE) {
      await Promise.all(Array.from({ length: AT_ONCE }, (_, one) => ways[one % ways.length]()));
    }
    await pause(500);
    return await monitored();
  };
  // The first ones fill caches.
  const before = await refuse(REFUSED / 10);
  let after = await refuse(REFUSED);
  const until = performance.now() + PATIENCE_MS;
  // The server may have to close some yet. What leaks stays.
  while (after.files > before.files + 3 && performance.now() < until) {
    await pause(500);
    after = await monitored();
  }
  report(
    after.files <= before.files + 3,
    `${REFUSED} refused connections: open files ${before.files} before and ${after.files} after`,
  );
  report(after.heapMb <= before.heapMb + 5, `heap ${before.heapMb} MB before and ${after.heapMb} MB after`);

  let asked = 0;
  let failed = 0;
  let renewing = true;
  const askers = Array.from({ length: 8 }, async () => {
    while (renewing) {
      asked++;
      if ((await ask(good)) !== "imok") failed++;
    }
  });
  const serialNumber = async () => {
    const socket = connect({ host: "127.0.0.1", port, secureContext: good, servername: "localhost" });
    await once(socket, "secureConnect");
    const { serialNumber } = socket.getPeerCertificate();
    socket.destroy();
    return serialNumber;
  };
  const serials = new Set([await serialNumber()]);
  for (let renewal = 1; renewal <= RENEWALS; renewal++) {
    await certs("certs");
    const until = performance.now() + PATIENCE_MS;
    while (serials.size <= renewal && performance.now() < until) {
      await pause(250);
      serials.add(await serialNumber());
    }
  }
  renewing = false;
  await Promise.all(askers);
  report(
    serials.size === RENEWALS + 1 && failed === 0,
    `certificates renewed ${serials.size - 1} times under load: ${failed} of ${asked} requests failed`,
  );
}

try {
  await storm();
  if (only !== "storm") await refusalsAndRenewals();
} finally {
  const { stderr } = await server.stop();
  process.stderr.write(stderr.replace(/^monitor .*\n/gm, ""));
}
process.exit(broken ? 1 : 0);
