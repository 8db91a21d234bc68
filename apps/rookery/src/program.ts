/** The command line's commands, flags and help. Other files implement the commands. */

import type { ConfigurationInput, NumberedKey } from "@rookery/config";
import type { Setting } from "@rookery/config/internal";
import { flagOf, NUMBERED, NUMBERED_KEYS, reference, SETTING_KEYS, SETTINGS } from "@rookery/config/internal";
import { removalOf } from "@rookery/config/internal/text";
import { Command, CommanderError, type Help, InvalidArgumentError, Option } from "commander";
import { groupedHelp } from "./command-groups.ts";
import { addBootstrap } from "./commands/bootstrap.ts";
import { CERTS_DAYS_MAX, certs } from "./commands/certs.ts";
import { addCompact } from "./commands/compact.ts";
import { completion, SHELLS } from "./commands/completion.ts";
import { addDigest } from "./commands/digest.ts";
import { addDrain } from "./commands/drain.ts";
import { addRestoreSubtree } from "./commands/restore-subtree.ts";
import type { ServeRequest } from "./commands/serve.ts";
import { addShell } from "./commands/shell.ts";
import { addStatus } from "./commands/status.ts";
import { addBackupCommands, recordRefusedBackup } from "./commands/stored-data.ts";
import { addTransferLeadership } from "./commands/transfer-leadership.ts";
import { CLIENT_PORT_MAX, dev, SERVERS_MAX } from "./dev/dev.ts";
import { printError } from "./errors.ts";
import { INVALID_INVOCATION } from "./exit-codes.ts";
import { addTakeover } from "./takeover/program.ts";
import { VERSION } from "./version.ts";

/**
 * Runs any command but `shell`. `words` are the arguments after the program and the script. Resolves to the exit code.
 */
export async function run(words: readonly string[]): Promise<number> {
  const refuse = async () => {
    if (words[0] === "backup") await recordRefusedBackup(words.slice(1));
    return INVALID_INVOCATION;
  };
  // Commander would call such a flag unknown, and print its value.
  for (const flag of words.filter((word) => word.startsWith("--")).map((word) => word.replace(/=.*/s, ""))) {
    const removal = removalOf(flag);
    if (removal === undefined) continue;
    printError(`${flag} ${removal}.`);
    return refuse();
  }
  let code = 0;
  const program = makeProgram((result) => {
    code = result;
  });
  try {
    await program.parseAsync(words, { from: "user" });
    return code;
  } catch (error) {
    // commander also throws for --help and --version, with the exit code 0.
    if (error instanceof CommanderError) return error.exitCode === 0 ? 0 : refuse();
    throw error;
  }
}

function makeProgram(done: (code: number) => void): Command {
  const program = new Command("rookery")
    .description("A coordination service that ZooKeeper's clients use unchanged.")
    .version(VERSION, "-V, --version", "print the version")
    .helpOption("-h, --help", "show help for a command")
    .helpCommand("help [command]", "show help for a command")
    .showSuggestionAfterError()
    .exitOverride()
    .addHelpText("after", PROGRAM_EXAMPLES);
  addServe(program, done);
  addDev(program, done);
  addBackupCommands(program, done);
  addRestoreSubtree(program, done);
  addTakeover(program, done);
  addShell(program);
  addStatus(program, done);
  addBootstrap(program, done);
  addCompact(program, done);
  addTransferLeadership(program, done);
  addDrain(program, done);
  addDigest(program, done);
  addCerts(program, done);
  program
    .command("settings")
    .description("print the settings reference as Markdown")
    .action(() => {
      process.stdout.write(reference());
    });
  program
    .command("completion")
    .description("print a shell completion script")
    .argument("<shell>", SHELLS.join(", "))
    .addHelpText("after", COMPLETION_EXAMPLES)
    .action((shell: string, _options: unknown, command: Command) => {
      const script = completion(program, shell);
      if (script === undefined) command.error(`error: no completion for '${shell}': choose ${SHELLS.join(", ")}`);
      process.stdout.write(script);
    });
  // This is set last, because commands that are added afterwards would inherit it.
  return program.configureHelp(groupedHelp(program));
}

