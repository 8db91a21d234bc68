/** A lock for asynchronous work. Turns are granted in the order in which they were requested. */
export class Exclusive {
  #last: Promise<void> = Promise.resolve();

  /** Resolves to the function that ends the turn. */
  async acquire(): Promise<() => void> {
    const before = this.#last;
    let release = (): void => {};
    this.#last = new Promise((resolve) => {
      release = resolve;
    });
    await before;
    return release;
  }
}
