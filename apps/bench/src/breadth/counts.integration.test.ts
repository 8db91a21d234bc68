import { expect, it } from "vitest";
import { PARTS } from "./parts.ts";
import { LocalPlayer } from "./players.ts";
import { COUNTING, countPart, countsFile } from "./recorded-counts.ts";

it.for(["client", "recipes"] as const)("the rows of the %s have the recorded counts", COUNTING, async (part) => {
  await expect(await countPart(part, new LocalPlayer(PARTS[part].rows))).toMatchFileSnapshot(countsFile(part));
});
