/** Kills a mutant with tests. One Vitest runs them all, so that each source file is compiled once. */
import { setTimeout } from "node:timers/promises";
import type { Plugin } from "vitest/config";
import { createVitest, type TestCase, type Vitest } from "vitest/node";
import type { Mutant, TestSelection } from "./markers.ts";

/** How Vitest, the test kit and the client report a wait that has expired. */
const TIME_OUT =
  /^(Test|Hook) timed out in |^Timed out in wait|^Matcher did not succeed in time|^waited \d+ ms for |within \d+ m?s\b|aborted due to timeout|has not ended in \d+ ms/;

/** Runs one selection of tests at a time. */
export class Tests {
  private readonly root: string;
  private readonly hangMs: number;
  private vitest: Vitest | undefined;
  private mutant: Mutant = new Map();
  /** The selections that pass without a mutant. */
  private readonly passing = new Set<string>();

  constructor(root: string, hangMs: number) {
    this.root = root;
    this.hangMs = hangMs;
  }

  /**
   * Resolves to the evidence that the mutant was killed. Rejects otherwise. A busy machine causes time-outs too, so one
   * counts only if the mutant `hangs`.
   */
  async verifyKill(selection: TestSelection, mutant: Mutant, hangs: boolean): Promise<string> {
    const key = JSON.stringify(selection);
    const broken = this.passing.has(key) ? undefined : await this.firstFailure(selection, new Map());
    if (broken !== undefined) throw new Error(`fails without the mutation, too: ${describe(broken)}`);
    this.passing.add(key);

    const failed = await this.firstFailure(selection, mutant);
    if (failed === undefined) throw new Error(`survives /${selection.pattern}/ in ${selection.files.join(", ")}`);
    const isInvalid = failed.result().errors?.some(({ name }) => name === "ReferenceError" || name === "SyntaxError");
    if (isInvalid) throw new Error(`is not valid code: ${describe(failed)}`);
    if (!hangs && failed.result().errors?.every(isTimeOut))
      throw new Error(`only timed out. If it cannot but hang, add "| hangs": ${describe(failed)}`);
    return describe(failed);
  }

  async close(): Promise<void> {
    const { vitest } = this;
    this.vitest = undefined;
    await vitest?.close();
  }

  /** A file that does not load, a selection that runs no test and a hang are errors, and never a verdict. */
  private async firstFailure({ files, pattern }: TestSelection, mutant: Mutant): Promise<TestCase | undefined> {
    this.vitest ??= await this.start();
    const { vitest } = this;
    for (const file of [...this.mutant.keys(), ...mutant.keys()]) vitest.invalidateFile(file);
    this.mutant = mutant;
    vitest.setGlobalTestNamePattern(new RegExp(pattern));
    const run = vitest.runTestSpecifications(await vitest.globTestSpecifications([...files]));
    const result = await Promise.race([run, setTimeout(this.hangMs, undefined, { ref: false })]);
    if (result === undefined) {
      await this.close();
      throw new Error("the tests hung");
    }
    const modules = result.testModules.filter(({ moduleId }) => files.includes(moduleId));
    const [error] = modules.flatMap((module) => module.errors());
    if (error !== undefined) throw new Error(`the test file failed as a whole: ${error.message}`);
    const ended = (state: "passed" | "failed") => modules.flatMap(({ children }) => [...children.allTests(state)]);
    const [failed] = ended("failed");
    if (failed === undefined && ended("passed").length === 0) throw new Error(`no test ran for /${pattern}/`);
    return failed;
  }

  private async start(): Promise<Vitest> {
    const load: Plugin = { name: "mutant", enforce: "pre", load: (id) => this.mutant.get(id) };
    // Projects inherit the configuration file, but not the plugins that are passed here.
    const install: Plugin = {
      name: "mutant-in-projects",
      config({ test }) {
        for (const project of test?.projects ?? []) {
          if (typeof project === "object" && "test" in project) project.plugins = [load, project.plugins];
        }
      },
    };
    const options = { root: this.root, watch: false, reporters: [{}], bail: 1, maxWorkers: 1 };
    const vitest = await createVitest("test", options, { plugins: [load, install] });
    await vitest.standalone();
    return vitest;
  }
}

function isTimeOut({ message, cause }: { message: string; cause?: { message: string } }): boolean {
  return TIME_OUT.test(message) || TIME_OUT.test(cause?.message ?? "");
}

function describe(test: TestCase): string {
  return `"${test.name}": ${test.result().errors?.[0]?.message.split("\n")[0]?.slice(0, 100)}`;
}
