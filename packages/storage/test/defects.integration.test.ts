/** The suite's own test: a sound medium passes all of it, and each defect fails the case that is meant to find it. */
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { allCases } from "../src/conformance/durability.ts";
import type { Subject } from "../src/conformance/subject.ts";
import { engineOn, type Medium } from "../src/index.ts";
import { mediumSuite } from "../src/medium-suite.ts";

const module = new URL("journal-medium.mjs", import.meta.url);
const { openJournal } = (await import(module.href)) as {
  openJournal(directory: string, tables: readonly string[], defect?: string): Medium;
};

mediumSuite({ name: "a journal", lock: false, open: openJournal, module });

it.for([
  ["stops at a corrupt record", "bit in a log entry, after a close"],
  ["stops at a corrupt record", "bit in a committed value, after a kill"],
  ["skips a corrupt record", "bit in a key, after a close"],
  ["skips a corrupt record", "bit in the meta record, after a close"],
  ["has no checksum for append", "bit in a log entry, after a close"],
  ["has no checksum for commit", "bit in a committed value, after a close"],
  ["has no checksum for meta", "bit in the meta record, after a close"],
  ["has no checksum for stage", "bit in an installed value, after a close"],
  ["acknowledges append before it is written", "right after an append"],
  ["acknowledges truncate before it is written", "right after a truncation"],
  ["acknowledges commit before it is written", "right after a commit"],
  ["acknowledges meta before it is written", "right after a meta record"],
  ["acknowledges replace before it is written", "right after an installation"],
  ["splits commit", "right after a commit"],
  ["splits replace", "right after an installation"],
  ["refuses a torn tail", "right after an append"],
  ["keeps a torn tail", "right after an append"],
  ["never stores truncate", "one kill after another"],
  ["forgets where its log begins", "survives a reopen"],
  ["keeps 31 bits of index", "survives a reopen"],
  ["keeps 31 bits of epoch", "survives a reopen"],
  ["keeps 31 bits of counter", "survives a reopen"],
  ["keeps 31 bits of chain", "survives a reopen"],
  ["keeps 31 bits of acceptedEpoch", "survives a reopen"],
  ["shows rows before their position", "while a commit is under way"],
  ["keeps discarded rows", "extreme values"],
  ["stores keys as text", "extreme values"],
  ["takes an empty value for a removal", "extreme values"],
] as const)("a medium that %s fails the case: %s", async ([defect, ending]) => {
  const directory = await mkdtemp(join(tmpdir(), "rookery-defect-"));
  onTestFinished(() => rm(directory, { recursive: true, force: true }));
  const subject: Subject = {
    name: defect,
    supports: { durability: true, lock: false },
    module: new URL(`?${new URLSearchParams({ defect })}`, module),
    open: async ({ folder, tables }) => engineOn(openJournal(folder, tables, defect), { tables, drawNonce: () => 1 }),
  };
  const found = allCases().find(({ name }) => name.endsWith(ending));
  // The message shows that a check of the data failed, and not the set-up.
  await expect(found?.run(subject, directory)).rejects.toThrow(/^the .* after |lost log entries|torn tail|checksum/);
});
