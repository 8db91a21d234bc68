/**
 * The stage `marking`: a stopped server makes the mark through the servers that still serve, and becomes a blank voter. That is a founder with
 * an empty log. Its own files can never have the mark, and it needs none of them.
 *
 * **Invariant** (T4): a blank voter was fenced before its mark was made, has seen that mark committed, and has been fenced since. So all that it
 * has acknowledged lies below the mark, and each later write is on a quorum without it. Every quorum with it has a log with all of these.
 */
import { isCoordinationError } from "@rookery/client";
import { markText, newSecret, type View } from "./board.ts";
import { deniedText, findingsFromAfar } from "./checks.ts";
import { lift } from "./fence.ts";
import type { Mark } from "./record.ts";
import { isUnanswered, type Seat } from "./seat.ts";
import { isQuorum, othersAddresses, serversOf } from "./settings.ts";
import { type Srvr, srvrOf } from "./srvr.ts";
import { refusal } from "./takeover-error.ts";
import { stopForGood } from "./vote.ts";

/** A server that has no answer after so many tries lifts its fence again. ZooKeeper may need the vote. */
const TRIES = 5;
const RETRY_MS = 200;

/** What the other servers say to `srvr`. Undefined stands for one that does not serve. */
export type Others = readonly (Srvr | undefined)[];

export function askOthers({ host }: Seat): Promise<Others> {
  return Promise.all(othersAddresses(host.settings).map((address) => srvrOf(host, address)));
}

/** Whether no other vote can be Rookery's. */
export function areAllZooKeeper(others: Others): boolean {
  return others.every((one) => one?.isRookery === false);
}

/**
 * Enters the stage, if this server may make the mark. Otherwise resolves to the reason why not.
 * @throws {@link TakeoverError} `REFUSED` if the ensemble cannot be taken over.
 */
export async function beginMarking(seat: Seat, others: Others): Promise<string | undefined> {
  const { settings } = seat.host;
  const srvr = others.find((one) => one !== undefined);
  if (srvr === undefined) return "no other server serves";
  // Nothing has read the ACLs, so nothing shows that any client may give orders.
  if (settings.login === undefined) return "takeover.login is not set";
  if (isQuorum(serversOf(settings), [seat.id])) return "its vote alone is a majority";
  try {
    if (!isFree(seat, await readBoard(seat), others)) return "another server has made the mark";
    await refuseObstacles(seat, srvr);
  } catch (error) {
    if (isCoordinationError(error, "NO_AUTH")) throw refusal(deniedText(settings, error));
    if (!isUnanswered(error)) throw error;
    return "no other server gives a session";
  }
  await seat.write({ stage: "marking", secret: newSecret() });
  return undefined;
}

/** Leaves the stage for `taking`, or for `reading` with the fence lifted. */
export async function makeMark(seat: Seat): Promise<void> {
  const { host } = seat;
  const { secret } = seat.record;
  let mark: Mark | undefined;
  try {
    if (secret !== undefined) {
      // mutation: fence-before-cutover
      await stopForGood(host);
      mark = await committedMark(seat, secret);
    }
  } finally {
    if (mark === undefined) {
      // The secret goes first. A mark with it may still come, and must not count once ZooKeeper could have run here.
      // mutation: forget-cutover
      await seat.write({ secret: undefined });
      await lift(host);
      await seat.write({ stage: "reading" });
    }
  }
  if (mark === undefined) return;
  await host.removeData();
  await seat.write({ stage: "taking", secret: undefined, base: { mark, digest: undefined, hasDigests: false } });
  host.say(`Rookery has the vote of server ${seat.id}. It serves when a majority of the servers is Rookery's.`);
}

/** The mark with this secret. Undefined if another server was first, or if no answer comes. */
async function committedMark(seat: Seat, secret: string): Promise<Mark | undefined> {
  for (let tries = 0; tries < TRIES && !seat.signal.aborted; tries++) {
    try {
      let view = await readBoard(seat);
      const others = await askOthers(seat);
      const srvr = others.find((one) => one !== undefined);
      if (srvr !== undefined) {
        if (view.mark?.secret !== secret && isFree(seat, view, others)) {
          await seat.board?.replace(view, markText(secret, seat.id));
          view = await readBoard(seat);
        }
        // mutation: own-cutover-only
        if (view.mark?.secret !== secret) return undefined;
        // The members may have changed since the first look. A change behind the mark shows in the others' logs.
        if (!srvr.isRookery) await refuseObstacles(seat, srvr);
        return view.mark;
      }
    } catch (error) {
      if (!isUnanswered(error)) throw error;
    }
    await seat.pause(RETRY_MS);
  }
  return undefined;
}

/** Whether a new mark would make no other server's copy or vote useless. */
function isFree({ id }: Seat, { mark, statuses }: View, others: Others): boolean {
  if (others.some((one) => one?.isRookery === true)) return false;
  return mark === undefined || (areAllZooKeeper(others) && [...statuses.keys()].every((one) => one === id));
}

async function readBoard(seat: Seat): Promise<View> {
  const board = await seat.connect(seat.others);
  await board.client.sync("/", { timeoutMs: 2000 });
  return board.read();
}

async function refuseObstacles(seat: Seat, srvr: Srvr): Promise<void> {
  const { client } = await seat.connect(seat.others);
  const stops = (await findingsFromAfar(seat.host.settings, srvr, client)).filter(({ level }) => level === "stop");
  if (stops.length > 0) throw refusal(`No vote is taken:\n${stops.map(({ text }) => `  ${text}`).join("\n")}`);
}
