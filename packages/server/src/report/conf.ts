/** The four-letter words `conf` and `dirs`. Source: ZooKeeper 3.9, ZooKeeperServer.dumpConf; specification §10.3. */
import { configText } from "../ensemble/ensemble-text.ts";
import type { EnsembleOptions } from "../options.ts";
import type { Report } from "./report.ts";

/** The configuration. It includes the directories of state and log, each with the number of bytes in it. */
export function conf({ member, clientPort, secureClientPort }: Report): string {
  const { options } = member.base;
  const { ensemble } = member.membership;
  const { stateBytes, logBytes } = member.base.engine.sizes();
  const directory = options.dataDirectory ?? "";
  const self = ensemble?.members.find(({ sid }) => sid === member.base.sid);
  return [
    `clientPort=${clientPort}`,
    `secureClientPort=${secureClientPort}`,
    `dataDir=${directory}`,
    `dataDirSize=${stateBytes}`,
    `dataLogDir=${options.logDirectory ?? directory}`,
    `dataLogSize=${logBytes}`,
    `tickTime=${options.tickTimeMs}`,
    `maxClientCnxns=${options.maxClientConnections}`,
    `minSessionTimeout=${member.handshakes.minTimeoutMs}`,
    `maxSessionTimeout=${member.handshakes.maxTimeoutMs}`,
    `clientPortListenBacklog=${options.clientPortListenBacklog ?? -1}`,
    // ZooKeeper prints 0 for a server without an ensemble, whatever the ids of its sessions begin with.
    `serverId=${self === undefined ? 0 : (self.id ?? self.sid)}`,
    ...(ensemble === undefined ? [""] : ensembleLines(ensemble, member)),
  ].join("\n");
}

/** Source: ZooKeeper 3.9, QuorumZooKeeperServer.dumpConf. The last line does not end with a line break. */
function ensembleLines(ensemble: EnsembleOptions, { role, membership }: Report["member"]): readonly string[] {
  const self = ensemble.members.find(({ sid }) => sid === ensemble.sid);
  const lines = [
    `initLimit=${ensemble.initLimit}`,
    `syncLimit=${ensemble.syncLimit}`,
    "electionAlg=3",
    `electionPort=${self?.electionPort ?? 0}`,
    `quorumPort=${self?.peerPort ?? 0}`,
    `peerType=${self?.role === "observer" ? 1 : 0}`,
  ];
  return role.isReadOnly
    ? [...lines, ""]
    : [...lines, `membership: \n${configText(ensemble.members, membership.version)}`];
}

export function dirs({ member }: Report): string {
  const { stateBytes, logBytes } = member.base.engine.sizes();
  return `datadir_size: ${stateBytes}\nlogdir_size: ${logBytes}\n`;
}
