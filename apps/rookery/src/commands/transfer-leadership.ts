/** `rookery transfer-leadership`: has the leader hand over to another voter. */
import { type Command, InvalidArgumentError } from "commander";
import { FAILED, OK } from "../exit-codes.ts";
import { ADMIN_PORT, addUrl } from "./admin-address.ts";
import { authFileOption, post, reasonOf } from "./admin-request.ts";

interface Options {
  readonly to?: number;
  readonly authFile?: string;
}

export function addTransferLeadership(program: Command, done: (code: number) => void): void {
  program
    .command("transfer-leadership")
    .description("move the leader to another server; clients keep their connections")
    .argument("[server...]", `admin addresses: host, host:port or URL (default: 127.0.0.1:${ADMIN_PORT})`, addUrl)
    .option("--to <id>", "the id of the next leader (default: any healthy voter)", serverIdOf)
    .addOption(authFileOption())
    .addHelpText("after", NOTES)
    .action(async (servers: readonly URL[], options: Options) => {
      done(await transfer(servers.length > 0 ? servers : addUrl("127.0.0.1"), options));
    });
}

/** Only the leader accepts the command, so the servers are asked until one has. */
async function transfer(servers: readonly URL[], { to, authFile = "ip" }: Options): Promise<number> {
  const reasons: string[] = [];
  for (const server of servers) {
    try {
      const { leader_id: leader } = await post(server, "transfer_leadership", authFile, { server_id: to });
      process.stdout.write(`server ${leader} is the leader\n`);
      return OK;
    } catch (error) {
      reasons.push(`${server.host}: not transferred: ${reasonOf(error)}\n`);
    }
  }
  process.stderr.write(reasons.join(""));
  return FAILED;
}

function serverIdOf(text: string): number {
  if (/^[1-9]\d{0,8}$/.test(text)) return Number(text);
  throw new InvalidArgumentError("Use the number in a server's myid file.");
}

const NOTES = `
One of the named servers must be the leader. For HTTPS with your own CA, set NODE_EXTRA_CA_CERTS.

Examples:
  rookery transfer-leadership 10.0.0.1 10.0.0.2 10.0.0.3
  rookery transfer-leadership --to 2 --auth-file super.txt 10.0.0.1 10.0.0.2 10.0.0.3

Exit codes:
  0 the leadership was transferred, or the server of --to had it already
  1 it was not
`;
