/** Runs both checks at the same time. `data` or `programs` as the first word runs one of them, and words behind it a part of that. */
import { spawn } from "node:child_process";
import { dirname, join } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { claimPorts } from "../ports.mjs";

const here = dirname(fileURLToPath(import.meta.url));
const begun = Date.now();
const running = new Set();
const stop = () => {
  for (const child of running) child.kill("SIGTERM");
};
process.on("exit", stop);
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, () => process.exit(1));

async function check(name, words) {
  const child = spawn(process.execPath, ["--no-warnings", join(here, name, "check.mjs"), ...words], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  running.add(child);
  const ended = new Promise((resolve) => child.once("close", resolve));
  let last = "";
  // The last line sums up, and is a part of the last line here.
  for await (const line of createInterface({ input: child.stdout })) {
    if (last !== "") console.log(last);
    last = line;
  }
  const code = await ended;
  running.delete(child);
  if (code !== 0 && !/\d+ (breaks|differences), /.test(last))
    console.log(`${name}: ended with ${code}${last === "" ? "" : `: ${last}`}`);
  return { code, said: last.replace(/^\w+: (ok, )?/, "").replace(/, \d+ s/, "") };
}

await claimPorts();
const [only, ...words] = process.argv.slice(2);
const names = ["data", "programs"].filter((name) => only === undefined || only === name);
if (names.length === 0) {
  console.log(`not checked: ${only} is neither data nor programs`);
  process.exit(1);
}
const outcomes = await Promise.all(names.map((name) => check(name, words)));
const ok = outcomes.every(({ code }) => code === 0);
console.log(
  `${ok ? "ok, " : "broken: "}${outcomes.map(({ said }, at) => (ok ? said : `${names[at]}: ${said}`)).join("; ")}; ${Math.round((Date.now() - begun) / 1000)} s`,
);
process.exit(ok ? 0 : 1);
