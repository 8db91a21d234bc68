/**
 * `pnpm start`: builds what has changed, and serves. The build prints a line for each package, unless it fails.
 * package.json runs this by `exec`, since Ctrl+C would kill the shell and pnpm would report a failure.
 *
 * Windows has no `exec`, hence the `prompt=` before the script's first command. To a POSIX shell that is an assignment.
 * To cmd.exe it is the command `prompt`, which sets a prompt that is never shown. pnpm appends the user's flags to the
 * script, so on every system the last command must be the one that runs.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createRequire } from "node:module";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";

const turbo = createRequire(import.meta.url).resolve("turbo/bin/turbo");
const main = new URL("../../../apps/rookery/dist/main.js", import.meta.url);

console.error("Building Rookery. The first build takes about a minute.");
const args = [turbo, "run", "build", "--filter=rookery", "--output-logs=new-only", "--log-order=stream", "--no-color"];
const build = spawn(process.execPath, args, { stdio: ["ignore", "pipe", "pipe"] });
/** @type {string[]} */
const lines = [];
for (const input of [build.stdout, build.stderr]) {
  createInterface({ input }).on("line", (line) => {
    lines.push(line);
    const name = /^(\S+):build: cache miss/.exec(line)?.[1];
    if (name !== undefined) console.error(`  building ${name}`);
  });
}
const [status] = await once(build, "close");
if (status !== 0) {
  console.error(lines.join("\n"));
  process.exit(status ?? 1);
}
process.argv.splice(1, 1, fileURLToPath(main), "serve");
await import(main.href);
