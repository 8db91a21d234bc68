/**
 * Decides whether a disk holds only the traces of a first start with a wrong id, or without the server lines (DESIGN.md
 * of the consensus, §13.5). The caller then replaces it by an empty one, to which all rules for empty disks apply.
 * **Invariant**: such a disk has no client's write, and has promised nothing to another server.
 */

import { ENTRY, membersOfEpoch, quorumSystemOf } from "@rookery/consensus/internal";
import type { StorageEngine } from "@rookery/storage";
import { Tree, type Znode } from "@rookery/tree";
import { CONFIG_PATH, decodeTransaction, lineageIn, STAT, sessionIdOf } from "@rookery/tree/internal";
import { needsPermit } from "../../identity/bootstrap.ts";
import type { EnsembleOptions, ServerOptions } from "../../options.ts";
import { rowsOf } from "./boot.ts";
import { EPOCHS_SKIPPED, recordedMembers } from "./disk-ensemble.ts";

const CACHE_BYTES = 1 << 20;
const READ = { entriesMax: 4096, bytesMax: 16 << 20 };
/** The znodes of a new tree, except /zookeeper/config, which the server itself writes. */
const FIRST_PATHS = ["/", "/zookeeper", "/zookeeper/quota"];

/** Whether the disk does not fit these settings, and nothing is lost if the server starts with an empty one instead. */
export async function countsAsEmpty(
  engine: StorageEngine,
  ensemble: Pick<EnsembleOptions, "sid" | "members" | "clusterId" | "autocreate" | "vouched">,
  { reconfigEnabled, autoJoin }: Partial<Pick<ServerOptions, "reconfigEnabled" | "autoJoin">>,
): Promise<boolean> {
  const { sid, members, clusterId, vouched } = ensemble;
  const { meta, log, recovery } = engine;
  const hasOtherId = meta.sid !== sid;
  const isBlank = meta.acceptedEpoch === 0 && log.last.index === 0;
  // mutation: wrong-id-counts
  if (isBlank && hasOtherId) return true;
  // A server that stays the only voter keeps its ensemble, which observers may follow.
  const getsCompany = quorumSystemOf(members).voters.some((voter) => voter !== sid);
  // mutation: standalone-start-counts
  if (!hasOtherId && !getsCompany) return false;
  if (meta.clusterId === clusterId || recovery.stateLost !== undefined || !hasOnlyLedItself(engine)) return false;
  const tree = new Tree(engine.state, { cacheBytesMax: CACHE_BYTES });
  // mutation: written-state-stays
  if (!isAsNew(tree)) return false;
  const traces = await tracesUnlessWritten(engine, tree);
  if (traces === undefined || (await namesOthers(engine, tree))) return false;
  if (hasOtherId) return true;
  // Under the same id the data can grow into an ensemble. It stays wherever an empty disk could not do the same.
  if (traces.hasSessions) return false;
  if (clusterId !== undefined) return true;
  const mayHaveGuests = traces.hadLines && (reconfigEnabled === true || autoJoin === true);
  return !mayHaveGuests && (!needsPermit({ ...ensemble, autoJoin }) || vouched === true);
}

function hasOnlyLedItself({ meta, log, state }: StorageEngine): boolean {
  const { sid, nonce, founders, acceptedEpoch, acceptedLeader } = meta;
  // An election adds an entry. A restore or an import skips epochs.
  const isRestored = lineageIn(state) !== undefined || acceptedEpoch - log.last.index >= EPOCHS_SKIPPED;
  // A server may be killed between its bootstrap and its first epoch.
  const hasFollowed = acceptedEpoch > 0 && acceptedLeader !== sid;
  return !hasFollowed && founders.length === 1 && founders[0]?.nonce === nonce && !isRestored;
}

/** Every write changes the stat of one of the first znodes, also if a later write undoes it. */
function isAsNew(tree: Tree): boolean {
  const isUnset = (node: Znode, field: number) => !node.isNewer(field, 0, 0);
  const isUntouched = (node: Znode | undefined) =>
    node?.aversion === 0 && isUnset(node, STAT.mzxid) && isUnset(node, STAT.pzxid);
  const config = tree.find(CONFIG_PATH);
  if (config?.aversion !== -1 || !isUnset(config, STAT.pzxid)) return false;
  const isOwnConfig = isUnset(config, STAT.mzxid) || recordedMembers(tree).length > 0;
  return isOwnConfig && FIRST_PATHS.every((path) => isUntouched(tree.find(path)));
}

interface Traces {
  /** A session is open at the end of the log. */
  readonly hasSessions: boolean;
  /** The server has led with server lines, and so with an open peer port. */
  readonly hadLines: boolean;
}

/** Undefined if an entry beyond the state is a client's write. */
async function tracesUnlessWritten({ log }: StorageEngine, tree: Tree): Promise<Traces | undefined> {
  const sessions = new Set(tree.sessions.keys());
  let hadLines = recordedMembers(tree).length > 0;
  for (let from = tree.applied.index + 1; from <= log.last.index;) {
    const entries = await log.read(from, READ);
    from += entries.length;
    for (const { kind, payload } of entries) {
      if (kind !== ENTRY.transaction) continue;
      const transaction = decodeTransaction(payload);
      const { change } = transaction;
      const { type } = change;
      const session = sessionIdOf(transaction);
      if (type === "createSession") sessions.add(session);
      else if (type === "closeSession") sessions.delete(session);
      const isLines = session === 0n && change.type === "setData" && change.path === CONFIG_PATH;
      hadLines ||= isLines;
      const isWrite = !isLines && !["createSession", "closeSession", "failure", "format"].includes(type);
      // mutation: written-log-stays
      if (isWrite) return undefined;
    }
  }
  return { hasSessions: sessions.size > 0, hadLines };
}

/** Whether another server has been a member, as far as the disk remembers. */
async function namesOthers(engine: StorageEngine, tree: Tree): Promise<boolean> {
  const { epochs, configurations } = await rowsOf(engine, tree);
  const named = [...epochs.flatMap((row) => membersOfEpoch(row)?.members ?? []), ...recordedMembers(tree)];
  return configurations.length > 0 || named.some(({ sid }) => sid !== engine.meta.sid);
}
