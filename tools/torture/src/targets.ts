/** The servers that a run tortures: how they are started, and which guarantees they are known to lack. */

import { fileURLToPath } from "node:url";
import { type Program, rookery, storageEngineFile } from "@rookery/testkit/server";
import { zookeeper } from "@rookery/testkit/zookeeper";

export interface Target {
  readonly name: "rookery" | "zookeeper";
  readonly command: Program;
  /** The weakness that makes synced reads stale now and then. Undefined if a stale read is a failure. */
  readonly staleSyncs: string | undefined;
  /** Why the servers cannot be given another time. Undefined if they can. */
  readonly realTime: string | undefined;
  /** Why the servers' look-ups of names cannot be slowed down. Undefined if they can. */
  readonly slowNames: string | undefined;
  /** Why the target accepts a disk that was restored from an old copy. Undefined if it does not. */
  readonly oldDisks: string | undefined;
  /** Why the servers do not survive that another program touches their files. Undefined if they do. */
  readonly touchedFiles: string | undefined;
  /** Why the target may lose the data of a server that empty ones join. Undefined if it does not. */
  readonly growth: string | undefined;
}

const LOGGING = fileURLToPath(new URL("../logging/logback.xml", import.meta.url));

/** @throws NotRun if this machine lacks the target. */
export async function targetNamed(name: Target["name"], storageEngine: string | undefined): Promise<Target> {
  return name === "rookery" ? rookeryTarget(storageEngine) : zookeeperTarget();
}

function rookeryTarget(storageEngine: string | undefined): Target {
  const serve = rookery();
  const engine =
    storageEngine === undefined ? [] : ["--storage-engine", storageEngineFile(storageEngine, import.meta.url)];
  return {
    name: "rookery",
    command: (config) => [...serve(config), ...engine],
    staleSyncs: undefined,
    realTime: undefined,
    slowNames: undefined,
    oldDisks: undefined,
    touchedFiles: storageEngine === undefined ? undefined : "only the default engine watches its files",
    growth: undefined,
  };
}

async function zookeeperTarget(): Promise<Target> {
  const flags = ["-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", `-Dlogback.configurationFile=${LOGGING}`];
  return {
    name: "zookeeper",
    command: await zookeeper({ flags, logs: true }),
    staleSyncs: "sync asks no quorum (ZOOKEEPER-1675): a read after it may be stale",
    realTime: "libfaketime makes a JVM take eight times the CPU",
    slowNames: "a JVM looks names up by itself",
    oldDisks: "ZooKeeper takes a disk that was put back for one that is behind",
    touchedFiles: "ZooKeeper does not watch its files",
    growth: "two empty servers of ZooKeeper's outvote the one that has the data",
  };
}
