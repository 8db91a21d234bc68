/** Finds the flags that admitted scripts set, when they run one after the other in the same shell. */
import { join, resolve } from "node:path";
import type { Finding } from "../../input.ts";
import { weakens } from "../../system-properties.ts";
import { propertyOf } from "../../text/jvm-flags.ts";
import { type Admission, admit, NO_SCRIPT } from "./admission.ts";
import { runInBash } from "./bash.ts";
import type { Flag, Script, ScriptContext, Variables } from "./context.ts";
import { realPathOf } from "./ownership.ts";

export interface Shell {
  /** The variables in which its scripts leave flags. */
  readonly names: readonly string[];
  /** The flags in those variables before the first script. */
  readonly inherited: readonly Flag[];
}

export interface ShellResult {
  readonly flags: readonly Flag[];
  readonly findings: readonly Finding[];
}

/** Among the scripts of a shell, a redirected java.env comes directly after zookeeper-env.sh. */
const REDIRECTED_AT = 1;

export function runShell(admitted: readonly Script[], shell: Shell, context: ScriptContext): ShellResult {
  const [first] = admitted;
  if (first === undefined) return { flags: shell.inherited, findings: [] };

  let scripts = admitted;
  const names = [...shell.names, "ZOOCFGDIR", "PWD"];
  let outcome = runInBash(scripts, names, context);
  // Only a run shows whether there is a further script. The shell then starts over, and the first run is forgotten.
  const redirected = admitRedirected(first, outcome.stages[0], context);
  if (redirected.script !== undefined) {
    scripts = admitted.toSpliced(REDIRECTED_AT, 0, redirected.script);
    outcome = runInBash(scripts, names, context);
  }

  const findings = [...redirected.findings, ...outcome.findings];
  if (outcome.stages.length === 0) return { flags: shell.inherited, findings };
  const flagsByStage = outcome.stages.map((stage, at) => flagsOf(stage, scripts[at] as Script, shell, context));
  const redirectedFlags = redirected.script === undefined ? [] : flagsByStage[REDIRECTED_AT];
  return { flags: commandLineOf(shell.inherited, flagsByStage, redirectedFlags), findings };
}

/**
 * If zookeeper-env.sh sets ZOOCFGDIR to another directory, ZooKeeper runs the java.env there.
 * @param after - The variables after the first script, if they are known.
 */
function admitRedirected(first: Script, after: Variables | undefined, context: ScriptContext): Admission {
  if (!first.path.endsWith("zookeeper-env.sh")) return NO_SCRIPT;
  const directory = resolve(after?.PWD ?? "", after?.ZOOCFGDIR ?? context.directory);
  const original = [context.directory, context.given.ZOOCFGDIR ?? context.directory];
  const isUnchanged = original.map(realPathOf).includes(realPathOf(directory));
  return isUnchanged ? NO_SCRIPT : admit(join(directory, "java.env"), context);
}

function flagsOf(stage: Variables, script: Script, shell: Shell, { flagsIn }: ScriptContext): Flag[] {
  return shell.names.flatMap((name) => flagsIn(name, stage[name] ?? "", script.path));
}

/**
 * The flags after the last script, preceded by those of the environment and of a redirected java.env. So a script that
 * overwrites a variable cannot drop their protections by accident: it must give the property another value. If it drops
 * a flag that weakens a protection, ZooKeeper ran without that flag, and the start is refused.
 */
function commandLineOf(
  inherited: readonly Flag[],
  flagsByStage: readonly (readonly Flag[])[],
  redirected: readonly Flag[] = [],
): Flag[] {
  const final = flagsByStage.at(-1) ?? [];
  const kept = [...inherited, ...redirected];

  // A variable carries a flag through all later scripts. Messages must name the place that set it first.
  const origins = new Map<string, Flag>();
  for (const flag of [...inherited, ...flagsByStage.flat()]) {
    if (!origins.has(flag.word)) origins.set(flag.word, flag);
  }
  const flags = [...kept, ...final].map((flag) => origins.get(flag.word) ?? flag);
  // The last value of a property wins, so a repeated flag keeps its last position.
  return flags.filter((flag, at) => flags.lastIndexOf(flag) === at).map((flag) => checkDropped(flag, final));
}

function checkDropped(flag: Flag, final: readonly Flag[]): Flag {
  const [name] = propertyOf(flag.word) ?? [];
  if (!weakens(flag.word) || final.some(({ word }) => propertyOf(word)?.[0] === name)) return flag;
  const fault = `A start script overwrites -D${name}, so ZooKeeper ignores it: set it in zoo.cfg if you want it, and remove the flag`;
  return { ...flag, fault };
}
