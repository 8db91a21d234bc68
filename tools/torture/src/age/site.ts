/** Three servers with TLS, SASL, an audit log and an admin port, and what their operator does to them. */
import { createHash } from "node:crypto";
import { readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createCgroup } from "@rookery/testkit/cgroups";
import { HOST, reservePorts } from "@rookery/testkit/ports";
import { outputOf, until } from "@rookery/testkit/process";
import { modeOf, type Program, rookery, rookeryCommand, Server, type Settings } from "@rookery/testkit/server";

export const IDS = [1, 2, 3] as const;
export type Id = (typeof IDS)[number];
const PORTS = ["client", "secure", "admin", "peer", "election"] as const;
export type PortName = (typeof PORTS)[number];

export const PASSWORD = "secret";
/** It only catches hangs, so it is long enough for a busy machine. */
export const TIMEOUT_MS = 120_000;

/** A server in 256 MiB restarts itself with these, but not if it has a preloaded module, such as the probe. */
const SMALL_SERVER = { MALLOC_ARENA_MAX: "1", MALLOC_MMAP_THRESHOLD_: "131072" };

export interface SiteOptions {
  readonly directory: string;
  /** 0 takes free ports. */
  readonly firstPort: number;
  /** Of each server. 0 sets no limit. */
  readonly memoryMib: number;
}

interface Variation {
  readonly settings?: Settings;
  readonly env?: NodeJS.ProcessEnv | undefined;
}

export class Site {
  readonly directory: string;
  readonly servers: readonly Server[];
  readonly #firstPort: number;

  /** Writes the certificates and the configurations, and starts nothing. */
  static async plan(options: SiteOptions, variationOf: (id: Id) => Variation): Promise<Site> {
    const firstPort = options.firstPort || (await reservePorts(IDS.length * PORTS.length)).first;
    await issueCertificates(options.directory);
    const module = "org.apache.zookeeper.server.auth.DigestLoginModule";
    writeFileSync(join(options.directory, "jaas.conf"), `Server { ${module} required user_app="${PASSWORD}"; };`);
    return new Site({ ...options, firstPort }, variationOf);
  }

