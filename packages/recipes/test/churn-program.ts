/**
 * Run by leak.soak.test.ts with --expose-gc: creates, uses and drops each recipe many times. Prints how much the heap
 * grew for each, in bytes, and what is left while the client is still open.
 */
import { AsyncResource } from "node:async_hooks";
import { getEventListeners } from "node:events";
import { connect } from "@rookery/client";
import { growth } from "@rookery/stage/heap";
import { keysDropped, listeners } from "./listeners.ts";
import { usesOf } from "./uses.ts";
import { watches } from "./watches.ts";

const [port = "", chroot = "", count = "", bytesMax = ""] = process.argv.slice(2);
const zk = await connect(`127.0.0.1:${port}${chroot}`);
/** It lives as long as the program, so each recipe must remove its listeners. */
const limits = { signal: new AbortController().signal };
const USES = usesOf(zk, limits);

/** Before Node 24, each `AsyncLocalStorage` in use adds a symbol to every asynchronous resource. */
const storageCount = () => Object.getOwnPropertySymbols(new AsyncResource("probe")).length;

await USES.Mutex?.("", "/first");
const storagesAtFirst = storageCount();
const grown: Record<string, number> = {};
let serial = 0;
const measure = (name: string, use: (path: string, own: string) => Promise<unknown>) =>
  growth(100, Number(count), async () => void (await use(`/${name}`, `/own/${serial++}`)), {
    suspectBytes: Number(bytesMax),
    measurementsMax: 5,
    settle: () => keysDropped(zk, "/Locks"),
  });
for (const [name, use] of Object.entries(USES)) grown[name] = await measure(name, use);
/** The planted leak: a table with a small record for each path. */
const table = new Map<string, unknown>();
const planted = await measure("planted", (path, own) => {
  table.set(own, { path, sinceMs: performance.now() });
  return USES.Barrier?.(path, own) as Promise<unknown>;
});
// The removals of watches are sent before this.
await zk.sync("/");
const left = {
  listeners: [...listeners(zk), ...getEventListeners(limits.signal, "abort").map(String)],
  storages: storageCount() - storagesAtFirst,
  timers: process.getActiveResourcesInfo().filter((type) => type === "Timeout").length,
  watches: await watches(Number(port), chroot),
  ephemerals: (await zk.getEphemerals()).filter((path) => !path.endsWith("-mark")),
};
await zk.close();
console.log(JSON.stringify({ grown, planted, left }));
