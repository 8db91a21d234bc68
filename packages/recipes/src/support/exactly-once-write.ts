/**
 * Writes that take effect exactly once, even if replies are lost.
 *
 * A client that has lost a reply cannot tell from the znodes whether its write was applied: another client may have
 * made the same change. So each write is a transaction that also increments the version of a mark, a marker znode of
 * this session. If the reply is lost, the same transaction is sent again. It is applied if the first one was not, and
 * otherwise fails on the mark's version. The mark is an ephemeral without data, so it is deleted with the session. A
 * session keeps its most recently used idle marks for reuse.
 */

import { randomUUID } from "node:crypto";
import {
  type Acl,
  type Client,
  CoordinationError,
  isCoordinationError,
  type SessionId,
  type Transaction,
  TransactionError,
} from "@rookery/client";
import { deleteGuaranteed } from "../support/protected-create.ts";
import { pause } from "./auto-reset-event.ts";
import { expectedCodes, hasEnded, isInterruption, upToDate, withGrace, withLateSignal } from "./calls.ts";
import { checkDeadline } from "./deadline.ts";
import { ABSENT, nextVersion } from "./versions.ts";
import { abortable } from "./waiting.ts";

export type AnyTransaction = Transaction<readonly unknown[]>;

interface Mark {
  readonly path: string;
  /** {@link ABSENT} before the mark is created. */
  version: number;
  session: SessionId | undefined;
}

/** For the signal of a write that several calls share: the one that replaces it once the write may have been applied. */
export const inDoubtSignals = new WeakMap<AbortSignal, AbortSignal>();

const PAUSE_MS = 20;
const PAUSE_MS_MAX = 1000;

/** How many marks a session keeps although no call is using them. Each of them saves the next call a create. */
const IDLE_MAX = 64;

/** The writers of one session, by the directory of their marks. */
class Writers {
  private readonly all = new Map<string, OnceWriter>();
  /** The writers without a call. The one that was used last is at the end. */
  private readonly idle = new Map<string, OnceWriter>();

  of(client: Client, directory: string, acl: readonly Acl[] | undefined): OnceWriter {
    // A writer resolves paths with its first client, so namespaces that reach one directory cannot share it.
    const key = JSON.stringify([client.chroot, directory]);
    let writer = this.all.get(key);
    if (writer === undefined) {
      writer = new OnceWriter(client, directory, acl, (isIdle) => this.turned(key, writer as OnceWriter, isIdle));
      this.all.set(key, writer);
    }
    return writer;
  }

  private turned(key: string, writer: OnceWriter, isIdle: boolean): void {
    this.idle.delete(key);
    if (!isIdle) return;
    this.idle.set(key, writer);
    if (this.idle.size <= IDLE_MAX) return;
    const [[oldestKey, oldest]] = this.idle as Iterable<[string, OnceWriter]> as [[string, OnceWriter]];
    this.idle.delete(oldestKey);
    this.all.delete(oldestKey);
    oldest.retire();
  }
}

/** The writers of each session. Clients of different namespaces have the same session. */
const writers = new WeakMap<Client["events"], Writers>();

/**
 * The writer of a session for one directory of marks. There is only one in each namespace, so that there is one mark.
 * Each call must ask for it again.
 */
export function onceWriter(client: Client, directory: string, acl: readonly Acl[] | undefined): OnceWriter {
  let ofSession = writers.get(client.events);
  if (ofSession === undefined) {
    ofSession = new Writers();
    writers.set(client.events, ofSession);
  }
  return ofSession.of(client, directory, acl);
}

export class OnceWriter {
  private readonly client: Client;
  private readonly directory: string;
  private readonly acl: readonly Acl[] | undefined;
  private mark: Mark | undefined;
  private readonly onTurn: (isIdle: boolean) => void;
  private last: Promise<void> = Promise.resolve();
  /** How many calls have not ended. */
  private calls = 0;

