/** The initial state of a copy, and the identity of the ensemble that all copies with that state bootstrap (T2). */

import { createHmac } from "node:crypto";
import { createReadStream } from "node:fs";
import { installTree } from "@rookery/backup/internal";
import type { Founder } from "@rookery/consensus";
import { quorumSystemOf } from "@rookery/consensus/internal";
import type { StorageEngine } from "@rookery/storage";
import { foundersId } from "@rookery/storage/internal";
import { Tree } from "@rookery/tree";
import { CONFIG_PATH, STAT } from "@rookery/tree/internal";
import type { ZkTransaction } from "@rookery/zookeeper-files";
import {
  fromZooKeeper,
  NO_STEPS,
  readLog,
  Scratch,
  type Steps,
  spoolZooKeeper,
  type ZkNode,
  zooKeeperFiles,
} from "@rookery/zookeeper-files/internal";
import { CONTROL_PATH } from "../control-messages.ts";
import { cutoverOf, newSecret } from "../control-znodes.ts";
import { type Settings, serversOf, votesText } from "../settings.ts";
import { codeOf, hex, messageOf, TakeoverError } from "../takeover-error.ts";
import type { Base, Cutover } from "./stage-file.ts";
import { znodeStep } from "./znode-step.ts";

const CACHE_BYTES = 1 << 20;

/**
 * Fills an empty engine from ZooKeeper's files.
 * @param wanted - `stored`: the baseline zxid that the files of a stopped server have. `end`: everything on a stopped
 *   standalone server.
 * @throws {@link TakeoverError} `STALE` if the files do not lead to the baseline zxid, and `DIFFERS`.
 */
export async function importBase(
  engine: StorageEngine,
  settings: Settings,
  wanted: Cutover | "stored" | "end",
  steps?: Steps,
): Promise<Base> {
  const asked =
    wanted === "stored" ? ((await loggedCutover(settings)) ?? (await savedCutover(settings, steps))) : wanted;
  using scratch = new Scratch(settings.dataDir);
  const until = asked === "end" ? undefined : BigInt(asked.zxid);
  const { tree, isDigestRight, control } = await read(scratch, settings, until, steps);
  if (asked !== "end" && cutoverIn(control).secret !== asked.secret)
    throw new TakeoverError("STALE", `${settings.dataDir} has the data of another ensemble.`);
  const cutover = asked === "end" ? { zxid: hex(tree.zxid), timeMs: Date.now(), secret: newSecret() } : asked;
  await installTree(engine, tree, steps);
  const base = { mark: cutover, digest: await countDigest(engine, steps), hasDigests: isDigestRight !== undefined };
  // This id identifies backups of the copy.
  await engine.writeMeta({ ...engine.meta, clusterId: identityOf(settings, base).clusterId });
  return base;
}

export interface Identity {
  readonly clusterId: string;
  readonly founders: readonly Founder[];
  /** The id of this server's disk. */
  readonly nonce: number;
}

/**
 * Derives the new ensemble's identity. Every server computes the same initial members on its own. One with another
 * baseline or other votes gets another cluster id, and cannot join.
 */
export function identityOf(settings: Settings, { mark: cutover, digest }: Base): Identity {
  const servers = serversOf(settings);
  // A blank voter cannot know the digest. With a baseline that it has set, the states are compared only through the
  // leader's heartbeats.
  const state = cutover.blank === undefined ? digest : `blank ${cutover.blank}`;
  const nonceOf = (sid: number): number => {
    const text = [cutover.secret, cutover.zxid, state, votesText(servers), sid].join("\n");
    const hash = createHmac("sha256", settings.login ?? "")
      .update(text)
      .digest();
    return Number(hash.readBigUInt64BE(0) >> 11n) || 1;
  };
  const founders = quorumSystemOf(servers).voters.map((sid) => ({ sid, nonce: nonceOf(sid) }));
  return { clusterId: foundersId(founders), founders, nonce: nonceOf(settings.sid) };
}

