/** A leader publishes a value, as the data of its znode. */
import { type Client, checkArgument, rules } from "@rookery/client";
import { isInterruption, retryTransient } from "../support/calls.ts";
import { badArgument } from "../support/checks.ts";
import type { Lease } from "../support/lease.ts";
import { runSerially } from "../support/run-serially.ts";
import { REVOKE } from "../support/ticket.ts";
import { about, limit, type WaitOptions } from "../support/waiting.ts";

/** The znode's name belongs to one participant and one session, so a deposed leader cannot overwrite its successor. */
export function proclaim(
  client: Client,
  path: string,
  lease: Lease | undefined,
  value: string,
  options: WaitOptions,
): Promise<void> {
  return limit(about(client, "proclaiming in", path), options, async (signal) => {
    checkArgument("The value of proclaim", value, rules.string, path);
    if (value === REVOKE) throw badArgument(`${REVOKE} cannot be proclaimed: it is a request for revocation.`);
    if (lease === undefined) throw badArgument(`${path}: only the leader can proclaim a value.`);
    const write = () => {
      lease.signal.throwIfAborted();
      return client.set(lease.path, value, { signal });
    };
    // A retry must not overwrite a later value. The reason for which a lease was lost may look transient.
    const isRetried = (error: unknown) => error !== lease.signal.reason && isInterruption(error);
    await runSerially(client, lease.path, signal, () => retryTransient(client, signal, write, isRetried));
  });
}