  /** @param onTurn - Called with false when the first call begins, and with true when no call is left. */
  constructor(
    client: Client,
    directory: string,
    acl: readonly Acl[] | undefined,
    onTurn: (isIdle: boolean) => void = () => {},
  ) {
    this.onTurn = onTurn;
    this.client = client;
    this.directory = directory;
    this.acl = acl;
  }

  /**
   * Commits what `write` adds to the transaction, exactly once. Calls run one after the other. The mark is operation 0,
   * so the indices in errors begin at 1.
   *
   * @param outlastsSignal - Once the write may have been applied, wait for its outcome for up to a session timeout
   *   after `signal`. That is for a write whose caller would lose something otherwise.
   * @throws TransactionError if nothing was applied. CoordinationError with outcome `unknown` if the session expired
   *   before the outcome was known, or if the call was given up.
   */
  async commit(
    write: (transaction: AnyTransaction) => AnyTransaction,
    signal: AbortSignal | undefined,
    outlastsSignal = false,
  ): Promise<void> {
    const turn = this.last;
    const act = async () => {
      await turn;
      checkDeadline(signal);
      if (!outlastsSignal) return this.commitNow(write, signal, (signal && inDoubtSignals.get(signal)) ?? signal);
      return withLateSignal(signal, this.client.sessionTimeoutMs, (late) => this.commitNow(write, signal, late));
    };
    if (this.calls++ === 0) this.onTurn(false);
    const done = act();
    this.last = done
      .catch(() => {})
      .then(() => {
        if (--this.calls === 0) this.onTurn(true);
      });
    await abortable(turn, signal);
    await done;
  }

  /** Deletes the mark. The next call creates another. */
  retire(): void {
    const { mark } = this;
    if (mark !== undefined && mark.version !== ABSENT && mark.session === this.client.sessionId) this.abandon(mark);
  }

  /** @param inDoubt - Replaces `given` from the first try on whose outcome is unknown. */
  private async commitNow(
    write: (transaction: AnyTransaction) => AnyTransaction,
    given: AbortSignal | undefined,
    inDoubt: AbortSignal | undefined,
  ): Promise<void> {
    const { client } = this;
    // The session in which an earlier try was sent whose reply was lost.
    let sentIn: SessionId | undefined;
    // A missing directory needs no pause: the next try follows its creation.
    let isDirectoryNew = false;
    for (let attempt = 0; ; attempt++) {
      const isLastTry = hasEnded(client);
      const signal = sentIn === undefined ? given : inDoubt;
      try {
        if (attempt > (isDirectoryNew ? 1 : 0))
          await pause(Math.random() * Math.min(PAUSE_MS * 2 ** Math.min(attempt, 10), PAUSE_MS_MAX), signal);
        if (sentIn !== undefined && client.sessionId !== sentIn) throw expired("the session has expired");
        const mark = this.currentMark();
        // Nothing is awaited between reading the session id and the call. So the request is sent in that session or not
        // at all.
        const transaction = write(this.begin(mark));
        await withGrace(client, signal, (late) => transaction.commit({ signal: late }));
        this.moved(mark);
        return;
      } catch (error) {
        const mark = this.mark as Mark;
        if (error instanceof TransactionError) {
          if (error.index > 0) throw error;
          if (
            sentIn !== undefined &&
            isCoordinationError(error, mark.version === ABSENT ? "NODE_EXISTS" : "BAD_VERSION")
          ) {
            this.moved(mark);
            return;
          }
          if (!isCoordinationError(error, "NO_NODE", "BAD_VERSION", "NODE_EXISTS")) throw error;
          // Somebody deleted or changed this session's own mark, or the directory does not exist yet.
          this.mark = undefined;
          if (mark.version !== ABSENT && sentIn !== undefined) throw expired("the mark of this session has gone");
          sentIn = undefined;
          isDirectoryNew = mark.version === ABSENT;
          if (isDirectoryNew) await this.ensureParent(signal);
        } else if (isInterruption(error) && error !== signal?.reason) {
          if (isCoordinationError(error, "SESSION_EXPIRED")) {
            this.mark = undefined;
            if (sentIn !== undefined) throw unknownOutcomeError(error);
          }
          if (isLastTry) throw sentIn === undefined ? error : unknownOutcomeError(error);
          if (error.outcome === "unknown") sentIn = client.sessionId;
        } else {
          const isOpen = sentIn !== undefined || (isCoordinationError(error) && error.outcome === "unknown");
          if (!isOpen) throw error;
          if (sentIn === undefined && isCoordinationError(error, "SYSTEM_ERROR"))
            return await this.judgeByMark(mark, error, inDoubt);
          if (signal !== inDoubt && isCoordinationError(error, "ABORTED")) {
            sentIn = client.sessionId;
            continue;
          }
          this.abandon(mark);
          throw unknownOutcomeError(error);
        }
      }
    }
  }