function addServe(program: Command, done: (code: number) => void): void {
  const command = program
    .command("serve")
    .description(
      "run a standalone server or an ensemble member (default: standalone on 127.0.0.1:2181, data in ./rookery-data)",
    )
    .addOption(
      new Option("-c, --config <file>", "read settings from a file in the format of zoo.cfg").helpGroup("General:"),
    )
    .addOption(
      new Option("--show-config", "print the effective settings with their sources, and exit").helpGroup("General:"),
    )
    .addHelpText("after", SERVE_NOTES)
    .configureHelp({ helpWidth: 100, formatItem: stacked })
    .allowExcessArguments()
    .action(async (options: Options, command: Command) => {
      const [extra] = command.args;
      if (extra !== undefined) {
        command.error(`error: serve takes no '${extra}': a configuration file is given as --config ${extra}`);
      }
      const { serve } = await import("./commands/serve.ts");
      done(await serve(requestOf(options)));
    });
  for (const key of SETTING_KEYS) {
    const setting: Setting = SETTINGS[key];
    const value = setting.bare === undefined ? `<${setting.placeholder}>` : `[${setting.placeholder}]`;
    const option = new Option(`${flagOf(key)} ${value}`, `${setting.help} [${key}: ${setting.fallback}]`);
    command.addOption(option.helpGroup(`${setting.group}:`));
  }
  for (const family of NUMBERED_KEYS) {
    const { flag, placeholder, help, fallback } = NUMBERED[family];
    const option = new Option(`${flag} <${placeholder}>`, `${help} Can be repeated. [${family}.N: ${fallback}]`);
    option.argParser((value: string, before: readonly string[] = []) => [...before, value]);
    command.addOption(option.helpGroup("Ensemble:"));
  }
}

function addDev(program: Command, done: (code: number) => void): void {
  const serve = "flags of rookery serve, after --, for every server";
  program
    .command("dev")
    .description("run a local ensemble for development")
    .argument("[settings...]", serve)
    .addOption(
      new Option("-n, --servers <number>", "number of servers").default(3).argParser(numberBetween(1, SERVERS_MAX)),
    )
    .addOption(
      new Option("-p, --client-port <port>", "client port of the first server; the others use the following ports")
        .default(2181)
        .argParser(numberBetween(1, CLIENT_PORT_MAX)),
    )
    .addOption(
      new Option("-d, --data-dir <dir>", "parent directory of the servers' data directories").default("./rookery-dev"),
    )
    .addOption(new Option("--fresh", "discard the existing data and start with empty servers"))
    .addHelpText("after", DEV_NOTES)
    .action(async (settings: readonly string[], options: DevOptions) => {
      done(await dev({ ...options, fresh: options.fresh === true, settings }));
    });
}

function addCerts(program: Command, done: (code: number) => void): void {
  const each = (value: string, before: readonly string[] = []) => [...before, value];
  program
    .command("certs")
    .description("generate a test CA and certificates")
    .addOption(new Option("-d, --dir <dir>", "output directory").default("./rookery-certs"))
    .addOption(
      new Option(
        "--host <name>",
        "additional host name or IP address of the server, besides localhost; can be repeated",
      ).argParser(each),
    )
    .addOption(
      new Option(
        "--server <N=host>",
        "an ensemble member, with the host of its server.N line; can be repeated",
      ).argParser(each),
    )
    .addOption(new Option("--client <name>", "a client; can be repeated (default: client)").argParser(each))
    .addOption(
      new Option("--days <number>", "validity period of the certificates, in days")
        .default(365)
        .argParser(numberBetween(1, CERTS_DAYS_MAX)),
    )
    .addHelpText("after", CERTS_NOTES)
    .action(async ({ dir, host = [], server = [], client = ["client"], days }: CertsOptions) => {
      done(await certs({ dir, hosts: host, servers: server, clients: client, days }));
    });
}

interface CertsOptions {
  readonly dir: string;
  readonly host?: readonly string[];
  readonly server?: readonly string[];
  readonly client?: readonly string[];
  readonly days: number;
}

interface DevOptions {
  readonly servers: number;
  readonly clientPort: number;
  readonly dataDir: string;
  readonly fresh?: true;
}

function numberBetween(min: number, max: number): (text: string) => number {
  return (text) => {
    const value = Number(text);
    if (/^\d+$/.test(text) && value >= min && value <= max) return value;
    throw new InvalidArgumentError(`It must be an integer from ${min} to ${max}.`);
  };
}

