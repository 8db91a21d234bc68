/** What the servers of an ensemble answer in their roles, without a leader, and when one joins by itself. */
import { readFileSync } from "node:fs";
import { until } from "@rookery/testkit/process";
import { fourLetterWord, modeOf, type Server, type Settings } from "@rookery/testkit/server";
import { type Context, SUPER, serverLines } from "../context.ts";
import { create } from "../data/tree.ts";
import { AS_SUPER } from "./admin.ts";
import { Names } from "./names.ts";
import { jsonLines, keysOf, keysOfWord, masked, metricsIn, Routes } from "./shapes.ts";

/** A server's admin port is this far above its client port. */
const ADMIN = 10;
const OWN_ENGINE = `import { openMemoryEngine } from "@rookery/storage";
export const openEngine = async ({ tables, sid }) => openMemoryEngine({ tables, sid });`;

/** Two voters with audit logs, and an observer with a storage engine in a file. */
export async function ensemble(context: Context, names: Names): Promise<void> {
  const first = await context.ports(14);
  const lines = serverLines(first);
  const observer = lines["server.3"]?.replace("participant", "observer");
  context.write("engine.mjs", OWN_ENGINE);
  const servers = [1, 2, 3].map((id) =>
    member(context, id, first + id, {
      ...lines,
      "server.3": observer,
      reconfigEnabled: true,
      ...(id === 3
        ? { storageEngine: "./engine.mjs" }
        : { "audit.enable": true, "audit.format": "json", "audit.file": `audit${id}.json` }),
    }),
  );
  // The console samples once a second. Its history must have a period without a leader, and that period's end.
  const [one, ...others] = servers as [Server, ...Server[]];
  await untilPeriods(one.start(), 1);
  await Promise.all([one, ...others.map((server) => server.start())].map((server) => server.serving()));
  await untilPeriods(one, 2);
  const modes = await Promise.all(servers.map(({ port }) => modeOf(port, 30_000)));
  const leader = servers[modes.indexOf("leader")] as Server;
  await create(await context.client(leader.port), "/x", "y");
  const isSynced = async () => /^zk_synced_observers\t1$/m.test(await fourLetterWord(leader.port, "mntr"));
  await until("the leader to hear from the observer", [leader.process], isSynced);

  for (const [at, { port, process }] of servers.entries()) {
    const mode = `${modes[at]}`;
    const admin = new Routes(names, `admin port of a ${mode}`, port + ADMIN);
    names.add("modes in an ensemble", mode);
    names.add("standard output of serve in an ensemble", ...masked(process.stdout, context.directory).split("\n"));
    // Which servers the leader has metrics about depends on who leads.
    const withoutId = (line: string) => line.replace(/_\d_(?=ack|learner)/, "_N_");
    names.add(`metrics of a ${mode}`, ...metricsIn(await admin.text("/metrics")).map(withoutId));
    names.add(`mntr of a ${mode}`, ...keysOfWord(await fourLetterWord(port, "mntr")).map(withoutId));
    for (const name of ["leader", "voting_view", "observers", "zabstate"])
      await admin.record("GET", `/commands/${name}`);
    await new Routes(names, "console of an ensemble", port + ADMIN).record("GET", "/console/api/state");
  }
  const input = `addauth digest ${SUPER}\nconfig\nconfig -c\nreconfig -remove 3\nreconfig -add server.3=${observer}\nconfig -s\n`;
  const { stdout } = await context.run(["shell", "-server", leader.address, "--json"], { input });
  for (const { command, ...answer } of jsonLines(stdout))
    names.add(`shell --json ${command}, in an ensemble`, ...keysOf(answer));
  await Promise.all(servers.map((server) => server.stop()));
  for (const id of [1, 2]) {
    for (const entry of jsonLines(readFileSync(context.path(`audit${id}.json`), "utf8")))
      names.add("audit log, json", ...keysOf(entry));
  }
}

export async function autoJoin(context: Context, names: Names): Promise<void> {
  const first = await context.ports(26);
  const settings = { ...serverLines(first), reconfigEnabled: false, autoJoin: true, "multiAddress.enabled": true };
  const servers = [1, 2, 3].map((id) => member(context, id, first + id, settings));
  const one = (servers[0] as Server).start();
  const section = "admin port of a server without a leader";
  const admin = new Routes(names, section, one.port + ADMIN);
  const isUp = async () => (await fourLetterWord(one.port, "well")) !== "" && admin.isOk("/livez");
  await until("an answer without a leader", [one.process], isUp);
  const well = (await fourLetterWord(one.port, "well")).trim();
  names.add("word well", `without a leader it says ${well === "yes" ? well : "something else"}`);
  for (const path of ["/livez", "/readyz", "/readyz?for=members"]) await admin.record("GET", path);
  await admin.record("OPTIONS", "/");
  const state = keysOf(JSON.parse(await admin.text("/console/api/state"))).filter((key) => !/[.[]/.test(key));
  names.add(section, ...state.map((key) => `the console's state has ${key}`));
  names.add(
    "exit codes with a server",
    `status without a leader: ${(await context.run(["status", one.address])).status}`,
  );

  await Promise.all(servers.map((server) => (server === one ? one : server.start()).serving()));
  // The others' lines do not name server 4, and it has two addresses.
  const at = (offset: number) => `127.0.0.1:${first + offset}`;
  const line = `${at(16)}:${first + 17}|${at(18)}:${first + 19}:participant;${at(15)}`;
  const fourth = await member(context, 4, first + 15, { ...settings, "server.4": line })
    .start()
    .serving({ mode: "follower" });
  const voter = async () => JSON.parse(await admin.text("/commands/voting_view")).current_config?.[4];
  await until("the new server to vote", [fourth.process], async () => (await voter()) !== undefined);
  names.add("autoJoin", `the new server has ${(await voter()).server_addresses.length} addresses`);
  await until("/readyz?for=members", [one.process], () => admin.isOk("/readyz?for=members"));
  for (const { port } of servers) {
    const routes = new Routes(names, `admin port of a ${await modeOf(port, 30_000)}`, port + ADMIN);
    await routes.record("POST", "/commands/finish_upgrade", { headers: AS_SUPER });
  }
}

function untilPeriods({ port, process }: Server, count: number): Promise<void> {
  const admin = new Routes(new Names(), "", port + ADMIN);
  const state = () => admin.text("/console/api/state").then(JSON.parse, () => ({}));
  return until(
    `${count} periods in the console's history`,
    [process],
    async () => (await state()).reigns?.length >= count,
  );
}

function member(context: Context, id: number, port: number, settings: Settings): Server {
  const admin = { "admin.enableServer": true, "admin.serverPort": port + ADMIN, "admin.rateLimiterIntervalInMS": 0 };
  return context.server(`${id}`, port, { ...admin, clientPort: undefined, ...settings }, id);
}
