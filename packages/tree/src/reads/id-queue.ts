/** Ids in a binary heap, the least first. */
export class IdQueue {
  private readonly ids: number[] = [];

  get least(): number | undefined {
    return this.ids[0];
  }

  push(id: number): void {
    const { ids } = this;
    let at = ids.length;
    for (; at > 0 && id < (ids[(at - 1) >> 1] as number); at = (at - 1) >> 1) ids[at] = ids[(at - 1) >> 1] as number;
    ids[at] = id;
  }

  dropBelow(bound: number): void {
    while (this.ids.length > 0 && (this.ids[0] as number) < bound) this.dropLeast();
  }

  private dropLeast(): void {
    const { ids } = this;
    const last = ids.pop() as number;
    let at = 0;
    for (let child = 1; child < ids.length; child = 2 * at + 1) {
      if (child + 1 < ids.length && (ids[child + 1] as number) < (ids[child] as number)) child++;
      if (last <= (ids[child] as number)) break;
      ids[at] = ids[child] as number;
      at = child;
    }
    if (ids.length > 0) ids[at] = last;
  }
}
