/**
 * One run of an item, as the servers see it: the lock and the entry in the item's state, from their creation to their
 * removal.
 *
 * Each step is one transaction, planned from the last known state of the znodes. If it conflicts or its reply is lost,
 * the znodes are read and the step is planned again. The version of the state fences a run whose lock another consumer
 * has taken over.
 */

import { type CreateResult, isCoordinationError, type SessionId, type Stat, type Zxid } from "@rookery/client";
import { pause } from "../support/auto-reset-event.ts";
import { expectedCodes, ifExists, isInterruption, retryTransient, withGrace } from "../support/calls.ts";
import type { AnyTransaction } from "../support/exactly-once-write.ts";
import { nextVersion } from "../support/versions.ts";
import { encodeState, type JobState, NO_STATE, readState, type StoredState, statePath } from "./attempt-record.ts";
import { idPathOf, isConflict, type QueueHost, type Write } from "./queue-context.ts";
import { newRunId, type Revocation, revocationOf, runIdOf } from "./run-label.ts";

/** Why a run has not begun. */
export type Refusal =
  | { readonly reason: "gone" | "locked" | "declined" | "queue-changed" }
  | { readonly reason: "backoff"; readonly notBeforeMs: number };

/** What is known of an item's znodes. */
interface View {
  readonly lock: "ours" | "free" | "other";
  /** Set if this run's lock was read. Otherwise nobody is known to have written to it. */
  readonly lockData?: { readonly version: number; readonly revocation: Revocation | undefined };
  readonly state: StoredState | undefined;
  readonly hasItem: boolean;
  /** The znode that reserves the item's id, if there is one. */
  readonly idPath: string | undefined;
}

export class Run {
  readonly name: string;
  readonly itemPath: string;
  readonly lockPath: string;
  /** The zxid that created the lock. */
  token = 0n as Zxid;
  /** The session of the lock. */
  session: SessionId | undefined;
  /** How many earlier runs have not reported their end. */
  crashes = 0;
  /** Whether {@link begin} has failed without learning if it took the lock. */
  isInDoubt = false;
  readonly id = newRunId();
  private readonly host: QueueHost;
  private readonly queueVersion: number;
  /** Undefined if the znodes must be read before the next step. */
  private view: View | undefined;
  /**
   * False once an ACL has forbidden to write the state. It is then deleted and created again, which a consumer may
   * always do.
   */
  private maySetState = true;

  /** @param queueVersion - The version at which the queue was seen not to be paused. */
  constructor(host: QueueHost, name: string, queueVersion: number) {
    this.queueVersion = queueVersion;
    this.host = host;
    this.name = name;
    this.itemPath = `${host.path}/${name}`;
    this.lockPath = `${host.locksPath}/${name}`;
  }

  /**
   * Locks the item and lists this run in its state. If this refuses or throws, nothing of the run is left, unless it
   * {@link isInDoubt}. So after a lost reply it goes on in spite of the signal.
   *
   * @param hasState - A guess, which saves a round trip if it is right.
   * @param accepts - Decides by the number of crashes whether the run may begin now.
   */
  async begin(
    hasState: boolean,
    accepts: (crashes: number) => boolean,
    signal: AbortSignal,
  ): Promise<Refusal | undefined> {
    for (let tries = 0; ; tries++) {
      await pauseBefore(tries, signal);
      const state = hasState || tries > 0 ? await this.readState(signal) : undefined;
      const { runs, notBeforeMs } = state ?? NO_STATE;
      if (notBeforeMs > Date.now()) return { reason: "backoff", notBeforeMs };
      if (!accepts(runs.length)) return { reason: "declined" };
      this.crashes = runs.length;
      try {
        await this.lock(state, signal);
        return undefined;
      } catch (error) {
        if (this.noteForbiddenSet(error)) continue;
        if (isConflict(error)) {
          if (error.index === 0) return { reason: "gone" };
          if (error.path === this.host.path) return { reason: "queue-changed" };
          if (error.index === 1 && error.code === "NODE_EXISTS") return { reason: "locked" };
          if (error.index === 1) await this.ensureLocks(signal);
          continue;
        }
        if (isCoordinationError(error) && error.outcome === "unknown" && (await this.recover())) return undefined;
        if (!isInterruption(error)) throw error;
      }
    }
  }

  /** Discards the cached view of the znodes. Call it when the lock may have been lost. */
  invalidateView(): void {
    this.view = undefined;
  }

