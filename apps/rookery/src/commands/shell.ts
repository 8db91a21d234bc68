/**
 * Describes `rookery shell` for help and completion. `invocation.ts` reads the command line itself: zkCli's options have one hyphen and
 * several letters, and the words behind a shell command belong to that command.
 */

import { COMMANDS } from "@rookery/shell/internal";
import { Argument, type Command, Option } from "commander";

export function addShell(program: Command): void {
  const names = COMMANDS.map(({ name }) => name);
  program
    .command("shell")
    .description("look at znodes and change them, also ZooKeeper's: zkCli's commands, and more")
    .addArgument(
      new Argument("[command...]", "one command; without, they come from the terminal or a pipe").choices(names),
    )
    .addOption(
      new Option(
        "--server <host:port/chroot>",
        "connect string, with commas between the servers (default: $ROOKERY_CONNECT_STRING, or localhost:2181)",
      ),
    )
    .addOption(new Option("--timeout <ms>", "timeout of the session").default("30000"))
    .addOption(new Option("--client-configuration <file>", "properties as Java's client reads them: TLS, SASL"))
    .addOption(
      new Option("--waitforconnection", "look for servers until one answers, instead of giving up when all refuse"),
    )
    .addOption(new Option("-r, --readonly", "a server that has lost its quorum will do, for reading"))
    .addOption(new Option("-q, --quiet", "print answers only, without what zkCli prints before them"))
    .addOption(new Option("--json", "answer with a line of JSON for each command"))
    .addHelpText("after", NOTES);
}

const NOTES = `
Options stand before the command, with one hyphen (as in zkCli) or two.

Examples:
  rookery shell                                          a prompt; \`help\` lists the commands
  rookery shell -server 10.0.0.1:2181 ls /               one command
  rookery shell -q get /app/config > config              only the data
  rookery shell --json stat /app | jq .result.stat
  printf 'create /a\\nset /a 1\\n' | rookery shell         commands from a pipe

Exit codes:
  that of the last command: 0 done, 1 failed, 127 no such command; 2 wrong options, 130 stopped
`;
