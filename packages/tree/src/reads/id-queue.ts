/** Ids in a binary heap, the least first. Each has a value. */
export class IdQueue<T> {
  /** No id has ever been higher. */
  highest = 0;
  private readonly ids: number[] = [];
  private readonly values: T[] = [];

  /** @param onDrop - Gets each value that {@link dropBelow} drops. */
  constructor(private readonly onDrop: (value: T) => void) {}

  get size(): number {
    return this.ids.length;
  }

  get least(): number | undefined {
    return this.ids[0];
  }

  /** The value of {@link least}, which must exist. */
  get value(): T {
    return this.values[0] as T;
  }

  push(id: number, value: T): void {
    const { ids, values } = this;
    this.highest = Math.max(this.highest, id);
    let at = ids.length;
    for (; at > 0 && id < (ids[(at - 1) >> 1] as number); at = (at - 1) >> 1) this.move((at - 1) >> 1, at);
    ids[at] = id;
    values[at] = value;
  }

  dropBelow(bound: number): void {
    while (this.ids.length > 0 && (this.ids[0] as number) < bound) this.dropLeast();
  }

  /** Moves half of the entries to a new queue. {@link least} stays here. */
  split(): IdQueue<T> {
    const other = new IdQueue(this.onDrop);
    const kept = Math.ceil(this.size / 2);
    const values = this.values.splice(kept);
    for (const [at, id] of this.ids.splice(kept).entries()) other.push(id, values[at] as T);
    return other;
  }

  private dropLeast(): void {
    const { ids, values } = this;
    this.onDrop(this.value);
    const last = ids.length - 1;
    let at = 0;
    for (let child = 1; child < last; child = 2 * at + 1) {
      if (child + 1 < last && (ids[child + 1] as number) < (ids[child] as number)) child++;
      if ((ids[last] as number) <= (ids[child] as number)) break;
      this.move(child, at);
      at = child;
    }
    this.move(last, at);
    ids.pop();
    values.pop();
  }

  private move(from: number, to: number): void {
    this.ids[to] = this.ids[from] as number;
    this.values[to] = this.values[from] as T;
  }
}
