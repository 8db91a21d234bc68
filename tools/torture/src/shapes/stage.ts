/** The servers of one shape, each with a memory limit, and the steps that run beside two measuring clients. */
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { Worker } from "node:worker_threads";
import { type Cgroup, createCgroup, inCgroup } from "@rookery/testkit/cgroups";
import { freePort, HOST } from "@rookery/testkit/ports";
import { start } from "@rookery/testkit/process";
import { planEnsemble, rookery, rookeryCommand, Server, type Settings } from "@rookery/testkit/server";
import { demand, secondsText } from "../size/report.ts";
import { anonymousMib, TIMEOUT_MS } from "../size/site.ts";
import type { Seen } from "./bystander.ts";

export interface Plan {
  readonly servers: number;
  readonly memoryMib: number;
  readonly settings: Settings;
}

/** The memory that `capacity.md` names for the shell. */
const SHELL_MIB = 256;
const SAMPLE_MS = 50;

export class Stage {
  readonly #cgroups: Cgroup[] = [];
  #servers: Server[] = [];
  #adminPort = 0;
  #bystander: Worker | undefined;

  /** The server to which all clients connect. */
  get server(): Server {
    return this.#servers[0] as Server;
  }

  async open({ servers, memoryMib, settings }: Plan): Promise<void> {
    // The test kit allows a longer lag than the default does.
    const options = { settings: { syncLimit: 5, ...settings } };
    this.#servers = servers === 1 ? [new Server(await freePort(), options)] : await planEnsemble(servers, options);
    this.#adminPort = await freePort();
    this.server.configure({ "admin.enableServer": undefined, "admin.serverPort": this.#adminPort });
    for (const server of this.#servers) {
      const cgroup = createCgroup(`rookery-shapes-${server.port}`, memoryMib);
      this.#cgroups.push(cgroup);
      server.program = (config) => inCgroup(cgroup, rookery()(config));
    }
    await this.#start();
  }

  async #start(): Promise<void> {
    await Promise.all(this.#servers.map((server) => server.start().serving({ timeoutMs: TIMEOUT_MS })));
    this.#bystander = new Worker(new URL("shapes-bystander.js", import.meta.url), { workerData: this.server.address });
    await once(this.#bystander, "message");
  }

  /** Kills all servers, and starts them again. */
  async restart(): Promise<void> {
    await this.#bystander?.terminate();
    await Promise.all(this.#servers.map((server) => server.kill()));
    const beganMs = performance.now();
    await this.#start();
    const cpu = secondsText(cpuMsOf(this.server));
    console.log(`  restart after a kill: ${secondsText(performance.now() - beganMs)}, CPU ${cpu}`);
  }

  async close(): Promise<void> {
    await this.#bystander?.terminate();
    await Promise.all(this.#servers.map((server) => server.discard()));
    for (const cgroup of this.#cgroups) cgroup.remove();
  }

  /** The work must succeed, no server may end, and the other clients must keep their connections. */
  async step(name: string, work: () => Promise<unknown>): Promise<void> {
    let peakMib = 0;
    const sample = () => {
      peakMib = Math.max(peakMib, ...this.#cgroups.map(anonymousMib));
    };
    const sampler = setInterval(sample, SAMPLE_MS);
    const beganMs = performance.now();
    const cpuMs = cpuMsOf(this.server);
    const deaths = this.#servers.map(async ({ process }) => {
      throw process.error(`ended with ${(await process.exit({ timeoutMs: TIMEOUT_MS })).status}`);
    });
    const measured = async (): Promise<Seen> => {
      await work();
      const bystander = this.#bystander as Worker;
      bystander.postMessage("report");
      return (await once(bystander, "message"))[0];
    };
    const { readMs, writeMs, faults } = await Promise.race([measured(), ...deaths])
      .catch((error: Error) => {
        throw new Error(`${name}: ${error.message}`, { cause: error });
      })
      .finally(() => clearInterval(sampler));
    sample();
    console.log(
      `  ${name}: ${secondsText(performance.now() - beganMs)}, CPU ${secondsText(cpuMsOf(this.server) - cpuMs)}, ` +
        `${peakMib} MiB; others waited ${Math.round(readMs)} ms to read, ${Math.round(writeMs)} ms to write`,
    );
    demand(faults.length === 0, `${name}: ${faults[0]}`);
  }

  /** The body of an answer of the admin port. */
  async get(path: string): Promise<string> {
    const response = await fetch(`http://${HOST}:${this.#adminPort}${path}`);
    const body = await response.text();
    demand(response.ok, `${path}: ${body.slice(0, 200)}`);
    return body;
  }

  /** What a command of the shell prints. */
  async shell(...words: readonly string[]): Promise<string> {
    const cgroup = createCgroup(`rookery-shapes-shell-${this.server.port}`, SHELL_MIB);
    const command = rookeryCommand(["shell", "-q", "-server", this.server.address, ...words]);
    const running = start(inCgroup(cgroup, command), { input: "" });
    let printed = "";
    running.child.stdout.on("data", (text) => {
      printed += text;
    });
    const { code, status } = await running.exit({ timeoutMs: TIMEOUT_MS }).finally(() => cgroup.remove());
    if (code !== 0) throw running.error(`ended with ${status}`);
    return printed;
  }
}

/** The time for which a server's main thread has run. Other programs make the waits longer, but not this. */
function cpuMsOf({ process }: Server): number {
  return Number.parseInt(readFileSync(`/proc/${process.child.pid}/schedstat`, "utf8"), 10) / 1e6;
}
