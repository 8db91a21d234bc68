/** Starts and ends the servers and commands of the checkout this runs in, on folders of its own. */
import { spawn } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { join, resolve } from "node:path";
import { word } from "./zk.mjs";

const { bin } = JSON.parse(readFileSync("apps/rookery/package.json", "utf8"));
const MAIN = resolve("apps/rookery", typeof bin === "string" ? bin : bin.rookery);
const packages = resolve("packages");
export const SUPER = "super:promise";
export const superDigest = `super:${createHash("sha1").update(SUPER).digest("base64")}`;
const environment = Object.fromEntries(
  Object.entries(process.env).filter(
    ([name]) => !/^(ROOKERY_|NODE_|NOTIFY_SOCKET|JVMFLAGS|CLIENT_JVMFLAGS|FORCE_COLOR|XDG_)/.test(name),
  ),
);
const running = new Set();
process.on("exit", () => {
  for (const child of running) child.kill("SIGKILL");
});
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, () => process.exit(1));

/** Starts `rookery WORDS`. `ended` resolves to the run when the process has. */
export function start(words, { cwd, env = {}, input } = {}) {
  const child = spawn(process.execPath, [MAIN, ...words], {
    cwd,
    env: { ...environment, NO_COLOR: "1", NODE_NO_WARNINGS: "1", ROOKERY_HISTORY: "", ...env },
    stdio: ["pipe", "pipe", "pipe"],
  });
  running.add(child);
  const run = { child, out: "", err: "", code: undefined };
  child.stdout.setEncoding("utf8").on("data", (chunk) => {
    run.out += chunk;
  });
  child.stderr.setEncoding("utf8").on("data", (chunk) => {
    run.err += chunk;
  });
  child.stdin.on("error", () => {});
  child.stdin.end(input);
  run.ended = once(child, "close").then(([code, signal]) => {
    running.delete(child);
    run.code = code ?? signal;
    return run;
  });
  return run;
}

/** Runs a command to its end. Fails unless it ends with 0. */
export async function command(words, options) {
  const run = await start(words, options).ended;
  if (run.code !== 0)
    throw new Error(`rookery ${words[0]} ended with ${run.code}: ${`${run.out}${run.err}`.trim().slice(0, 300)}`);
  return run;
}

/** A folder in which the packages of the checkout are installed, as storage engines must be. */
export function installed(folder) {
  const target = join(folder, "node_modules", "@rookery");
  if (existsSync(target)) return folder;
  mkdirSync(target, { recursive: true });
  for (const name of ["storage", "storage-sqlite"]) symlinkSync(join(packages, name), join(target, name));
  writeFileSync(join(folder, "package.json"), '{ "type": "module", "private": true }\n');
  return folder;
}

/** All ports are from here to 39 above. */
export const basePort = 26_400;
export const serverLine = (sid) =>
  `server.${sid}=127.0.0.1:${basePort + 10 + sid}:${basePort + 20 + sid}:participant;127.0.0.1:${basePort + sid}`;

export class Server {
  /** `members`: ids on its server lines; none for a server alone. `lines`: more lines of its zoo.cfg. */
  constructor(folder, port, { sid, members = [], lines = [] } = {}) {
    Object.assign(this, { folder, port, sid });
    const all = [
      `dataDir=${folder}`,
      "clientPortAddress=127.0.0.1",
      "tickTime=2000",
      "initLimit=60",
      "syncLimit=30",
      "maxClientCnxns=0",
      "maxSessionTimeout=3600000",
      "4lw.commands.whitelist=*",
      "znode.container.checkIntervalMs=3600000",
      "admin.enableServer=false",
      "fsync.warningthresholdms=600000",
      "reconfigEnabled=true",
      `DigestAuthenticationProvider.superDigest=${superDigest}`,
      ...(members.length === 0 ? [`clientPort=${port}`] : members.map(serverLine)),
      ...lines,
    ];
    this.config = `${folder}.cfg`;
    writeFileSync(this.config, `${all.join("\n")}\n`);
    if (sid !== undefined) writeFileSync(join(folder, "myid"), `${sid}\n`);
  }

  start() {
    this.run = start(["serve", "--config", this.config], { cwd: installed(join(this.folder, "..")) });
    return this;
  }

  get said() {
    return `${this.run.out}${this.run.err}`.trim();
  }

  /** Resolves when clients are served, as `mode` if one is given. */
  async serving(mode = "", waitMs = 90_000) {
    for (const until = Date.now() + waitMs; Date.now() < until; await new Promise((r) => setTimeout(r, 25))) {
      if (this.run.code !== undefined)
        throw new Error(`the server ended with ${this.run.code}: ${this.said.slice(0, 400)}`);
      if (new RegExp(`^Mode: ${mode}`, "m").test(await word(this.port, "srvr"))) return this;
    }
    throw new Error(`the server does not serve after ${waitMs / 1000} s: ${this.said.slice(0, 400)}`);
  }

  async stop(signal = "SIGTERM") {
    this.run.child.kill(signal);
    await this.run.ended;
    return this.run.code;
  }
}

/** Ends the process if another program has one of the ports. */
export async function claim(first, count) {
  for (let port = first; port < first + count; port++) {
    const probe = createServer();
    const free = await new Promise((done) => {
      probe.once("error", () => done(false));
      probe.listen(port, "127.0.0.1", () => probe.close(() => done(true)));
    });
    if (free) continue;
    console.log(`not checked: port ${port} on 127.0.0.1 is taken by another program`);
    process.exit(1);
  }
}