/** The flags as commander gives them. */
type Options = Readonly<Record<string, string | true | readonly string[] | undefined>>;

function requestOf(options: Options): ServeRequest {
  const flags: { -readonly [K in keyof ConfigurationInput["flags"]]: ConfigurationInput["flags"][K] } = {};
  for (const key of SETTING_KEYS) {
    const value = options[new Option(`${flagOf(key)} <x>`).attributeName()];
    if (typeof value === "string" || value === true) flags[key] = value;
  }
  const numberedFlags: { [K in NumberedKey]?: readonly string[] } = {};
  for (const family of NUMBERED_KEYS) {
    const values = options[family];
    if (Array.isArray(values)) numberedFlags[family] = values;
  }
  const { config } = options;
  return {
    flags,
    numberedFlags,
    configPath: typeof config === "string" ? config : undefined,
    showConfig: options.showConfig === true,
  };
}

/** Puts the description below the flag, since the flags are too long for two columns. */
function stacked(term: string, _width: number, description: string, help: Help): string {
  const wrapped = help.boxWrap(description, (help.helpWidth ?? 80) - 8);
  return `  ${term}\n${wrapped.replace(/^/gm, "        ")}`;
}

const PROGRAM_EXAMPLES = `
Examples:
  rookery serve                                  a server on 127.0.0.1:2181, data in ./rookery-data
  rookery serve --data-dir /var/lib/rookery --client-port-address 0.0.0.0
  rookery serve --config zoo.cfg                 with an existing ZooKeeper configuration
  rookery takeover check --config zoo.cfg        whether a running ZooKeeper can be taken over
  rookery certs                                  generate test certificates
  rookery backup /backups/                       back up a running server; see also rookery restore
  rookery dev                                    three servers on this machine, to try an ensemble
  rookery shell ls /                             read and change znodes; without a command, a prompt
  rookery help serve                             every setting with its default
`;

const SERVE_NOTES = `
Where settings come from:
  Each setting is a line in the configuration file, an environment variable or a flag: tickTime=2000,
  ROOKERY_TICK_TIME=2000, --tick-time 2000. Precedence is flag, environment variable, file,
  default (in brackets above, after the key in the file). ROOKERY_CONFIG names
  the file as --config does. All invalid settings are reported at once, with their sources.

Examples:
  rookery serve --client-port 0 --log-level debug
  ROOKERY_DATA_DIR=/data rookery serve
  rookery serve --config zoo.cfg --show-config
  rookery serve --myid 1 --server '1=10.0.0.1:2888:3888;2181' --server '2=10.0.0.2:2888:3888;2181' \\
    --server '3=10.0.0.3:2888:3888;2181'       one of three; quote the semicolon

Exit codes:
  0 stopped on request    1 failed    2 invalid flags or settings    3 the data directory cannot be used
`;

const DEV_NOTES = `
Servers listen on 127.0.0.1: client ports start at --client-port, peer ports 707 higher (2888 by default),
and admin ports 5899 higher (8080). Each server is a separate process, and its log lines are prefixed
with its id. The data is kept for the next start.

While it runs, type and press Enter:
  k 2     kill server 2 (kill -9): if it led, the others elect a leader
  s 2     start it again
  p 2     pause it, and later resume it
  ?       show every server
  q       stop all, as Ctrl+C does

Examples:
  rookery dev
  rookery dev --servers 5 --client-port 5181 --fresh
  rookery dev -- --tick-time 500 --log-level info
`;

const CERTS_NOTES = `
A second run renews the certificates and keeps the CA. A running server reloads them.
An ACL names a client as x509:CN=client:cdrwa.

Examples:
  rookery certs                                  a server on this machine, and a client
  rookery certs --host zk.example.org --client alice --client bob
  rookery certs --server 1=zk1 --server 2=zk2 --server 3=zk3,10.0.0.3
`;

const COMPLETION_EXAMPLES = `
Examples:
  bash   source <(rookery completion bash)                 in ~/.bashrc
  zsh    source <(rookery completion zsh)                  in ~/.zshrc, after compinit
  fish   rookery completion fish > ~/.config/fish/completions/rookery.fish
`;
