/** What all steps of an evaluation of start scripts are given. None of them changes it. */
import { existsSync } from "node:fs";
import { hostname } from "node:os";
import { basename, dirname, join, resolve } from "node:path";
import type { ConfigurationInput, NamedFile } from "../../input.ts";

export type Script = { readonly path: string; readonly text: string };
export type Variables = Readonly<Record<string, string | undefined>>;
/** A word of a JVM's command line. `fault` says why it stops the start, such as an unreadable file of options. */
export type Flag = { readonly word: string; readonly place: string; readonly fault?: string };

export interface Evaluation {
  /** The variables in which ZooKeeper's scripts leave flags, such as SERVER_JVMFLAGS. */
  readonly names: readonly string[];
  /** The flags that those variables have in this process. */
  readonly inherited: readonly Flag[];
  /** The setting `ignoreEnvScripts`. */
  readonly isIgnored: boolean;
  readonly flagsIn: (variable: string, value: string, place: string) => readonly Flag[];
  readonly timeoutMs: number;
}

export interface ScriptContext extends Evaluation {
  /** The path of zoo.cfg. */
  readonly configPath: string;
  /** The absolute path of the directory with the scripts. */
  readonly directory: string;
  readonly read: ConfigurationInput["read"];
  /** The environment variables with which a shell begins. */
  readonly given: Variables;
  /** One of the scripts has called this command, which must not run it again. */
  readonly isCalledByScript: boolean;
  /** Root runs another user's scripts as that user. */
  readonly runsAsOwner: boolean;
}

/** @param beside - The file beside which the scripts are. */
export function contextOf(
  file: NamedFile,
  input: ConfigurationInput,
  evaluation: Evaluation,
  beside = file.path,
): ScriptContext {
  const directory = resolve(dirname(beside));
  const callerDirectory = input.variables.ZOOENVDIR;
  const isRoot = process.geteuid?.() === 0;
  return {
    ...evaluation,
    configPath: file.path,
    directory,
    read: input.read,
    given: shellVariables(directory, basename(beside), input.variables),
    isCalledByScript: callerDirectory ? resolve(callerDirectory) === directory : false,
    // A server keeps its rights, because the owner may see fewer files, and a script would then silently lose flags.
    // A change of user would not guard a server anyway, since a script can name a module for it to load.
    runsAsOwner: isRoot && !input.isServer,
  };
}

/** This process's environment variables, and those that ZooKeeper's zkServer.sh and zkEnv.sh set for the scripts. */
function shellVariables(directory: string, configName: string, variables: Variables): Variables {
  // The installation is taken to be the parent of the configuration directory, which need not have a bin/ any more.
  const usualBin = join(directory, "../bin");
  const bin = variables.ZOOBINDIR || (existsSync(usualBin) ? usualBin : directory);
  const defaults = { ZOOCFGDIR: directory, ZOOCFG: configName, HOSTNAME: hostname() };
  const installation = { ZOOBINDIR: bin, ZOOBIN: bin, ZOOKEEPER_PREFIX: `${bin}/..` };
  // A command that a script calls must not lead back to that script.
  const marks = { ZOOENVDIR: directory, ZOOSOURCEDDIR: undefined };
  // JAVA_OPTS count only if Debian's script sets them.
  return { ...defaults, ...variables, ...installation, ...marks, JAVA_OPTS: undefined };
}
