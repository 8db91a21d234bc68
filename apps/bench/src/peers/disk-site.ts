/** A standalone server on a slow disk of its own. */
import { type Cgroup, createCgroup, inCgroup } from "@rookery/testkit/cgroups";
import { ageTree, fillTree, type LargeTree } from "../load/large-tree.ts";
import type { Loaded, Slice } from "../measure/pairs.ts";
import { progress } from "../report/progress.ts";
import { count } from "../report/table.ts";
import { makeDirectory } from "../system/processes.ts";
import { type DiskLimits, NO_LIMITS, SlowDisk } from "../system/slow-disk.ts";
import { Usage } from "../system/usage.ts";
import { type Server, type Subject, startStandalone, untilAnswered } from "./servers.ts";

/** So much of the tree is overwritten first, which fragments the files as a long life does. */
const AGED_SHARE = 0.2;
/**
 * The load before each slice, in milliseconds. A runtime shrinks its heap after a pause, and the first seconds then pay
 * for thousands of page faults.
 */
const LEAD_IN_MS = 2000;

let cgroups = 0;

export class DiskSite {
  readonly disk: SlowDisk;
  #subject: Subject;
  #cgroup: Cgroup | undefined;
  #server: Server | undefined;

  /** @throws NotRun */
  constructor(subject: Subject, data: string | undefined) {
    this.#subject = subject;
    this.disk = new SlowDisk(makeDirectory(data));
  }

  get server(): Server {
    return this.#server as Server;
  }

  /** The server stands still between its slices. It would else write its backlog in time that does not count. */
  loadedBy(slice: (ms: number) => Promise<Slice>): Loaded {
    return {
      usage: new Usage(() => [this.server.process.pid]),
      resume: () => {
        this.signal("SIGCONT");
        return slice(LEAD_IN_MS);
      },
      slice: (ms) => slice(ms).finally(() => this.signal("SIGSTOP")),
    };
  }

  signal(name: NodeJS.Signals): void {
    process.kill(this.server.process.pid, name);
  }

  /** The disk gets its limits afterwards. */
  async fill(tree: LargeTree, limits: DiskLimits): Promise<void> {
    await this.restart();
    progress(`filling ${this.#subject.name} with ${count(tree.znodes)} znodes`);
    await fillTree(this.server.address, tree);
    await ageTree(this.server.address, tree, Math.ceil(tree.znodes * AGED_SHARE));
    await this.disk.untilQuiet();
    this.disk.limit(limits);
  }

  /** Restarts the server with an empty page cache, and a limit on its memory that includes the page cache. */
  async limitMemory(memoryMib: number): Promise<void> {
    await this.server.process.stop();
    this.disk.evict();
    const cgroup = createCgroup(`rookery-bench-${process.pid}-${++cgroups}`, memoryMib);
    const { program } = this.#subject;
    this.#cgroup = cgroup;
    this.#subject = { ...this.#subject, program: (config) => inCgroup(cgroup, program(config)) };
    await this.restart();
  }

  /** Resolves to the seconds until the first reply. */
  async restart(): Promise<number> {
    await this.#server?.process.kill();
    this.#server = await startStandalone(this.#subject, this.disk.directory);
    await untilAnswered(this.#server, "/");
    return (performance.now() - this.#server.startedAt) / 1000;
  }

  async remove(): Promise<void> {
    // A killed process ends only when its writes are done.
    this.disk.limit(NO_LIMITS);
    await this.#server?.process.kill();
    this.#cgroup?.remove();
    this.disk.remove();
  }
}
