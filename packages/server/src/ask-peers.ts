/**
 * Asks the other servers of an ensemble whether they serve, on behalf of a stopped server. It uses their peer ports,
 * since the server lines need not name client ports, and the peers' TLS and SASL settings. It only begins a handshake:
 * every server answers a hello with its own, and this end then refuses.
 */
import { randomInt } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import type { Hello } from "@rookery/protocol/peer";
import type { StorageEngine } from "@rookery/storage";
import { NO_CLUSTER, NO_HANDLERS } from "./ensemble/peer-network-interface.ts";
import { SILENT } from "./logger.ts";
import { DEFAULT_OPTIONS, type EnsembleMember, type EnsembleOptions } from "./options.ts";
import { RUNTIME } from "./runtime.ts";
import { meshOf } from "./server.ts";

/** What a server has answered. */
interface PeerReport {
  readonly sid: number;
  readonly clusterId: string;
  readonly isServing: boolean;
  readonly writes: Hello["writes"];
  readonly lineage: Hello["lineage"];
}

interface PeerReports {
  readonly reports: readonly PeerReport[];
  /** The peers that have neither answered nor are known to be down. */
  readonly silent: readonly EnsembleMember[];
  /** Why the handshakes with silent peers were refused, by their sids. */
  readonly refusals: ReadonlyMap<number, string>;
}

const POLL_MS = 50;

/**
 * Resolves when every peer has answered or is known to be down, or else after `timeoutMs`. Rejects if the credentials
 * for peers cannot be used.
 */
export async function askPeers(
  engine: StorageEngine,
  ensemble: EnsembleOptions,
  timeoutMs: number,
): Promise<PeerReports> {
  const peers = ensemble.members.filter(({ sid }) => sid !== ensemble.sid);
  // This server's own port stays closed, so that the command also works on another machine.
  const members = ensemble.members.map((member) => (peers.includes(member) ? member : onLoopback(member)));
  const settings = { ...ensemble, members, listenOnAllIps: false, listenAttempts: 1, discoveryHost: undefined };
  const mesh = await meshOf(DEFAULT_OPTIONS, settings, engine, randomInt(1, 2 ** 48 - 1), RUNTIME, SILENT);
  const reports = new Map<number, PeerReport>();
  const refusals = new Map<number, string>();
  mesh.handlers = { ...NO_HANDLERS, onRefused: (sid, why) => void (reports.has(sid) || refusals.set(sid, why)) };
  const reason = "this is a command that asks whether the ensemble serves, and no running server";
  mesh.guardWith?.({
    // A server of any ensemble answers this introduction, and draws no conclusion from it.
    introduction: { clusterId: NO_CLUSTER },
    isNew: false,
    rejectionReason({ fromSid: sid, clusterId, serving, writes, lineage }, dialled) {
      if (dialled) reports.set(sid, { sid, clusterId, isServing: serving === true, writes, lineage });
      return reason;
    },
    meet: () => reason,
    onStopping: () => {},
  });
  try {
    await mesh.start();
    const endMs = RUNTIME.monotonicMs() + timeoutMs;
    const isKnown = ({ sid }: EnsembleMember) => reports.has(sid) || mesh.isAbsent?.(sid) === true;
    while (!peers.every(isKnown) && RUNTIME.monotonicMs() < endMs) await sleep(POLL_MS);
    return { reports: [...reports.values()], silent: peers.filter((peer) => !isKnown(peer)), refusals };
  } finally {
    await mesh.close();
  }
}

function onLoopback({ otherAddresses: _, ...member }: EnsembleMember): EnsembleMember {
  return { ...member, host: "127.0.0.1", peerPort: 0 };
}
