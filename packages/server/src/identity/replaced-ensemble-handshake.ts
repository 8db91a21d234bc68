/**
 * The handshakes of a standalone server whose data replaces an ensemble. It accepts no peer. It only answers on its old
 * peer port, so that the servers of that ensemble learn of the replacement.
 */
import type { Lineage } from "@rookery/protocol/peer";
import type { EnsembleGuard } from "../ensemble/peer-network-interface.ts";

/** Undefined unless a command has recorded a replacement. */
export function standaloneGuard(clusterId: () => string, lineage: Lineage | undefined): EnsembleGuard | undefined {
  if (lineage?.replaces === undefined) return undefined;
  const reason = "the server that refuses is standalone";
  return {
    // Restored data gets its id with its first epoch.
    get introduction() {
      return { clusterId: clusterId(), lineage, serving: true };
    },
    isNew: false,
    rejectionReason: () => reason,
    meet: () => reason,
    onStopping: () => {},
  };
}
