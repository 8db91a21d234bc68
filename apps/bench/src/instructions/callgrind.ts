/** Runs Node under valgrind's callgrind, which counts the instructions of its main thread between two commands. */
import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { atExit } from "@rookery/testkit/cleanup";
import { type Command, NotRun, outputOf } from "@rookery/testkit/process";
import { runWithLibrary } from "../system/interop.ts";
import { type Profile, readProfile } from "./profile.ts";

const VALGRIND_FLAGS = [
  "--tool=callgrind",
  "--quiet",
  "--fair-sched=yes",
  "--instr-atstart=no",
  "--separate-threads=yes",
  "--compress-strings=no",
  // V8 compiles a function once, so that is no cost of a request. The order of these two flags matters.
  "--toggle-collect=v8::internal::Compiler::CompileOptimized*",
  "--collect-atstart=yes",
];

/** Callgrind counts each byte of a `rep movsb` as an instruction, so glibc must copy and fill with vectors. */
const NO_STRING_INSTRUCTIONS = `GLIBC_TUNABLES=${["movsb", "stosb"].map((name) => `glibc.cpu.x86_rep_${name}_threshold=0x7fffffff`).join(":")}`;

/** With CI=true it installs valgrind, as the interoperability suites install their packages. @throws NotRun */
export async function needValgrind(): Promise<void> {
  if (process.platform !== "linux") throw new NotRun("counting instructions needs Linux");
  await runWithLibrary("need valgrind valgrind");
}

/** @param directory - Where callgrind writes its counts. */
export function underCallgrind([node, ...args]: Command, directory: string): Command {
  const output = `--callgrind-out-file=${join(directory, "callgrind-%p")}`;
  return [
    "env",
    NO_STRING_INSTRUCTIONS,
    "valgrind",
    ...VALGRIND_FLAGS,
    output,
    pipesIn(directory),
    node,
    "--perf-basic-prof",
    ...args,
  ];
}

/** The process must not be stopped. */
export async function beginCounting(pid: number, directory: string): Promise<void> {
  await outputOf(["vgdb", pipesIn(directory), `--pid=${pid}`, "instrumentation", "on"]);
}

/** Call it once, after {@link beginCounting}. The process must not be stopped. */
export async function endCounting(pid: number, directory: string): Promise<Profile> {
  await outputOf(["vgdb", pipesIn(directory), `--pid=${pid}`, "dump"]);
  const firstDumpOfMainThread = join(directory, `callgrind-${pid}.1-01`);
  return readProfile(readFileSync(firstDumpOfMainThread, "utf8"), readFileSync(perfMapOf(pid), "utf8"));
}

/** Removes at exit what a process leaves outside its directory. @returns Removes it now instead. */
export function cleanUpAfter(pid: number): () => void {
  return atExit(() => rmSync(perfMapOf(pid), { force: true }));
}

function pipesIn(directory: string): string {
  return `--vgdb-prefix=${join(directory, "vgdb")}`;
}

function perfMapOf(pid: number): string {
  return `/tmp/perf-${pid}.map`;
}
