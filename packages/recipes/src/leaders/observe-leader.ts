/** Follows who leads an election, without taking part in it. */
import { type Client, type OptionRules, rules } from "@rookery/client";
import { Bell } from "../support/auto-reset-event.ts";
import { afterSync, connected, expectedCodes, ifExists, unwatch } from "../support/calls.ts";
import { checkRecipe, SIGNAL_RULES } from "../support/checks.ts";
import { contender } from "../support/contenders.ts";
import { throwLater, warn } from "../support/notify.ts";
import { Recovery } from "../support/recovery.ts";
import { isStop } from "../support/stopping.ts";
import { REVOKE } from "../support/ticket.ts";
import { childPath, inOrder } from "../support/ticket-names.ts";
import { limit } from "../support/waiting.ts";
import type { Participant } from "./participants.ts";

export interface ObserveLeaderOptions {
  /** Aborting it ends the iterator without an error. After `AbortSignal.timeout`, it throws `ABORTED`. */
  readonly signal?: AbortSignal | undefined;
  /** Whether a leader is yielded again when it changes its `id` with `proclaim`. Its `token` stays. Default false. */
  readonly followData?: boolean | undefined;
  /** Called when a server refuses a read, which is retried after a backoff. Default: the process warns. */
  readonly onProblem?: ((error: Error) => void) | undefined;
}

const OBSERVE_RULES: OptionRules<ObserveLeaderOptions> = {
  ...SIGNAL_RULES,
  followData: rules.boolean,
  onProblem: rules.function,
};

/**
 * Yields the current leader of the election at `path`, and then each new one. Undefined means that nobody leads. It
 * works for a {@link LeaderLatch} and a {@link LeaderSelector}, and for Curator's.
 *
 * ```ts
 * for await (const leader of observeLeader(client, "/leaders/scheduler", { signal })) route(leader?.id);
 * ```
 *
 * - **It only reads**, and watches the leader's znode. Candidates that come and go behind the leader cost nothing.
 * - **A reader that is slow to ask** gets only the newest leader and value, so a short term may be missed.
 * - **A connection breaks, the session expires:** nothing is yielded until the servers answer again. The last leader
 *   may be out of date meanwhile. A leader is the one that the servers see, which may not have noticed it yet.
 *
 * @throws CoordinationError `CLOSED` if the client is closed; `NO_AUTH` if the first read is refused.
 */
export function observeLeader(
  client: Client,
  path: string,
  options: ObserveLeaderOptions = {},
): AsyncGenerator<Participant | undefined, void, undefined> {
  checkRecipe("observeLeader", client, path, options, OBSERVE_RULES);
  return leaders(client, path, options);
}

async function* leaders(client: Client, path: string, { signal, followData, onProblem }: ObserveLeaderOptions) {
  const what = `observing the leader of ${path}`;
  const recovery = new Recovery(client, (error) => {
    try {
      if (onProblem === undefined) warn(`${what} tries again`, error);
      else onProblem(error);
    } catch (thrown) {
      throwLater(thrown);
    }
  });
  const watcher = new LeaderWatcher(client, path);
  const read = () => limit(what, { signal }, (each) => recovery.run(each, () => watcher.read(each)));
  try {
    let leader = await read();
    for (;;) {
      const last = leader;
      yield leader;
      do {
        await limit(what, { signal }, (each) => watcher.bell.wait(each));
        leader = await read();
      } while (leader?.token === last?.token && !(followData && isProclaimed(leader, last)));
    }
  } catch (error) {
    if (!isStop(error, signal)) throw error;
  } finally {
    watcher.unwatchAllBut(undefined);
  }
}

/** A request for revocation overwrites the leader's data too, but is not the leader's value. */
function isProclaimed(leader: Participant | undefined, last: Participant | undefined): boolean {
  return leader?.id !== last?.id && leader?.id !== REVOKE;
}

class LeaderWatcher {
  /** Rings when the result of the last read may be out of date. */
  readonly bell = new Bell();
  private readonly client: Client;
  private readonly path: string;
  private readonly watched = new Set<string>();

  constructor(client: Client, path: string) {
    this.client = client;
    this.path = path;
  }

  async read(signal: AbortSignal): Promise<Participant | undefined> {
    const { client, path, bell, watched } = this;
    const watch = bell.ring;
    // A read-only server's list may be stale.
    await connected(client, signal);
    bell.reset();
    watched.add(path);
    const list = () => ifExists(client.getChildren(path, { watch, signal, expectedCodes }));
    const found = await afterSync(client, { signal }, list);
    if (found === undefined && (await client.exists(path, { watch, signal })) !== undefined) bell.ring();
    for (const name of inOrder(found?.children ?? [])) {
      watched.add(childPath(path, name));
      const first = await contender(client, path, name, signal, watch);
      if (first === undefined) continue;
      // Nobody can get ahead of the leader, so only its own znode matters.
      this.unwatchAllBut(first.path);
      return { ...first, isLeader: true };
    }
    this.unwatchAllBut(path);
    return undefined;
  }

  unwatchAllBut(kept: string | undefined): void {
    for (const path of this.watched) {
      if (path === kept) continue;
      this.watched.delete(path);
      unwatch(this.client, path, this.bell.ring);
    }
  }
}
