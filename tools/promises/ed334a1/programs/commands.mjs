/** Commands and flags, settings in all three places, certificates, and exit codes that need no server. */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { start } from "../data/servers.mjs";

/** Settings that 5f04ab2 had not. */
const settings = JSON.parse(readFileSync(join(dirname(fileURLToPath(import.meta.url)), "settings.json"), "utf8")).map(
  ([key, flag, variable, value, ...rest]) => ({ key, flag, variable, value, default: rest[0] }),
);
/** Members of an ensemble, whose settings are shown only beside them. */
const SERVERS = [1, 2, 3].map(
  (sid) => `${sid}=127.0.0.1:${26_470 + sid}:${26_480 + sid}:participant;127.0.0.1:${26_460 + sid}`,
);
const LOGIN = ["Zk", "QS", "QL"].map(
  (name) =>
    `${name} { org.apache.zookeeper.server.auth.DigestLoginModule required username="ann" password="secret" user_ann="secret" user_super="top"; };\n`,
);

export async function commands(facts, folder) {
  const run = async (words, options) => await start(words, { cwd: folder, ...options }).ended;
  const exits = async (what, words, options) => {
    const { code, err } = await run(words, options);
    facts.add("exit codes", `${what}: ${code}${err === "" ? "" : ", and standard error says why"}`);
  };

  const help = async () => {
    const { out } = await run(["help"]);
    const names = [...(out.split("\nCommands:\n")[1] ?? "").split("\n\n")[0].matchAll(/^ {2}(\w+)/gm)].map(
      ([, name]) => name,
    );
    for (const name of names) {
      facts.add("commands", `rookery ${name}`);
      const { out } = await run(["help", name]);
      const usage = out.split("\n\n")[0].replace(/\s+/g, " ");
      facts.add(
        `command ${name}`,
        ...[...usage.matchAll(/[<[](?!options)\S+[>\]]/g)].map(([argument]) => `takes ${argument}`),
      );
      for (const [, short, long, value] of out.matchAll(/^ {2}(?:(-\w), )?(--[\w-]+)(?: ([<[][^>\]]*[>\]]))?/gm)) {
        if (long === "--help") continue;
        // What a value is called may change; whether one may stand there may not.
        facts.add(
          `command ${name}`,
          `${long}${value === undefined ? "" : value.startsWith("<") ? " VALUE" : " [VALUE]"}`,
          ...(short === undefined ? [] : [`${short} for ${long}`]),
        );
      }
    }
  };

  const said = async () => {
    writeFileSync(join(folder, "jaas.conf"), LOGIN.join(""));
    const lines = [
      ...settings.map(({ key, value }) => `${key}=${value}`),
      "myid=2",
      ...SERVERS.map((line) => `server.${line}`),
    ];
    writeFileSync(join(folder, "zoo.cfg"), `${lines.join("\n")}\n`);
    const ways = {
      "as lines of zoo.cfg": [["--config", "zoo.cfg"]],
      "as flags": [
        [
          ...settings.map(({ flag, value }) => `${flag}=${value}`),
          "--myid=2",
          ...SERVERS.map((line) => `--server=${line}`),
        ],
      ],
      "as variables": [
        [],
        {
          ...Object.fromEntries(settings.map(({ variable, value }) => [variable, value])),
          ROOKERY_MYID: "2",
          ROOKERY_SERVERS: SERVERS.join(" "),
        },
      ],
    };
    for (const [way, [words, env]] of Object.entries(ways)) {
      const { code, out, err } = await run(["serve", "--show-config", ...words], { env });
      const section = `settings ${way}`;
      facts.add(section, `exit code ${code}`);
      if (code !== 0) facts.add(section, err.slice(0, 500));
      const shown = out.split("\n");
      for (const { key, value } of settings)
        if (shown.includes(`${key}=${value}`) || shown.some((line) => line.startsWith(`# ${key}: hidden (`)))
          facts.add(section, key);
    }
    const { out } = await run(["serve", "--show-config"]);
    for (const { key, default: value } of settings)
      if (value !== undefined && out.includes(`\n# ${key}: ${value} (`))
        facts.add("defaults of settings", `${key}=${value}`);
  };

  const others = async () => {
    await exits("serve with a wrong flag", ["serve", "--no-such-flag"]);
    await exits("serve with a wrong value", ["serve", "--admin-server-port=high"]);
    await exits("a command that is not there", ["srve"]);
    await exits("status without a server", ["status", "127.0.0.1:26459"]);
    await exits("shell with a wrong option", ["shell", "--no-such-option", "ls", "/"]);
    await exits("shell with a command that is not there", ["shell", "lss", "/"]);
    await exits("verify of what is not there", ["verify", "nothing"]);
    const folderOfZk = join(folder, "zk");
    mkdirSync(join(folderOfZk, "version-2"), { recursive: true });
    await exits("serve on ZooKeeper's data", [
      "serve",
      "--data-dir",
      folderOfZk,
      "--client-port=0",
      "--admin-enable-server=false",
    ]);
    const { out } = await run(["digest"], { input: "ann:secret\n" });
    facts.add("command digest", `says ${out.trim()}`);
    await run(["certs", "--dir", "certs", "--client", "ann", "--host", "zk.example.org", "--days", "30"]);
    facts.add("command certs", ...readdirSync(join(folder, "certs")).map((name) => `writes ${name}`));
    for (const name of ["server.cfg", "ann.properties"])
      for (const line of readFileSync(join(folder, "certs", name), "utf8").split("\n"))
        if (/^[^#].*=/.test(line)) facts.add("command certs", `${name} has ${line.split("=")[0]}`);
  };
  await Promise.all([help(), said().then(others)]);
}
