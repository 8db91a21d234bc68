/**
 * `pnpm start`: builds what has changed, and serves. The build prints one line, unless it fails. package.json runs this
 * by `exec`, since Ctrl+C would kill the shell and pnpm would report a failure.
 *
 * Windows has no `exec`, hence the `prompt=` before the script's first command. To a POSIX shell that is an assignment.
 * To cmd.exe it is the command `prompt`, which sets a prompt that is never shown. pnpm appends the user's flags to the
 * script, so on every system the last command must be the one that runs.
 */
import { spawnSync } from "node:child_process";
import { createRequire } from "node:module";
import { fileURLToPath } from "node:url";

const turbo = createRequire(import.meta.url).resolve("turbo/bin/turbo");
const main = new URL("../../../apps/rookery/dist/main.js", import.meta.url);

console.error("Building Rookery. The first build takes about a minute.");
const args = [turbo, "run", "build", "--filter=rookery", "--output-logs=errors-only"];
const { status, stdout, stderr } = spawnSync(process.execPath, args, { encoding: "utf8", maxBuffer: 1 << 26 });
if (status !== 0) {
  console.error(`${stdout}${stderr}`);
  process.exit(status ?? 1);
}
process.argv.splice(1, 1, fileURLToPath(main), "serve");
await import(main.href);
