/**
 * The shell for a person at a terminal: a prompt with the session's state, line editing, and completion with Tab.
 * Ctrl+C ends the command, and Ctrl+D the shell.
 */
import { clearLine, createInterface, cursorTo } from "node:readline";
import { type Completion, complete } from "./complete.ts";
import { HistoryFile, historyPath } from "./history-file.ts";
import type { Output } from "./output.ts";
import type { Shell } from "./shell.ts";

const LINES_MAX = 1000;

/**
 * Runs the interactive shell until the user leaves it. Calls `lend` with a function that lends the terminal to another
 * program.
 */
export async function runPrompt(
  shell: Shell,
  output: Output,
  lend: (suspend: () => () => void) => void,
): Promise<void> {
  const { stdin, stdout } = process;
  const file = new HistoryFile(
    historyPath(process.env),
    shell.commands.map(({ name }) => name),
  );
  const lines: string[] = [];
  let isRunning = false;
  let isOver = false;
  let wake = () => {};
  const completer = (line: string, done: (error: Error | null, completion: Completion) => void) => {
    complete(line, shell.commands, shell.client).then(
      (completion) => done(null, completion),
      () => done(null, [[], line]),
    );
  };
  const reader = createInterface({
    input: stdin,
    output: stdout,
    terminal: true,
    historySize: LINES_MAX,
    removeHistoryDuplicates: true,
    history: file.read(),
    // readline's type requires mutable arrays.
    completer: completer as never,
  });
  const showPrompt = (keepsCursor: boolean) => {
    reader.setPrompt(promptOf(shell, output));
    reader.prompt(keepsCursor);
  };
  shell.printNotice = (print) => {
    if (isRunning || isOver) {
      print();
      return;
    }
    clearLine(stdout, 0);
    cursorTo(stdout, 0);
    print();
    showPrompt(true);
  };
  lend(() => {
    reader.pause();
    stdin.setRawMode(false);
    return () => {
      stdin.setRawMode(true);
      reader.resume();
    };
  });
  reader.on("line", (line) => {
    lines.push(line);
    wake();
  });
  reader.on("SIGINT", () => {
    if (shell.interrupt()) return;
    stdout.write("^C\n");
    reader.write(null, { ctrl: true, name: "e" });
    reader.write(null, { ctrl: true, name: "u" });
    showPrompt(false);
  });
  reader.on("close", () => {
    isOver = true;
    shell.interrupt();
    wake();
  });
  output.styled(`${output.colours.bold("rookery shell")}: help lists the commands, Tab completes, Ctrl+D exits.`);
  while (!isOver && !shell.isOver) {
    showPrompt(false);
    while (lines.length === 0 && !isOver)
      await new Promise<void>((resolve) => {
        wake = resolve;
      });
    const line = lines.shift();
    if (line === undefined || line.trim() === "") continue;
    file.add(line);
    isRunning = true;
    await shell.execute(line);
    isRunning = false;
  }
  if (isOver) stdout.write("\n");
  isOver = true;
  reader.close();
}

/** zkCli's prompt with colours: green while there is a server. */
function promptOf({ servers, state, history }: Shell, { colours }: Output): string {
  const colour = state === "CONNECTED" ? colours.green : state === "CONNECTING" ? colours.yellow : colours.red;
  return `[zk: ${servers}(${colour(state)}) ${history.length}] `;
}
