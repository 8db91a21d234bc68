/**
 * The JVM flags that the start scripts beside zoo.cfg set. Such a flag may be all that makes a server demand
 * authentication, so a start must rather stop than lose one.
 *
 * There are three steps, and each returns its findings: which scripts may run (`admission.ts`), what they set
 * (`shell.ts`), and whether the result can be trusted. A finding is a warning or a refusal. Only a refusal stops the
 * start, and there are three causes for one:
 *
 * - A script of ZooKeeper's exists, and cannot be read (`admission.ts`).
 * - A stranger's script, which is never run, may set a protection (`admission.ts`).
 * - Bash has not run the scripts to their end, and their text leaves a flag in doubt (`unfinished.ts`).
 *
 * If bash reaches the end, its result counts, as it does under ZooKeeper. A command that has failed on the way is only
 * a warning, and so is a protection that a script names and leaves off.
 */
import { join } from "node:path";
import { type ConfigurationInput, type Finding, type NamedFile, warning } from "../../input.ts";
import { admit } from "./admission.ts";
import { contextOf, type Evaluation, type Flag, type Script, type ScriptContext } from "./context.ts";
import { protectionsOff } from "./protection.ts";
import { runShell, type Shell, type ShellResult } from "./shell.ts";
import { refusalsForTwoValues } from "./unfinished.ts";

/** The JVM's command line after the scripts. Without scripts, no shell starts. */
export function evaluateScripts(
  file: NamedFile,
  input: ConfigurationInput,
  evaluation: Evaluation,
): { flags: Flag[]; findings: Finding[] } {
  const context = contextOf(file, input, evaluation);
  // Debian's script has a shell of its own, so that its ZOOCFGDIR does not reach ZooKeeper's scripts.
  const debianShell: Shell = { names: ["JAVA_OPTS"], inherited: [] };
  const zookeeperShell: Shell = { names: evaluation.names, inherited: evaluation.inherited };
  const results = [
    admitAndRun(["environment"], debianShell, context),
    admitAndRun(["zookeeper-env.sh", "java.env"], zookeeperShell, context),
  ];

  const flags = results.flatMap((result) => result.flags);
  const inexact = results.flatMap((result) => result.inexact ?? []);
  const seen = results.flatMap((result) => result.seen);
  const findings = [
    ...results.flatMap((result) => result.findings),
    ...refusalsForTwoValues(inexact, flags),
    ...warningsOfProtectionsOff(seen, flags, context),
  ];
  return { flags, findings };
}

function admitAndRun(fileNames: readonly string[], shell: Shell, context: ScriptContext): ShellResult {
  const admissions = fileNames.map((name) => admit(join(context.directory, name), shell.names, context));
  const scripts = admissions.flatMap(({ script }) => script ?? []);
  const result = runShell(scripts, shell, context);
  const steps = [...admissions, result];
  return {
    ...result,
    seen: steps.flatMap(({ seen }) => seen),
    findings: steps.flatMap(({ findings }) => findings),
  };
}

/**
 * A script runs in other surroundings than under ZooKeeper, so its result is checked against the flags that its text
 * names. That is no cause for a refusal, because a condition may skip a flag on purpose.
 */
function warningsOfProtectionsOff(seen: readonly Script[], flags: readonly Flag[], context: ScriptContext): Finding[] {
  const off = seen.flatMap((script) => protectionsOff(script, flags, context.settings));
  if (off.length === 0) return [];
  return [warning("JVM_SCRIPT_PROTECTION_OFF", `a script names a protection that is not in force: ${off.join(", ")}`)];
}
