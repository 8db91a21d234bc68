/** The state with which a copy begins, and the ensemble that all copies with that state found (T2). */
import { createHmac } from "node:crypto";
import { createReadStream } from "node:fs";
import { installTree } from "@rookery/backup";
import { type Founder, quorumSystemOf } from "@rookery/consensus";
import { foundersId } from "@rookery/server/internal";
import type { StorageEngine } from "@rookery/storage";
import { STAT, Tree } from "@rookery/tree";
import {
  fromZooKeeper,
  readLog,
  readZooKeeper,
  type ZkTransaction,
  type ZkTree,
  zooKeeperFiles,
} from "@rookery/zookeeper-files";
import { MARK } from "../control-messages.ts";
import { markOf, newSecret } from "../control-znodes.ts";
import { type Settings, serversOf, votesText } from "../settings.ts";
import { codeOf, hex, messageOf, TakeoverError } from "../takeover-error.ts";
import type { Base, Mark } from "./stage-file.ts";

const CACHE_BYTES = 1 << 20;

/**
 * Fills an empty engine from ZooKeeper's files.
 * @param wanted - `stored`: the mark that the files of a stopped server have. `end`: all that a stopped server has that ran alone.
 * @throws {@link TakeoverError} `STALE` if the files do not lead to the mark, and `DIFFERS`.
 */
export async function importBase(
  engine: StorageEngine,
  settings: Settings,
  wanted: Mark | "stored" | "end",
): Promise<Base> {
  const asked =
    wanted === "stored" ? ((await loggedMark(settings)) ?? storedMark((await read(settings, undefined)).tree)) : wanted;
  const { tree, isDigestRight, warnings } = await read(settings, asked === "end" ? undefined : BigInt(asked.zxid));
  if (asked === "end" && warnings.some((warning) => warning.startsWith("There is no log")) && tree.zxid > 0n)
    throw new TakeoverError(
      "STALE",
      `${settings.dataLogDir ?? settings.dataDir} has no log of ZooKeeper's. Is dataLogDir right?`,
    );
  if (asked !== "end" && storedMark(tree).secret !== asked.secret)
    throw new TakeoverError("STALE", `${settings.dataDir} has the data of another ensemble.`);
  const mark = asked === "end" ? { zxid: hex(tree.zxid), timeMs: Date.now(), secret: newSecret() } : asked;
  // A server of an ensemble gives its configuration this version at its start. Its first snapshot is older than that.
  if (asked !== "end") tree.find("/zookeeper/config")?.stored.writeInt32BE(-1, STAT.version);
  await installTree(engine, tree);
  const base = { mark, digest: await countDigest(engine), hasDigests: isDigestRight !== undefined };
  // Backups of the copy are told apart by this id.
  await engine.writeMeta({ ...engine.meta, clusterId: identityOf(settings, base).clusterId });
  return base;
}

export interface Identity {
  readonly clusterId: string;
  readonly founders: readonly Founder[];
  /** Of this server's disk. */
  readonly nonce: number;
}

/** Every server finds the same founders without asking. Servers with another base or other votes found another ensemble, and cannot join. */
export function identityOf(settings: Settings, { mark, digest }: Base): Identity {
  const servers = serversOf(settings);
  // A blank voter cannot know the digest. Under its mark, only the leader's heartbeats compare the states.
  const state = mark.blank === undefined ? digest : `blank ${mark.blank}`;
  const nonceOf = (sid: number): number => {
    const text = [mark.secret, mark.zxid, state, votesText(servers), sid].join("\n");
    const hash = createHmac("sha256", settings.login ?? "")
      .update(text)
      .digest();
    return Number(hash.readBigUInt64BE(0) >> 11n) || 1;
  };
  const founders = quorumSystemOf(servers).voters.map((sid) => ({ sid, nonce: nonceOf(sid) }));
  return { clusterId: foundersId(founders), founders, nonce: nonceOf(settings.sid) };
}

async function read({ dataDir, dataLogDir, comparesDigests }: Settings, until: bigint | undefined) {
  const data = await readZooKeeper({ dataDir, dataLogDir, until }).catch((cause) => {
    if (codeOf(cause) !== "OUT_OF_RANGE" && codeOf(cause) !== "DAMAGED") throw cause;
    throw new TakeoverError("STALE", messageOf(cause), { cause });
  });
  if (data.isDigestRight === false && comparesDigests) throw new TakeoverError("DIFFERS", data.warnings.join(" "));
  return data;
}

/** The last mark in the logs. Writes may pause meanwhile, and finding it in the tree would mean to read the tree twice. */
async function loggedMark(settings: Settings): Promise<Mark | undefined> {
  try {
    for (const { path } of (await zooKeeperFiles(settings)).logs.toReversed()) {
      let last: { readonly mark: Mark | undefined } | undefined;
      for await (const transaction of readLog(createReadStream(path, { highWaterMark: 1 << 18 }), path))
        last = changeOfMark(transaction) ?? last;
      if (last !== undefined) return last.mark;
    }
  } catch (error) {
    // The tree may not need that file.
    if (codeOf(error) !== "DAMAGED") throw error;
  }
  return undefined;
}

function changeOfMark(from: ZkTransaction): { readonly mark: Mark | undefined } | undefined {
  if (!from.body.includes(MARK)) return undefined;
  const { change, timeMs } = fromZooKeeper(from).transaction;
  const last = (change.type === "multi" ? change.operations : [change]).findLast(
    (one) => (one.type === "create" || one.type === "setData" || one.type === "delete") && one.path === MARK,
  );
  return last && { mark: "data" in last ? markOf(last.data && Buffer.from(last.data), from.zxid, timeMs) : undefined };
}

function storedMark(tree: ZkTree): Mark {
  const znode = tree.find(MARK)?.as(MARK);
  const mark =
    znode && markOf(znode.data, znode.stat.readBigInt64BE(STAT.mzxid), Number(znode.stat.readBigInt64BE(STAT.mtime)));
  if (mark === undefined) throw new TakeoverError("STALE", `ZooKeeper's files have no mark (${MARK}).`);
  return mark;
}

/** A member that had to count the digest after its start would apply entries slowly meanwhile. */
async function countDigest({ state }: StorageEngine): Promise<number> {
  const tree = new Tree(state, { cacheBytesMax: CACHE_BYTES });
  const snapshot = state.snapshot();
  try {
    for (const _ of tree.recount(snapshot));
  } finally {
    snapshot.close();
  }
  const { changes, applied } = tree.takeCommit();
  await state.commit(changes, applied);
  return tree.digest as number;
}
