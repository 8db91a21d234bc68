/**
 * Lets calls of one client that wait directly behind each other share one write. Each keeps its own place in the line
 * of `runSerially`, so order, timeouts and overload are as without sharing. When the first of them has its turn, it
 * begins the write for all. A call that this write has not served then runs alone.
 *
 * **Invariant**: no call fails because of another. A shared write that is refused serves nobody, and one that may have
 * been applied is followed up until its last caller has given up.
 */
import { type Client, isCoordinationError } from "@rookery/client";
import { detached } from "./async-context.ts";
import { GRACE_MS } from "./calls.ts";
import { checkDeadline } from "./deadline.ts";
import { inDoubtSignals } from "./exactly-once-write.ts";
import { noteBackgroundWrite, noteWrite } from "./multi-step-outcome.ts";
import { lastCall, runSerially } from "./run-serially.ts";
import { abortable, follow } from "./waiting.ts";

/** What one call adds to a write. */
export interface Share<Part> {
  /** Only calls of one kind share a write. It names all that their `act`s may differ in. */
  readonly kind: string;
  readonly part: Part;
  /** About how much it adds to the request. */
  readonly bytes: number;
}

/** The calls for which `act` works. */
export interface Callers<Part> {
  /** For all steps before the write. */
  readonly signal: AbortSignal;
  /**
   * Tries a write for the calls that still wait, in their order. It must go through `OnceWriter`, with the signal that
   * it gets. Both resolve with whether it was applied.
   */
  write(commit: (parts: readonly Part[], signal: AbortSignal) => Promise<boolean>): Promise<boolean>;
}

type Act<Part> = (callers: Callers<Part>) => Promise<void>;

interface Member<Part> {
  readonly part: Part;
  readonly signal: AbortSignal;
  /** Resolves when the write that has its part has ended. Undefined while there is none. */
  writing?: Promise<unknown> | undefined;
  /** Set when a write with its part was applied, or may have been. */
  outcome?: "applied" | { readonly error: unknown };
}

/** Far below any server's limit for a request. */
const SHARED_BYTES_MAX = 32_768;

/** The group of a line's last call, by that call's end. */
const groups = new WeakMap<Promise<unknown>, Group<unknown>>();

/** Like `runSerially`, for an `act` that ends with one write. */
export async function runSharing<Part>(
  client: Client,
  name: string,
  signal: AbortSignal,
  { kind: kindInNamespace, part, bytes }: Share<Part>,
  act: Act<Part>,
): Promise<void> {
  const alone = () => act(aloneWith(part, signal));
  const before = lastCall(client, name);
  if (before === undefined) return runSerially(client, name, signal, alone);

  // The parts name their paths relative to their namespace.
  const kind = JSON.stringify([client.chroot, kindInNamespace]);
  const open = groups.get(before) as Group<Part> | undefined;
  const group = open?.admits(kind, bytes) ? open : new Group<Part>(kind);
  const member = group.add({ part, signal }, bytes);
  const own = runSerially(client, name, signal, async () => {
    await abortable(group.begin(act), signal);
    if (member.outcome === undefined) await alone();
  });
  groups.set(lastCall(client, name) as Promise<unknown>, group as Group<unknown>);
  try {
    await own;
  } catch (error) {
    group.remove(member);
    if (member.writing !== undefined) await withinGrace(member.writing);
    // mutation: shared-in-doubt
    if (member.writing !== undefined) {
      noteWrite(signal);
      noteBackgroundWrite();
    }
    if (member.outcome === undefined) throw error;
  }
  if (member.outcome === undefined) return;
  noteBackgroundWrite();
  if (member.outcome !== "applied") throw member.outcome.error;
}

export function aloneWith<Part>(part: Part, signal: AbortSignal): Callers<Part> {
  return { signal, write: (commit) => commit([part], signal) };
}

class Group<Part> {
  private readonly kind: string;
  /** The calls that have not given up. */
  private readonly members = new Set<Member<Part>>();
  private readonly deserted = new AbortController();
  private bytes = 0;
  private ended: Promise<void> | undefined;

  constructor(kind: string) {
    this.kind = kind;
  }

  admits(kind: string, bytes: number): boolean {
    const isOpen = this.ended === undefined && !this.deserted.signal.aborted;
    return isOpen && kind === this.kind && this.bytes + bytes <= SHARED_BYTES_MAX;
  }

  add(member: Member<Part>, bytes: number): Member<Part> {
    this.members.add(member);
    this.bytes += bytes;
    return member;
  }

  remove(member: Member<Part>): void {
    this.members.delete(member);
    if (this.members.size === 0) this.deserted.abort(member.signal.reason);
  }

  /** Resolves when the shared work has ended. If that fails, each call meets the error again when it runs alone. */
  begin(act: Act<Part>): Promise<void> {
    const callers: Callers<Part> = { signal: this.deserted.signal, write: (commit) => this.write(commit) };
    this.ended ??= this.members.size < 2 ? Promise.resolve() : detached(() => act(callers)).catch(() => {});
    return this.ended;
  }

  private async write(commit: Parameters<Callers<Part>["write"]>[0]): Promise<boolean> {
    for (;;) {
      const members = [...this.members].filter(isWaiting);
      if (members.length === 0) throw new Error("all callers have given up");
      // A write that has not been sent is stopped for any caller that gives up, and made again without it.
      const stop = new AbortController();
      const signals = members.map(({ signal }) => signal);
      // mutation: shared-stops-unsent
      const unfollow = follow(stop, signals);
      // mutation: shared-followed-up
      inDoubtSignals.set(stop.signal, this.deserted.signal);
      const parts = members.map(({ part }) => part);
      // `OnceWriter` follows the write itself up beyond `stop`. So that has ended another step, such as the creation of
      // a parent, whose outcome says nothing about the parts.
      const isStopped = (error: unknown) =>
        stop.signal.aborted && !this.deserted.signal.aborted && isCoordinationError(error, "ABORTED", "TIMEOUT");
      const isInDoubt = (error: unknown) =>
        isCoordinationError(error) && error.outcome === "unknown" && !isStopped(error);
      const writing = record(members, commit(parts, stop.signal), isInDoubt).finally(unfollow);
      for (const member of members) member.writing = writing;
      try {
        return await writing;
      } catch (error) {
        if (!stop.signal.aborted || isInDoubt(error)) throw error;
      }
    }
  }
}

/** Gives the members the outcome of their write. */
async function record<Part>(
  members: readonly Member<Part>[],
  committing: Promise<boolean>,
  isInDoubt: (error: unknown) => boolean,
): Promise<boolean> {
  let outcome: Member<Part>["outcome"];
  try {
    const isApplied = await committing;
    if (isApplied) outcome = "applied";
    return isApplied;
  } catch (error) {
    if (isInDoubt(error)) outcome = { error };
    throw error;
  } finally {
    for (const member of members) Object.assign(member, { outcome, writing: undefined });
  }
}

function isWaiting({ signal }: Member<unknown>): boolean {
  try {
    checkDeadline(signal);
    return true;
  } catch {
    return false;
  }
}

function withinGrace(writing: Promise<unknown>): Promise<void> {
  return new Promise((resolve) => {
    const timer = setTimeout(resolve, GRACE_MS);
    const done = () => {
      clearTimeout(timer);
      resolve();
    };
    writing.then(done, done);
  });
}