  /**
   * Ends the run and leaves the item in the queue. With `notBeforeMs`, no consumer begins it before then.
   *
   * @param error - Why the run has failed, if it has.
   */
  async release(notBeforeMs = 0, error?: string): Promise<void> {
    await this.step((view) => this.releasing(view, notBeforeMs, error));
  }

  /** Gives the lock up, and leaves the run listed. It then counts as a crash. */
  async abandon(): Promise<void> {
    await this.step(({ lock }) => (lock === "ours" ? this.transaction().delete(this.lockPath) : undefined));
  }

  /**
   * Ends the run and deletes the item, together with the operations of `also`. If the lock was lost, that is done only
   * if nobody else holds it. Returns false if it was not done. The run then stays listed, so that an item whose runs
   * always outlast their sessions is eventually dead-lettered.
   *
   * @param isRequeue - `also` adds the item again, so it keeps its id. That is left out if an operator removes it.
   */
  async remove(also: Write = (transaction) => transaction, { isRequeue = false } = {}): Promise<boolean> {
    let isRemoved = false;
    await this.step((view, mayBeDone) => {
      isRemoved = view.hasItem ? view.lock !== "other" : mayBeDone && isRemoved;
      if (!view.hasItem) return this.releasing(view, 0);
      if (view.lock === "other") return undefined;
      let all = this.transaction();
      if (view.lock === "free") all = all.create(this.lockPath, this.id, { mode: "ephemeral", acl: this.host.acl });
      all = this.writeState(all, view.state, undefined).delete(this.itemPath);
      // An operator who removes the item cannot follow it to its new name. So the version of the lock is checked.
      if (isRequeue && view.lockData?.revocation !== "remove")
        return also(all).delete(this.lockPath, { version: view.lockData?.version ?? 0 });
      if (view.idPath !== undefined) all = all.delete(view.idPath);
      return (isRequeue ? all : also(all)).delete(this.lockPath);
    });
    return isRemoved;
  }

  private async lock(state: StoredState | undefined, signal: AbortSignal): Promise<void> {
    const { client, acl } = this.host;
    const next = { runs: [...(state?.runs ?? []), this.id], notBeforeMs: 0, error: state?.error };
    const locking = this.transaction().check(this.itemPath).create(this.lockPath, this.id, { mode: "ephemeral", acl });
    const all = this.writeState(locking, state, next);
    // mutation: job-pause-checked
    all.check(this.host.path, { version: this.queueVersion });
    const { stat } = (await withGrace(client, signal, (late) => all.commit({ signal: late })))[1] as CreateResult;
    this.token = stat.czxid;
    this.session = stat.ephemeralOwner;
    const version = state === undefined || state.isStale || !this.maySetState ? 0 : nextVersion(state.version);
    const idPath = idPathOf(this.host, this.name);
    this.view = { lock: "ours", state: { ...next, version, isStale: false }, hasItem: true, idPath };
  }

  /** After a lost reply to {@link lock}: whether the run has begun in this session. If not, nothing is left of it. */
  private async recover(): Promise<boolean> {
    this.isInDoubt = true;
    this.view = await this.readView();
    const hasBegun = this.view.lock === "ours" && this.session === this.host.client.sessionId;
    if (!hasBegun) await this.release();
    this.isInDoubt = false;
    return hasBegun;
  }

  private releasing({ lock, state, hasItem }: View, notBeforeMs: number, error?: string): AnyTransaction | undefined {
    const isListed = state?.runs.includes(this.id) === true;
    if (lock !== "ours" && !isListed && (hasItem || state === undefined)) return undefined;
    const next = {
      runs: state?.runs.filter((id) => id !== this.id) ?? [],
      notBeforeMs: Math.max(state?.notBeforeMs ?? 0, lock === "other" ? 0 : notBeforeMs),
      error: error ?? state?.error,
    };
    const isNeeded = hasItem && (next.runs.length > 0 || next.notBeforeMs > 0 || next.error !== undefined);
    const all = this.writeState(this.transaction(), state, isNeeded ? next : undefined);
    return lock === "ours" ? all.delete(this.lockPath) : all;
  }

