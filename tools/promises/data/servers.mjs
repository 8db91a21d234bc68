/** Starts and ends the servers of the checkout this runs in, on folders of its own. */
import { spawn } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { word } from "./zk.mjs";

const { bin } = JSON.parse(readFileSync("apps/rookery/package.json", "utf8"));
const MAIN = resolve("apps/rookery", typeof bin === "string" ? bin : bin.rookery);
export const SUPER = "super:promise";
const digest = createHash("sha1").update(SUPER).digest("base64");
const env = Object.fromEntries(
  Object.entries(process.env).filter(([name]) => !/^(ROOKERY_|NODE_OPTIONS|NOTIFY_SOCKET)/.test(name)),
);
const running = new Set();
process.on("exit", () => {
  for (const child of running) child.kill("SIGKILL");
});
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, () => process.exit(1));

/** `peers`: the folders' ids, each with its ports; none for a server alone. `program` may be set to that of another release. */
export class Server {
  constructor(folder, port, { sid, peers = [] } = {}) {
    Object.assign(this, { folder, port, sid });
    const lines = [
      `dataDir=${folder}`,
      `clientPort=${port}`,
      "clientPortAddress=127.0.0.1",
      "tickTime=2000",
      "initLimit=30",
      "syncLimit=15",
      "maxClientCnxns=0",
      "maxSessionTimeout=3600000",
      "4lw.commands.whitelist=*",
      "znode.container.checkIntervalMs=3600000",
      `DigestAuthenticationProvider.superDigest=super:${digest}`,
      ...peers.map((id) => `server.${id}=127.0.0.1:${basePort + 10 + id}:${basePort + 20 + id}`),
    ];
    this.config = `${folder}.cfg`;
    writeFileSync(this.config, `${lines.join("\n")}\n`);
    if (sid !== undefined) writeFileSync(join(folder, "myid"), `${sid}\n`);
  }

  start(...flags) {
    this.said = "";
    this.child = spawn(process.execPath, [this.program ?? MAIN, "serve", "--config", this.config, ...flags], {
      env,
      stdio: ["ignore", "pipe", "pipe"],
    });
    const { child } = this;
    running.add(child);
    for (const stream of [child.stdout, child.stderr])
      stream.on("data", (chunk) => {
        this.said += chunk;
      });
    this.code = undefined;
    this.ended = once(child, "close").then(([code, signal]) => {
      running.delete(child);
      this.code = code ?? signal;
    });
    return this;
  }

  /** Resolves when clients are served; fails when the process has ended or after `waitMs`. */
  async serving(waitMs = 120_000) {
    for (const until = Date.now() + waitMs; Date.now() < until; await new Promise((r) => setTimeout(r, 25))) {
      if (this.code !== undefined) throw new Error(`the server ended with ${this.code}: ${this.said.trim()}`);
      if (/^Mode: /m.test(await word(this.port, "srvr"))) return this;
    }
    throw new Error(`the server does not serve after ${waitMs} ms: ${this.said.trim()}`);
  }

  async stop(signal = "SIGTERM") {
    this.child.kill(signal);
    await this.ended;
    return this.code;
  }
}

/** All ports are from here to 49 above. */
export const basePort = 26_400;
