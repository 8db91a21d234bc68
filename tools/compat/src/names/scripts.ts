/** zkServer.sh and zkCli.sh, laid out as in the release's tar archive. */
import { cpSync, existsSync, readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { atExit, sendSignal } from "@rookery/testkit/cleanup";
import type { Context } from "../context.ts";
import type { Names } from "./names.ts";

export async function scripts(context: Context, names: Names): Promise<void> {
  const port = await context.ports();
  cpSync(join(context.root, "packaging/bin"), context.path("bin"), { recursive: true });
  symlinkSync(join(context.root, "apps/rookery"), join(context.mkdir("lib/node_modules"), "rookery"));
  symlinkSync(process.execPath, context.path("lib/node"));
  context.write(
    "etc/own.cfg",
    `dataDir=${context.path("data")}\nclientPort=${port}\nclientPortAddress=127.0.0.1\nadmin.enableServer=false\n`,
  );
  const files = { ZOO_LOG_DIR: context.path("own-logs"), ZOOPIDFILE: context.path("own.pid") };
  const env = { ...files, HOME: context.directory, ZOOCFGDIR: context.path("etc"), ZOOCFG: "own.cfg" };
  const run = async (script: string, args: string[], pattern?: RegExp) => {
    const { status, stdout } = await context.spawn([context.path("bin", script), ...args], { env, input: "" }).exit();
    names.add(
      script,
      `${args.at(-1)} ends with ${status}${pattern === undefined ? "" : `, and says ${pattern.exec(stdout)?.[0]}`}`,
    );
  };
  // The server is no child of this process.
  const killServer = () => {
    const pid = existsSync(files.ZOOPIDFILE) ? Number(readFileSync(files.ZOOPIDFILE, "utf8")) : 0;
    if (pid > 0) sendSignal(pid, "SIGKILL");
  };
  context.defer(atExit(killServer));
  await run("zkServer.sh", ["start"], /STARTED/);
  for (const [name, path] of Object.entries(files)) {
    if (existsSync(path)) names.add("zkServer.sh", `${name} counts`);
  }
  await run("zkCli.sh", ["-server", `127.0.0.1:${port}`, "-waitforconnection", "ls", "/"], /\[zookeeper\]/);
  await run("zkServer.sh", ["--config", env.ZOOCFGDIR, "status"], /Mode: \w+/);
  await run("zkServer.sh", ["start"], /already running as process/);
  await run("zkServer.sh", ["stop"], /STOPPED/);
  for (const command of ["status", "version", "print-cmd"]) await run("zkServer.sh", [command]);
}
