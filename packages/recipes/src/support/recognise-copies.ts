/** Makes `instanceof` also true for errors of another copy of this package, such as its other module format. */
export function recogniseCopies(type: new (...args: never[]) => Error, name: string): void {
  const mark = Symbol.for(`@rookery/recipes ${name}`);
  Object.defineProperty(type.prototype, mark, { value: true });
  Object.defineProperty(type, Symbol.hasInstance, {
    value(this: unknown, value: unknown): boolean {
      // Subclasses inherit this function, and have no mark of their own.
      return this === type ? mark in Object(value) : Function.prototype[Symbol.hasInstance].call(this, value);
    },
  });
}
