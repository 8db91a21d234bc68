/** `rookery transfer-leadership`: has the leader hand over to another voter. */
import { type Command, InvalidArgumentError } from "commander";
import { FAILED, OK } from "../exit-codes.ts";
import { ADMIN_PORT, type AdminAddress, addUrl } from "./admin-address.ts";
import {
  authFileOption,
  type ClientFlags,
  clientConfigurationOption,
  openAdminPort,
  reasonOf,
} from "./server-client.ts";

interface Options extends ClientFlags {
  readonly to?: number;
}

export function addTransferLeadership(program: Command, done: (code: number) => void): void {
  program
    .command("transfer-leadership")
    .description("move the leader to another server; clients keep their connections")
    .argument("[server...]", `admin addresses: host, host:port or URL (default: 127.0.0.1:${ADMIN_PORT})`, addUrl)
    .option("--to <id>", "the id of the next leader (default: any healthy voter)", serverIdOf)
    .addOption(authFileOption())
    .addOption(clientConfigurationOption())
    .addHelpText("after", NOTES)
    .action(async (servers: readonly AdminAddress[], options: Options) => {
      done(await transfer(servers.length > 0 ? servers : addUrl("127.0.0.1"), options));
    });
}

/**
 * Only the leader accepts the command, so the servers are asked until one has, in the order in which they answer. They
 * are asked one at a time, or the next leader could accept the command too.
 */
async function transfer(servers: readonly AdminAddress[], options: Options): Promise<number> {
  const done = new AbortController();
  const opening = new Map(servers.map((server) => [server, openAdminPort(server, options, done.signal)] as const));
  const reasons: string[] = [];
  while (opening.size > 0) {
    const settled = [...opening].map(([server, port]) => port.catch(() => {}).then(() => ({ server, port })));
    const { server, port } = await Promise.race(settled);
    opening.delete(server);
    try {
      const { leader_id: leader } = await (await port).send("POST", "transfer_leadership", { server_id: options.to });
      done.abort();
      process.stdout.write(`server ${leader} is the leader\n`);
      return OK;
    } catch (error) {
      reasons[servers.indexOf(server)] = `${server.url.host}: not transferred: ${reasonOf(error)}\n`;
    }
  }
  process.stderr.write(reasons.join(""));
  return FAILED;
}

function serverIdOf(text: string): number {
  if (/^\d{1,10}$/.test(text)) return Number(text);
  throw new InvalidArgumentError("Use the number in a server's myid file.");
}

const NOTES = `
One of the named servers must be the leader. Servers that do not answer are skipped.

Examples:
  rookery transfer-leadership 10.0.0.1 10.0.0.2 10.0.0.3
  rookery transfer-leadership --to 2 --auth-file super.txt 10.0.0.1 10.0.0.2 10.0.0.3

Exit codes:
  0 the leadership was transferred, or the server of --to had it already
  1 it was not
`;
