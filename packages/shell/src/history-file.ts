/** The lines of earlier shells, in a file that only its owner can read. Lines with secrets are left out. */
import { appendFileSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import { dirname, join } from "node:path";
import { tokensOf } from "./words.ts";

const LINES_MAX = 1000;

/** `ROOKERY_HISTORY` names another file. If it is empty, there is no history file. */
export function historyPath(environment: NodeJS.ProcessEnv): string | undefined {
  const { ROOKERY_HISTORY: own, XDG_STATE_HOME: state = join(homedir(), ".local", "state") } = environment;
  if (own !== undefined) return own === "" ? undefined : own;
  return join(state, "rookery", "history");
}

export class HistoryFile {
  private readonly path: string | undefined;
  private readonly commands: readonly string[];

  constructor(path: string | undefined, commands: readonly string[]) {
    this.path = path;
    this.commands = commands;
  }

  /** The lines in the order that `node:readline` wants, the newest first. */
  read(): string[] {
    if (this.path === undefined) return [];
    try {
      const lines = readFileSync(this.path, "utf8").split("\n").filter(Boolean);
      if (lines.length > 2 * LINES_MAX) this.shorten(lines.slice(-LINES_MAX));
      return lines.slice(-LINES_MAX).reverse();
    } catch {
      return [];
    }
  }

  /** Adds a line. If the file cannot be written, the shell works all the same. */
  add(line: string): void {
    if (this.path === undefined || !this.isWorthKeeping(line)) return;
    try {
      mkdirSync(dirname(this.path), { recursive: true, mode: 0o700 });
      appendFileSync(this.path, `${line}\n`, { mode: 0o600 });
    } catch {}
  }

  /** Whether a line may be stored. `addauth` has passwords, and an unknown command may be a misspelt `addauth`. */
  private isWorthKeeping(line: string): boolean {
    const [name] = tokensOf(line);
    return name !== undefined && name !== "addauth" && this.commands.includes(name);
  }

  private shorten(lines: readonly string[]): void {
    const path = this.path as string;
    try {
      writeFileSync(`${path}.new`, `${lines.join("\n")}\n`, { mode: 0o600 });
      renameSync(`${path}.new`, path);
    } catch {}
  }
}
