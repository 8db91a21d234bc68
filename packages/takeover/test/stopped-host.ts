/**
 * A host whose ZooKeeper server has stopped: its files on a real disk, Rookery's engine in memory, and a power switch.
 */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type EnsembleMember, STATE_TABLES } from "@rookery/server";
import { SILENT } from "@rookery/server/internal";
import { GENESIS, type MemoryEngine, openMemoryEngine, type StorageEngine } from "@rookery/storage";
import { type Change, KIND, Tree } from "@rookery/tree";
import type { ZkTransaction } from "@rookery/zookeeper-files";
import { toZooKeeper, transactionBehind, writeLog, writeSnapshot } from "@rookery/zookeeper-files/internal";
import { onTestFinished } from "vitest";
import { importBase } from "../src/agent/initial-import.ts";
import { CONTROL_PATH } from "../src/control-messages.ts";
import { type Files, REAL_FILES } from "../src/durable-files.ts";
import type { Host } from "../src/host.ts";
import type { Settings } from "../src/settings.ts";

export const at = (epoch: number, counter: number): bigint => (BigInt(epoch) << 32n) | BigInt(counter);

export function transactionOf(zxid: bigint, change: Change): ZkTransaction {
  const last = { ...GENESIS, epoch: Number(zxid >> 32n), counter: Number(zxid & 0xffff_ffffn) - 1 };
  const entry = transactionBehind(last, { sessionHigh: 0, sessionLow: 0, xid: 0, timeMs: 1_790_000_000_000, change });
  return toZooKeeper(entry) as ZkTransaction;
}

/** Creates a znode that is named after its zxid. */
export function written(
  zxid: bigint,
  path = `/${zxid.toString(16)}`,
  data = "",
  kind: number = KIND.persistent,
): ZkTransaction {
  const parentCversion = Number(zxid >> 32n) * 100 + Number(zxid & 0xffff_ffffn);
  const rest = { acl: new Uint8Array(0), ttlMs: kind === KIND.ttl ? 1000 : 0, parentCversion, withStat: false };
  return transactionOf(zxid, { type: "create", path, data: Buffer.from(data), kind, ...rest } as Change);
}

export const WITH_CUTOVER: readonly ZkTransaction[] = [
  written(at(1, 1)),
  written(at(1, 2), CONTROL_PATH, "5".repeat(32)),
];

export function membersOf(ports: readonly number[]): readonly EnsembleMember[] {
  const rest = {
    role: "participant",
    host: "127.0.0.1",
    electionPort: 1,
    clientHost: undefined,
    clientPort: undefined,
  } as const;
  return ports.map((peerPort, at) => ({ ...rest, sid: at + 1, peerPort, weight: 1, group: 0 }));
}

class PowerCut extends Error {}

export class StoppedHost implements Host {
  readonly settings: Settings;
  readonly logger = SILENT;
  /** How many more writes reach a disk. */
  writesLeft = Number.POSITIVE_INFINITY;
  /** How often ZooKeeper was started. */
  starts = 0;
  isZooKeeperRunning = false;
  engine: MemoryEngine | undefined;
  #isOpen = false;

  /** @param epoch - The server's `currentEpoch`. */
  static async with(
    log: readonly ZkTransaction[],
    epoch: number,
    settings: Partial<Settings> = {},
  ): Promise<StoppedHost> {
    const host = new StoppedHost(settings);
    const { dataDir, dataLogDir = dataDir, members } = host.settings;
    await using empty = openMemoryEngine({ tables: STATE_TABLES });
    const { changes, applied } = new Tree(empty.state, { cacheBytesMax: 1 << 20 }).takeCommit();
    await empty.state.commit(changes, applied);
    const snapshot = empty.state.snapshot();
    await writeFile(join(dataDir, "version-2/snapshot.0"), writeSnapshot(snapshot));
    snapshot.close();
    await writeFile(join(dataLogDir, `version-2/log.${log[0]?.zxid.toString(16)}`), writeLog(log));
    for (const name of members.length > 0 ? ["currentEpoch", "acceptedEpoch"] : [])
      writeFileSync(join(dataDir, "version-2", name), `${epoch}`);
    return host;
  }

