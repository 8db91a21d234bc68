/** Shows whether objects are collected after their end. It patches classes, so a test file must be `isolated`. */
import { setImmediate as nextTurn } from "node:timers/promises";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

setFlagsFromString("--expose-gc");
const collect = runInNewContext("gc") as () => void;

export async function collectGarbage(): Promise<void> {
  // A WeakRef keeps its target until the end of the turn in which it was made or read.
  await nextTurn();
  collect();
  // This one waits until the first one's buffers are freed.
  collect();
}

/** Weak references to objects. */
export class Instances {
  readonly #known = new WeakSet<object>();
  #references: WeakRef<object>[] = [];

  /** Follows each instance of these classes, from the first call of one of its methods or getters. */
  static of(...classes: readonly { readonly prototype: object }[]): Instances {
    const instances = new Instances();
    const noting: ProxyHandler<() => unknown> = {
      apply(method, self, parameters) {
        instances.add(self);
        return Reflect.apply(method, self, parameters);
      },
    };
    for (const { prototype } of classes) {
      for (const [name, { value, get }] of Object.entries(Object.getOwnPropertyDescriptors(prototype))) {
        if (get !== undefined) Object.defineProperty(prototype, name, { get: new Proxy(get, noting) });
        else if (typeof value === "function" && name !== "constructor")
          Object.defineProperty(prototype, name, { value: new Proxy(value, noting) });
      }
    }
    return instances;
  }

  add(instance: object): void {
    if (this.#known.has(instance)) return;
    this.#known.add(instance);
    this.#references.push(new WeakRef(instance));
  }

  get seen(): number {
    return this.#references.length;
  }

  /** Leaves out those that were seen until now. */
  forget(): void {
    this.#references = [];
  }

  /** The class name of each one that survives a collection. */
  async survivors(): Promise<string[]> {
    await collectGarbage();
    return this.#references.flatMap((reference) => reference.deref()?.constructor.name ?? []);
  }
}
