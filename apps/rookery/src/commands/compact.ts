/** `rookery compact`: has running servers shrink their state files, one after the other. */
import { sizeText } from "@rookery/protocol/internal/size-text";
import type { Command } from "commander";
import { FAILED, OK } from "../exit-codes.ts";
import { outlookOf } from "../stored-data/progress.ts";
import { ADMIN_PORT, type AdminAddress, addUrl } from "./admin-address.ts";
import {
  type AdminPort,
  authFileOption,
  type ClientFlags,
  clientConfigurationOption,
  openAdminPort,
  reasonOf,
} from "./server-client.ts";

/** How often a long compaction is reported to be under way. */
const PROGRESS_MS = 30_000;

export function addCompact(program: Command, done: (code: number) => void): void {
  program
    .command("compact")
    .description("return the free space in the state files of running servers to the file system")
    .argument("[server...]", `admin addresses: host, host:port or URL (default: 127.0.0.1:${ADMIN_PORT})`, addUrl)
    .addOption(authFileOption())
    .addOption(clientConfigurationOption())
    .addHelpText("after", NOTES)
    .action(async (servers: readonly AdminAddress[], flags: ClientFlags) => {
      done(await compact(servers.length > 0 ? servers : addUrl("127.0.0.1"), flags));
    });
}

async function compact(servers: readonly AdminAddress[], flags: ClientFlags): Promise<number> {
  let code = OK;
  for (const server of servers) {
    let endProgress = () => {};
    try {
      const port = await openAdminPort(server, flags);
      endProgress = showProgress(server, port);
      const { state_file_bytes_before: before = 0, state_file_bytes: after = 0 } = await port.send("POST", "compact");
      process.stdout.write(`${server.url.host}: compacted from ${sizeText(before)} to ${sizeText(after)}\n`);
    } catch (error) {
      process.stderr.write(`${server.url.host}: not compacted: ${reasonOf(error)}\n`);
      code = FAILED;
    } finally {
      endProgress();
    }
  }
  return code;
}

/** Returns the function that ends it. A server that does not report its progress shows only the time. */
function showProgress({ url }: AdminAddress, port: AdminPort): () => void {
  const beganMs = performance.now();
  let isOver = false;
  const timer = setInterval(async () => {
    const metrics = await port.send("GET", "monitor").catch(() => undefined);
    const ms = performance.now() - beganMs;
    const outlook = outlookOf((metrics?.compaction_rows ?? 0) / (metrics?.znode_count ?? 0), ms);
    if (!isOver) process.stderr.write(`${url.host}: compacting for ${Math.round(ms / 1000)} s${outlook}\n`);
  }, PROGRESS_MS);
  return () => {
    isOver = true;
    clearInterval(timer);
  };
}

const NOTES = `
Servers compact by themselves when most of the file is free. They serve reads and writes meanwhile, and need disk space for a copy of
the data. The command waits until each has finished, or stops answering.

Examples:
  rookery compact
  rookery compact --auth-file super.txt 10.0.0.1 10.0.0.2 10.0.0.3

Exit codes:
  0 all servers were compacted
  1 one was not; the others were still tried
`;
