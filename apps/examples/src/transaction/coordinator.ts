/** Runs transfers to completion, and recovers those whose coordinator has died. */
import { isCoordinationError } from "@rookery/client";
import { TransactionCoordinator, type TransactionStatus } from "@rookery/recipes";
import { aborted, openClient, type ProgramContext } from "../support/program.ts";
import { decodeTransfer, encodeTransfer, PATH, type Transfer } from "./transfer.ts";

export interface TransferOptions extends ProgramContext, Transfer {
  /** A transfer that is undecided for this many milliseconds is aborted. */
  readonly decisionTimeoutMs: number;
  /** Stops after the transfer is begun, or decided, until `signal` is aborted. That gives time to kill the process. */
  readonly hold: "begun" | "decided" | undefined;
}

/** How long to wait for accounts to carry out a decision, in milliseconds. */
const COMPLETE_MS = 5_000;

/** @throws Error if the transfer was aborted. */
export async function transfer(options: TransferOptions): Promise<void> {
  const { from, to, amount, decisionTimeoutMs, hold, signal, out } = options;
  await using client = await openClient(options);
  const coordinator = new TransactionCoordinator(client, PATH, { decisionTimeoutMs });
  const id = await coordinator.begin([from, to], { data: encodeTransfer({ from, to, amount }), signal });
  out(`${id}: begun: ${amount} from ${from} to ${to}.`);
  if (hold === "begun") return await pauseForKill(options);

  const decision = await coordinator.decide(id, { signal });
  const { votes } = await coordinator.status(id, { signal });
  out(`${id}: ${decision}. The votes: ${[from, to].map((name) => `${name} ${votes.get(name) ?? "none"}`).join(", ")}.`);
  if (hold === "decided") return await pauseForKill(options);

  try {
    await coordinator.complete(id, { signal, timeoutMs: COMPLETE_MS });
  } catch (error) {
    if (!isCoordinationError(error, "TIMEOUT")) throw error;
    out(`${id}: not yet applied by both accounts. An offline account applies it on restart; "recover" then cleans up.`);
  }
  if (decision === "abort") throw new Error(`${id}: aborted: no account has changed.`);
  out(`${id}: ${amount} went from ${from} to ${to}.`);
}

async function pauseForKill({ signal, out }: TransferOptions): Promise<void> {
  out("Holding here. Kill this process, and see how the transfer recovers.");
  await aborted(signal);
}

export interface RecoverOptions extends ProgramContext {
  /** How long finished transfers are kept, in milliseconds. */
  readonly keepMs: number;
}

/** Idempotent: any process may run it at any time. */
export async function recover(options: RecoverOptions): Promise<void> {
  const { keepMs, signal, out } = options;
  await using client = await openClient(options);
  const found = await new TransactionCoordinator(client, PATH).recover({ keepMs, signal });
  for (const [what, ids] of Object.entries(found)) {
    for (const id of ids) out(`${id}: ${what}.`);
  }
  if (Object.values(found).every((ids) => ids.length === 0)) out("There is nothing to recover.");
}

export async function list(options: ProgramContext): Promise<void> {
  const { signal, out } = options;
  await using client = await openClient(options);
  const all = await new TransactionCoordinator(client, PATH).list({ signal });
  for (const status of all) out(describe(status));
  if (all.length === 0) out("There are no transfers in progress.");
}

function describe({ id, participants, data, votes, decision, acknowledged }: TransactionStatus): string {
  const { from, to, amount } = decodeTransfer(data);
  const states = participants.map((name) => {
    if (acknowledged.has(name)) return `${name} has applied it`;
    const vote = votes.get(name);
    return vote === undefined ? `${name} has not voted` : `${name} voted ${vote}`;
  });
  return `${id}: ${amount} from ${from} to ${to}: ${decision ?? "not decided"}; ${states.join(", ")}.`;
}
