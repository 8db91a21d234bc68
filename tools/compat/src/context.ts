/** The resources of one check: a directory, ports, processes and clients. All are released when it ends. */
import { createHash } from "node:crypto";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { mkdirSync, readdirSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { removeDirectory } from "@rookery/testkit/cleanup";
import { RawClient, type Session } from "@rookery/testkit/client";
import { HOST, reservePorts } from "@rookery/testkit/ports";
import { type Command, type Process, type StartOptions, start, until } from "@rookery/testkit/process";
import { rookery, rookeryCommand, Server, type Settings } from "@rookery/testkit/server";

/** The archives were written with these credentials. */
export const SUPER = "super:promise";
export const SUPER_DIGEST = {
  "DigestAuthenticationProvider.superDigest": `super:${createHash("sha1").update(SUPER).digest("base64")}`,
};
const ENVIRONMENT = {
  NO_COLOR: "1",
  NODE_NO_WARNINGS: "1",
  NODE_EXTRA_CA_CERTS: undefined,
  ROOKERY_HISTORY: "",
  ...Object.fromEntries(
    Object.keys(process.env).flatMap((name) => (/JVMFLAGS$|^XDG_/.test(name) ? [[name, undefined]] : [])),
  ),
};
/** Nothing expires, is collected or is reported as slow while a check runs, and a busy machine causes no election. */
const PATIENT: Settings = {
  initLimit: 60,
  syncLimit: 30,
  electionTimeout: 10_000,
  maxSessionTimeout: 3_600_000,
  "znode.container.checkIntervalMs": 3_600_000,
  "fsync.warningthresholdms": 600_000,
};
/** Takes back those settings and the test kit's. The addresses stay, and the admin port stays off. */
export const DEFAULTS: Settings = Object.fromEntries(
  [...Object.keys({ ...PATIENT, ...SUPER_DIGEST }), "tickTime", "maxClientCnxns", "4lw.commands.whitelist"].map(
    (key) => [key, undefined],
  ),
);
/** A client gives up on a server that is silent for two thirds of this. */
export const SESSION_TIMEOUT_MS = 180_000;
/** Another run may have the ports of an archive. */
const CLAIM_TIMEOUT_MS = 600_000;

interface CommandOptions extends StartOptions {
  /** The main.js of another build than the checkout. */
  readonly main?: string;
}

export function mainOf(root: string): string {
  return join(root, "apps/rookery/dist/main.js");
}

export class Context {
  /** The built checkout under test. */
  readonly root: string;
  readonly directory: string;
  readonly problems: string[] = [];
  /** The check's current step, which prefixes each reported problem. */
  step = "";
  readonly #deferred: (() => unknown)[] = [];

  constructor(root: string, directory: string) {
    this.root = root;
    this.directory = directory;
    // The packages are installed here, because a server looks for its storage engine from its working directory.
    const packages = this.mkdir("node_modules/@rookery");
    for (const name of readdirSync(join(root, "packages")))
      symlinkSync(join(root, "packages", name), join(packages, name));
    this.write("package.json", '{ "type": "module", "private": true }\n');
  }

  report(problem: string): void {
    this.problems.push(`${this.step === "" ? "" : `${this.step}: `}${problem.replaceAll(`${this.directory}/`, "")}`);
  }

  /** Runs `step` when the check ends. The newest runs first. */
  defer(step: () => unknown): void {
    this.#deferred.push(step);
  }

  async end(): Promise<void> {
    for (const step of this.#deferred.splice(0).reverse()) await step();
    removeDirectory(this.directory);
  }

  path(...names: string[]): string {
    return resolve(this.directory, ...names);
  }

  mkdir(name: string): string {
    mkdirSync(this.path(name), { recursive: true });
    return this.path(name);
  }

  write(name: string, text: string, mode?: number): string {
    this.mkdir(dirname(name));
    writeFileSync(this.path(name), text, { mode });
    return this.path(name);
  }

  /** The first of `count` free ports in a row. */
  async ports(count = 1): Promise<number> {
    const { first, release } = await reservePorts(count);
    this.defer(release);
    return first;
  }

  /** Waits for the fixed ports of a stored ensemble, and reserves them as the test kit does. */
  async claim(first: number, count: number): Promise<void> {
    for (let port = first; port < first + count; port++) {
      const isMarked = async () => {
        const mark = createSocket("udp4").bind({ port, address: HOST, exclusive: true });
        const isBound = await once(mark, "listening").then(Boolean, () => false);
        if (isBound) this.defer(() => mark.close());
        else mark.close();
        return isBound;
      };
      await until(`another program to release port ${port}`, [], isMarked, { timeoutMs: CLAIM_TIMEOUT_MS });
    }
  }

  spawn(command: Command, options: StartOptions = {}): Process {
    const child = start(command, { cwd: this.directory, ...options, env: { ...ENVIRONMENT, ...options.env } });
    this.defer(() => child.kill());
    return child;
  }

  /** Starts `rookery ARGS`. */
  start(args: readonly string[], { main = mainOf(this.root), ...options }: CommandOptions = {}): Process {
    return this.spawn(rookeryCommand(args, main), options);
  }

  /** Runs `rookery ARGS` to its end, whatever its exit code. */
  run(args: readonly string[], options?: CommandOptions) {
    return this.start(args, { input: "", ...options }).exit();
  }

  /** The standard output of `rookery ARGS`, which must succeed. */
  async output(args: readonly string[], options?: CommandOptions): Promise<string> {
    const child = this.start(args, { input: "", ...options });
    const { status, stdout } = await child.exit();
    if (status !== 0) throw child.error(`ended with ${status}`);
    return stdout;
  }

  /** A server for the data directory `name`. It is not started. */
  server(name: string, port: number, settings: Settings = {}, id?: number): Server {
    const server = new Server(port, {
      program: rookery(mainOf(this.root)),
      directory: this.path(`${name}.conf`),
      cwd: this.directory,
      env: ENVIRONMENT,
      settings: { dataDir: this.path(name), ...PATIENT, ...SUPER_DIGEST, ...settings },
      ...(id === undefined ? {} : { id }),
    });
    this.defer(() => server.discard());
    return server;
  }

  /** A standalone server that serves. */
  async standalone(name: string, settings?: Settings): Promise<Server> {
    return this.server(name, await this.ports(), settings)
      .start()
      .serving();
  }

  /** A session, by default that of the super user. */
  async client(
    port: number,
    { auth = SUPER, ...options }: { auth?: string | null; session?: Session; timeoutMs?: number } = {},
  ) {
    const client = (await RawClient.openAny([port], { timeoutMs: SESSION_TIMEOUT_MS, ...options })).keepAlive();
    this.defer(() => client.drop());
    if (auth !== null) await client.auth("digest", auth);
    return client;
  }
}

/**
 * The `server.N` lines of an ensemble. Client, quorum and election port of a server are `stride` apart, from
 * `first + N` on.
 */
export function serverLines(first: number, ids: readonly number[] = [1, 2, 3], stride = 3): Record<string, string> {
  const line = (port: number) => `${HOST}:${port + stride}:${port + 2 * stride}:participant;${HOST}:${port}`;
  return Object.fromEntries(ids.map((id) => [`server.${id}`, line(first + id)]));
}
