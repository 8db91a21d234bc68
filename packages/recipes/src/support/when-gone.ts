import type { Client } from "@rookery/client";
import { Bell } from "./auto-reset-event.ts";
import { retryTransient, unwatch } from "./calls.ts";

/** Resolves when there is no znode at the path, or at once if there is none already. @throws The signal's reason. */
export async function whenGone(client: Client, path: string, signal: AbortSignal): Promise<void> {
  const bell = new Bell();
  try {
    for (;;) {
      bell.reset();
      const stat = await retryTransient(client, signal, () => client.exists(path, { watch: bell.ring, signal }));
      if (stat === undefined) return;
      await bell.wait(signal);
    }
  } finally {
    unwatch(client, path, bell.ring);
  }
}
