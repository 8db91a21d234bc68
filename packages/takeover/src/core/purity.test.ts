import { readdirSync, readFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import ts from "typescript";
import { describe, expect, it } from "vitest";

const CORE = dirname(fileURLToPath(import.meta.url));

/** The only values that the core may take from other packages. Each is a function without an effect. */
const PURE_IMPORTS = [
  "@rookery/backup/internal firstEpoch",
  "@rookery/client isCoordinationError",
  "@rookery/consensus/internal quorumSystemOf",
  "@rookery/protocol/internal/size-text sizeText",
];

const IMPURE_NAMES = new Set([
  "Date",
  "performance",
  "setTimeout",
  "setInterval",
  "setImmediate",
  "queueMicrotask",
  "AbortSignal",
  "Promise",
  "process",
  "globalThis",
  "global",
  "require",
  "fetch",
  "WebSocket",
  "console",
  "crypto",
  "random",
]);

/** What a module does that a pure one must not, and the modules of this package that it loads. */
function inspect(source: string): { readonly faults: string[]; readonly loads: string[] } {
  const faults = [] as string[];
  const loads = [] as string[];
  const visit = (node: ts.Node): void => {
    if (ts.isImportDeclaration(node) || ts.isExportDeclaration(node)) {
      const from = (node.moduleSpecifier as ts.StringLiteral | undefined)?.text;
      const clause = ts.isImportDeclaration(node) ? node.importClause : node;
      if (from === undefined || clause?.isTypeOnly === true) return;
      if (from.startsWith(".")) return void loads.push(from);
      const bindings =
        ts.isImportDeclaration(node) && !node.importClause?.name ? node.importClause?.namedBindings : undefined;
      const values = bindings && ts.isNamedImports(bindings) ? bindings.elements.filter((one) => !one.isTypeOnly) : [];
      const names = values.length === 0 ? ["*"] : values.map(({ name, propertyName = name }) => propertyName.text);
      faults.push(...names.map((name) => `${from} ${name}`).filter((one) => !PURE_IMPORTS.includes(one)));
    } else if (ts.isIdentifier(node) && IMPURE_NAMES.has(node.text)) faults.push(node.text);
    else if (
      node.kind === ts.SyntaxKind.AsyncKeyword ||
      node.kind === ts.SyntaxKind.ImportKeyword ||
      ts.isAwaitExpression(node)
    )
      faults.push(ts.SyntaxKind[node.kind]);
    else ts.forEachChild(node, visit);
  };
  visit(ts.createSourceFile("source.ts", source, ts.ScriptTarget.Latest));
  return { faults, loads };
}

describe("the core", () => {
  it("the core and its imports use no clock, file system, socket, process, randomness or promise", () => {
    const sources = readdirSync(CORE).filter((name) => !name.endsWith(".test.ts"));
    const paths = new Set(sources.map((name) => join(CORE, name)));
    const found: string[] = [];
    for (const path of paths) {
      const { faults, loads } = inspect(readFileSync(path, "utf8"));
      found.push(...faults.map((fault) => `${relative(CORE, path)}: ${fault}`));
      for (const load of loads) paths.add(join(dirname(path), load));
    }
    expect(found).toEqual([]);
    expect(paths).toContain(join(CORE, "../control-messages.ts"));
  });

  it.each([
    'import { existsSync } from "node:fs";',
    'import net from "node:net";',
    'import "node:child_process";',
    'export { connect } from "@rookery/client";',
    'import { connect as isCoordinationError } from "@rookery/client";',
    'const fs = import("node:fs");',
    "const now = performance.now();",
    "const dice = Math.random();",
    "async function wait() {}",
  ])("the purity check detects %s", (source) => {
    expect(inspect(source).faults).toHaveLength(1);
  });
});
