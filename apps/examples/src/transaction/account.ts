/**
 * An account in a file. A transfer's amount is reserved when it is prepared, and so can neither be spent twice nor be
 * missing later. Each step is in the file before it is answered, and each is idempotent:
 *
 * ```text
 * {"opened":100}
 * {"prepared":"<id>","amount":-30}
 * {"committed":"<id>"}                or {"rolledBack":"<id>"}
 * ```
 */
import { LineFile } from "../support/line-file.ts";

interface Line {
  readonly opened?: number;
  readonly prepared?: string;
  readonly amount?: number;
  readonly committed?: string;
  readonly rolledBack?: string;
}

export class Account implements Disposable {
  private readonly file: LineFile;
  /** The amounts of prepared, undecided transfers by id; negative for outgoing ones. */
  private readonly prepared = new Map<string, number>();
  private total = 0;

  /** One process at a time may have a file open. `opening` is for an account whose file is new. */
  constructor(path: string, opening: number) {
    const { file, lines } = LineFile.open(path);
    this.file = file;
    for (const line of lines) this.apply(JSON.parse(line));
    if (lines.length === 0) this.add({ opened: opening });
  }

  /** The balance, without transfers that are only prepared. */
  get balance(): number {
    return this.total;
  }

  /** The available balance: outgoing amounts are reserved, and incoming ones do not count yet. */
  get available(): number {
    let available = this.total;
    for (const amount of this.prepared.values()) available += Math.min(0, amount);
    return available;
  }

  /** The ids of the transfers that are prepared and not decided. */
  get pending(): readonly string[] {
    return [...this.prepared.keys()];
  }

  /** @throws Error if the available balance is too low. Nothing is prepared then. */
  prepare(id: string, amount: number): void {
    if (this.prepared.has(id)) return;
    if (amount < 0 && this.available < -amount)
      throw new Error(`${-amount} exceeds the available balance of ${this.available}`);
    this.add({ prepared: id, amount });
  }

  /** Returns false if the transfer was already committed. */
  commit(id: string): boolean {
    if (!this.prepared.has(id)) return false;
    this.add({ committed: id });
    return true;
  }

  /** Returns false if the transfer was already rolled back, or never prepared. */
  rollBack(id: string): boolean {
    if (!this.prepared.has(id)) return false;
    this.add({ rolledBack: id });
    return true;
  }

  private add(line: Line): void {
    this.file.append(JSON.stringify(line));
    this.apply(line);
  }

  private apply({ opened, prepared, amount, committed, rolledBack }: Line): void {
    if (opened !== undefined) this.total = opened;
    if (prepared !== undefined && amount !== undefined) this.prepared.set(prepared, amount);
    if (committed !== undefined) {
      this.total += this.prepared.get(committed) ?? 0;
      this.prepared.delete(committed);
    }
    if (rolledBack !== undefined) this.prepared.delete(rolledBack);
  }

  [Symbol.dispose](): void {
    this.file.close();
  }
}
