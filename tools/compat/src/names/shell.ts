/** What the shell prints for scripts: as JSON, and as zkCli does. */
import { readFileSync } from "node:fs";
import type { StartOptions } from "@rookery/testkit/process";
import { type Context, SUPER } from "../context.ts";
import type { Names } from "./names.ts";
import { jsonLines, keysOf, masked } from "./shapes.ts";

const COMMANDS = [
  "create /app hello",
  "create /app/a 1",
  "create -s /app/seq- x",
  "create -e /app/gone x",
  "create -c /app/box",
  "create -t 100000000 /app/ttl x",
  "get /app",
  "get -s /app",
  "get -b /app",
  "get -x /app",
  "set /app changed",
  "set -s /app again",
  "ls /app",
  "ls -s /app",
  "ls -R /app",
  "ls2 /app",
  "stat /app",
  "sync /app",
  "getAcl /app",
  "getAcl -s /app",
  "setAcl /app/a world:anyone:cdrwa",
  "whoami",
  "getEphemerals /app",
  "getAllChildrenNumber /app",
  "tree /app",
  "find /app -name a",
  "find /app -l -name a",
  "grep -l again /app",
  "grep again /app",
  "du -n 2 /app",
  "setquota -n 50 /app",
  "listquota /app",
  "delquota /app",
  "config",
  "addWatch /app",
  "removewatches /app",
  "printwatches",
  "version",
  "cp /app /copy",
  "cp --dry-run --delete /app /copy",
  "diff /app /copy",
  "delete /app/a",
  "diff /app /copy",
  "deleteall /copy",
  "get /nowhere",
  "delete /app",
  "create /app x",
  "set -v 77 /app x",
  "reconfig -remove 9",
  "lss /",
  "history",
];

/** Needs the directory `certs`, and the provider of the scheme `badge`. */
export async function shell(context: Context, names: Names, port: number, securePort: number): Promise<void> {
  const run = (args: readonly string[], options: StartOptions = {}) =>
    context.run(["shell", ...args], { ...options, env: { ROOKERY_SERVERS: `127.0.0.1:${port}`, ...options.env } });
  const script = (commands: readonly string[]) => ({
    input: `addauth digest ${SUPER}\n${commands.join("\n")}\nclose\nquit\n`,
  });

  for (const { command, ...answer } of jsonLines((await run(["--json"], script(COMMANDS))).stdout))
    names.add(
      `shell --json ${command}`,
      ...keysOf(answer),
      answer.error?.code ? `error code ${answer.error.code}` : "",
    );
  await run(["-q"], { input: "deleteall /app\ncreate /mark =-=-=\n" });
  // A process for each command would be slow, so a marker separates the answers.
  const { stdout } = await run(["-q"], script(COMMANDS.flatMap((command) => ["get /mark", command])));
  for (const [at, answer] of stdout.split("=-=-=\n").slice(1).entries())
    names.add(
      `shell: ${COMMANDS[at]}`,
      ...masked(answer.replace(/^(hash|.*Docs).*$/gm, ""), context.directory).split("\n"),
    );

  const properties = readFileSync(context.path("certs/ann.properties"), "utf8").match(/^[^#\n].*=.*/gm) ?? [];
  const secure = `-server localhost:${securePort} ls /`;
  const exits: Record<string, [command: string, env?: NodeJS.ProcessEnv]> = {
    "shell, done": ["stat /app"],
    "shell, failed": ["get /nowhere"],
    "shell -server, and options of zkCli": [
      `-server 127.0.0.1:${port}/app -timeout 20000 -waitforconnection -r ls /`,
      { ROOKERY_SERVERS: `127.0.0.1:${await context.ports()}` },
    ],
    "shell over TLS, with the properties of certs": [`-client-configuration certs/ann.properties ${secure}`],
    "shell over TLS, with CLIENT_JVMFLAGS": [
      secure,
      { CLIENT_JVMFLAGS: properties.map((line) => `-D${line}`).join(" ") },
    ],
    "diff of two that differ": ["diff /app /zookeeper"],
  };
  for (const [what, [command, env]] of Object.entries(exits))
    names.add("exit codes with a server", `${what}: ${(await run(command.split(" "), { env })).status}`);
  const identities = await run(["-q"], { input: "addauth badge 7f3a\nwhoami\n" });
  names.add("a provider in a file", ...(identities.stdout.match(/.*badge.*/g) ?? []));
}
