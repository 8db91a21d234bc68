/** Counts operations, so that a loop reads the clock only after several. A reading costs more than most operations. */
export class ClockReadCounter {
  private counted = 0;
  private dueAt: number;

  constructor(private readonly operationsPerRead: number) {
    this.dueAt = operationsPerRead;
  }

  /** The operations since the last {@link reset}. */
  get count(): number {
    return this.counted;
  }

  /** The count at which the next reading is due. */
  get limit(): number {
    return this.dueAt;
  }

  get isDue(): boolean {
    return this.counted >= this.dueAt;
  }

  /** Returns whether a reading is due. It stays due until {@link extend} or {@link reset}. */
  add(operations = 1): boolean {
    this.counted += operations;
    return this.isDue;
  }

  /** Allows another interval, and keeps the count. */
  extend(): void {
    this.dueAt += this.operationsPerRead;
  }

  /** Counts an operation that took long as the rest of the interval, so that the next one makes a reading due. */
  skipInterval(): void {
    this.counted = this.dueAt - 1;
  }

  reset(): void {
    this.counted = 0;
    this.dueAt = this.operationsPerRead;
  }
}
