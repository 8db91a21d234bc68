/**
 * Run by sleep.integration.test.ts, which lets this process sleep: keeps all recipes busy until a line comes on standard input, and prints
 * the guarantees that were broken, or have not come to an end.
 */
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { connect } from "@rookery/client";
import { chanceOf } from "./faults.ts";
import { PROMISES } from "./promises.ts";

const [connectString = "", sessionMs = "", seed = "", endMs = ""] = process.argv.slice(2);
const clients = await Promise.all([1, 2, 3].map(() => connect(connectString, { sessionTimeoutMs: Number(sessionMs) })));
const over = new AbortController();
const open = new Map<string, string>(Object.keys(PROMISES).map((name) => [name, "has not come to an end"]));
const kept = Object.entries(PROMISES).map(async ([name, promise], at) => {
  try {
    await promise({ clients, chance: chanceOf(Number(seed) + at), over: over.signal });
    open.delete(name);
  } catch (error) {
    open.set(name, (error as Error).stack ?? String(error));
  }
});
console.log("busy");
await once(process.stdin, "data");
over.abort();
await Promise.race([Promise.all(kept), sleep(Number(endMs))]);
console.log(JSON.stringify(Object.fromEntries(open)));
process.exit();
