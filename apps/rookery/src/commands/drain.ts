/** `rookery drain`: takes a running server out of service, or puts it back. */
import { setTimeout as sleep } from "node:timers/promises";
import type { DrainState } from "@rookery/server";
import type { Command } from "commander";
import { INVALID_INVOCATION } from "../exit-codes.ts";
import { Refusal } from "../stored-data/refusal.ts";
import { type ServerFlags, settingsToRead } from "../stored-data/server-settings.ts";
import { run, withDataOptions } from "./stored-data.ts";

const POLL_MS = 200;
/** A server moves its clients within 10 s. The rest is for a transfer of the leadership that has to be repeated. */
const WAIT_MS = 60_000;

export function addDrain(program: Command, done: (code: number) => void): void {
  withDataOptions(program.command("drain"))
    .description("move the leadership and the clients away from the server on this machine")
    .option("--undo", "let the server accept clients and lead again")
    .addHelpText("after", NOTES)
    .action(async (options: ServerFlags & { readonly undo?: true }) => {
      const server = await settingsToRead(options);
      if (server === undefined) return done(INVALID_INVOCATION);
      await run(done, async (signal) => {
        const { askForDrain } = await import("../control/control.ts");
        const ask: Ask = (method) => askForDrain(server.directory, method, signal);
        process.stdout.write(`${await (options.undo === true ? undo(ask) : drain(ask, signal))}\n`);
      });
    });
}

type Ask = (method: "GET" | "POST" | "DELETE") => Promise<DrainState>;

async function undo(ask: Ask): Promise<string> {
  await ask("DELETE");
  return "The server is not drained any more.";
}

async function drain(ask: Ask, signal: AbortSignal): Promise<string> {
  const untilMs = performance.now() + WAIT_MS;
  let state = await ask("POST");
  while (state.phase === "draining" && performance.now() < untilMs) {
    await sleep(POLL_MS, undefined, { signal });
    state = await ask("GET");
  }
  if (state.phase === "drained") return "The server is drained: it has no clients, and does not lead.";
  if (state.phase === "off")
    throw new Refusal("The drain has ended early: it was undone, or no other server accepts clients.");
  const left = state.isLeader ? "leads" : `has ${state.clients} clients`;
  throw new Refusal(
    `The server still ${left} after ${WAIT_MS / 1000} s, and goes on draining. Check the other servers with "rookery status", or use --undo.`,
  );
}

const NOTES = `
The server hands over the leadership, fails /readyz, refuses new clients, and disconnects its own within 10 s.
They resume their sessions on the other servers. It still votes. A restart ends the drain.

The command reaches the server through its data directory, so run it as the server's user. It needs no password.

Examples:
  rookery drain --config zoo.cfg
  rookery drain --undo --config zoo.cfg

Exit codes:
  0 the server is drained, or with --undo is not
  1 the other servers are no quorum, the server does not run, or the drain is not complete after 60 s
`;
