/** The client and the recipes of the checkout under test, as a user who installed them has them. */
import { pathToFileURL } from "node:url";
import { inspect, isDeepStrictEqual } from "node:util";
import type { Context } from "../context.ts";

export const LIMIT = { timeoutMs: 60_000 };

export async function connectLibrary(context: Context, address: string) {
  const file = context.write(
    "library.mjs",
    'export * as client from "@rookery/client"; export * as recipes from "@rookery/recipes";',
  );
  const { client, recipes }: { client: typeof import("@rookery/client"); recipes: typeof import("@rookery/recipes") } =
    await import(pathToFileURL(file).href);
  const zk = await client.connect(address);
  context.defer(() => zk.close({ timeoutMs: 2000 }).catch(() => {}));
  const expect = (what: string, actual: unknown, expected: unknown) => {
    if (!isDeepStrictEqual(actual, expected))
      context.report(`${what} gives ${inspect(actual)}, not ${inspect(expected)}`);
  };
  return { zk, recipes, expect, text: { codec: recipes.textCodec } };
}
