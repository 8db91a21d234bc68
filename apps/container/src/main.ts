/**
 * The image's entrypoint runs this before a server: `main.js FAMILY CONF_DIRECTORY MEMORY_DIRECTORY`. It writes zoo.cfg
 * and myid, and takes over ZooKeeper's data. The server checks the values.
 */

import { execFileSync, type StdioOptions, spawn, spawnSync } from "node:child_process";
import { existsSync, mkdirSync, openSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { decodeText, GENERATED_HEADING, parseProperties, unquoted } from "@rookery/config/internal/text";
import {
  type Container,
  idOf,
  type Plan,
  Refusal,
  refuseIgnoredProtections,
  refuseRemoved,
  textOf,
  Variables,
  volumesIn,
} from "./container.ts";
import { FAMILIES, familyOf } from "./family.ts";
import { takeOver } from "./take-over.ts";

const [called = "any", conf = "/conf", memory = "/dev/shm/rookery"] = process.argv.slice(2);
const variables = new Variables(process.env);

try {
  prepare({
    variables,
    volumes: volumesIn(read("/proc/self/mountinfo")),
    memory,
    fullHostname: () => execFileSync("hostname", ["--fqdn"], { encoding: "utf8" }).trim(),
    read,
    list: (directory) => readdirSync(directory),
  });
} catch (error) {
  const { code, message } = error as NodeJS.ErrnoException;
  const isDenied = code === "EACCES" || code === "EROFS";
  report(isDenied ? `${message}. Mount a volume there that belongs to user ${process.getuid?.()}` : message);
  process.exitCode = error instanceof Refusal ? 2 : 1;
}

function prepare(container: Container): void {
  refuseRemoved(variables.names(/^ROOKERY_/));
  const family = familyOf(called, container);
  const plan = FAMILIES[family](container);
  const named = idOf("ZOO_IMPORT_FROM", variables.get("ZOO_IMPORT_FROM"));
  refuseIgnoredProtections(variables);
  const unused = variables.unused();
  if (unused.length > 0)
    report(`variables are read as by the ${family} image. These have no effect: ${unused.join(", ")}`);
  for (const warning of plan.warnings ?? []) report(warning);

  const text = configure(plan);
  const { entries, problems } = parseProperties(text);
  if (problems[0] !== undefined) throw new Refusal(`zoo.cfg, line ${problems[0].line}: ${problems[0].message}`);
  refuseRemoved(entries.map(({ key }) => key));
  const dataDir = variables.get("ROOKERY_DATA_DIR") ?? valueIn(text, "dataDir");
  if (dataDir === undefined) throw new Refusal(`${join(conf, "zoo.cfg")} does not set dataDir`);
  mkdirSync(dataDir, { recursive: true });
  const myid = resolveServerId(dataDir, idOf("ROOKERY_MYID", variables.get("ROOKERY_MYID")) ?? plan.myid);
  const isNew = !["version-2", "meta"].some((name) => existsSync(join(dataDir, name)));

  const ids = serverIds(text);
  if (named !== undefined && ids.length > 1 && !ids.includes(named))
    throw new Refusal(`ZOO_IMPORT_FROM must be one of the servers ${ids.join(", ")}, but is ${named}`);
  if (isNew && named === myid) {
    throw new Refusal(
      `ZOO_IMPORT_FROM names this server, but ${dataDir} contains no ZooKeeper data. Mount its volume there. If the migration is complete, unset the variable`,
    );
  }
  if (existsSync(join(dataDir, "version-2"))) lockUntilExit(join(dataDir, "take-over.lock"));
  const dataLogDir = variables.get("ROOKERY_DATA_LOG_DIR") ?? valueIn(text, "dataLogDir");
  const logDirs = [dataLogDir, valueIn(text, "dataLogDir") ?? "/datalog"].flatMap((directory) => directory ?? []);
  const hasCredentials =
    (variables.get("ROOKERY_TAKEOVER_CREDENTIALS") ?? valueIn(text, "takeover.credentials")) !== undefined;
  takeOver({ dataDir, dataLogDir, logDirs, myid, source: ids.length > 1 ? named : myid, hasCredentials }, (args) => {
    // The image's wrapper adds the server's settings. A takeover needs them, and an import must not have them.
    const program = args[0] === "takeover" ? "/opt/rookery/image/rookery" : "/opt/rookery/bin/rookery";
    execFileSync(program, args, { stdio: "inherit" });
  });

  const { owners = [] } = plan;
  const reminder = join(dataDir, "root-is-open");
  if (owners.length > 0 && isNew && myid === "1") writeFileSync(reminder, "");
  if (owners.length > 0 && existsSync(reminder)) {
    const program = fileURLToPath(new URL("close-root.js", import.meta.url));
    const port = valueIn(text, "clientPort") ?? "2181";
    spawn(process.execPath, [program, port, reminder, ...owners], { stdio: "inherit" }).unref();
  }
}

/** Makes a second container on the same volume wait. The lock belongs to the open file, so it outlives `flock`. */
function lockUntilExit(path: string): void {
  const stdio = ["ignore", "ignore", "inherit", openSync(path, "a")] satisfies StdioOptions;
  if (spawnSync("flock", ["--nonblock", "3"], { stdio }).status === 0) return;
  report(`another container has locked ${path}; waiting`);
  execFileSync("flock", ["3"], { stdio });
}

/** Returns the effective zoo.cfg. An existing file overrides the environment variables, as in ZooKeeper's images. */
function configure({ lines, keepsFile, followsMembers, files = {}, flags = "" }: Plan): string {
  rmSync(memory, { recursive: true, force: true });
  mkdirSync(memory, { mode: 0o700 });
  const path = join(conf, "zoo.cfg");
  const wanted = (followsMembers ? "" : GENERATED_HEADING) + textOf(lines);
  const found = existsSync(path) ? read(path) : undefined;
  if (found !== undefined && !found.startsWith(wanted))
    report(`${path} exists, so environment variables are not written to it`);
  if (found !== undefined && !found.startsWith(GENERATED_HEADING)) return found;
  for (const [name, text] of Object.entries(files)) writeFileSync(join(memory, name), text, { mode: 0o600 });
  if (flags !== "")
    writeFileSync(join(memory, "flags.sh"), `export JVMFLAGS='${flags.replaceAll("'", "'\\''")}'" $JVMFLAGS"\n`);
  if (found === undefined && !(keepsFile && tryWrite(path, wanted))) writeFileSync(join(memory, "zoo.cfg"), wanted);
  return found ?? wanted;
}

function tryWrite(path: string, text: string): boolean {
  try {
    writeFileSync(path, text, { mode: 0o660 });
    return true;
  } catch (error) {
    if (["EROFS", "EACCES", "ENOENT"].includes((error as NodeJS.ErrnoException).code ?? "")) return false;
    throw error;
  }
}

/** Returns the server id. An existing `myid` overrides the wanted one. */
function resolveServerId(dataDir: string, wanted: string): string {
  const path = join(dataDir, "myid");
  if (!existsSync(path) || read(path) === "") writeFileSync(path, `${wanted}\n`, { flush: true });
  const myid = idOf(path, unquoted(read(path).split(/[\r\n]/)[0] ?? "")) as string;
  if (myid !== wanted && wanted !== "1")
    report(`${path} contains ${myid}, which overrides ${wanted} from the environment`);
  return myid;
}

function serverIds(text: string): readonly string[] {
  const dynamic = valueIn(text, "dynamicConfigFile");
  const own = variables.get("ROOKERY_MEMBERS")?.replace(/(^|[\s,]+)(server\.)?/g, "\nserver.");
  const lines = own ?? (dynamic === undefined ? text : read(dynamic));
  return [...new Set([...lines.matchAll(/^\s*server\.(\d+)\b/gm)].map(([, id = ""]) => id))];
}

function valueIn(text: string, key: string): string | undefined {
  const entry = parseProperties(text).entries.findLast((each) => each.key === key);
  return unquoted(entry?.value.trim() ?? "") || undefined;
}

function read(path: string): string {
  return decodeText(readFileSync(path)).text;
}

function report(message: string): void {
  process.stderr.write(`rookery: ${message}.\n`);
}
