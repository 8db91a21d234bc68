/**
 * Finds the znodes of protected creates whose replies were lost. One listing of a parent serves all such creates below
 * it, so the cost of a broken connection grows linearly with the number of callers.
 *
 * **Invariant**: a create is looked up only in a listing that was requested after the create was lost.
 */
import { isCoordinationError } from "../errors.ts";
import { INT32_MAX } from "../options/validation.ts";
import type { Session } from "../session/session.ts";
import type { CallOptions } from "../types.ts";
import { isTransient } from "./retry.ts";

/** The client methods that a search uses. */
export interface Lister {
  readonly chroot: string;
  listChildren(path: string, options: CallOptions): AsyncIterable<string>;
  sync(path: string, options: CallOptions): Promise<void>;
}

/** The searches below one parent. */
interface Searches {
  /** The creates that no search has covered yet. */
  readonly open: Set<LostCreate>;
  running: Promise<void> | undefined;
}

/** The length of `_c_<uuid>-`. */
const ID_LENGTH = 40;
/** A search belongs to no single caller, so the client's `callTimeoutMs` does not apply, nor the order. */
const UNLIMITED: CallOptions = { timeoutMs: INT32_MAX, expectedCodes: ["NO_NODE"], ordered: false };

/** The searches of each session, by the absolute path of the parent. */
const searches = new WeakMap<Session, Map<string, Searches>>();

export class LostCreate {
  private readonly session: Session;
  private readonly client: Lister;
  private readonly parent: string;
  private readonly id: string;
  private isSearched = false;
  private name: string | undefined;

  /** Call it as soon as the reply is lost, so that the next search covers this create. */
  constructor(session: Session, client: Lister, parent: string, id: string) {
    this.session = session;
    this.client = client;
    this.parent = parent;
    this.id = id;
    this.join();
  }

  /** The name of the znode; undefined if it was not created. @throws The error of the search. */
  async find(): Promise<string | undefined> {
    while (!this.isSearched) {
      const shared = this.join();
      // mutation: search-shared
      shared.running ??= this.search(shared);
      await shared.running;
    }
    return this.name;
  }

  private get key(): string {
    return `${this.client.chroot}${this.parent}`;
  }

  private join(): Searches {
    const all = searches.get(this.session) ?? new Map<string, Searches>();
    searches.set(this.session, all);
    const shared = all.get(this.key) ?? { open: new Set(), running: undefined };
    all.set(this.key, shared);
    shared.open.add(this);
    return shared;
  }

  private async search(shared: Searches): Promise<void> {
    // A broken connection fails all its calls in one event-loop iteration.
    await new Promise<void>((resolve) => this.session.environment.afterInput(resolve));
    const covered = new Map([...shared.open].map((lost) => [lost.id, lost]));
    try {
      const names = await this.list(covered);
      for (const [id, lost] of covered) {
        lost.name = names.get(id);
        lost.isSearched = true;
        shared.open.delete(lost);
      }
    } catch (error) {
      if (!isTransient(error)) shared.open.clear();
      throw error;
    } finally {
      shared.running = undefined;
      if (shared.open.size === 0) searches.get(this.session)?.delete(this.key);
    }
  }

  /** The children that have one of these ids, by id. */
  private async list(ids: ReadonlyMap<string, unknown>): Promise<Map<string, string>> {
    const { client, parent } = this;
    const names = new Map<string, string>();
    // The server that answers now may be behind the one that got the creates.
    await client.sync(parent, UNLIMITED);
    try {
      for await (const name of client.listChildren(parent, UNLIMITED)) {
        const id = name.slice(0, ID_LENGTH);
        if (ids.has(id)) names.set(id, name);
        if (names.size === ids.size) break;
      }
    } catch (error) {
      if (!isCoordinationError(error, "NO_NODE")) throw error;
    }
    return names;
  }
}
