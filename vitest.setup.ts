/** What all tests have in common. */
import fc from "fast-check";
import { vi } from "vitest";

/** The seed of every property test that names none. `.ci/full properties` sets a new one for each run. */
const { PROPERTY_SEED = "1" } = process.env;
if (!/^\d{1,9}$/.test(PROPERTY_SEED)) throw new Error(`PROPERTY_SEED must be 1 to 9 digits, not "${PROPERTY_SEED}"`);
fc.configureGlobal({ seed: Number(PROPERTY_SEED) });

// Tests trust only their own certificates. Loading the machine's would also add 70 ms to each process that they start.
// biome-ignore lint/suspicious/noUndeclaredEnvVars: it is removed, so no result depends on it
delete process.env.NODE_EXTRA_CA_CERTS;

/** As the `expect.poll` of vitest.config.ts: only a failure waits so long, and a busy machine takes its time. */
const WAIT_MS = 30_000;

const { waitFor } = vi;
const waitLonger: typeof waitFor = (callback, options) =>
  waitFor(callback, typeof options === "number" ? options : { timeout: WAIT_MS, ...options }).catch((error) => {
    // It rejects with the last attempt's error, which `pnpm mutate` could not tell from a failed assertion.
    if (error instanceof Error) error.cause ??= new Error("Timed out in waitFor!");
    throw error;
  });
// Test files that share a process share `vi`, too.
if (!("isPatient" in waitFor)) vi.waitFor = Object.assign(waitLonger, { isPatient: true });