  /**
   * `SYSTEM_ERROR`, with which a server refuses writes while its disk is full, has the outcome `unknown`. A second try
   * would be refused too. But the server has finished with the first, so the mark shows whether it was applied.
   */
  private async judgeByMark(mark: Mark, error: CoordinationError, signal: AbortSignal | undefined): Promise<void> {
    const { client } = this;
    const { sessionId } = client;
    const version = await upToDate(client, signal, () => client.exists(mark.path, { signal })).then(
      (stat) => (client.sessionId === sessionId ? (stat?.version ?? ABSENT) : undefined),
      () => undefined,
    );
    if (version === nextVersion(mark.version)) return this.moved(mark);
    if (version === mark.version)
      throw new CoordinationError(error.code, error.message, { outcome: "not-applied", cause: error });
    this.abandon(mark);
    throw unknownOutcomeError(error);
  }

  private begin(mark: Mark): AnyTransaction {
    const transaction: AnyTransaction = this.client.transaction();
    if (mark.version === ABSENT) return transaction.create(mark.path, undefined, { mode: "ephemeral", acl: this.acl });
    return transaction.set(mark.path, "", { version: mark.version });
  }

  private currentMark(): Mark {
    const { mark, client } = this;
    if (mark !== undefined && (mark.session === undefined || mark.session === client.sessionId)) return mark;
    this.mark = { path: `${this.directory}/${randomUUID()}-mark`, version: ABSENT, session: undefined };
    return this.mark;
  }

  private moved(mark: Mark): void {
    mark.version = nextVersion(mark.version);
    mark.session = this.client.sessionId;
  }

  /** Deletes a mark whose version is not known. */
  private abandon(mark: Mark): void {
    this.mark = undefined;
    deleteGuaranteed(this.client, mark.path).catch(() => {});
  }

  private async ensureParent(signal: AbortSignal | undefined): Promise<void> {
    const { client, directory, acl } = this;
    const how = { acl, signal, ordered: false };
    const container = { ...how, mode: "container", acl: client.containerAcl(acl), expectedCodes } as const;
    try {
      // The parent is usually there. Whatever is wrong otherwise, the steps below repair or report it.
      if (await client.create(directory, undefined, container).catch(() => undefined)) return;
      // The directory lies beside a znode that stays, so their parents stay too, and may hold data.
      await client.ensurePath(directory.slice(0, directory.lastIndexOf("/")) || "/", how);
      await client.ensurePath(directory, { ...how, container: true });
    } catch (error) {
      if (!isInterruption(error) || error === signal?.reason) throw error;
    }
  }
}

function expired(text: string): CoordinationError {
  return new CoordinationError("SESSION_EXPIRED", `${text} before the reply to a write came`, { outcome: "unknown" });
}

/** The error for a write that may have been applied by an earlier try, whatever the last try says. */
function unknownOutcomeError(error: unknown): CoordinationError {
  const { code, message } = isCoordinationError(error) ? error : { code: "ABORTED" as const, message: "was aborted" };
  return new CoordinationError(code, `${message}; an earlier try may have been applied`, {
    outcome: "unknown",
    cause: error,
  });
}
