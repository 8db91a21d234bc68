/** For tests: runs the programs as people do, each in a process and all in a folder of their own, bundled from their sources. */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { compile } from "@rookery/stage/compile";
import { afterEach, beforeAll, beforeEach, onTestFailed } from "vitest";

export interface StartedProgram {
  /** Resolves when a line has been said that matches, after the one that was awaited before. Rejects if it ends without. */
  said(pattern: string | RegExp): Promise<RegExpExecArray>;
  /** Everything so far. */
  readonly output: string;
  type(text: string): void;
  /** Lets the process stand still, as when its machine sleeps, until `resume`. */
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
  /** For the files of one test. */
  readonly folder: string;
  start(connectString: string, ...words: readonly string[]): StartedProgram;
}

/** The program of the scenario `name`. Whatever a test has started is ended after it. */
export function usePrograms(name: string): Programs {
  let program = "";
  let folder = "";
  let children: { readonly child: ChildProcess; readonly ended: Promise<Ended> }[] = [];

  beforeAll(async () => {
    program = await compile(new URL(`../${name}/main.ts`, import.meta.url));
  });

  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), "rookery-examples-"));
    children = [];
  });

  afterEach(async () => {
    for (const { child } of children) child.kill("SIGKILL");
    await Promise.all(children.map(({ ended }) => ended));
    rmSync(folder, { recursive: true, force: true });
  });

  return {
    get folder() {
      return folder;
    },
    start(connectString, ...words) {
      const env = { ...process.env, ROOKERY: connectString };
      const child = spawn(process.execPath, [program, ...words], { cwd: folder, env });
      let output = "";
      let problems = "";
      let from = 0;
      child.stdout.on("data", (chunk: Buffer) => {
        output += chunk;
      });
      child.stderr.on("data", (chunk: Buffer) => {
        problems += chunk;
      });
      const ended: Promise<Ended> = once(child, "close").then(([code]) => ({ code, output, problems }));
      children.push({ child, ended });
      onTestFailed(() => console.error(`${name} ${words.join(" ")} said:\n${output}${problems}`));
      return {
        ended,
        get output() {
          return output;
        },
        type: (text) => void child.stdin.write(text),
        pause: () => void child.kill("SIGSTOP"),
        resume: () => void child.kill("SIGCONT"),
        async end(signal) {
          if (!child.kill(signal)) throw new Error(`It had ended by itself:\n${output}${problems}`);
          return ended;
        },
        async said(what) {
          const pattern = typeof what === "string" ? new RegExp(quoted(what)) : what;
          for (let isOver = false; ; ) {
            const match = pattern.exec(output.slice(from));
            const lineEnd = match === null ? -1 : output.indexOf("\n", from + match.index + match[0].length);
            // A program that was killed may have left its last line without an end.
            if (match !== null && (lineEnd >= 0 || isOver)) {
              from = lineEnd >= 0 ? lineEnd + 1 : output.length;
              return match;
            }
            if (isOver) throw new Error(`It never said ${what}, but:\n${output}${problems}`);
            isOver = !Array.isArray(await Promise.race([once(child.stdout, "data"), ended]));
          }
        },
      };
    },
  };
}

function quoted(text: string): string {
  return text.replace(/[.*+?^${}()|[\]\\]/g, "\\$&");
}
