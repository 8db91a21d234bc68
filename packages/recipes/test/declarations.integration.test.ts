/** The built declarations, as the compiler of a user's project sees them. */
import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { testDirectory } from "@rookery/testkit/vitest";
import ts from "typescript";
import { expect, it } from "vitest";

const pathOf = (relative: string) => fileURLToPath(new URL(relative, import.meta.url));

const FILES = {
  "app.cts": `
    import type { Client } from "@rookery/client";
    import { Mutex } from "@rookery/recipes";
    import { startTestServer } from "@rookery/server/testing";
    import { createClient } from "@rookery/node-zookeeper-client";
    export const lock = (zk: Client) => new Mutex(zk, "/a");
    // @ts-expect-error The types are not any.
    lock(createClient("a"));
    // @ts-expect-error The same.
    startTestServer().then((server) => server.nothing);`,
  // A client is one type in both formats.
  "main.mts": `
    import { connect } from "@rookery/client";
    import { lock } from "./app.cjs";
    lock(await connect("a"));`,
};

it("a CommonJS project with module node16 compiles without skipLibCheck", { timeout: 300_000 }, () => {
  const project = testDirectory();
  mkdirSync(join(project, "node_modules"));
  symlinkSync(pathOf("../.."), join(project, "node_modules/@rookery"));
  for (const [name, text] of Object.entries(FILES)) writeFileSync(join(project, name), text);
  const program = ts.createProgram(
    Object.keys(FILES).map((name) => join(project, name)),
    {
      module: ts.ModuleKind.Node16,
      target: ts.ScriptTarget.ES2022,
      strict: true,
      types: ["node"],
      typeRoots: [pathOf("../node_modules/@types")],
    },
  );
  const errors = program
    .getSourceFiles()
    .filter(({ fileName }) => !fileName.includes("/node_modules/"))
    .flatMap((file) => program.getSemanticDiagnostics(file))
    .map(({ file, messageText }) => `${file?.fileName}: ${ts.flattenDiagnosticMessageText(messageText, " ")}`);
  expect(errors).toEqual([]);
});
