/**
 * Run by sleep.integration.test.ts, which suspends this process. Keeps all recipes busy until a line arrives on
 * standard input, and prints the guarantees that were broken or whose checks did not finish.
 */
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { connect } from "@rookery/client";
import { stream } from "@rookery/stage/chance";
import { GUARANTEES } from "./promises.ts";

const [connectString = "", sessionMs = "", seed = "", endMs = ""] = process.argv.slice(2);
const clients = await Promise.all([1, 2, 3].map(() => connect(connectString, { sessionTimeoutMs: Number(sessionMs) })));
const over = new AbortController();
const open = new Map<string, string>(Object.keys(GUARANTEES).map((name) => [name, "has not come to an end"]));
const kept = Object.entries(GUARANTEES).map(async ([name, promise], at) => {
  try {
    await promise({ clients, chance: stream(Number(seed) + at), over: over.signal });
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
