/**
 * Why there is no leader, and what helps. The log, the probes, the console and `rookery status` say the same, and so do all servers.
 */
import { type Core, Membership } from "@rookery/consensus";

export type Situation = Pick<Core, "belongs" | "missing" | "configurations"> & {
  /** Voters with another disk than the one that has their vote. */
  readonly lostDisks?: readonly { readonly sid: number }[];
};

/** Times by the wall clock. The text names points in time and no durations, so that it stays the same while nothing happens. */
export interface Times {
  readonly startedMs: number;
  /** When the connection to a voter ended. One that is missing and not here has never had one. */
  readonly parted: ReadonlyMap<number, number>;
}

export function whyNoLeader(
  { belongs, missing, configurations, lostDisks = [] }: Situation,
  times: Times,
  isReadOnly = false,
): string {
  const nobodyLeads = `There is no leader, so ${isReadOnly ? "clients can only read" : "clients are not served"}.`;
  const absent =
    missing.length === 0 ? "" : ` There is no connection to server ${missing.join(", ")}.${sinceWhen(missing, times)}`;
  const lost = lostDisks.map(({ sid }) => sid);
  if (lost.length > 0) {
    const disks = ` The data of server ${lost.join(", ")} is gone: its disk was replaced.`;
    const membership = new Membership(configurations);
    const isWhole = (sid: number) => !lost.includes(sid);
    const help = membership.isQuorum((sid) => isWhole(sid) && !missing.includes(sid))
      ? COMES
      : membership.isQuorum(isWhole)
        ? WAITS
        : remedy(membership.voters.filter(isWhole));
    return `${nobodyLeads}${disks}${absent}${help}`;
  }
  const news = belongs ? nobodyLeads : "A new ensemble begins when all its voters have connected once.";
  return `${news}${absent}${missing.length === 0 ? ELECTS : START}`;
}

function sinceWhen(missing: readonly number[], { startedMs, parted }: Times): string {
  const moment = (ms: number) => new Date(ms).toISOString().replace(/\.\d+/, "");
  const since = (sid: number) => {
    const partedMs = parted.get(sid);
    return partedMs === undefined ? `since this server started, at ${moment(startedMs)}` : `since ${moment(partedMs)}`;
  };
  return missing.map((sid) => ` Server ${sid} has been missing ${since(sid)}.`).join("");
}

const START =
  " Start the missing servers. If one is running, check that the first port of its server line is reachable, and look for PEER_REJECTED in both logs.";
const ELECTS = " All voters are connected. If no leader is elected within seconds, check their logs.";
const COMES = " It comes back from the others, which have a majority.";
const WAITS = " Service resumes when a majority of the old disks is back.";

/** @param left - The voters whose data is there. */
function remedy(left: readonly number[]): string {
  const source = left.length === 0 ? "a server that has any" : `server ${left.join(" or ")}`;
  return (
    " A majority is lost, and writes may be lost with it, so there is no automatic recovery. Put the old disks back. Or stop all servers and begin " +
    `again with the data of ${source}: "rookery backup last.backup --data-dir ITS-DIRECTORY", then "rookery restore last.backup ` +
    `--data-dir NEW-DIRECTORY --myid ${left.length === 1 ? left[0] : "ITS-ID"}". Start that server with NEW-DIRECTORY, and each other one with a new ` +
    "directory that holds only its myid and an empty file initialize." +
    (left.length > 1 ? " Back up each of those that have data, and restore the backup with the highest zxid." : "")
  );
}
