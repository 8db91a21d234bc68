/** Runs commands: finds them, reads their options, gives them the session, and prints their answers and failures. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import type { ConnectionOptions } from "node:tls";
import { type Client, type ConnectOptions, connect, isCoordinationError } from "@rookery/client";
import { isUndecoded, NOT_TEXT } from "@rookery/credentials/internal";
import { closest } from "@rookery/protocol/internal";
import { parseArguments } from "./arguments.ts";
import type { Command, Run, ShellControl } from "./command.ts";
import { COMMANDS } from "./commands/index.ts";
import { Failure, failureOf, INTERRUPTED, RefusedLine } from "./failure.ts";
import { connectionFailure, Link } from "./link.ts";
import type { Output } from "./output.ts";
import { hex } from "./stat-text.ts";
import { type WatchNotice, WatchRegistry } from "./watch-registry.ts";
import { splitLine, tokensOf } from "./words.ts";

export interface ShellOptions {
  readonly servers: string;
  readonly version: string;
  readonly timeoutMs: number;
  readonly readOnly: boolean;
  readonly connectOptions: ConnectOptions;
  readonly keepsTrying: boolean;
  /** Whether the session is opened only when a command asks for it. */
  readonly waits?: boolean;
  readonly isInteractive: boolean;
  /** Whether every answer is JSON. Single commands can ask for it, too. */
  readonly json: boolean;
  /** Whether changes of the session's state are left out. */
  readonly quiet: boolean;
  readonly output: Output;
  /** Lends the terminal to another program. */
  readonly suspend?: () => () => void;
}

const NOT_FOUND = 127;
/** After this many milliseconds, a command that waits for a server prints a notice. */
const WAIT_SHOWN_MS = 1000;

export class Shell implements ShellControl {
  readonly commands = COMMANDS;
  readonly history: string[] = [];
  printWatches = true;
  /** The exit code of the last command. */
  exitCode = 0;
  isOver = false;
  /** Called to print something that does not belong to a command's answer. */
  printNotice: (print: () => void) => void = (print) => print();
  private readonly options: ShellOptions;
  private readonly identities: { readonly scheme: string; readonly credentials: string }[] = [];
  private link: Link;
  private desk: { readonly client: Client; readonly watches: WatchRegistry } | undefined;
  private current: AbortController | undefined;
  /** Whether the command that runs has asked for the session. */
  private needsServer = false;

  constructor(options: ShellOptions) {
    this.options = options;
    this.link = this.open_(options.servers);
  }

  get servers(): string {
    return this.link.servers;
  }

  get version(): string {
    return this.options.version;
  }

  get isInteractive(): boolean {
    return this.options.isInteractive;
  }

  get tls(): ConnectionOptions | undefined {
    const { tls } = this.options.connectOptions;
    return typeof tls === "function" ? undefined : tls;
  }

  get state(): string {
    return this.link.state;
  }

  /** The client of the session, if there is one at the moment; for completion. */
  get client(): Client | undefined {
    return this.link.current;
  }

  /** Resolves when there is a session. */
  async connected(): Promise<void> {
    await this.session(new AbortController().signal);
  }

  /** Runs a line of input. Resolves with false if the line is refused. */
  async execute(line: string): Promise<boolean> {
    if (tokensOf(line).length === 0) return true;
    this.history.push(line);
    return this.run(line);
  }

  /** Ends the running command. Returns false if there is none. */
  interrupt(): boolean {
    this.current?.abort(new Failure("Stopped.", { code: "STOPPED", exitCode: INTERRUPTED }));
    return this.current !== undefined;
  }

