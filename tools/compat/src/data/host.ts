/**
 * A host of a takeover: a directory with `zoo.cfg` and `data`, in which ZooKeeper and Rookery are started. It needs
 * Linux.
 */
import { readdirSync, readlinkSync, realpathSync, symlinkSync } from "node:fs";
import { atExit, sendSignal } from "@rookery/testkit/cleanup";
import { outputOf, type Process, until } from "@rookery/testkit/process";
import { fourLetterWord, type Settings, writeSettings } from "@rookery/testkit/server";
import { fetchZooKeeper } from "@rookery/testkit/zookeeper";
import { type Context, SUPER_DIGEST, serverLines } from "../context.ts";

/** The recorded takeovers began with this release, and Rookery refuses 3.10 before 1.5. */
const ZOOKEEPER_VERSION = "3.9.5";
const JVM_FLAGS = ["-Xmx128m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:-UsePerfData", "-cp", "jars/*"];
const SETTINGS: Settings = {
  dataDir: "data",
  tickTime: 2000,
  // A ZooKeeper server that wins its election before the others are ready waits this long for them.
  initLimit: 15,
  syncLimit: 30,
  maxClientCnxns: 0,
  maxSessionTimeout: 3_600_000,
  "4lw.commands.whitelist": "*",
  "admin.enableServer": false,
  extendedTypesEnabled: true,
  preAllocSize: 64,
  ...SUPER_DIGEST,
};

/** Configures hosts in the directories `1`, `2` and so on. Host 2 has its log on another disk. */
export async function createHosts(context: Context, first: number, ids: readonly number[], settings: Settings = {}) {
  const jars = await fetchZooKeeper(ZOOKEEPER_VERSION);
  const java = realpathSync((await outputOf(["sh", "-c", "command -v java"])).trim());
  context.defer(atExit(() => killZooKeepers(context.directory, java)));
  return ids.map((id) => {
    context.write(`${id}/data/myid`, `${id}\n`);
    symlinkSync(jars, context.path(`${id}/jars`));
    const dataLogDir = id === 2 ? "datalog" : undefined;
    writeSettings(context.path(`${id}/zoo.cfg`), { ...SETTINGS, dataLogDir, ...serverLines(first, ids), ...settings });
    return new Host(context, id, first + id, java);
  });
}

export class Host {
  readonly id: number;
  readonly port: number;
  readonly java: string;
  /** The latest `rookery serve`. */
  server: Process | undefined;
  readonly #context: Context;

  constructor(context: Context, id: number, port: number, java: string) {
    this.#context = context;
    this.id = id;
    this.port = port;
    this.java = java;
  }

  /** Rookery stores ZooKeeper's command line, environment and output file, so they contain nothing of this machine. */
  startZooKeeper(): this {
    const script = 'exec env -i TZ=UTC LANG=C.UTF-8 "$@" </dev/null >>zookeeper.out 2>&1';
    const command = [this.java, ...JVM_FLAGS, "org.apache.zookeeper.server.quorum.QuorumPeerMain", "zoo.cfg"];
    this.#context.spawn(["sh", "-c", script, "sh", ...command], { cwd: this.#context.path(`${this.id}`) });
    return this;
  }

  /** Starts `rookery ARGS` with this host's settings. */
  rookery(...args: string[]): Process {
    const env = { ROOKERY_TAKEOVER_CREDENTIALS: "rookery:only-for-this-check" };
    return this.#context.start([...args, "--config", "zoo.cfg"], {
      cwd: this.#context.path(`${this.id}`),
      env,
      input: "",
    });
  }

  serve(...flags: string[]): this {
    this.server = this.rookery("serve", ...flags);
    return this;
  }

  /**
   * Runs `rookery takeover ARGS`, which must succeed. On a busy machine a copy may lag, and the command then asks to be
   * run again.
   */
  takeover(...args: string[]): Promise<void> {
    return this.until(`catch up for takeover ${args[0]}`, async () => {
      const command = this.rookery("takeover", ...args);
      const { status, stderr } = await command.exit();
      if (status !== 0 && !stderr.includes("Wait until it has caught up")) throw command.error(`ended with ${status}`);
      return status === 0;
    });
  }

  /** Fails at once if `rookery serve` fails. It may end with 0, when it returns the host to ZooKeeper. */
  until(what: string, holds: () => boolean | Promise<boolean>): Promise<void> {
    const check = () => {
      if (this.server?.status) throw this.server.error(`ended with ${this.server.status}`);
      return holds();
    };
    return until(`host ${this.id} to ${what}`, [], check, { timeoutMs: 300_000 });
  }

  servedBy(side: "Rookery" | "ZooKeeper"): Promise<void> {
    return this.until(`be served by ${side}`, async () => {
      const answer = await fourLetterWord(this.port, "srvr", 2000);
      return /^Mode: /m.test(answer) && answer.includes("rookery") === (side === "Rookery");
    });
  }

  /** Waits until all hosts are ready for the next step. */
  ready(): Promise<void> {
    return this.until("report that all are ready", async () => {
      const { status, stdout } = await this.rookery("takeover", "status").exit();
      return status === 0 && /Next: rookery takeover go|is Rookery's/.test(stdout);
    });
  }
}

/** A ZooKeeper that Rookery restarts is no child of this process. It is found by its working directory. */
function killZooKeepers(directory: string, java: string): void {
  for (const pid of readdirSync("/proc").filter((name) => /^\d+$/.test(name))) {
    try {
      const isOurs =
        readlinkSync(`/proc/${pid}/cwd`).startsWith(`${directory}/`) && readlinkSync(`/proc/${pid}/exe`) === java;
      if (isOurs) sendSignal(Number(pid), "SIGKILL");
    } catch {
      // It has ended, or belongs to another user.
    }
  }
}
