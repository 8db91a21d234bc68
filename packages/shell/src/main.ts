/** `rookery shell`: one command, commands from standard input, or a person at a terminal. */
import type { ConnectOptions } from "@rookery/client";
import { textLines } from "@rookery/credentials/internal";
import picocolors from "picocolors";
import { connectOptionsOf } from "./client-configuration.ts";
import { COMMANDS } from "./commands/index.ts";
import { failureOf } from "./failure.ts";
import { type Invocation, parseInvocation } from "./invocation.ts";
import { Output } from "./output.ts";
import { runPrompt } from "./prompt.ts";
import { Shell, type ShellOptions } from "./shell.ts";

export interface RunShellOptions {
  /** The version of Rookery that the `version` command prints. */
  readonly version: string;
}

/**
 * Runs the shell on the standard streams of this process, and resolves with its exit code.
 * @param words - The command-line arguments: zkCli's options, then an optional command.
 */
export async function runShell(words: readonly string[], { version }: RunShellOptions): Promise<number> {
  const { stdout, stderr, stdin } = process;
  const outIsTerminal = stdout.isTTY === true;
  const colour = picocolors.isColorSupported && (outIsTerminal || process.env.FORCE_COLOR !== undefined);
  const output = new Output({ out: stdout, err: stderr, outIsTerminal, errIsTerminal: stderr.isTTY === true, colour });
  let invocation: Invocation;
  let connectOptions: ConnectOptions;
  try {
    invocation = parseInvocation(words);
    connectOptions = await connectOptionsOf(invocation.configuration, process.env);
  } catch (error) {
    return refuse(output, error);
  }
  if (invocation.asksForSecure && connectOptions.tls === undefined)
    output.error(
      "-secure has no effect, as in zkCli: TLS needs zookeeper.client.secure=true in the file of -client-configuration",
    );
  const { servers, timeoutMs, readOnly, json, command, waitForConnection } = invocation;
  const isInteractive = command.length === 0 && stdin.isTTY === true && outIsTerminal;
  // On a terminal, a single command prints only its answer. A program gets all that zkCli prints.
  const quiet = invocation.quiet || json || (outIsTerminal && command.length > 0);
  const waits = COMMANDS.find(({ name }) => name === command[0])?.opensSessions === true;
  let suspend: (() => () => void) | undefined;
  const options: ShellOptions = {
    servers,
    timeoutMs,
    readOnly,
    json,
    quiet,
    output,
    isInteractive,
    version,
    connectOptions,
    keepsTrying: isInteractive || waitForConnection,
    waits,
    suspend: () => suspend?.() ?? (() => {}),
  };
  if (!quiet && !isInteractive && !waits) output.line(`Connecting to ${servers}`);
  const running = new Shell(options);
  const interrupt = () => {
    if (!running.interrupt()) process.exit(130);
  };
  process.on("SIGINT", interrupt);
  try {
    if (command.length > 0) await running.run(command);
    else if (isInteractive)
      await runPrompt(running, output, (lent) => {
        suspend = lent;
      });
    else {
      if (!quiet) output.line("Welcome to ZooKeeper!\nJLine support is disabled");
      await runLines(running, output);
    }
    await running.leave();
  } finally {
    process.off("SIGINT", interrupt);
  }
  await output.flushed();
  return output.unread.signal.aborted ? 0 : running.exitCode;
}

async function runLines(running: Shell, output: Output): Promise<void> {
  let number = 0;
  for await (const line of textLines(process.stdin)) {
    if (output.unread.signal.aborted) return;
    number++;
    if (!(await running.execute(line))) return output.error(`Line ${number} is refused, so the script ends there.`);
    if (running.isOver) return;
  }
}

function refuse(output: Output, error: unknown): number {
  const { message, hint } = failureOf(error);
  output.error(message);
  if (hint !== undefined) output.error(hint);
  return 2;
}
