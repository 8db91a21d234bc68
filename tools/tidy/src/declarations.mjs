/**
 * Compiles the published declarations as the strictest users do: with the library of an older target, and without
 * `skipLibCheck`. So no declaration may name a type that only a newer library has, or import declarations of a
 * dependency that do not compile.
 */
import ts from "typescript";

/** The oldest target that users can have. */
const TARGET = ts.ScriptTarget.ES2020;
/** Declarations that a user's project brings itself. */
const OF_THE_USER = /\/node_modules\/(typescript|@types\/node|undici-types)\//;

/**
 * @param {readonly string[]} files declarations, each an entry point of a package
 * @returns {readonly string[]} what does not compile
 */
export function declarationProblems(files) {
  const program = ts.createProgram([...files], {
    target: TARGET,
    module: ts.ModuleKind.NodeNext,
    moduleResolution: ts.ModuleResolutionKind.NodeNext,
    types: ["node"],
    strict: true,
    noEmit: true,
    skipLibCheck: false,
  });
  return program
    .getSourceFiles()
    .filter(({ fileName }) => !OF_THE_USER.test(fileName))
    .flatMap((file) => [...program.getSyntacticDiagnostics(file), ...program.getSemanticDiagnostics(file)])
    .map(({ file, start = 0, messageText }) => {
      const line = file === undefined ? 0 : file.getLineAndCharacterOfPosition(start).line + 1;
      return `${file?.fileName ?? "declarations"}:${line}: ${ts.flattenDiagnosticMessageText(messageText, " ")}`;
    });
}
