/**
 * Recovers a member whose stored state is corrupt. It fetches a snapshot from a peer before it joins the consensus. Its
 * log and its promises are intact, so it then continues where it was.
 * **Invariant**: every entry that the member has acknowledged is in its log or in the fetched state.
 */
import type { Installation, LogPosition, StorageEngine } from "@rookery/storage";
import type { PeerNetwork } from "../../ensemble/peer-network-interface.ts";
import type { Logger } from "../../logger.ts";
import type { Runtime } from "../../runtime-interfaces.ts";
import { ANY_SNAPSHOT } from "./snapshot-rows.ts";
import type { SnapshotTransport } from "./snapshot-transfer.ts";
import { Snapshots } from "./snapshots.ts";

/** How long a server may send nothing, in milliseconds, before another one is asked. */
const SILENCE_MS = 5000;
const POLL_MS = 250;
const NOTHING: LogPosition = { index: 0, epoch: 0, counter: 0, chain: 0 };

/** Resolves when a state is installed. Waits without a timeout for a server that has one. */
export async function fetchState(
  engine: StorageEngine,
  peers: PeerNetwork,
  runtime: Runtime,
  logger: Logger,
): Promise<void> {
  const linked = new Set<number>();
  let asked = 0;
  let heardMs = Number.NEGATIVE_INFINITY;
  let isFinishing = false;
  let end: { resolve(): void; reject(error: Error): void } = { resolve: () => {}, reject: () => {} };
  const ended = new Promise<void>((resolve, reject) => {
    end = { resolve, reject };
  });
  const carrier: SnapshotTransport = {
    send: (to, message) => peers.send(to, message),
    get role() {
      return { leader: asked, epoch: 0 };
    },
    get installing() {
      return isFinishing;
    },
    install: (from: number, installation: Installation, position: LogPosition) => {
      if (!isUsable(engine, position)) {
        logger.warn(
          { code: "STATE_FETCH_TOO_OLD", peer: from, index: position.index },
          "the peer's state is older than the start of this server's log",
        );
        return false;
      }
      isFinishing = true;
      // mutation: finish-fetched-state
      installation.finish().then(end.resolve, end.reject);
      return true;
    },
    snapshotFailed: () => {},
    snapshotSent: () => {},
    core: { epochs: [], learners: new Map() },
  };
  const base = { engine, runtime, logger, fail: (error: Error) => end.reject(error) };
  const snapshots = new Snapshots(base, carrier, () => Promise.reject(new Error("there is no state to send")));
  const poll = (): void => {
    if (isFinishing || runtime.monotonicMs() - heardMs < SILENCE_MS || linked.size === 0) return;
    heardMs = runtime.monotonicMs();
    const all = [...linked].sort((a, b) => a - b);
    asked = all.find((sid) => sid > asked) ?? (all[0] as number);
    logger.info({ code: "STATE_FETCH_STARTED", peer: asked }, "fetching the state from a peer");
    peers.send(asked, ANY_SNAPSHOT);
  };
  peers.handlers = {
    onLinkUp: (sid) => {
      linked.add(sid);
      poll();
    },
    onLinkDown: (sid) => {
      linked.delete(sid);
      if (sid === asked) heardMs = Number.NEGATIVE_INFINITY;
    },
    onMessage: (sid, message) => {
      // Other messages are ignored. The other members see this server as connected but silent.
      if (
        sid !== asked ||
        (message.type !== "snapshotOffer" && message.type !== "snapshotChunk" && message.type !== "snapshotGone")
      )
        return;
      heardMs = runtime.monotonicMs();
      if (message.type === "snapshotOffer" && !isUsable(engine, message.position)) return;
      snapshots.onMessage(sid, message);
    },
    onTurnEnd: () => {},
    onDrained: () => {},
    onBulkDown: (sid) => {
      if (sid === asked) snapshots.onMessage(sid, { type: "snapshotGone", position: NOTHING });
    },
    onRefused: () => {},
  };
  const timer = runtime.every(POLL_MS, poll);
  try {
    await peers.start();
    await ended;
    logger.warn(
      { code: "STATE_FETCHED", index: engine.state.applied.index, peer: asked },
      "recovered the state from a peer",
    );
  } finally {
    timer.stop();
    await snapshots.stop();
    await peers.close();
  }
}

/** Whether a state at this index fits the log: the log continues from there, or ends before it. */
function isUsable({ log }: StorageEngine, { index }: { readonly index: number }): boolean {
  return index >= log.firstIndex || index >= log.last.index;
}
