/** Reads, creates and updates the `head` znode of a log. `log.ts` has the invariants. */
import { randomBytes } from "node:crypto";
import {
  type Acl,
  type Client,
  CoordinationError,
  isCoordinationError,
  type WatchListener,
  type Zxid,
} from "@rookery/client";
import { pause } from "../support/auto-reset-event.ts";
import { afterSync, expectedCodes, ifExists, retryTransient } from "../support/calls.ts";
import { decodeHead, encodeHead, type Head, type Layout } from "./layout.ts";

/** How many reads and deletions are under way at a time. */
export const PARALLEL = 64;
/** The longest pause of a writer after others were faster, in milliseconds. */
const CONFLICT_PAUSE_MS_MAX = 64;

/** Backs off for a random time after another writer has won. */
export function conflictPause(tries: number, signal: AbortSignal): Promise<void> {
  return pause(Math.random() * Math.min(2 ** tries, CONFLICT_PAUSE_MS_MAX), signal);
}

export class HeadStore {
  readonly client: Client;
  readonly layout: Layout;
  /** The ACL of the znodes that the log creates. */
  readonly acl: readonly Acl[] | undefined;
  /** The head that was last read or written. Undefined if it is probably stale. A stale head only costs one attempt. */
  known: Head | undefined;
  private readonly segmentEntries: number;
  /** The czxid of the first head that was read. */
  private identity: Zxid | undefined;

  constructor(client: Client, layout: Layout, segmentEntries: number, acl: readonly Acl[] | undefined) {
    this.client = client;
    this.layout = layout;
    this.segmentEntries = segmentEntries;
    this.acl = acl;
  }

  private get path(): string {
    return this.layout.path;
  }

  /** Reads the head; undefined if there is no log yet. The watch, if there is one, is set in both cases. */
  async read(signal: AbortSignal, watch?: WatchListener): Promise<Head | undefined> {
    const { client, layout } = this;
    for (;;) {
      const found = await ifExists(client.get(layout.head, { signal, watch, expectedCodes }));
      if (found !== undefined) {
        const head = decodeHead(layout.head, found.data, found.stat);
        this.identity ??= head.czxid;
        // The log was deleted and created again, so its positions have restarted. A program that relies on the old
        // positions must get an error.
        if (head.czxid !== this.identity) throw this.deleted();
        return head;
      }
      if (this.identity !== undefined) throw this.deleted();
      if (watch === undefined || (await client.exists(layout.head, { signal, watch })) === undefined) return undefined;
    }
  }

  /** Reads the newest head, and creates the log if there is none. */
  async open(signal: AbortSignal): Promise<Head> {
    const { client, layout, acl, segmentEntries } = this;
    for (;;) {
      const head = await afterSync(client, { signal }, () => this.read(signal));
      if (head !== undefined) {
        this.known = head;
        return head;
      }
      await client.ensurePath(this.path, { acl, signal });
      const segments = `segments-${randomBytes(8).toString("hex")}`;
      const data = { next: 0, first: 0, fence: 0n as Zxid, segments, segmentEntries };
      try {
        await client
          .transaction()
          .create(layout.head, encodeHead(data), { acl })
          .create(layout.segments(data), undefined, { acl })
          .create(layout.writers, undefined, { acl })
          .commit({ signal });
      } catch (error) {
        // Another client created it first, or an earlier try was applied before the connection broke.
        if (!isCoordinationError(error, "NODE_EXISTS")) throw error;
      }
    }
  }

  /**
   * Changes the head without adding entries, and tries until that is done. `update` returns undefined if there is
   * nothing to do.
   */
  change(signal: AbortSignal, update: (head: Head) => Head | undefined): Promise<Head> {
    return retryTransient(this.client, signal, async () => {
      for (let tries = 0; ; tries++) {
        if (tries > 0) await conflictPause(tries, signal);
        const head = await this.open(signal);
        const changed = update(head);
        if (changed === undefined) return head;
        try {
          const [stat] = await this.client
            .transaction()
            .set(this.layout.head, encodeHead(changed), { version: head.version })
            .check(this.layout.segments(head))
            .commit({ signal });
          this.known = { ...changed, version: stat.version, timeMs: stat.mtimeMs };
          return this.known;
        } catch (error) {
          this.known = undefined;
          if (!isCoordinationError(error, "BAD_VERSION")) throw error;
        }
      }
    });
  }

  deleted(): CoordinationError {
    const text = `the log ${this.path} was deleted, and may have been created again`;
    return new CoordinationError("NO_NODE", text, { path: this.path });
  }

  missing(position: number): CoordinationError {
    const text = `entry ${position} of the log ${this.path} is missing: somebody else deleted it`;
    return new CoordinationError("DATA_INCONSISTENCY", text, { path: this.path });
  }
}
