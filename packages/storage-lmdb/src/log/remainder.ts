/** Reads what is left of a log that lacks segments, so that the state of a stopped server can still be saved. */
import { join } from "node:path";
import type { LogPosition, Recovery } from "@rookery/storage";
import { missingOf, type Recovered, type RecoveryInput, recoverLog } from "./recovery.ts";
import { isLogFile, sideNumberOf } from "./segment-names.ts";

/**
 * Like `recoverLog`, but if segments are missing, the log ends before the first missing entry that the state lacks.
 * It removes the files behind that entry, so `input.files` must keep its changes in memory.
 */
export async function recoverRemainder(input: RecoveryInput): Promise<Recovered & Pick<Recovery, "logLost">> {
  const { files, directory, clean } = input;
  const position = input.applied as LogPosition;
  try {
    return await recoverLog(input);
  } catch (error) {
    // mutation: corrupt-log-is-not-missing
    if (missingOf(error) === undefined) throw error;
    const logLost = { knownEnd: clean?.last };
    const remove = async (isMeant: (name: string) => boolean): Promise<void> => {
      for (const name of await files.list(directory)) {
        if (isMeant(name)) await files.remove(join(directory, name));
      }
    };
    const recoverWithout = async (behind: readonly string[] = []): Promise<Recovered> => {
      await remove((name) => behind.includes(join(directory, name)) || sideNumberOf(name) !== undefined);
      return recoverLog({ ...input, clean: undefined, newestSegment: undefined }).catch(async (cause) => {
        if (cause.code !== "CORRUPT") throw cause;
        if (missingOf(cause)?.behind.length) return recoverWithout(missingOf(cause)?.behind);
        await remove(isLogFile);
        return recoverLog({ ...input, start: { sequence: 1, generation: 1, position, begun: false } });
      });
    };
    return { ...(await recoverWithout(missingOf(error)?.behind)), logLost };
  }
}
