/**
 * For tests: runs the programs as people do, each in a process and all in a directory of their own, bundled from their
 * sources.
 */

import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { compile } from "@rookery/stage/compile";
import { removeDirectory } from "@rookery/testkit/cleanup";
import { type Process, start } from "@rookery/testkit/process";
import { afterEach, beforeAll, beforeEach, onTestFailed } from "vitest";

export interface StartedProgram {
  /**
   * Resolves with the next matching line of output after the previous match. Rejects if the process ends without one.
   */
  waitForLine(pattern: string | RegExp): Promise<RegExpExecArray>;
  /** All output so far. */
  readonly output: string;
  type(text: string): void;
  /** Pauses the process until `resume`, as if its machine were suspended. */
  pause(): void;
  resume(): void;
  /** Sends a signal, and resolves when the process is gone. Rejects if it was gone before. */
  end(signal: NodeJS.Signals): Promise<Ended>;
  readonly ended: Promise<Ended>;
}

export interface Ended {
  readonly code: number | null;
  readonly output: string;
  readonly problems: string;
}

export interface Programs {
  /** A temporary directory for the files of one test. */
  readonly directory: string;
  /** Environment variables for the programs that this test starts from now on. */
  readonly env: Record<string, string>;
  start(connectString: string, ...args: readonly string[]): StartedProgram;
}

/** The program of the scenario `name`. Whatever a test has started is ended after it. */
export function usePrograms(name: string): Programs {
  let program = "";
  let directory = "";
  let env: Record<string, string> = {};
  let children: Process[] = [];

  beforeAll(async () => {
    program = await compile(new URL(`../${name}/main.ts`, import.meta.url));
  });

  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), "rookery-examples-"));
    env = {};
    children = [];
  });

  afterEach(async () => {
    await Promise.all(children.map((child) => child.kill()));
    removeDirectory(directory);
  });

  return {
    get directory() {
      return directory;
    },
    get env() {
      return env;
    },
    start(connectString, ...args) {
      const child = start([process.execPath, program, ...args], {
        cwd: directory,
        env: { ...env, ROOKERY: connectString },
      });
      children.push(child);
      onTestFailed(() => console.error(`${name} ${args.join(" ")} said:\n${child.output}`));
      const ended = child.ended.then(({ code, stdout, stderr }) => ({ code, output: stdout, problems: stderr }));
      return {
        ended,
        get output() {
          return child.stdout;
        },
        type: (text) => child.write(text),
        pause: () => void child.signal("SIGSTOP"),
        resume: () => void child.signal("SIGCONT"),
        async end(signal) {
          if (!child.signal(signal)) throw child.error("had ended by itself");
          return ended;
        },
        // Some tests have more time than the default.
        waitForLine: (what) => child.waitFor(what, { line: true, timeoutMs: 600_000 }),
      };
    },
  };
}
