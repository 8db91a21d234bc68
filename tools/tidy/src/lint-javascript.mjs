/** Checks the types of these JavaScript files as strictly as TypeScript's. What they import is read, and not checked. */
import { join } from "node:path";
import ts from "typescript";
import { root } from "./published.mjs";

const { config } = ts.readConfigFile(join(root, "tsconfig.base.json"), ts.sys.readFile);
const { options } = ts.convertCompilerOptionsFromJson(config.compilerOptions, root);
const files = process.argv.slice(2);
const typeRoots = [join(root, "node_modules/@types")];
const program = ts.createProgram(files, { ...options, allowJs: true, checkJs: true, typeRoots });
const problems = files.flatMap((file) => ts.getPreEmitDiagnostics(program, program.getSourceFile(file)));
process.stderr.write(ts.formatDiagnostics(problems, ts.createCompilerHost(options)));
process.exitCode = problems.length === 0 ? 0 : 1;
