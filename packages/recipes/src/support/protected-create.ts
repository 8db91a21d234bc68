/** Protected creates, which leave no orphan when a reply is lost, and guaranteed deletes. */

import type { Acl, Client, CreateMode, CreateResult } from "@rookery/client";
import { cleanUp, expectedCodes, ifExists } from "./calls.ts";
import { Leftovers } from "./leftovers.ts";

export interface ProtectedOptions {
  readonly mode?: CreateMode | undefined;
  readonly sequential?: boolean | undefined;
  readonly acl?: readonly Acl[] | undefined;
  /** Creates missing znodes above as containers, which go when they are empty. Default true. */
  readonly parents?: boolean | undefined;
  readonly signal?: AbortSignal | undefined;
  /** Collects the background removals of abandoned znodes, for a caller that waits for them. */
  readonly leftovers?: Leftovers | undefined;
}

/** The prefix of a protected name, with the id in it. */
const PROTECTED = /^_c_[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}-/;

/** Removes the prefix of a protected name. Any other name stays as it is. */
export function plainName(name: string): string {
  return name.replace(PROTECTED, "");
}

/**
 * Creates `<parent>/_c_<uuid>-<name>`, exactly once, however often the connection breaks. If the call is given up (by
 * `signal` or an expired session), it leaves nothing behind: a znode that may have been created is deleted as soon as
 * there is a connection.
 *
 * @throws CoordinationError the error of the create.
 */
export function protectedCreate(
  client: Client,
  parent: string,
  name: string,
  data: Uint8Array | string | undefined,
  options: ProtectedOptions = {},
): Promise<CreateResult> {
  const { parents = true, leftovers = new Leftovers(), ...rest } = options;
  return client.create(`${parent === "/" ? "" : parent}/${name}`, data, {
    ...rest,
    // A ticket is followed by a read in the same round trip. `create-sequencer.ts` keeps the order of tickets.
    ordered: false,
    parents: parents ? "container" : false,
    protect: { onGivenUp: (remove) => leftovers.remove(() => cleanUp(client, remove)) },
  });
}

/** Deletes a znode. Succeeds if it is gone already. */
export async function deleteQuietly(client: Client, path: string): Promise<void> {
  await ifExists(client.delete(path, { expectedCodes }));
}

/**
 * Deletes a znode, retrying however often the connection breaks. Resolves when the znode is gone, or when the client
 * has ended, so that it is deleted with the session.
 */
export function deleteGuaranteed(client: Client, path: string): Promise<void> {
  return cleanUp(client, () => deleteQuietly(client, path));
}
