/**
 * The cases that reopen, kill and corrupt an engine, for every kind of write. They are data, so that this package can
 * test that each of them fails for an engine with the matching defect.
 */
import { mkdtemp } from "node:fs/promises";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { describe, it } from "vitest";
import type { StorageEngine, StorageError } from "../engine.ts";
import { GENESIS } from "../log.ts";
import { corruptFiles, flipInFiles } from "./corruption.ts";
import { everyWrite, History, META, type Model, newEpoch, noise, type Step } from "./history.ts";
import { type Kill, writeAndKill } from "./killed-writer.ts";
import { expectLogAndMeta, expectModel, expectSnapshot, expectState, READS, replay } from "./replay.ts";
import { entriesAfter, put, type Stand, TABLES } from "./stand.ts";
import type { Subject } from "./subject.ts";

export interface DurabilityCase {
  readonly name: string;
  readonly needs?: "durability" | "module";
  /** Resolves with a reason if the case does not apply to this engine. */
  run(subject: Subject, directory: string): Promise<string | void>;
}

export function durabilityCases(stand: Stand): void {
  const { subject } = stand;
  const { durability } = subject.supports;
  const has = { durability, module: durability && subject.module !== undefined };
  describe("every kind of write", () => {
    for (const { name, needs, run } of allCases()) {
      it.runIf(needs === undefined || has[needs])(name, { timeout: 300_000 }, async ({ skip }) => {
        const reason = await run(subject, stand.directory);
        if (reason) skip(reason);
      });
    }
  });
}

export function allCases(): DurabilityCase[] {
  const killed = ["an append", "a truncation", "a trim", "a commit", "a meta record", "an installation"];
  return [
    { name: "is read back, with extreme values", run: readBack },
    { name: "is atomic for a snapshot that is taken while a commit is under way", run: snapshotDuringCommit },
    { name: "survives a reopen", needs: "durability", run: reopenAfterEach },
    { name: "survives one kill after another", needs: "module", run: killRepeatedly },
    ...killed.map(
      (name): DurabilityCase => ({
        name: `is atomic and durable: a kill during or right after ${name}`,
        needs: "module",
        run: (subject, directory) => killAround(subject, directory, name),
      }),
    ),
    ...(Object.keys(MARKS) as Marked[]).flatMap((what) =>
      (["close", "kill"] as const).map(
        (end): DurabilityCase => ({
          name: `is never lost or changed silently: a flipped bit in ${what}, after a ${end}`,
          needs: end === "kill" ? "module" : "durability",
          run: (subject, directory) => corrupt(subject, directory, what, end),
        }),
      ),
    ),
  ];
}

function openIn(subject: Subject, directory: string): Promise<StorageEngine> {
  return subject.open({ folder: directory, tables: TABLES });
}

async function readBack(subject: Subject, directory: string): Promise<void> {
  await using engine = await openIn(subject, directory);
  for (const step of everyWrite()) {
    await replay(engine, [step]);
    await expectModel(engine, step.after, `after ${step.name}`);
  }
}

async function snapshotDuringCommit(subject: Subject, directory: string): Promise<void> {
  const steps = stepsUpTo("a commit");
  const step = steps.pop() as Step;
  await using engine = await openIn(subject, directory);
  await replay(engine, steps);
  const committed = replay(engine, [step]).then(() => true);
  while (!(await Promise.race([committed, setImmediate(false)])))
    expectSnapshot(engine, [step.before, step.after], "after a commit has begun");
}

function stepsUpTo(name: string): Step[] {
  const all = everyWrite();
  return all.slice(0, all.findIndex((step) => step.name === name) + 1);
}

async function reopenAfterEach(subject: Subject, directory: string): Promise<void> {
  for (const step of everyWrite()) {
    {
      await using engine = await openIn(subject, directory);
      await replay(engine, [step]);
    }
    await using engine = await openIn(subject, directory);
    await expectModel(engine, step.after, `after ${step.name} and a reopen`);
  }
}

async function killRepeatedly(subject: Subject, directory: string): Promise<void> {
  const steps = everyWrite();
  for (let from = 0; from < steps.length; from += 4) {
    const some = steps.slice(from, from + 4);
    await writeAndKill(subject, directory, some);
    const { name, after } = some.at(-1) as Step;
    await using engine = await openIn(subject, directory);
    await expectModel(engine, after, `after ${name} and a kill`);
  }
}

/** At how many of a step's changes of files the process is killed, at most. */
const KILLS_AT_CHANGES_MAX = 8;