  private constructor(settings: Partial<Settings>) {
    const directory = mkdtempSync(join(tmpdir(), "rookery-takeover-"));
    onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
    const dataDir = join(directory, "data");
    const dataLogDir = join(directory, "log");
    for (const one of [dataDir, dataLogDir]) mkdirSync(join(one, "version-2"), { recursive: true });
    this.settings = {
      dataDir,
      dataLogDir,
      sid: 1,
      members: membersOf([1, 2, 3]),
      clientPlace: { host: "127.0.0.1", port: 1 },
      dynamicConfigFile: undefined,
      login: "a:b",
      stopCommand: undefined,
      startCommand: undefined,

      comparesDigests: true,
      flushes: true,
      hasTtl: false,
      isQuorumSecure: false,
      schemes: [],
      frameBytesMax: 1 << 20,
      ...settings,
    };
  }

  readonly files: Files = {
    write: async (...all) => this.#powered(() => REAL_FILES.write(...all)),
    move: async (...all) => this.#powered(() => REAL_FILES.move(...all)),
    remove: async (...all) => this.#powered(() => REAL_FILES.remove(...all)),
  };

  readonly old: Host["old"] = {
    find: async () => undefined,
    isRunning: async () => this.isZooKeeperRunning,
    stop: async () => {
      this.isZooKeeperRunning = false;
    },
    canStart: () => true,
    start: async () =>
      this.#powered(() => {
        this.starts++;
        this.isZooKeeperRunning = true;
      }),
  };

  /** Runs `act` with power for so many writes. Resolves to whether they were enough. */
  async withPowerFor(writes: number, act: () => Promise<unknown>): Promise<boolean> {
    this.writesLeft = writes;
    try {
      await act();
      return true;
    } catch (error) {
      if (!(error instanceof PowerCut)) throw error;
      return false;
    } finally {
      this.writesLeft = Number.POSITIVE_INFINITY;
    }
  }

  epochText(name: string): string {
    return readFileSync(join(this.settings.dataDir, "version-2", name), "utf8");
  }

  async openEngine(): Promise<StorageEngine> {
    if (this.#isOpen) throw new Error("the engine is open twice");
    const engine = openMemoryEngine({
      tables: STATE_TABLES,
      sid: this.settings.sid,
      ...(this.engine && { disk: this.engine.disk }),
    });
    this.engine = engine;
    this.#isOpen = true;
    const close = engine.close.bind(engine);
    engine.close = () => close().finally(() => (this.#isOpen = false));
    const wire = <T extends object>(target: T, name: keyof T) => {
      const write = (target[name] as (...all: unknown[]) => unknown).bind(target);
      Object.assign(target, { [name]: async (...all: unknown[]) => this.#powered(() => write(...all)) });
    };
    wire(engine, "writeMeta");
    wire(engine.log, "append");
    wire(engine.log, "truncate");
    return engine;
  }

  hasData(): boolean {
    return this.engine !== undefined;
  }

  async removeData(): Promise<void> {
    this.#powered(() => (this.engine = undefined));
  }

  importBase: Host["importBase"] = async (cutover) => {
    const engine = await this.openEngine();
    return importBase(engine, this.settings, cutover).finally(() => engine.close());
  };

  /** No member starts, so `runTakeover` ends when the vote is taken. */
  startMember = async (): Promise<number> => 0;
  ask = (): Promise<string> => Promise.reject(new Error("nobody answers"));
  connect: Host["connect"] = () => Promise.reject(new Error("nobody answers"));
  reread = async (): Promise<void> => {};
  flagsMissing = (): string[] => [];
  show = async () => async (): Promise<void> => {};
  offer = this.show;
  say(): void {}

  #powered<T>(write: () => T): T {
    if (this.writesLeft-- <= 0) throw new PowerCut();
    return write();
  }
}
