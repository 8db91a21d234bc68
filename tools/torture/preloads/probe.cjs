"use strict";
/**
 * Preloaded into every thread of a process that ages. The thread connects to the socket `AGE_PROBE`, and answers each
 * request with a line of JSON: its sizes after a garbage collection. It needs `--expose-gc`.
 */
const { readdirSync, readFileSync } = require("node:fs");
const { connect } = require("node:net");
const { getHeapSpaceStatistics, writeHeapSnapshot } = require("node:v8");
const { isMainThread, threadId } = require("node:worker_threads");

/** Node lists only the timers that keep a process alive, so this follows all. @type {WeakRef<object>[]} */
let timers = [];
for (const name of /** @type {const} */ (["setTimeout", "setInterval"])) {
  const followed = new Proxy(globalThis[name], {
    apply(original, self, parameters) {
      const timer = Reflect.apply(original, self, parameters);
      timers.push(new WeakRef(timer));
      return timer;
    },
  });
  Reflect.set(globalThis, name, followed);
}

const socket = connect(`${process.env.AGE_PROBE}`).unref();
socket.on("data", (request) => {
  const sizes = { ...threadSizes(), ...(isMainThread && processSizes()) };
  const { snapshot } = JSON.parse(`${request}`);
  if (snapshot !== undefined) writeHeapSnapshot(`${snapshot}-thread-${threadId}.heapsnapshot`);
  socket.write(`${JSON.stringify({ threadId, sizes })}\n`);
});

function threadSizes() {
  const collect = /** @type {() => void} */ (globalThis.gc);
  collect();
  timers = timers.filter((timer) => timer.deref() !== undefined);
  // Buffers are freed in the background, and the next collection waits for that.
  collect();
  // Compiled code comes and goes as V8 sees fit.
  const spaces = getHeapSpaceStatistics().filter((space) => !/code|trusted/.test(space.space_name));
  return {
    heap: spaces.reduce((bytes, space) => bytes + space.space_used_size, 0),
    buffers: process.memoryUsage().arrayBuffers,
    timers: timers.length,
  };
}

function processSizes() {
  const anonymousKib = /^RssAnon:\s+(\d+)/m.exec(readFileSync("/proc/self/status", "utf8"))?.[1];
  return { anonymous: 1024 * Number(anonymousKib), descriptors: readdirSync("/proc/self/fd").length };
}
