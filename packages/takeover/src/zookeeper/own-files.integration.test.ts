import { execFileSync } from "node:child_process";
import { expect, it } from "vitest";

const IS_LINUX = process.platform === "linux";

it.runIf(IS_LINUX)("a started program does not inherit a socket that lacks close-on-exec", () => {
  // Node sets the flag on the low descriptors that it is given, so the socket gets a high one.
  const script = `
    const { spawnSync } = await import("node:child_process");
    const { readFileSync } = await import("node:fs");
    const { transpileModule } = (await import("typescript")).default;
    const source = readFileSync(process.argv[1], "utf8");
    const { outputText } = transpileModule(source, { compilerOptions: { module: "esnext", target: "esnext" } });
    const { withoutOwnFiles } = await import("data:text/javascript," + encodeURIComponent(outputText));
    const seen = (stdio) => spawnSync("readlink", ["/proc/self/fd/99"], { stdio }).stdout.toString().split(":")[0].trim();
    const stdio = ["ignore", "pipe", "ignore"];
    console.log(seen(stdio), withoutOwnFiles(stdio, seen));`;
  const command = 'exec "$0" --input-type=module -e "$1" "$2" 99<&1';
  const subject = new URL("own-files.ts", import.meta.url).pathname;
  expect(execFileSync("bash", ["-c", command, process.execPath, script, subject], { encoding: "utf8" })).toBe(
    "socket /dev/null\n",
  );
});
