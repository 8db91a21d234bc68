import { execFileSync } from "node:child_process";
import { expect, it } from "vitest";
import { runProgram } from "./child-processes.ts";

const IS_LINUX = process.platform === "linux";

it.runIf(IS_LINUX)("a started program does not inherit a socket that lacks close-on-exec", () => {
  // Node sets the flag on the low descriptors that it is given, so the socket gets a high one.
  const script = `
    const { spawnSync } = await import("node:child_process");
    const { readFileSync } = await import("node:fs");
    const { transpileModule } = (await import("typescript")).default;
    const source = readFileSync(process.argv[1], "utf8");
    const { outputText } = transpileModule(source, { compilerOptions: { module: "esnext", target: "esnext" } });
    const { runProgram } = await import("data:text/javascript," + encodeURIComponent(outputText));
    const command = ["readlink", ["/proc/self/fd/99"]];
    console.log(String(spawnSync(...command).stdout).split(":")[0], (await runProgram(...command)).trim());`;
  const command = 'exec "$0" --input-type=module -e "$1" "$2" 99<&1';
  const subject = new URL("child-processes.ts", import.meta.url).pathname;
  expect(execFileSync("bash", ["-c", command, process.execPath, script, subject], { encoding: "utf8" })).toBe(
    "socket /dev/null\n",
  );
});

it("a program that fails or is missing is reported", async () => {
  await expect(runProgram("sh", ["-c", "echo no >&2; exit 3"])).rejects.toThrow("sh failed with code 3: no");
  await expect(runProgram("no-such-program", [])).rejects.toMatchObject({ code: "ENOENT" });
});
