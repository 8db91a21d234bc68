/** The directories of states. Each new state gets the next number, and the meta record names the active one. */
import { join } from "node:path";
import type { Files } from "./files.ts";

/** Directory of an empty state that stands in for a lost one, until another state is installed. */
export const NO_STATE = "state.none";

export function stateDirectory(directory: string, number: number): string {
  return join(directory, number === 0 ? "state" : `state.${number}`);
}

/** The directory of a snapshot's private copy. The meta record never names it, so a start of any release removes it. */
export function readerDirectory(directory: string, number: number): string {
  return stateDirectory(directory, 1e9 + number);
}

/** Directories of states other than the active one. */
export async function statesBeside(files: Files, directory: string, active: string): Promise<string[]> {
  return (await files.list(directory)).filter(
    (name) => /^state(\.[1-9][0-9]*)?$/.test(name) && join(directory, name) !== active,
  );
}
