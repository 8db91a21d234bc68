/** Keeps an account, and takes part in the transfers that name it. */
import { LeaseLostError, Mutex, type ParticipantTransaction, TransactionParticipant } from "@rookery/recipes";
import { aborted, messageOf, openClient, type ProgramContext } from "../support/program.ts";
import { Account } from "./account.ts";
import { decodeTransfer, PATH } from "./transfer.ts";

export interface KeeperOptions extends ProgramContext {
  readonly name: string;
  readonly file: string;
  /** The opening balance of a new account. */
  readonly opening: number;
}

/**
 * Runs until `signal` is aborted. A lock ensures that one process at a time keeps the account; a process that loses it
 * stops, and acquires it again. That is enough for processes on the machine that has the file. A file that others could
 * write would have to check the lease's token, as the book of the scenario `lock` does.
 */
export async function keepAccount(options: KeeperOptions): Promise<void> {
  const { name, file, opening, signal, out } = options;
  await using client = await openClient(options);
  const mutex = new Mutex(client, `${PATH}/keepers/${name}`);
  out(`${name}: waiting for the lock on ${file}.`);
  while (!signal.aborted)
    await mutex
      .withLock(
        async (lease) => {
          using account = new Account(file, opening);
          await using participant = new TransactionParticipant(client, PATH, name, callbacksOf(account, name, out), {
            onError: (error, id) => out(`${name}: ${id === "" ? "" : `${id}: `}${messageOf(error)}.`),
          });
          const pending = account.pending.length === 0 ? "" : ` Not decided yet: ${account.pending.join(", ")}.`;
          out(`${name}: keeping ${file}, which holds ${account.balance}.${pending}`);
          const until = AbortSignal.any([signal, lease.signal]);
          await participant.start({ signal: until });
          await aborted(until);
        },
        { signal },
      )
      .catch((error) => {
        // After a lost lock, also while the participant began, the next iteration starts over.
        if (error instanceof LeaseLostError) return;
        if (signal.aborted || error?.name !== "AbortError") throw error;
      });
}

function callbacksOf(account: Account, name: string, out: (line: string) => void) {
  const balance = () => `holds ${account.balance}, of which ${account.available} can be spent`;
  return {
    prepare({ id, data }: ParticipantTransaction): void {
      const { from, to, amount } = decodeTransfer(data);
      if (name !== from && name !== to) throw new Error(`this is between ${from} and ${to}`);
      account.prepare(id, name === from ? -amount : amount);
      out(`${name}: ${id}: ${amount} from ${from} to ${to} is prepared; ${balance()}.`);
    },
    commit({ id }: ParticipantTransaction): void {
      if (account.commit(id)) out(`${name}: ${id}: done; ${balance()}.`);
    },
    rollback({ id }: ParticipantTransaction): void {
      if (account.rollBack(id)) out(`${name}: ${id}: aborted; ${balance()}.`);
    },
  };
}