  private constructor({ directory, firstPort, memoryMib }: SiteOptions, variationOf: (id: Id) => Variation) {
    this.directory = directory;
    this.#firstPort = firstPort;
    this.servers = IDS.map((id) => {
      const { settings, env } = variationOf(id);
      return new Server(this.port(id, "client"), {
        id,
        env: { ...(memoryMib > 0 && SMALL_SERVER), ...env },
        program: memoryMib === 0 ? rookery() : limited(`rookery-age-${process.pid}-${id}`, memoryMib),
        directory: join(directory, `server-${id}`),
        logFile: join(directory, `server-${id}.txt`),
        settings: { ...this.#settingsOf(id), ...settings },
      });
    });
  }

  server(id: Id): Server {
    return this.servers[id - 1] as Server;
  }

  port(id: Id, name: PortName): number {
    return this.#firstPort + (id - 1) * PORTS.length + PORTS.indexOf(name);
  }

  async start(): Promise<void> {
    for (const server of this.servers) server.start();
    await this.serving();
  }

  /** Rejects if a server has ended. */
  async serving(): Promise<void> {
    await Promise.all(this.servers.map((server) => server.serving()));
  }

  async kill(): Promise<void> {
    await Promise.all(this.servers.map((server) => server.kill()));
  }

  /** Gives a stopped server an empty disk. */
  wipe(id: Id): void {
    const { dataDir } = this.server(id);
    for (const name of readdirSync(dataDir)) {
      if (name !== "myid") rmSync(join(dataDir, name), { recursive: true });
    }
  }

  /** A request to the admin port, as the superuser. With a body, it is a POST. */
  async admin(id: Id, path: string, body?: object): Promise<string> {
    const response = await fetch(`http://${HOST}:${this.port(id, "admin")}${path}`, {
      headers: { authorization: `digest super:${PASSWORD}`, "x-requested-with": "age", connection: "close" },
      signal: AbortSignal.timeout(TIMEOUT_MS),
      ...(body && { method: "POST", body: JSON.stringify(body) }),
    });
    const text = await response.text();
    if (!response.ok) throw new Error(`${path} answered ${response.status}: ${text}`);
    return text;
  }

  /** Transfers the leadership, and waits until all serve again. */
  async makeLeader(id: Id): Promise<void> {
    const processes = this.servers.map((server) => server.process);
    await until(`server ${id} to lead`, processes, async () => {
      const modes = await Promise.all(this.servers.map(({ port }) => modeOf(port, TIMEOUT_MS)));
      const leader = IDS[modes.indexOf("leader")];
      // The leader refuses while its successor is behind.
      if (leader !== undefined && leader !== id)
        await this.admin(leader, "/commands/transfer_leadership", { server_id: id }).catch(() => {});
      return leader === id;
    });
    await this.serving();
  }

  /** Returns the directory of that server's backups. */
  async backUp(id: Id, kind: "full" | "incremental"): Promise<string> {
    const target = join(this.directory, `backups-${id}/`);
    const flags = ["--data-dir", this.server(id).dataDir, ...(kind === "full" ? ["--keep", "2"] : ["--incremental"])];
    await outputOf(rookeryCommand(["backup", target, ...flags]));
    return target;
  }

  async renewCertificates(): Promise<void> {
    await issueCertificates(this.directory);
    await Promise.all(
      this.servers.map(({ process }) => process.waitFor("CERTIFICATES_RELOADED", { stream: "output" })),
    );
  }

  #settingsOf(id: Id): Settings {
    const tls = readFileSync(join(this.directory, "certs", `server-${id}.cfg`), "utf8").matchAll(/^([\w.]+)=(.*)$/gm);
    const members = IDS.map((n) => [`server.${n}`, `${HOST}:${this.port(n, "peer")}:${this.port(n, "election")}`]);
    return {
      ...Object.fromEntries([...tls].map(([, key, value]) => [key, value])),
      ...Object.fromEntries(members),
      secureClientPort: this.port(id, "secure"),
      secureClientPortAddress: HOST,
      "admin.enableServer": true,
      "admin.serverAddress": HOST,
      "admin.serverPort": this.port(id, "admin"),
      "java.security.auth.login.config": join(this.directory, "jaas.conf"),
      "DigestAuthenticationProvider.superDigest": digestOf("super"),
      logLevel: "info",
      ioThreads: id === 2 ? 1 : 0,
      // A busy machine must cause no election.
      initLimit: 30,
      syncLimit: 15,
      electionTimeout: 8000,
      minSessionTimeout: 4000,
      maxSessionTimeout: 7 * 86_400_000,
      "znode.container.checkIntervalMs": 1000,
      // The logs reach their bounds early in a run.
      logBytesMax: "128m",
      preAllocSize: 4096,
      "audit.enable": true,
      "audit.file": join(this.directory, `audit-${id}`, "audit.log"),
      "audit.fileBytesMax": "1m",
    };
  }
}

/** The id of a user in the scheme `digest`. */
export function digestOf(user: string): string {
  return `${user}:${createHash("sha1").update(`${user}:${PASSWORD}`).digest("base64")}`;
}

async function issueCertificates(directory: string): Promise<void> {
  const servers = IDS.flatMap((id) => ["--server", `${id}=${HOST}`]);
  await outputOf(rookeryCommand(["certs", "-d", join(directory, "certs"), ...servers]));
}

function limited(name: string, memoryMib: number): Program {
  const { path } = createCgroup(name, memoryMib);
  return (config) => ["sh", "-c", 'echo $$ > "$0/cgroup.procs" && exec "$@"', path, ...rookery()(config)];
}
