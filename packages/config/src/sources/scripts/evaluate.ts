/**
 * The JVM flags that the start scripts beside zoo.cfg set. Such a flag may be all that makes a server demand
 * authentication, so there is one rule: **bash runs each script to its end without an error, or the start is refused.**
 * Nothing is concluded from a script's text.
 */
import { join } from "node:path";
import type { ConfigurationInput, NamedFile } from "../../input.ts";
import { admit } from "./admission.ts";
import { contextOf, type Evaluation } from "./context.ts";
import { runShell, type Shell, type ShellResult } from "./shell.ts";

/** The JVM's command line after the scripts. Without scripts, no shell starts. */
export function evaluateScripts(file: NamedFile, input: ConfigurationInput, evaluation: Evaluation): ShellResult {
  const context = contextOf(file, input, evaluation);
  const run = (fileNames: readonly string[], shell: Shell): ShellResult => {
    const admissions = fileNames.map((name) => admit(join(context.directory, name), context));
    const scripts = admissions.flatMap(({ script }) => script ?? []);
    const { flags, findings } = runShell(scripts, shell, context);
    return { flags, findings: [...admissions.flatMap((admission) => admission.findings), ...findings] };
  };
  // Debian's script has a shell of its own, so that its ZOOCFGDIR does not reach ZooKeeper's scripts.
  const debian = run(["environment"], { names: ["JAVA_OPTS"], inherited: [] });
  const zookeeper = run(["zookeeper-env.sh", "java.env"], evaluation);
  return { flags: [...debian.flags, ...zookeeper.flags], findings: [...debian.findings, ...zookeeper.findings] };
}
