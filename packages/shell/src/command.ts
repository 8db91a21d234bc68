/** The form of a shell command: its texts for help and completion, and what it does in a running shell. */
import type { ConnectionOptions } from "node:tls";
import type { Client } from "@rookery/client";
import type { OptionSpecs } from "./arguments.ts";
import type { Output } from "./output.ts";
import type { WatchRegistry } from "./watch-registry.ts";

export interface Command {
  readonly name: string;
  /** The usage text after the command's name, as zkCli prints it. */
  readonly usage: string;
  readonly summary: string;
  readonly options: OptionSpecs;
  /** Command lines as typed, each with its purpose. */
  readonly examples: Readonly<Record<string, string>>;
  /** With fewer arguments than this, the usage is printed. */
  readonly argumentsMin?: number;
  /** A line with more arguments than this is refused. The default is `argumentsMin`. */
  readonly argumentsMax?: number;
  /** Whether the command works without a session. */
  readonly isLocal?: true;
  /** Whether the command opens its own sessions. The shell's session is then opened only if a path needs it. */
  readonly opensSessions?: true;
  /** Limitations and differences, for `help`. */
  readonly notes?: readonly string[];
  /** What Tab completes the command's arguments with. Default: paths. */
  readonly words?: "commands" | "none" | readonly string[];
  /** Whether the usage also explains the options, as in zkCli. */
  readonly explainsOptions?: true;
  /** Resolves with the `result` that `--json` prints. */
  run(run: Run): Promise<object | undefined> | object | undefined;
}

/** An option as it is typed: zkCli's have one hyphen, however long they are. */
export function hyphens({ usage }: Command, option: string): string {
  return usage.includes(`--${option}`) ? `--${option}` : `-${option}`;
}

/** One run of a command. */
export interface Run {
  readonly shell: ShellControl;
  readonly options: ReadonlyMap<string, string>;
  /** The positional arguments, without the command's name. */
  readonly words: readonly string[];
  /** Aborted by Ctrl+C, or when nobody reads the output any more. */
  readonly signal: AbortSignal;
  readonly output: Output;
  readonly isJson: boolean;
  /** The session's client, once there is one. */
  readonly zk: Client;
  readonly watches: WatchRegistry;
  /** Prints a line of the answer. With `--json` it prints nothing, since the result says the same. */
  line(text: string): void;
  /** Prints a line on standard error, where zkCli prints diagnostics. With `--json` it prints nothing. */
  note(text: string): void;
  /**
   * Prints one of many results: a line, or with `--json` an object `{"command":…,"item":…}`. Await it, so that a slow
   * reader costs no memory.
   */
  item(value: object, text: string): Promise<void> | undefined;
  /** Shows the command's progress on a terminal. */
  progress(text: string): void;
  /** Reports that a part has failed. The command continues, and its exit code reports the failure. */
  failed(text: string): void;
}

/** What commands may do to the shell itself. */
export interface ShellControl {
  readonly servers: string;
  /** The version of Rookery. */
  readonly version: string;
  readonly isInteractive: boolean;
  /** The TLS options for the servers. Undefined without TLS. */
  readonly tls: ConnectionOptions | undefined;
  readonly commands: readonly Command[];
  /** The lines that were run. Their numbers begin at 0. */
  readonly history: readonly string[];
  printWatches: boolean;
  /** The exit code of the command that runs. */
  exitCode: number;
  /** The session's client, for commands that may also do without a session. */
  ownClient(signal: AbortSignal): Promise<Client>;
  connect(servers: string): Promise<void>;
  close(): Promise<void>;
  quit(): void;
  /** Runs a line as if it had been typed. */
  again(line: string): Promise<void>;
  /** Remembers credentials that the user has added, for `open`. */
  rememberAuth(scheme: string, credentials: string): void;
  /**
   * Opens a session with another cluster, with this session's settings and identities. An anonymous one sends no
   * passwords and uses no SASL. The caller must close it.
   */
  open(servers: string, signal: AbortSignal, as?: "anonymous"): Promise<Client>;
  /** Notes that the ephemerals of this session must outlive a script. */
  keepEphemerals(): void;
  /** Runs a program that takes over the terminal, such as an editor. Resolves with its exit code. */
  foreground(program: string, words: readonly string[]): Promise<number>;
}
