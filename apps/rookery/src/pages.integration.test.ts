/** The pages of `apps/docs`: their commands do what they say. */

import { chmodSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { removeDirectory } from "@rookery/testkit/cleanup";
import { reservePorts } from "@rookery/testkit/ports";
import { start } from "@rookery/testkit/process";
import { describe, expect, it, onTestFinished } from "vitest";
import { blocksOf, matchesPage, PORTS, withPorts } from "../test/pages.ts";

const PAGES = new URL("../../docs/pages/", import.meta.url);
/** tools/interop/routes names the program that the quick start has installed. */
const ROOKERY = process.env.ROOKERY_MAIN ?? fileURLToPath(new URL("../dist/main.js", import.meta.url));

const pages = readdirSync(PAGES)
  .filter((name) => name.endsWith(".md"))
  .map((name) => ({ name, blocks: blocksOf(readFileSync(new URL(name, PAGES), "utf8")) }))
  .filter(({ blocks }) => blocks.length > 0);

/** Free ports that replace those on the pages. */
async function freePorts(): Promise<ReadonlyMap<number, number>> {
  const { ports, release } = await reservePorts(PORTS.length);
  onTestFinished(release);
  return new Map(PORTS.map((port, at) => [port, ports[at] as number]));
}

/** Runs the blocks as one script. Resolves with what each one printed, and why the script ended early if it did. */
async function run(
  scripts: readonly string[],
): Promise<{ readonly outputs: readonly string[]; readonly problem: string }> {
  const directory = mkdtempSync(join(tmpdir(), "rookery-page-"));
  mkdirSync(join(directory, "bin"));
  mkdirSync(join(directory, "work"));
  writeFileSync(join(directory, "bin", "rookery"), `#!/bin/sh\nexec "${process.execPath}" "${ROOKERY}" "$@"\n`);
  chmodSync(join(directory, "bin", "rookery"), 0o755);
  const steps = scripts.map((script, at) => `exec >"${directory}/${at}"\n${script}`).join("\n");
  const env = { PATH: `${join(directory, "bin")}:${process.env.PATH}`, HOME: directory, NO_COLOR: "1" };
  // A process group of its own, so that servers in the background end with it.
  const script = start(["bash", "-euo", "pipefail", "-c", steps], {
    cwd: join(directory, "work"),
    env,
    input: "",
    group: true,
  });
  onTestFinished(async () => {
    await script.kill();
    removeDirectory(directory);
  });
  script.child.once("exit", () => script.kill());
  // What a page waits for may never come.
  const late = await script.exit({ timeoutMs: LATE_MS }).then(
    () => "",
    () => `not ended after ${LATE_MS} ms:\n${writtenTo(join(directory, "work"))}`,
  );
  const outputs = scripts.map((_, at) => {
    try {
      return readFileSync(join(directory, `${at}`), "utf8");
    } catch {
      return "";
    }
  });
  return {
    outputs,
    problem: script.status === 0 ? "" : `ended with ${script.status}: ${(script.stderr + late).slice(-OUTPUT_MAX)}`,
  };
}

/** What the page's programs have said so far, each in a file of its own. */
function writtenTo(directory: string): string {
  const files = readdirSync(directory, { withFileTypes: true }).filter((entry) => entry.isFile());
  return files.map(({ name }) => `${name}: ${readFileSync(join(directory, name), "utf8").slice(-500)}\n`).join("");
}

/** A page takes some ten seconds. A busy machine takes ten times as long as a quiet one. */
const LATE_MS = 300_000;
const OUTPUT_MAX = 5000;

describe("the manual's commands", () => {
  for (const { name, blocks } of pages) {
    it(`the commands of ${name} do what the page says`, { timeout: 2 * LATE_MS }, async () => {
      const free = await freePorts();
      const { outputs, problem } = await run(blocks.map(({ script }) => withPorts(script, free)));
      const wrong = blocks.flatMap(({ output, line }, at) => {
        const printed = outputs[at] ?? "";
        if (output === undefined || matchesPage(printed, withPorts(output, free))) return [];
        return [{ line, printed, expected: output }];
      });
      expect({ problem, wrong }).toEqual({ problem: "", wrong: [] });
    });
  }
});

describe("a code block of the manual", () => {
  const page = "# A\n\n```sh run\necho a\n```\n\n```text\n…a\n```\n\n```sh\nnot run\n```\n\n```sh run\nls\n```\n";

  it("a block marked `run` is run, with the text block after it as its expected output", () => {
    expect(blocksOf(page)).toEqual([
      { script: "echo a\n", output: "…a\n", line: 3 },
      { script: "ls\n", output: undefined, line: 15 },
    ]);
  });

  it("an ellipsis in the expected output matches anything", () => {
    expect(matchesPage("Zxid: 0x1\nMode: leader\n", "…\nMode: leader\n")).toBe(true);
    expect(matchesPage("Mode: follower\n", "Mode: leader\n")).toBe(false);
  });

  it("a block's ports are replaced, and its other numbers stay", () => {
    expect(withPorts("127.0.0.1:2181 12181 1.2181", new Map([[2181, 40000]]))).toBe("127.0.0.1:40000 12181 1.2181");
  });
});