async function killAround(subject: Subject, parent: string, name: string): Promise<void> {
  const steps = stepsUpTo(name);
  const step = steps.at(-1) as Step;
  const attempt = async (kill: Kill) => {
    const directory = await mkdtemp(join(parent, "killed-"));
    const acknowledged = await writeAndKill(subject, directory, steps, kill);
    const when = `after a kill ${acknowledged ? "right after" : "during"} ${name} (${JSON.stringify(kill)})`;
    let history: History;
    {
      await using engine = await openIn(subject, directory);
      history = new History(acknowledged ? step.after : outcomeOf(step, engine));
      await expectModel(engine, history.model, when);
      // What the kill left behind must not spoil later writes.
      history.append("", newEpoch(history.last, history.last.epoch + 1, 1));
      history.install("", { ...history.last, index: history.last.index + 5 }, [put(1, "later", "1")]);
      await replay(engine, history.steps);
    }
    await using engine = await openIn(subject, directory);
    await expectModel(engine, history.model, `${when}, further writes and a reopen`);
    return acknowledged;
  };
  const { changes = 0, elapsedMs = 0 } = (await attempt({})) ?? {};
  const count = Math.min(changes, KILLS_AT_CHANGES_MAX);
  for (let at = 1; at <= count; at++) await attempt({ atChange: Math.ceil((at * changes) / count) });
  // A store in native code can only be interrupted by a timer.
  for (const share of changes > 0 ? [0.5] : [0.3, 0.6, 0.8]) await attempt({ afterMs: share * elapsedMs });
}

/** The model that an engine must match after an interrupted step: before it, after it, or a log between the two. */
function outcomeOf({ before, after }: Step, { log, state, meta }: StorageEngine): Model {
  if (state.applied.index !== after.applied.index || meta.acceptedEpoch !== after.meta?.acceptedEpoch) return before;
  if (before.base !== after.base) return after;
  const [shorter = [], longer = []] = [before.entries, after.entries].sort((a, b) => a.length - b.length);
  return { ...after, entries: longer.filter(({ index }, at) => at < shorter.length || index <= log.last.index) };
}

/** Texts that occur once in the history of {@link corrupt}. They do not compress, and are valid as a cluster id. */
const MARKS = {
  "an installed value": noise("installed", 8).toString("hex"),
  "a log entry": noise("entry", 8).toString("hex"),
  "a committed value": noise("value", 8).toString("hex"),
  "a key": noise("key", 8).toString("hex"),
  "the meta record": noise("meta", 8).toString("hex"),
};
type Marked = keyof typeof MARKS;

/** Other writes follow each mark, since no engine can tell a corrupt last write from a torn one. */
function markedHistory(what: Marked): History {
  const history = new History();
  const append = (text: string): void =>
    history.append(
      "",
      entriesAfter(history.last, 1, (index) => Buffer.concat([Buffer.from(text), noise(`${index}`, 4000)])),
    );
  history.writeMeta("", META);
  // Only here, since an installation may move the files that `subject.damage` knows.
  if (what === "an installed value")
    history.install("", { ...GENESIS, index: 5, epoch: 1 }, [put(0, "installed", MARKS[what])]);
  append("");
  append(MARKS["a log entry"]);
  history.commit("", [put(1, "committed", MARKS["a committed value"]), put(2, MARKS["a key"], "1")]);
  history.writeMeta("", { ...META, clusterId: MARKS["the meta record"], acceptedEpoch: META.acceptedEpoch + 1 });
  // More than a block of LevelDB's journal, whose recovery skips to the next block.
  for (let round = 0; round < 10; round++) {
    append("");
    if (round % 4 === 0) history.commit("", [put(0, `round ${round}`, "1")]);
  }
  return history;
}

async function corrupt(subject: Subject, directory: string, what: Marked, end: "close" | "kill") {
  const { steps, model } = markedHistory(what);
  if (end === "kill") await writeAndKill(subject, directory, steps);
  else {
    await using engine = await openIn(subject, directory);
    await replay(engine, steps);
  }
  if (!(await damage(subject, directory, what, end))) return `the suite cannot find ${what} in this engine's files`;
  const when = `after a bit of ${what} has flipped, with no CORRUPT`;
  // A lookup cannot notice that its key has become another.
  for (const read of what === "a key" ? [READS.scan, READS.snapshot] : Object.values(READS)) {
    try {
      await using engine = await openIn(subject, directory);
      if (engine.recovery.stateLost !== undefined) return;
      await expectLogAndMeta(engine, model, when);
      // An engine may go back to an earlier state, if its log has the entries since then.
      const { index } = engine.state.applied;
      const earlier = steps.find(({ after }) => after.applied.index === index && index >= engine.log.firstIndex - 1);
      expectState(engine, earlier?.after ?? model, when, read);
    } catch (error) {
      // Not `instanceof`: the engine may use another copy of this package.
      if ((error as StorageError).code !== "CORRUPT") throw error;
    }
  }
  return;
}

/**
 * Resolves with whether the mark was found. `subject.damage` must find a committed value of a closed engine, and may
 * fail for the rest.
 */
async function damage(subject: Subject, directory: string, what: Marked, end: "close" | "kill"): Promise<boolean> {
  const text = MARKS[what];
  if (what === "a committed value" && end === "close") {
    if (subject.damage === undefined) return corruptFiles(directory, text);
    await subject.damage(directory, text);
    return true;
  }
  for (const form of [Buffer.from(text), Buffer.from(text, "hex")]) {
    if ((await flipInFiles(directory, form)).places > 0) return true;
  }
  try {
    await subject.damage?.(directory, text);
    return subject.damage !== undefined;
  } catch {
    return false;
  }
}