async function read(scratch: Scratch, settings: Settings, until: bigint | undefined, steps: Steps | undefined) {
  const { dataDir, dataLogDir, comparesDigests } = settings;
  let control: ZkNode | undefined;
  const visit = (path: string, node: ZkNode) => {
    if (path === CONTROL_PATH) control = node;
    // A ZooKeeper server of an ensemble sets its configuration znode to this version at its start. Its first snapshot
    // predates that.
    if (path === CONFIG_PATH && until !== undefined) node.stored.writeInt32BE(-1, STAT.version);
  };
  const data = await spoolZooKeeper(scratch, { dataDir, dataLogDir, until }, { visit, steps }).catch((cause) => {
    if (codeOf(cause) !== "OUT_OF_RANGE" && codeOf(cause) !== "DAMAGED") throw cause;
    throw new TakeoverError("STALE", messageOf(cause), { cause });
  });
  // The files of a server without any write are the same as those of a new one whose dataLogDir was forgotten.
  // mutation: takeover-needs-log
  if (data.missingLog !== undefined)
    throw new TakeoverError(
      "STALE",
      `${dataLogDir ?? dataDir} has no log of ZooKeeper's, or only an old one, so acknowledged writes may be missing. Correct dataLogDir. If the log is lost, or no client has ever connected, use rookery import --without-log.`,
    );
  if (data.isDigestRight === false && comparesDigests) throw new TakeoverError("DIFFERS", data.warnings.join(" "));
  return { ...data, control };
}

async function savedCutover(settings: Settings, steps: Steps | undefined): Promise<Cutover> {
  using scratch = new Scratch(settings.dataDir);
  return cutoverIn((await read(scratch, settings, undefined, steps)).control);
}

/**
 * The last baseline zxid in the logs. Writes may be paused meanwhile, and finding it in the tree would mean reading the
 * tree twice.
 */
async function loggedCutover(settings: Settings): Promise<Cutover | undefined> {
  try {
    for (const { path } of (await zooKeeperFiles(settings)).logs.toReversed()) {
      let last: { readonly cutover: Cutover | undefined } | undefined;
      for await (const transaction of readLog(createReadStream(path, { highWaterMark: 1 << 18 }), path))
        last = changeOfCutover(transaction) ?? last;
      if (last !== undefined) return last.cutover;
    }
  } catch (error) {
    // A corrupt file is no error here, since the import may not need it.
    if (codeOf(error) !== "DAMAGED") throw error;
  }
  return undefined;
}

function changeOfCutover(from: ZkTransaction): { readonly cutover: Cutover | undefined } | undefined {
  if (!from.body.includes(CONTROL_PATH)) return undefined;
  const { change, timeMs } = fromZooKeeper(from).transaction;
  const last = (change.type === "multi" ? change.operations : [change]).findLast(
    (one) => (one.type === "create" || one.type === "setData" || one.type === "delete") && one.path === CONTROL_PATH,
  );
  return (
    last && { cutover: "data" in last ? cutoverOf(last.data && Buffer.from(last.data), from.zxid, timeMs) : undefined }
  );
}

function cutoverIn(control: ZkNode | undefined): Cutover {
  const znode = control?.as(CONTROL_PATH);
  const cutover =
    znode &&
    cutoverOf(znode.data, znode.stat.readBigInt64BE(STAT.mzxid), Number(znode.stat.readBigInt64BE(STAT.mtime)));
  if (cutover === undefined)
    throw new TakeoverError("STALE", `ZooKeeper's files have no control znode (${CONTROL_PATH}).`);
  return cutover;
}

/** Computes the digest now. A member that had to do so after its start would apply entries slowly meanwhile. */
async function countDigest({ state }: StorageEngine, steps: Steps = NO_STEPS): Promise<number> {
  const tree = new Tree(state, { cacheBytesMax: CACHE_BYTES });
  const snapshot = state.snapshot();
  try {
    const onZnode = znodeStep(steps, "computing the digest", snapshot);
    for (const _ of tree.recount(snapshot, undefined, onZnode)) {
      // Without this, a state that is larger than the page cache would be read with a page fault for each 4 KiB.
      await snapshot.readAhead?.();
      await new Promise(setImmediate);
    }
  } finally {
    snapshot.close();
  }
  const { changes, applied } = tree.takeCommit();
  await state.commit(changes, applied);
  return tree.digest as number;
}