  /**
   * Runs a command, given as a line or as words. Its outcome is in `exitCode`. Resolves with false if it is refused.
   */
  async run(given: string | readonly string[]): Promise<boolean> {
    const { output } = this.options;
    let { json } = this.options;
    let words: readonly string[] = [];
    const stop = new AbortController();
    const unread = () => stop.abort(output.unread.signal.reason);
    output.unread.signal.addEventListener("abort", unread);
    const outer = this.current;
    this.current = stop;
    this.needsServer = false;
    const waiting = setInterval(() => {
      if (!this.needsServer || this.link.state !== "CONNECTING") return;
      output.progress(`Waiting for a server at ${this.servers}; Ctrl+C stops.`);
      void this.link.explain();
    }, WAIT_SHOWN_MS);
    try {
      // zkCli has no comments. A script's comment is an unknown command, whatever follows its #.
      words = typeof given === "string" ? splitLine(given.replace(/^\s*(#\S*).*/s, "$1")) : given;
      const isFlag = (word: string, at: number) => word === "--json" && !words.slice(0, at).includes("--");
      json ||= words.some(isFlag);
      words = words.filter((word, at) => !isFlag(word, at));
      const [name = ""] = words;
      if (!name.startsWith("#") && words.some(isUndecoded)) throw new RefusedLine(`The command ${NOT_TEXT}`);
      const command = this.find(name);
      this.exitCode = 0;
      const result = await this.start(command, words.slice(1), json, stop.signal);
      if (json && !this.isRedo(command)) {
        output.styled(JSON.stringify({ command: command.name, ok: this.exitCode === 0, result: result ?? {} }));
      }
      return true;
    } catch (error) {
      this.printFailure(
        words[0] ?? "",
        stop.signal.aborted
          ? stop.signal.reason
          : connectionFailure(error, words.find(isPath), this.tls !== undefined, this.link.refusal),
        json,
      );
      return !(error instanceof RefusedLine);
    } finally {
      clearInterval(waiting);
      output.endProgress();
      output.unread.signal.removeEventListener("abort", unread);
      this.current = outer;
    }
  }

  // ── What commands ask for ──────────────────────────────────────────────────────────────────────────────────

  async ownClient(signal: AbortSignal): Promise<Client> {
    if (!this.link.isAlive) throw new Failure("Not connected", { code: "CLOSED" });
    return (await this.session(signal)).client;
  }

  async connect(servers: string): Promise<void> {
    await this.close();
    this.link = this.open_(servers);
  }

  async close(): Promise<void> {
    this.desk = undefined;
    await this.link.close();
  }

  quit(): void {
    this.isOver = true;
  }

  async again(line: string): Promise<void> {
    // The history shows the command that was run, and not `redo`.
    this.history[this.history.length - 1] = line;
    await this.run(line);
  }

  rememberAuth(scheme: string, credentials: string): void {
    this.identities.push({ scheme, credentials });
  }

  async open(servers: string, signal: AbortSignal, as?: "anonymous"): Promise<Client> {
    const { timeoutMs, connectOptions } = this.options;
    const { auth = [], sasl: _, ...anonymous } = connectOptions;
    const options = as === "anonymous" ? anonymous : { ...connectOptions, auth: [...auth, ...this.identities] };
    return connect(servers, { ...options, sessionTimeoutMs: timeoutMs, connectTimeoutMs: 10_000, signal });
  }

  keepEphemerals(): void {
    this.link.hasEphemerals = true;
  }

  async foreground(program: string, words: readonly string[]): Promise<number> {
    const resume = this.options.suspend?.();
    try {
      const child = spawn(program, words, { stdio: "inherit", shell: false });
      const [code] = (await once(child, "close")) as [number | null];
      return code ?? 1;
    } finally {
      resume?.();
    }
  }

  /** Ends the session. If it has ephemerals, leaves it to time out, as zkCli does at the end of a script. */
  async leave(): Promise<void> {
    // Only `quit` prints an event for the end of the session.
    if (!this.isOver) this.printWatches = false;
    await this.link.leave();
  }

  // ── Running ────────────────────────────────────────────────────────────────────────────────────────────────

  private find(name: string): Command {
    const command = this.commands.find((each) => each.name === name);
    if (command !== undefined) return command;
    const names = this.commands.map((each) => each.name);
    const near = names.find((each) => each.toLowerCase() === name.toLowerCase()) ?? closest(name, names, 1);
    const hint =
      near === undefined ? "`help` lists the commands." : `Did you mean \`${near}\`? \`help\` lists them all.`;
    // zkCli prints the phrase twice, and scripts may match it.
    const text = `Command not found: Command not found ${name}`;
    throw new Failure(text, { hint, exitCode: NOT_FOUND, code: "NO_COMMAND" });
  }

  private async start(command: Command, given: readonly string[], isJson: boolean, signal: AbortSignal) {
    const isWorking = command.isLocal === true || this.link.isAlive;
    const { options, words } = parseArguments(command.options, given);
    const { argumentsMin = 0, argumentsMax = argumentsMin } = command;
    const hint = `\`help ${command.name}\` has examples.`;
    if (words.length < argumentsMin) throw new Failure(usageOf(command), { hint });
    if (words.length > argumentsMax)
      throw new RefusedLine(
        `Too many arguments: put quotes around one that has spaces. Usage: ${command.name} ${command.usage}`,
        { hint },
      );
    const { output } = this.options;
    if (!isWorking) {
      if (isJson) throw new Failure("Not connected", { code: "CLOSED", hint: "`connect host:port` opens a session." });
      output.line("Not connected");
      return undefined;
    }
    const session = command.isLocal === true ? undefined : await this.session(signal);
    const run: Run = {
      shell: this,
      options,
      words,
      signal,
      output,
      isJson,
      get zk() {
        return (session as { client: Client }).client;
      },
      get watches() {
        return (session as { watches: WatchRegistry }).watches;
      },
      line: (text) => {
        if (!isJson) output.line(text);
      },
      note: (text) => {
        if (!isJson) output.error(text);
      },
      item: (value, text) => {
        if (isJson) output.styled(JSON.stringify({ command: command.name, item: value }));
        else output.styled(text);
        return output.ready(signal);
      },
      progress: (text) => output.progress(text),
      failed: (text) => {
        this.exitCode = 1;
        output.error(text);
      },
    };
    return command.run(run);
  }

  /** Whether the command is `redo`, whose answer comes from the command that it runs. */
  private isRedo(command: Command): boolean {
    return command.name === "redo";
  }

  private async session(signal: AbortSignal) {
    this.needsServer = true;
    const client = await this.link.ready(signal);
    if (this.desk?.client !== client)
      this.desk = {
        client,
        watches: new WatchRegistry(
          client,
          (event) => this.printEvent(event),
          (path) => this.printGap(path),
        ),
      };
    return this.desk;
  }

  private open_(servers: string): Link {
    const { timeoutMs, readOnly, connectOptions, keepsTrying, waits = false } = this.options;
    return new Link({
      servers,
      timeoutMs,
      readOnly,
      options: connectOptions,
      keepsTrying,
      waits,
      onState: (state) => this.printState(state),
      onRefusal: (why) => {
        if (!this.options.json && !this.options.quiet)
          this.printNotice(() => this.options.output.error(`Waiting for a session. ${why}`));
      },
    });
  }

  // ── Notifications ───────────────────────────────────────────────────────────────────────────────────────────

  private printFailure(name: string, error: unknown, json: boolean): void {
    const { output } = this.options;
    if (output.unread.signal.aborted) return;
    const { message, hint, exitCode, code, path } = failureOf(
      isCoordinationError(error, "ABORTED")
        ? new Failure("Stopped.", { code: "STOPPED", exitCode: INTERRUPTED })
        : error,
    );
    this.exitCode = exitCode;
    if (json) {
      const errorJson = {
        code,
        message,
        ...(path === undefined ? {} : { path }),
        ...(hint === undefined ? {} : { hint }),
      };
      output.styled(JSON.stringify({ command: name, ok: false, error: errorJson }));
      return;
    }
    output.error(message);
    // Scripts get only ZooKeeper's message. The reason why there is no session is an exception, since their logs need
    // it.
    const isNoSession = code === "CONNECTION_LOSS" || code === "AUTH_FAILED";
    if (hint !== undefined && (output.errIsTerminal || isNoSession)) output.error(hint);
  }

  private printState(state: string): void {
    const { quiet, json, output, isInteractive } = this.options;
    if (quiet || json || !this.printWatches) return;
    if (!isInteractive) this.printWatcher(`state:${state} type:None path:null zxid: -1`);
    // The prompt shows the state too, and changes that the user has caused need no notice.
    else if (state === "Disconnected" || state === "Expired")
      this.printNotice(() =>
        output.error(
          `The session is ${state === "Expired" ? "over: its ephemerals and watches are gone" : "without a server; looking for one"}.`,
        ),
      );
    else this.printNotice(() => {});
  }

  private printEvent({ type, path, zxid }: WatchNotice): void {
    const { json, output, isInteractive } = this.options;
    if (!this.printWatches) return;
    if (json) this.printNotice(() => output.styled(JSON.stringify({ event: { type, path, zxid: hex(zxid) } })));
    else if (isInteractive) this.printNotice(() => output.line(`watch: ${type} ${path}`));
    else this.printWatcher(`state:SyncConnected type:${type} path:${path} zxid: ${zxid}`);
  }

  private printGap(path: string): void {
    if (this.isInteractive)
      this.printNotice(() => this.options.output.error(`watch: changes of ${path} may have been missed: look again.`));
  }

  /** Prints an event in ZooKeeper's format, which scripts look for. */
  private printWatcher(text: string): void {
    this.options.output.line("\nWATCHER::");
    this.options.output.line(`\nWatchedEvent ${text}`);
  }
}

function isPath(word: string): boolean {
  return word.startsWith("/");
}

/** The usage as zkCli prints it, for some commands with their options. */
function usageOf(command: Command): string {
  const { name, usage, options, explainsOptions } = command;
  const first = `${name} ${usage}`;
  if (explainsOptions !== true) return first;
  const terms = Object.entries(options)
    .sort(([a], [b]) => (a.toLowerCase() < b.toLowerCase() ? -1 : 1))
    .map(([option, { value, help }]) => [` -${option}${value === undefined ? "" : " <arg>"}`, help] as const);
  const width = Math.max(...terms.map(([term]) => term.length));
  return [first, ...terms.map(([term, help]) => `${term.padEnd(width + 3)}${help}`), ""].join("\n");
}
