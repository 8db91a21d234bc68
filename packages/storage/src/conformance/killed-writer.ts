/** Carries out steps of a history in another process, which kills itself at a chosen point of the last step. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { text } from "node:stream/consumers";
import { serialize } from "node:v8";
import { expect } from "vitest";
import type { Step } from "./history.ts";
import { TABLES } from "./stand.ts";
import type { Subject } from "./subject.ts";

/** When the process dies. With neither field, it dies as soon as the last call has resolved. */
export interface Kill {
  /** At this change of a file through `node:fs`, counted from 1. Of a large write, the first 4 KiB still arrive. */
  readonly atChange?: number;
  /** This long after the last call began. It also interrupts native code. */
  readonly afterMs?: number;
}

/** What the last step took: changes of files through `node:fs`, and the duration of its last call. */
export interface Acknowledged {
  readonly changes: number;
  readonly elapsedMs: number;
}

/** Resolves with undefined if the process died before the last step was acknowledged. */
export async function writeAndKill(
  { module, execArgv = [] }: Subject,
  directory: string,
  steps: readonly Step[],
  kill: Kill = {},
): Promise<Acknowledged | undefined> {
  const child = spawn(process.execPath, [...execArgv, "--input-type=module", "--eval", WRITER], {
    stdio: ["pipe", "pipe", "inherit"],
    timeout: 100_000,
  });
  // A process that has failed to start is reported below.
  child.stdin.on("error", () => {});
  const options = { folder: directory, tables: TABLES };
  child.stdin.end(serialize({ module: module?.href, options, steps: steps.map(({ calls }) => calls), ...kill }));
  const [output] = await Promise.all([text(child.stdout), once(child, "close")]);
  expect(output, "the engine ended by itself, or hung").toContain("rookery: killed");
  const acknowledged = /rookery: acknowledged (.*)/.exec(output)?.[1];
  return acknowledged === undefined ? undefined : (JSON.parse(acknowledged) as Acknowledged);
}

/** Runs as text, so it imports nothing but Node's modules and the engine. */
const WRITER = `
import { once } from "node:events";
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { buffer } from "node:stream/consumers";
import { deserialize } from "node:v8";
import { Worker } from "node:worker_threads";

const { module, options, steps, atChange, afterMs } = deserialize(await buffer(process.stdin));
const { writeSync } = fs;
const die = () => {
  writeSync(1, "rookery: killed\\n");
  process.kill(process.pid, "SIGKILL");
};

let changes = 0;
let isCounting = false;
function intercept(object, name, dataAt) {
  const original = object[name];
  if (original === undefined) return;
  const intercepted = function (...values) {
    if (!isCounting) return original.apply(this, values);
    // Some of these functions call others.
    isCounting = false;
    try {
      if (++changes !== atChange) return original.apply(this, values);
      const [data, offset, length] = values.slice(dataAt);
      if (!/^(write|append)(File)?(Sync)?$/.test(name) || !(data?.length > 4096)) die();
      if (typeof length === "number") values[dataAt + 2] = Math.min(length, 4096);
      else if (!offset || name.includes("File")) values[dataAt] = data.slice(0, 4096);
      else die();
      if (typeof values.at(-1) === "function") return original.apply(this, values.with(-1, die));
      const result = original.apply(this, values);
      return result instanceof Promise ? result.finally(die) : die();
    } finally {
      isCounting = true;
    }
  };
  // The symbols keep util.promisify working.
  for (const key of Object.getOwnPropertySymbols(original)) intercepted[key] = original[key];
  object[name] = intercepted;
}
const handle = await fs.promises.open(process.execPath);
await handle.close();
for (const name of ["write", "writev", "writeFile", "appendFile", "truncate", "ftruncate", "rename", "unlink", "rm"]) {
  intercept(fs, name, 1);
  intercept(fs, name + "Sync", 1);
  intercept(fs.promises, name, 1);
  intercept(Object.getPrototypeOf(handle), name, 0);
}
syncBuiltinESMExports();

const timer = new Int32Array(new SharedArrayBuffer(4));
if (afterMs !== undefined) {
  const code = \`
    import { writeSync } from "node:fs";
    import { parentPort, workerData } from "node:worker_threads";
    parentPort.postMessage("ready");
    Atomics.wait(workerData.timer, 0, 0);
    Atomics.wait(workerData.timer, 0, 1, workerData.afterMs);
    writeSync(1, "rookery: killed\\\\n");
    process.kill(process.pid, "SIGKILL");\`;
  const url = new URL("data:text/javascript," + encodeURIComponent(code));
  await once(new Worker(url, { execArgv: [], workerData: { timer, afterMs } }), "message");
}

const engine = await (await import(module)).openEngine(options);
let installation;
let began;
for (const calls of steps) {
  isCounting = calls === steps.at(-1);
  for (const call of calls) {
    const [target, method, ...values] = call;
    if (isCounting && call === calls.at(-1)) {
      Atomics.store(timer, 0, 1);
      Atomics.notify(timer, 0);
      began = performance.now();
    }
    const result = await { engine, installation, log: engine.log, state: engine.state }[target][method](...values);
    if (method === "install") installation = result;
  }
}
writeSync(1, "rookery: acknowledged " + JSON.stringify({ changes, elapsedMs: performance.now() - began }) + "\\n");
die();
`;
