/** `pnpm lint` with the real linters, in a repository of a few files. */
import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { EXEMPT, LINTERS } from "./linters.mjs";

interface Sample {
  readonly path: string;
  /** The file, with `@@` where the good and the bad text differ. */
  readonly text: string;
  readonly good: string;
  readonly bad: string;
  readonly finding: string;
  readonly others?: Readonly<Record<string, string>>;
}

const GO = { path: "a/a.go", others: { "a/go.mod": "module a\n\ngo 1.27\n" } };
const SAMPLES: Readonly<Record<string, Sample>> = {
  ruff: { path: "a.py", text: "print(@@)\n", good: "1", bad: "missing", finding: "F821" },
  mypy: {
    path: "a/a.py",
    text: "import old\n\ndef f(n@@) -> None:\n    old.g(n)\n",
    good: ": int",
    bad: "",
    finding: "no-untyped-def",
    others: { "a/old.py": "def g(n):\n    pass\n" },
  },
  shellcheck: { path: "a.sh", text: "#!/bin/sh\nls @@\n", good: '"$1"', bad: "$1", finding: "SC2086" },
  tsc: {
    path: "a.mjs",
    text: 'import { g } from "./old.mjs";\n\ng(process.argv.@@);\n',
    good: "length",
    bad: "size",
    finding: "TS2339",
    others: { "old.mjs": "export function g(n) {}\n" },
  },
  javac: {
    path: "src/a/A.java",
    text: "package a;\n\nclass A {\n  Old old;\n  java.util.List@@ all;\n}\n",
    good: "<org.apache.zookeeper.ZooKeeper>",
    bad: "",
    finding: "rawtypes",
    others: { "src/a/Old.java": "package a;\n\nclass Old {\n  java.util.List all;\n}\n" },
  },
  gofmt: { ...GO, text: "package a\n\nvar A@@= 1\n", good: " ", bad: "", finding: "+var A = 1" },
  vet: {
    ...GO,
    text: 'package a\n\nimport "fmt"\n\nvar A = fmt.Sprintf("@@", 1)\n',
    good: "%d",
    bad: "%s",
    finding: "wrong type",
  },
  gcc: { path: "a.c", text: "int main(void) { int n = 0; return @@; }\n", good: "n", bad: "0", finding: "unused" },
  actionlint: {
    path: ".github/workflows/a.yml",
    text: "on: push\njobs:\n  a:\n    runs-on: ubuntu-24.04\n    steps:\n      - run: ls @@\n",
    good: '"$HOME"',
    bad: "$RUNNER_TEMP",
    finding: "SC2086",
  },
  helm: {
    path: "a/templates/a.yaml",
    text: "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: {{ @@ }}\n",
    good: ".Chart.Name",
    bad: ".Values.missing.name",
    finding: "nil pointer",
    others: { "a/Chart.yaml": "apiVersion: v2\nname: a\nversion: 1.0.0\n" },
  },
};

/** The other files of the sample are exempt. */
function lint(name: string, { path, text, others = {} }: Sample, part: string, exempt: readonly string[] = []) {
  const cwd = mkdtempSync(join(tmpdir(), "rookery-lint-"));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const list = [...Object.keys(others), ...exempt].join("\n");
  for (const [file, content] of Object.entries({ ...others, [path]: text.split("@@").join(part), [EXEMPT]: list })) {
    mkdirSync(dirname(join(cwd, file)), { recursive: true });
    writeFileSync(join(cwd, file), content);
  }
  execFileSync("git", ["init", "--quiet"], { cwd });
  const script = join(import.meta.dirname, "lint.mjs");
  const { status, stdout, stderr } = spawnSync(process.execPath, [script, name], { cwd, encoding: "utf8" });
  return { status, output: stdout + stderr };
}

it.each(LINTERS)("$name passes a good new file, and fails a bad one", { timeout: 600_000 }, ({ name }) => {
  const sample = SAMPLES[name] as Sample;
  expect(lint(name, sample, sample.good)).toEqual({ status: 0, output: expect.stringContaining("passed: 1 files") });
  expect(lint(name, sample, sample.bad)).toEqual({ status: 1, output: expect.stringContaining(sample.finding) });
});

it("leaves out an exempt file, but only for the linters that have exemptions", () => {
  const sample = SAMPLES.ruff as Sample;
  expect(lint("mypy", sample, sample.bad, [sample.path]).status).toBe(0);
  expect(lint("ruff", sample, sample.bad, [sample.path]).status).toBe(1);
});
