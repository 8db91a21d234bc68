/**
 * The rules for scripts that bash has not run to their end: because bash is missing, or because of `exit`, `set -e`, a
 * syntax error, an unreadable include or the timeout (`bash.ts`).
 *
 * That alone is only a warning, since a host without bash must start, and so must one whose script exits because Java
 * is gone. But a script may also exit because the secret for its authentication is missing, and a guess at its flags
 * would then start an open server. So the text of all scripts of that shell is read instead, by these rules:
 *
 * 1. **Only plain assignments count**: those of text and variables, outside any condition, loop or function. They count
 *    even behind an `exit`, since nobody knows how far bash came. Every other command is left out.
 * 2. **A line that leaves the flags unknown stops the start.** That is a command which can set any variable, such as an
 *    include or `eval`; any other command that is left out and names a variable of flags, even to read it; and a plain
 *    assignment that gives such a variable an unknown value. ZOOCFGDIR counts like them in a line that assigns to it.
 *
 * If no command is left out, the result is *exact*: bash would agree. Otherwise three more rules apply, because each of
 * those commands may have ended the shell, or may be the condition for what follows it:
 *
 * 3. **A value is unknown if such a command may bear on it.** There are three ways:
 *    - The value uses a variable that the command may set or reject.
 *    - It uses a variable that is missing, has no default, and is no variable of flags.
 *    - It replaces a value that the scripts had assigned before the command, and lacks a word of that.
 * 4. **The scripts' flags that weaken a protection are dropped.** The start goes on without them.
 * 5. **Two values of one property stop the start**, unless it is a setting without a bearing on security. Bash may
 *    never have reached the second.
 *
 * For example, these lines follow `which java || exit 1` on a host without Java:
 *
 * - `JVMFLAGS=-Dzookeeper.sessionRequireClientSASLAuth=true` applies (1).
 * - `JVMFLAGS=$(cat flags)` stops the start (2), but `JAVA_HOME=$(cat home)` does not.
 * - `JVMFLAGS=-Dsecret=$MISSING` stops the start (3 and 2).
 * - `JVMFLAGS=-Dzookeeper.skipACL=yes` has no effect (4).
 *
 * `plain.ts` computes the values for the first three rules.
 */
import { type Finding, warning } from "../../input.ts";
import { propertyOf } from "../../text/jvm-flags.ts";
import type { Unfinished } from "./bash.ts";
import type { Flag, Script, Variables } from "./context.ts";
import { plainValues } from "./plain.ts";
import { mayBearOnSecurity, weakens } from "./protection.ts";
import { refusal } from "./refusal.ts";

/** An unfinished run whose scripts have commands that were left out. `place` names the scripts. */
export type Inexact = Unfinished & { readonly place: string };

/** Rules 1 to 3. `stages` has the variables after each script. */
export function readUnfinished(
  run: Unfinished,
  scripts: readonly Script[],
  given: Variables,
  names: readonly string[],
): { stages: readonly Variables[]; findings: Finding[]; inexact: Inexact | undefined } {
  const { stages, isExact, obstacle } = plainValues(scripts, given, names);
  const place = scripts.map(({ path }) => path).join();
  const findings: Finding[] = [];
  if (obstacle !== undefined)
    findings.push(refusal(obstacle, `${run.why}, and this line may decide a JVM flag`, run.isTransient));
  findings.push(warning("JVM_SCRIPT_INCOMPLETE", `only the literal flags of a script apply: ${place} ${run.why}`));
  return { stages, findings, inexact: isExact ? undefined : { ...run, place } };
}

/** Rule 4. An inherited flag stays, because it depends on no script. */
export function withoutWeakening(flags: readonly Flag[], inherited: readonly Flag[]): Flag[] {
  return flags.filter((flag) => inherited.includes(flag) || !weakens(flag));
}

/** Rule 5. It takes the complete command line, since one value may come from the environment or the other shell. */
export function refusalsForTwoValues(runs: readonly Inexact[], flags: readonly Flag[]): Finding[] {
  const properties = flags.map(({ word }) => propertyOf(word)).filter((property) => property !== undefined);
  const lastValues = new Map(properties);
  const overridden = properties.filter(([name, value]) => lastValues.get(name) !== value).map(([name]) => name);
  const name = overridden.find(mayBearOnSecurity);
  if (!name) return [];
  return runs.map(({ place, why, isTransient }) => refusal(place, `${why}, and -D${name} has two values`, isTransient));
}
