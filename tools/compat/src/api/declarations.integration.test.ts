import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { temporaryDirectory } from "@rookery/testkit/cleanup";
import { expect, it } from "vitest";
import { Declarations } from "./declarations.ts";

const USES = "export function f(x: X): void;";
const GIVES = "export function f(): X;";

/** What changed, the released and the current declarations, and the break if it is one. */
const CHANGES: readonly (readonly [string, string, string, string?])[] = [
  ["a new optional parameter", "function f(a: string): void", "function f(a: string, b?: number): void"],
  ["a wider parameter", "function f(a: string): void", "function f(a: string | number): void"],
  ["a narrower result", "function f(): string | undefined", "function f(): string"],
  ["a new optional field", `interface X { a?: 1 } ${USES}`, `interface X { a?: 1; b?: 2 } ${USES}`],
  ["a new field of a result", `interface X { a: 1 } ${GIVES}`, `interface X { a: 1; b: 2 } ${GIVES}`],
  ["a new error code", `type X = "a" | "b"; ${GIVES}`, `type X = "a" | "b" | "c"; ${GIVES}`],
  ["a new argument for a callback", "function f(g: (a: 1) => void): void", "function f(g: (a: 1, b: 2) => void): void"],
  [
    "new and private members of a class",
    `class X { a(): void } ${USES}`,
    `class X { #private; private p; a(): void; b(): void } ${USES}`,
  ],
  ["a removed internal member", "class X {\n// @internal\na: 1; b: 2 }", "class X { b: 2 }"],
  ["a generic type that expands", "class X<T> { a(): X<[T]> }", "class X<T> { a(): X<[T]>; b: T }"],
  ["a renamed type parameter", "function f<A>(a: A): A", "function f<B>(a: B): B"],
  ["a type parameter with a default", "interface X<A> { a: A }", "interface X<A, B = 1> { a: A; b?: B }"],
  [
    "a field that became optional and any",
    `interface X { a: 1 } ${GIVES}`,
    `interface X { a?: any } ${GIVES}`,
    "X.a became optional",
  ],
  [
    "an optional field that became any",
    `interface X { a?: 1 } ${GIVES}`,
    `interface X { a?: any } ${GIVES}`,
    "X.a was 1 | undefined, is any",
  ],
  ["an optional field", `interface X { a: 1 } ${GIVES}`, `interface X { a?: 1 } ${GIVES}`, "X.a became optional"],
  ["a removed export", "const a: 1, b: 2", "const a: 1", "the export b was removed"],
  ["a class that became a type", "class X {}", "interface X {}", "the export X was removed"],
  ["a changed parameter", "function f(a: string): void", "function f(a: number): void", "f(a) was string, is number"],
  [
    "a narrower parameter of a method",
    "class X { m(a: string | number): void }",
    "class X { m(a: string): void }",
    "X.m(a) was string | number, is string",
  ],
  ["a new required parameter", "function f(): void", "function f(a: 1): void", "f(a) is newly required"],
  ["a removed parameter", "function f(a?: 1): void", "function f(): void", "f(a) was removed"],
  [
    "a changed result in a promise",
    "function f(): Promise<string[]>",
    "function f(): Promise<number[]>",
    "the result of f was string, is number",
  ],
  [
    "a nullable result",
    "function f(): string",
    "function f(): string | null",
    "the result of f was string, is string | null",
  ],
  [
    "a result that became read-only",
    "function f(): 1[]",
    "function f(): readonly 1[]",
    "the result of f was 1[], is readonly 1[]",
  ],
  ["a removed option", `interface X { a?: 1; b?: 2 } ${USES}`, `interface X { a?: 1 } ${USES}`, "X.b was removed"],
  ["a required option", `interface X { a?: 1 } ${USES}`, `interface X { a: 1 } ${USES}`, "X.a became required"],
  [
    "a new method to implement",
    `interface X { a(): void } ${USES}`,
    `interface X { a(): void; b(): void } ${USES}`,
    "X.b is new and required",
  ],
  ["a removed case", 'type X = "a" | "b" | "c"', 'type X = "a" | "b"', 'X no longer has the case "c"'],
  [
    "a changed field in one case",
    'type X = { t: "a"; v: 1 } | { t: "b" }',
    'type X = { t: "a"; v: 2 } | { t: "b" }',
    "X.v was 1, is 2",
  ],
  [
    "a new brand",
    "function f(a: bigint): void",
    "function f(a: bigint & { z: 1 }): void",
    "f(a) was bigint, is bigint & { z: 1; }",
  ],
  [
    "a new bound",
    "function f<T>(a: T): void",
    "function f<T extends string>(a: T): void",
    "f(a) was unknown, is string",
  ],
  [
    "a nullable generic result",
    "function f<T>(): Promise<T>",
    "function f<T>(): Promise<T | undefined>",
    "the result of f was T, is T | undefined",
  ],
  ["another generic result", "function f<A, B>(): A", "function f<A, B>(): B", "the result of f was A, is B"],
  ["a new type parameter", "interface X<A> {}", "interface X<A, B> {}", "X takes another number of type arguments"],
  [
    "a removed type parameter",
    "function f<T>(): void",
    "function f(): void",
    "f takes another number of type arguments",
  ],
  [
    "a result of a new kind",
    "function f(): boolean",
    'function f(): boolean | "maybe"',
    'the result of f was boolean, is boolean | "maybe"',
  ],
  ["a result that lost its type", "function f(): string", "function f(): any", "the result of f was string, is any"],
  [
    "a type that no longer resolves",
    "function f(a: 1): void",
    'function f(a: import("./gone.js").A): void',
    "f(a) was 1, is any",
  ],
  ["a field that became read-only", "class X { a: 1 }", "class X { readonly a: 1 }", "X.a became read-only"],
  [
    "a private constructor",
    "class X { constructor() }",
    "class X { private constructor() }",
    "X can no longer be called",
  ],
  ["a removed index signature", "interface X { [key: string]: 1 }", "interface X {}", "X[] was removed"],
];

const directory = temporaryDirectory("rookery-declarations-");
const files = CHANGES.map(([, released, current], at) =>
  [released, current].map((text, side) => {
    const file = join(directory, `${at}-${side}.d.ts`);
    writeFileSync(file, `export ${text}`);
    return file;
  }),
);
const declarations = new Declarations(files.flat(), directory);

for (const [at, [what, , , line]] of CHANGES.entries())
  it(`${line === undefined ? "accepts" : "names"} ${what}`, () => {
    const [released = "", current = ""] = files[at] ?? [];
    const expected = line === undefined ? [] : [`library: ${line}`];
    expect(declarations.breaks({ library: released }, { library: current })).toEqual(expected);
  });