  /** @param plan - Returns undefined if nothing is left to do. `mayBeDone` is true once a reply was lost. */
  private async step(plan: (view: View, mayBeDone: boolean) => AnyTransaction | undefined): Promise<void> {
    const { client } = this.host;
    let mayBeDone = false;
    for (let tries = 0; ; tries++) {
      await pauseBefore(tries);
      const isCurrent = client.state === "connected" && client.sessionId === this.session;
      const view = (isCurrent ? this.view : undefined) ?? (await this.readView());
      this.view = undefined;
      try {
        await plan(view, mayBeDone)?.commit();
        return;
      } catch (error) {
        mayBeDone ||= isCoordinationError(error) && error.outcome === "unknown";
        if (isInterruption(error) || this.noteForbiddenSet(error)) continue;
        if (!isConflict(error) || !this.isOwnPath(error.path)) throw error;
        if (error.code === "NO_NODE" && error.operation === "create") await this.ensureLocks();
      }
    }
  }

  /** Returns whether the step is to be planned again. */
  private noteForbiddenSet(error: unknown): boolean {
    if (!this.maySetState || !isCoordinationError(error, "NO_AUTH") || error.operation !== "setData") return false;
    this.maySetState = false;
    return true;
  }

  private isOwnPath(path: string | undefined): boolean {
    const { host, name } = this;
    return [this.itemPath, this.lockPath, statePath(host, name), idPathOf(host, name)].includes(path);
  }

  private readView(): Promise<View> {
    const { client } = this.host;
    const idPath = idPathOf(this.host, this.name);
    return retryTransient(client, undefined, async () => {
      // This server may not have applied a write whose reply was lost.
      await client.sync(this.host.path);
      // The state is read first: whoever takes the lock after that changes its version.
      const item = await client.exists(this.itemPath).catch(asUnreadable);
      const state = await readState(this.host, this.name, item, undefined);
      const lock = await this.readLock();
      const hasId = idPath !== undefined && (await client.exists(idPath)) !== undefined;
      return { ...lock, state, hasItem: item !== undefined, idPath: hasId ? idPath : undefined };
    });
  }

  private async readLock(): Promise<Pick<View, "lock" | "lockData">> {
    try {
      const found = await ifExists(this.host.client.get(this.lockPath, { expectedCodes }));
      if (found === undefined) return { lock: "free" };
      // Somebody may have overwritten the id.
      if (runIdOf(found.data) !== this.id && found.stat.czxid !== this.token) return { lock: "other" };
      this.token = found.stat.czxid;
      this.session = found.stat.ephemeralOwner;
      return { lock: "ours", lockData: { version: found.stat.version, revocation: revocationOf(found.data, this.id) } };
    } catch (error) {
      if (isCoordinationError(error, "NO_AUTH")) return { lock: "other" };
      throw error;
    }
  }

  private async readState(signal: AbortSignal): Promise<StoredState | undefined> {
    const item = await retryTransient(this.host.client, signal, () =>
      this.host.client.exists(this.itemPath, { signal }),
    );
    return readState(this.host, this.name, item, signal);
  }

  private writeState(all: AnyTransaction, from: StoredState | undefined, to: JobState | undefined): AnyTransaction {
    const path = statePath(this.host, this.name);
    if (from !== undefined && to !== undefined && !from.isStale && this.maySetState)
      return all.set(path, encodeState(to), { version: from.version });
    // mutation: job-fence
    const without = from === undefined ? all : all.delete(path, { version: from.version });
    return to === undefined ? without : without.create(path, encodeState(to), { acl: this.host.acl });
  }

  private transaction(): AnyTransaction {
    return this.host.client.transaction();
  }

  private ensureLocks(signal?: AbortSignal): Promise<void> {
    const { client, locksPath, acl } = this.host;
    return retryTransient(client, signal, () => client.ensurePath(locksPath, { container: true, acl, signal }));
  }
}

/** An item whose ACL has changed during its run still exists, and its lock must be given up. */
function asUnreadable(error: unknown): Pick<Stat, "czxid"> {
  if (isCoordinationError(error, "NO_AUTH")) return { czxid: 0n as Zxid };
  throw error;
}

const PAUSE_MS = 10;
const PAUSE_MS_MAX = 1000;

/** The first retry follows at once, since it usually follows a wrong guess. */
function pauseBefore(tries: number, signal?: AbortSignal): Promise<void> {
  return pause(tries < 2 ? 0 : Math.random() * Math.min(PAUSE_MS * 2 ** tries, PAUSE_MS_MAX), signal);
}
