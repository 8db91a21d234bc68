/**
 * The JVM flags that the start scripts beside zoo.cfg set. Such a flag may be all that makes a server demand
 * authentication, so there is one rule: **bash runs each script to its end without an error, or the start is refused.**
 * No flag is concluded from a script's text.
 */
import { join } from "node:path";
import type { ConfigurationInput, NamedFile } from "../../input.ts";
import { admit } from "./admission.ts";
import { contextOf, type Evaluation, type ScriptContext } from "./context.ts";
import { realPathOf } from "./ownership.ts";
import { runShell, type Shell, type ShellResult } from "./shell.ts";

const ZOOKEEPER_SCRIPTS = ["zookeeper-env.sh", "java.env"];

/** The JVM's command line after the scripts. Without scripts, no shell starts. */
export function evaluateScripts(file: NamedFile, input: ConfigurationInput, evaluation: Evaluation): ShellResult {
  const context = contextOf(file, input, evaluation);
  // Debian's script has a shell of its own, so that its ZOOCFGDIR does not reach ZooKeeper's scripts.
  const debian = run(["environment"], { names: ["JAVA_OPTS"], inherited: [] }, context);
  const zookeeper = run(ZOOKEEPER_SCRIPTS, evaluation, context);
  // zkEnv.sh may have sourced the scripts of another directory. Their flags are inherited, but not their errors.
  const sourced = input.variables.ZOOSOURCEDDIR;
  const others =
    sourced && realPathOf(sourced) !== realPathOf(context.directory)
      ? run(ZOOKEEPER_SCRIPTS, evaluation, contextOf(file, input, evaluation, join(sourced, "zoo.cfg"))).findings
      : [];
  return {
    flags: [...debian.flags, ...zookeeper.flags],
    findings: [...debian.findings, ...others, ...zookeeper.findings],
  };
}

function run(fileNames: readonly string[], shell: Shell, context: ScriptContext): ShellResult {
  const admissions = fileNames.map((name) => admit(join(context.directory, name), context));
  const scripts = admissions.flatMap(({ script }) => script ?? []);
  const { flags, findings } = runShell(scripts, shell, context);
  return { flags, findings: [...admissions.flatMap((admission) => admission.findings), ...findings] };
}
