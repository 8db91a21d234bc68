/** What the servers of an ensemble answer: their roles, `config` and `reconfig`, and the metrics that only leaders and followers have. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { installed, SUPER, start, superDigest } from "../data/servers.mjs";
import { word } from "../data/zk.mjs";
import { keysOfWord, metricsIn, route, until } from "./alone.mjs";
import { keysOf, masked } from "./facts.mjs";

const client = 26_460;
const admin = 26_464;
const line = (sid, role) => `server.${sid}=127.0.0.1:${26_470 + sid}:${26_480 + sid}:${role};127.0.0.1:${client + sid}`;

export async function ensemble(facts, folder) {
  // The observer keeps its data with a storage engine in a file, made of what @rookery/storage exports.
  installed(folder);
  writeFileSync(
    join(folder, "engine.mjs"),
    'import { openMemoryEngine } from "@rookery/storage";\nexport const openEngine = async ({ tables, sid }) => openMemoryEngine({ tables, sid });\n',
  );
  const servers = [1, 2, 3].map((sid) => {
    mkdirSync(join(folder, `${sid}`), { recursive: true });
    writeFileSync(join(folder, `${sid}`, "myid"), `${sid}\n`);
    const lines = [
      `dataDir=${sid}`,
      "tickTime=2000",
      "initLimit=60",
      "syncLimit=30",
      "reconfigEnabled=true",
      "4lw.commands.whitelist=*",
      `admin.serverPort=${admin + sid - 1}`,
      `DigestAuthenticationProvider.superDigest=${superDigest}`,
      line(1, "participant"),
      line(2, "participant"),
      line(3, "observer"),
      sid === 3
        ? "storageEngine=./engine.mjs"
        : "audit.enable=true\naudit.format=json\naudit.file=audit.json".replace("audit.json", `audit${sid}.json`),
    ];
    writeFileSync(join(folder, `${sid}.cfg`), lines.join("\n"));
    return start(["serve", "--config", `${sid}.cfg`], { cwd: folder });
  });
  const modeOf = async (sid) => /^Mode: (.*)$/m.exec(await word(client + sid, "srvr"))?.[1];
  try {
    const modes = [];
    await until(async () => {
      for (const sid of [1, 2, 3]) modes[sid] = await modeOf(sid);
      return servers.some(({ code }) => code !== undefined) || [1, 2, 3].every((sid) => modes[sid] !== undefined);
    }, "an ensemble of three serves");
    for (const { code, err } of servers)
      if (code !== undefined) throw new Error(`a server ended with ${code}: ${err.slice(0, 300)}`);
    facts.add("modes in an ensemble", ...modes.filter(Boolean));
    facts.add(
      "standard output of serve in an ensemble",
      ...servers.flatMap(({ out }) => masked(out.trim(), [folder]).split("\n")),
    );
    const leader = modes.indexOf("leader");
    // The leader has heard of the others' logs by now.
    await start(["shell", "-server", `127.0.0.1:${client + leader}`, "-q", "create", "/x", "y"]).ended;
    await new Promise((r) => setTimeout(r, 1500));
    for (const sid of [1, 2, 3]) {
      const at = `http://127.0.0.1:${admin + sid - 1}`;
      // What servers alone have, too, is looked at there.
      const more = (section, lines) =>
        facts.add(
          `${section} of a ${modes[sid]}, beside those of a server alone`,
          ...[...lines].filter((line) => !facts.sections.get(`${section} of a server alone`)?.has(line)),
        );
      more("metrics", metricsIn(await (await fetch(`${at}/metrics`)).text()));
      more("mntr", keysOfWord(await word(client + sid, "mntr")));
      for (const name of ["leader", "voting_view", "observers", "zabstate"])
        await route(facts, `admin port of a ${modes[sid]}`, "GET", `${at}/commands/${name}`, {
          as: `/commands/${name}`,
        });
      await route(facts, "console of an ensemble", "GET", `${at}/console/api/state`, { as: "/console/api/state" });
    }
    const input = `addauth digest ${SUPER}\nconfig\nconfig -c\nreconfig -remove 3\nreconfig -add ${line(3, "observer")}\nconfig -s\n`;
    const { out } = await start(["shell", "-server", `127.0.0.1:${client + leader}`, "--json"], { input }).ended;
    for (const each of out.split("\n").filter(Boolean)) {
      const { command, ...answer } = JSON.parse(each);
      facts.add(`shell --json ${command}, in an ensemble`, ...keysOf(answer));
    }
  } finally {
    for (const { child } of servers) child.kill("SIGTERM");
    await Promise.all(servers.map(({ ended }) => ended));
  }
  for (const sid of [1, 2])
    for (const each of readFileSync(join(folder, `audit${sid}.json`), "utf8")
      .split("\n")
      .filter(Boolean))
      facts.add("audit log, json", ...keysOf(JSON.parse(each)));
}
