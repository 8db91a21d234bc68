/** Makes a spooled tree from ZooKeeper's files, or from a tree in memory. It is valid as long as its scratch. */
import { buildZooKeeper, loadFile, type ZooKeeperData, type ZooKeeperRange } from "../data-directory.ts";
import type { Scratch } from "../scratch/scratch.ts";
import { NO_STEPS, type Steps } from "../steps.ts";
import { subtree, type ZkTree } from "../tree.ts";
import { type Finishing, Journal } from "./journal.ts";
import type { SpooledTree } from "./spooled-tree.ts";

/** As `readZooKeeper`. */
export function spoolZooKeeper(
  scratch: Scratch,
  range: ZooKeeperRange,
  { steps = NO_STEPS, visit }: Pick<Finishing, "steps" | "visit"> = {},
): Promise<ZooKeeperData<SpooledTree>> {
  let last: Journal | undefined;
  const begin = () => {
    last?.close();
    last = new Journal(scratch);
    return last;
  };
  const finish = (journal: Journal, needsDigest: boolean) =>
    journal.finish({ settles: true, needsDigest, visit, steps });
  return buildZooKeeper({ begin, finish }, range, steps);
}

/** As `readSnapshot`, of a file. */
export async function spoolSnapshot(scratch: Scratch, path: string, steps: Steps = NO_STEPS): Promise<SpooledTree> {
  const journal = await loadFile(new Journal(scratch), path, steps);
  return (await journal.finish({ steps })).tree;
}

export async function spoolTree(
  scratch: Scratch,
  { root, sessions, zxid, unconfirmedRoot }: Pick<ZkTree, "root" | "sessions" | "zxid" | "unconfirmedRoot">,
): Promise<SpooledTree> {
  const journal = Object.assign(new Journal(scratch), { zxid, unconfirmedRoot });
  for (const [id, timeoutMs] of sessions) journal.sessions.set(id, timeoutMs);
  const ids = new Map<Uint8Array, bigint>();
  for (const [path, { data, acl, stored }] of subtree("", root)) {
    if (!ids.has(acl)) {
      journal.addList(BigInt(ids.size), acl);
      ids.set(acl, BigInt(ids.size));
    }
    journal.addZnode(path, data, ids.get(acl) as bigint, stored);
  }
  return (await journal.finish()).tree;
}
