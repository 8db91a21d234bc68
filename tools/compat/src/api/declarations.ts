/** Reads declaration files as a user's compiler does, and compares the exports of two of them. */
import ts from "typescript";
import { Comparison, isInherited, isOptional, isPublic, membersOf, typeParameterBreaks } from "./compare.ts";
import type { Entries } from "./entries.ts";

export class Declarations {
  readonly #program: ts.Program;
  readonly #checker: ts.TypeChecker;

  constructor(files: readonly string[], typeRoot: string) {
    this.#program = ts.createProgram(files, {
      module: ts.ModuleKind.NodeNext,
      target: ts.ScriptTarget.ES2022,
      lib: ["lib.es2023.d.ts", "lib.esnext.disposable.d.ts"],
      strict: true,
      types: ["node"],
      typeRoots: [typeRoot],
    });
    this.#checker = this.#program.getTypeChecker();
  }

  /** @returns A line for each export or member that code written against `released` can no longer use. */
  breaks(released: Entries, current: Entries): string[] {
    const checker = this.#checker;
    const comparison = new Comparison(checker);
    // Several entry points may lead to one break. The first one names it.
    const found = new Map<string, string>();
    const report = (entry: string, lines: readonly string[]) => {
      for (const line of lines) {
        if (!found.has(line)) found.set(line, `${entry}: ${line}`);
      }
    };
    const types: [entry: string, name: string, old: ts.Type, now: ts.Type][] = [];
    for (const [entry, file] of Object.entries(released)) {
      const exports = this.#exportsOf(current[entry]);
      if (exports.size === 0) report(entry, [`the entry point ${entry} was removed, or has no declarations`]);
      for (const [name, old] of exports.size === 0 ? [] : this.#exportsOf(file)) {
        const now = exports.get(name);
        const isGone = (meaning: ts.SymbolFlags) => old.flags & meaning && !((now?.flags ?? 0) & meaning);
        if (now === undefined || isGone(ts.SymbolFlags.Value) || isGone(ts.SymbolFlags.Type)) {
          found.set(`${entry} ${name}`, `${entry}: the export ${name} was removed`);
          continue;
        }
        if (old.flags & ts.SymbolFlags.Value)
          report(entry, comparison.breaks(checker.getTypeOfSymbol(old), checker.getTypeOfSymbol(now), "out", name));
        if (old.flags & ts.SymbolFlags.Type) {
          const [was, is] = [old, now].map(({ declarations }) =>
            declarations?.find((node) => !ts.isVariableDeclaration(node)),
          );
          report(entry, typeParameterBreaks(was, is, name));
          types.push([entry, name, checker.getDeclaredTypeOfSymbol(old), checker.getDeclaredTypeOfSymbol(now)]);
        }
      }
    }
    // The values have shown in which direction most types are used. Of the others, those without a required member are
    // options.
    for (const [entry, name, old, now] of types) {
      const isOptions = old.isClassOrInterface() && old.getProperties().every(isOptional);
      if (isOptions || !comparison.hasCompared(old, now))
        report(entry, comparison.breaks(old, now, isOptions ? "in" : "out", name));
    }
    return [...found.values()];
  }

  /**
   * The exports that exist at run time, but for classes: a report does not show whether only the type of a class is
   * exported.
   */
  valuesOf(file: string): string[] {
    return [...this.#exportsOf(file)]
      .filter(([, { flags }]) => flags & ts.SymbolFlags.Value & ~ts.SymbolFlags.Class)
      .map(([name]) => name);
  }

  /** The members and literal cases of each exported type, and the numbers of arguments that its methods take. */
  namesOf(file: string | undefined): string[] {
    const checker = this.#checker;
    return [...this.#exportsOf(file)].flatMap(([name, symbol]) => {
      if (!(symbol.flags & ts.SymbolFlags.Type)) return [];
      const type = checker.getDeclaredTypeOfSymbol(symbol);
      if (type.isUnion())
        return type.types.flatMap((each) => (each.isStringLiteral() ? [`${name} "${each.value}"`] : []));
      if (!(type.flags & ts.TypeFlags.Object)) return [];
      return [...membersOf(type)].flatMap(([key, member]) => {
        if (isInherited(member)) return [];
        const counts = checker.getTypeOfSymbol(member).getCallSignatures().flatMap(argumentCounts);
        return counts.length === 0 ? [`${name}.${key}`] : counts.map((count) => `${name}.${key}(${count})`);
      });
    });
  }

  #exportsOf(file: string | undefined): Map<string, ts.Symbol> {
    const checker = this.#checker;
    const source = file === undefined ? undefined : this.#program.getSourceFile(file);
    const module = source && checker.getSymbolAtLocation(source);
    const exports = (module === undefined ? [] : checker.getExportsOfModule(module)).map(
      (symbol) =>
        [symbol.name, symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol] as const,
    );
    return new Map(exports.filter(([, { declarations }]) => isPublic(declarations?.[0])));
  }
}

function argumentCounts(signature: ts.Signature): number[] {
  const { parameters } = signature.getDeclaration();
  const required = parameters.filter((each) => !each.questionToken && !each.dotDotDotToken).length;
  return Array.from({ length: parameters.length - required + 1 }, (_, more) => required + more);
}
