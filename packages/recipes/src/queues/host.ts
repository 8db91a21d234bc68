/** The interface between a queue and its consumers. */
import type { Acl, Client } from "@rookery/client";
import type { Bell } from "../support/bell.ts";
import type { Layout } from "./layout.ts";

/** The names of the items that can be taken now, or how long it takes until there is one. */
export interface Found {
  readonly names: string[];
  readonly dueInMs: number | undefined;
}

/** What a consumer needs of its queue. */
export interface QueueHost<T> {
  readonly client: Client;
  readonly path: string;
  readonly locksPath: string;
  /** The parent of the items that have failed for good. */
  readonly failedPath: string;
  readonly acl: readonly Acl[] | undefined;
  readonly layout: Layout;
  find(bell: Bell | undefined, signal: AbortSignal | undefined): Promise<Found>;
  unwatch(bell: Bell): void;
  decode(payload: Buffer): T;
}
