/** What client.ts and recipes.ts share: cases that each report a failure in one line. */
import { inspect, isDeepStrictEqual } from "node:util";

const broken: string[] = [];

/** Runs one thing that users do; what it throws, or a wait of more than two minutes, is a failure. */
export async function check(what: string, act: () => Promise<void> | void): Promise<void> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new Error("takes more than 120 s")), 120_000);
  });
  try {
    await Promise.race([act(), late]);
  } catch (error) {
    const text =
      error instanceof Error ? `${error.name === "Error" ? "" : `${error.name}: `}${error.message}` : inspect(error);
    broken.push(what);
    console.log(`${what}: ${text.replace(/\s+/g, " ").slice(0, 400)}`);
  } finally {
    clearTimeout(timer);
  }
}

export function equal(actual: unknown, expected: unknown, what = "value"): void {
  if (!isDeepStrictEqual(actual, expected)) throw new Error(`${what} is ${brief(actual)}, not ${brief(expected)}`);
}

/** As `equal`, for the fields that are named; others may come. */
export function has(actual: object | undefined, expected: object, what = "value"): void {
  for (const [name, value] of Object.entries(expected))
    equal((actual as Record<string, unknown> | undefined)?.[name], value, `${what}'s ${name}`);
}

export function ok(holds: unknown, what: string): asserts holds {
  if (!holds) throw new Error(`does not hold: ${what}`);
}

/** What `act` fails with. */
export async function failure(
  act: () => unknown,
): Promise<Error & { readonly code?: unknown; readonly outcome?: unknown }> {
  try {
    await act();
  } catch (error) {
    return error as Error;
  }
  throw new Error("succeeds, should fail");
}

export async function until(holds: () => boolean | Promise<boolean>, what: string): Promise<void> {
  for (const end = Date.now() + 60_000; Date.now() < end; await pause(10)) if (await holds()) return;
  throw new Error(`never so: ${what}`);
}

export function pause(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}

/** Ends the program, which must have nothing left to do but what a user's would have. */
export function done(): void {
  process.exit(broken.length === 0 ? 0 : 1);
}

function brief(value: unknown): string {
  return inspect(value, { breakLength: Number.POSITIVE_INFINITY, depth: 4 }).slice(0, 200);
}
