/** What these programs share: where the servers are, how a program ends, and what it says when it cannot go on. */
import { parseArgs } from "node:util";
import {
  type Client,
  type ConnectOptions,
  connect,
  formatSessionId,
  isCoordinationError,
  type SessionState,
} from "@rookery/client";

/** The settings and services that every program gets. */
export interface ProgramContext {
  /** The servers, `host:port,host:port/chroot`. */
  readonly connectString: string;
  /** The requested session timeout in milliseconds. The servers clamp it to their own bounds. */
  readonly sessionTimeoutMs: number;
  /** Aborted when the program is to end. */
  readonly signal: AbortSignal;
  /** Prints a line of output. */
  readonly out: (line: string) => void;
}

export interface Program {
  /** Shown for `--help`, and after a mistake. */
  readonly usage: string;
  /** Names of the flags that take a value; `--servers`, `--session-timeout-ms` and `--help` are understood by all. */
  readonly flags: readonly string[];
  /** Names of the flags that take no value. */
  readonly switches?: readonly string[];
  run(args: Arguments, context: ProgramContext): Promise<void>;
}

/** The command line is invalid. */
export class UsageError extends Error {
  override readonly name = "UsageError";
}

/** The parsed command-line arguments. */
export class Arguments {
  private readonly args: readonly string[];
  private readonly flags: Readonly<Record<string, string | boolean | undefined>>;

  constructor(args: readonly string[], flags: Readonly<Record<string, string | boolean | undefined>>) {
    this.args = args;
    this.flags = flags;
  }

  /** The positional arguments, of which there must be exactly `count`. */
  exactly(count: number): string[] {
    if (this.args.length === count) return [...this.args];
    throw new UsageError(`Wrong number of arguments: expected ${count}, got ${this.args.length}.`);
  }

  get first(): string | undefined {
    return this.args[0];
  }

  all(): string[] {
    return [...this.args];
  }

  has(name: string): boolean {
    return this.flags[name] === true;
  }

  text(name: string): string | undefined;
  text(name: string, unset: string): string;
  text(name: string, unset?: string): string | undefined {
    return (this.flags[name] as string | undefined) ?? unset;
  }

  /** An integer from `min`. */
  integer(name: string, unset: number, min = 0): number {
    const text = this.text(name);
    if (text === undefined) return unset;
    const value = Number(text);
    if (/^\d+$/.test(text) && value >= min && value <= INTEGER_MAX) return value;
    throw new UsageError(`--${name} is ${text}: it must be an integer from ${min} to ${INTEGER_MAX}.`);
  }
}

const INTEGER_MAX = 0x7fff_ffff;
const SERVERS = "127.0.0.1:2181";
const SESSION_TIMEOUT_MS = 10_000;
/** Long enough for a busy machine, and short enough to report soon that there is no server. */
const CONNECT_TIMEOUT_MS = 10_000;
/** As a shell reports a process that was ended by SIGINT. */
const INTERRUPTED = 130;

const USAGE_OF_ALL = `
The connect string is --servers, or the environment variable ROOKERY, or ${SERVERS}.
--session-timeout-ms (${SESSION_TIMEOUT_MS}) is how long the servers wait for an unresponsive process before they expire its session.`;

/**
 * Runs a program to its end. The first SIGINT or SIGTERM stops it gracefully, and a second one at once. The exit code
 * is 0, 1 for a failure, or 2 for an invalid command line.
 */
export async function runProgram({ usage, flags, switches = [], run }: Program): Promise<void> {
  const stopping = new AbortController();
  const onSignal = (name: NodeJS.Signals) => {
    if (stopping.signal.aborted) process.exit(INTERRUPTED);
    stopping.abort(new Error(`The process received ${name}.`));
  };
  process.on("SIGINT", onSignal).on("SIGTERM", onSignal);
  try {
    const args = parse(flags, switches);
    if (args.has("help")) {
      process.stdout.write(`${usage}\n${USAGE_OF_ALL}\n`);
      return;
    }
    await run(args, {
      connectString: args.text("servers", process.env.ROOKERY || SERVERS),
      sessionTimeoutMs: args.integer("session-timeout-ms", SESSION_TIMEOUT_MS, 1),
      signal: stopping.signal,
      out: (line) => process.stdout.write(`${line}\n`),
    });
  } catch (error) {
    if (stopping.signal.aborted && isStop(error, stopping.signal)) return;
    process.exitCode = error instanceof UsageError ? 2 : 1;
    process.stderr.write(`${messageOf(error)}\n${error instanceof UsageError ? `\n${usage}\n${USAGE_OF_ALL}\n` : ""}`);
  } finally {
    process.off("SIGINT", onSignal).off("SIGTERM", onSignal);
  }
}

function parse(flags: readonly string[], switches: readonly string[]): Arguments {
  const valued = ["servers", "session-timeout-ms", ...flags].map((name) => [name, { type: "string" as const }]);
  const bare = ["help", ...switches].map((name) => [name, { type: "boolean" as const }]);
  try {
    const { positionals, values } = parseArgs({
      options: Object.fromEntries([...valued, ...bare]),
      allowPositionals: true,
    });
    return new Arguments(positionals, values as Record<string, string | boolean>);
  } catch (error) {
    throw new UsageError(messageOf(error));
  }
}

/** Whether the program was asked to stop, and this error is only the abort of what it waited for. */
function isStop(error: unknown, signal: AbortSignal): boolean {
  return error === signal.reason || (error instanceof Error && error.name === "AbortError");
}

export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** Opens a session, and prints its state changes. */
export async function openClient(
  { connectString, sessionTimeoutMs, signal, out }: ProgramContext,
  options: ConnectOptions = {},
): Promise<Client> {
  let client: Client;
  try {
    client = await connect(connectString, {
      ...options,
      sessionTimeoutMs,
      connectTimeoutMs: CONNECT_TIMEOUT_MS,
      signal,
    });
  } catch (error) {
    if (!isCoordinationError(error, "CONNECTION_LOSS")) throw error;
    const advice = 'Start one with "pnpm start", or set ROOKERY=host:port.';
    throw new Error(`Cannot open a session at ${connectString}. ${advice}`, { cause: error });
  }
  client.events.on("state", (state) => {
    const text = STATES[state];
    if (text !== undefined && !signal.aborted) out(text(client));
  });
  return client;
}

/** The message for each state. */
const STATES: Partial<Record<SessionState, (client: Client) => string>> = {
  connected: ({ server, sessionId }) => `[connected to ${server}, session ${formatSessionId(sessionId)}]`,
  "read-only": ({ server }) => `[connected to ${server}, which has no quorum: read-only]`,
  suspended: () => "[connection lost: reconnecting]",
  expired: () => "[session expired: opening a new one]",
  "auth-failed": () => "[authentication failed]",
};

/** Resolves when the signal is aborted. */
export function aborted(signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (signal.aborted) resolve();
    else signal.addEventListener("abort", () => resolve(), { once: true });
  });
}
