/** zkCli's commands for the shell itself: connect, close, quit, history, redo, version, and help. */
import { closest } from "@rookery/protocol/internal";
import { type Command, hyphens, type Run } from "../command.ts";
import { Failure } from "../failure.ts";

/** The release whose zkCli this shell imitates. */
const ZOOKEEPER = "3.9.5";
/** How many lines `history` shows. */
const SHOWN = 11;

export const connect: Command = {
  name: "connect",
  usage: "host:port",
  summary: "open a session with other servers",
  options: {},
  examples: { "connect 10.0.0.1:2181,10.0.0.2:2181/app": "below /app", connect: "a new session with the same servers" },
  words: "none",
  isLocal: true,
  argumentsMax: 1,
  async run({ words: [servers], shell }) {
    await shell.connect(servers ?? shell.servers);
    return { servers: shell.servers };
  },
};

export const close: Command = {
  name: "close",
  usage: "",
  summary: "end the session, and with it its ephemerals",
  options: {},
  examples: { close: "" },
  words: "none",
  async run({ shell }) {
    await shell.close();
    return {};
  },
};

export const quit: Command = {
  name: "quit",
  usage: "",
  summary: "end the session and the shell",
  options: {},
  examples: { quit: "as Ctrl+D does" },
  words: "none",
  isLocal: true,
  run({ shell }) {
    shell.quit();
    return {};
  },
};

export const exit: Command = { ...quit, name: "exit", summary: "as quit", examples: { exit: "" } };

export const history: Command = {
  name: "history",
  usage: "",
  summary: "show the last commands with their numbers",
  options: {},
  examples: { history: "" },
  words: "none",
  isLocal: true,
  run({ shell, line }) {
    const from = Math.max(0, shell.history.length - SHOWN);
    const lines = shell.history.slice(from).map((text, at) => ({ number: from + at, line: text }));
    for (const { number, line: text } of lines) line(`${number} - ${text}`);
    return { history: lines };
  },
};

export const redo: Command = {
  name: "redo",
  usage: "cmdno",
  summary: "run a command of the history again",
  options: {},
  examples: { "redo 3": "" },
  words: "none",
  isLocal: true,
  argumentsMin: 1,
  async run({ words: [text = ""], shell }) {
    const number = Number(text);
    const last = shell.history.length - 1;
    const line = Number.isInteger(number) && number >= 0 && number < last ? shell.history[number] : undefined;
    if (line === undefined) throw new Failure("Command index out of range", { hint: "`history` shows the numbers." });
    if (/^\s*redo\b/.test(line)) throw new Failure("No redoing redos");
    await shell.again(line);
    return undefined;
  },
};

export const version: Command = {
  name: "version",
  usage: "",
  summary: "show the version of this shell",
  options: {},
  examples: { version: "" },
  words: "none",
  isLocal: true,
  run({ line, shell }) {
    line(`ZooKeeper CLI version: ${ZOOKEEPER}, rookery ${shell.version}`);
    return { rookery: shell.version, likeZooKeeper: ZOOKEEPER };
  },
};

export const help: Command = {
  name: "help",
  usage: "[command]",
  summary: "show help for a command, or list the commands",
  options: {},
  examples: { "help find": "" },
  words: "commands",
  isLocal: true,
  argumentsMax: 1,
  run(run) {
    const [name] = run.words;
    return name === undefined ? listCommands(run) : explain(run, name);
  },
};

function listCommands({ shell: { commands }, line, output, isJson }: Run): object {
  const width = Math.max(...commands.map((command) => command.name.length));
  for (const { name, summary } of commands) line(`  ${name.padEnd(width)}  ${summary}`);
  line("");
  const more = "has options and examples. Tab completes; --json after any command answers in JSON.";
  if (!isJson) output.styled(`${output.colours.bold("help COMMAND")} ${more}`);
  return { commands: commands.map(({ name, usage, summary }) => ({ name, usage, summary })) };
}

function explain({ shell: { commands }, line }: Run, name: string): object {
  const command = commands.find((each) => each.name.toLowerCase() === name.toLowerCase());
  if (command === undefined) {
    const near = closest(
      name,
      commands.map((each) => each.name),
    );
    const hint = near === undefined ? "`help` lists the commands." : `Did you mean \`help ${near}\`?`;
    throw new Failure(`There is no command ${name}`, { hint, code: "NO_COMMAND" });
  }
  const { usage, summary, options, examples, notes = [] } = command;
  line(`${command.name} ${usage}`.trimEnd());
  line(`  ${summary}`);
  const terms = Object.entries(options).map(
    ([option, { value, help: text }]) =>
      [`${hyphens(command, option)}${value === undefined ? "" : ` ${value}`}`, text] as const,
  );
  if (terms.length > 0) line("");
  const optionWidth = Math.max(0, ...terms.map(([term]) => term.length));
  for (const [term, text] of terms) line(`  ${term.padEnd(optionWidth)}  ${text}`);
  line("");
  line("Examples:");
  const exampleWidth = Math.max(...Object.keys(examples).map((text) => text.length));
  for (const [text, why] of Object.entries(examples)) line(`  ${text.padEnd(exampleWidth)}  ${why}`.trimEnd());
  if (notes.length > 0) line("");
  for (const note of notes) line(note);
  return { name: command.name, usage, summary, options, examples };
}
