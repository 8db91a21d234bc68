/**
 * The command line of `rookery shell`: zkCli's options and ours, followed by a command. All arguments after the command
 * belong to it.
 */
import { removalOf } from "@rookery/config/internal/text";
import { Failure } from "./failure.ts";

export interface Invocation {
  readonly servers: string;
  readonly timeoutMs: number;
  readonly readOnly: boolean;
  readonly waitForConnection: boolean;
  /** A file of properties, as Java's client reads it. */
  readonly configuration: string | undefined;
  /** Whether `-secure` was given. As in ZooKeeper it has no effect: the file of properties says whether TLS is used. */
  readonly asksForSecure: boolean;
  readonly quiet: boolean;
  readonly json: boolean;
  /** Empty for an interactive shell, and for commands from standard input. */
  readonly command: readonly string[];
}

const DEFAULT_SERVERS = "localhost:2181";
const DEFAULT_TIMEOUT_MS = 30_000;

const SERVER_LINES = /^["'\s]*(server\.)?\d+=/;

export function defaultServers(variables: NodeJS.ProcessEnv): string {
  // An ignored connect string would send the command to another server.
  const removed = "ROOKERY_SERVERS";
  if (variables[removed]) throw new Failure(`${removed} ${removalOf(removed)}`);
  const given = variables.ROOKERY_CONNECT_STRING;
  if (given && SERVER_LINES.test(given))
    throw new Failure("ROOKERY_CONNECT_STRING contains server lines, not a connect string", {
      hint: "Set it to client addresses, such as 10.0.0.1:2181,10.0.0.2:2181. Server lines belong in ROOKERY_MEMBERS.",
    });
  return given || DEFAULT_SERVERS;
}

/**
 * ZooKeeper ignores options that it does not know. Here they are refused, except for `-secure`, which is in ZooKeeper's
 * help and in scripts.
 *
 * @throws Failure
 */
export function parseInvocation(given: readonly string[]): Invocation {
  let servers: string | undefined;
  let timeoutMs = DEFAULT_TIMEOUT_MS;
  let configuration: string | undefined;
  const flags = { readOnly: false, waitForConnection: false, quiet: false, json: false, asksForSecure: false };
  let at = 0;
  const value = (option: string) => {
    const text = given[++at];
    if (text === undefined)
      throw new Failure(`Error: no argument found for option ${option}`, { hint: `Such as ${EXAMPLES[option]}` });
    return text;
  };
  for (; at < given.length && (given[at] as string).startsWith("-"); at++) {
    const option = given[at] as string;
    switch (option.replace(/^--/, "-")) {
      case "-server":
        servers = value("-server");
        break;
      case "-timeout": {
        const text = value("-timeout");
        timeoutMs = Number(text);
        if (!/^\d+$/.test(text) || timeoutMs < 1 || timeoutMs > 0x7fff_ffff)
          throw new Failure(`-timeout must be a number of milliseconds, not "${text}"`);
        break;
      }
      case "-client-configuration":
        configuration = value("-client-configuration");
        break;
      case "-r":
      case "-readonly":
        flags.readOnly = true;
        break;
      case "-waitforconnection":
        flags.waitForConnection = true;
        break;
      case "-secure":
        flags.asksForSecure = true;
        break;
      case "-q":
      case "-quiet":
        flags.quiet = true;
        break;
      case "-json":
        flags.json = true;
        break;
      default:
        throw new Failure(`There is no option ${option}`, { hint: "`rookery shell --help` lists them." });
    }
  }
  servers ??= defaultServers(process.env);
  return { servers, timeoutMs, configuration, ...flags, command: given.slice(at) };
}

const EXAMPLES: Readonly<Record<string, string>> = {
  "-server": "-server 10.0.0.1:2181,10.0.0.2:2181/app",
  "-timeout": "-timeout 10000",
  "-client-configuration": "-client-configuration client.properties",
};
