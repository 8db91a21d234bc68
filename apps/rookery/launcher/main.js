#!/usr/bin/env node
"use strict";
// Copied as it is to dist/main.js. It must run before libuv starts its thread pool, whose size is read once: reads
// of a cold state take half of it, and the log and the commits share the rest with DNS, files and hashes. An ES module
// is too late on Node 20, whose loader reads modules on that pool; CommonJS is not (counted on 20.19, 20.20 and 26).
process.env.UV_THREADPOOL_SIZE ??= "12";
const serves = process.argv[2] === "serve";
const observes = process.argv[2] === "takeover" && process.argv[3] === "observe";
// Process 1 never gets a signal that it has no handler for. These hold while the program loads, and for commands that
// have none.
if (serves || process.pid === 1) {
  for (const [signal, code] of Object.entries({ SIGINT: 130, SIGTERM: 143 })) {
    process.on(signal, () => {
      if (process.listenerCount(signal) === 1) process.exit(serves ? 0 : code);
    });
  }
}
// Scripts that rotate logs send SIGHUP, and Node undoes what nohup has set. Only a server that writes to a terminal
// ends with it.
if ((serves || observes) && !require("node:tty").isatty(1)) process.on("SIGHUP", () => {});
// Node answers SIGUSR1 by opening its debugger, which asks for no credentials. A handler takes its place.
process.on("SIGUSR1", () => {});
// Other servers reopen their logs on SIGUSR2, and a JVM prints its threads on SIGQUIT (see serve/diagnostics.ts).
if (serves || observes || process.argv[2] === "dev") {
  for (const signal of ["SIGUSR2", "SIGQUIT"]) process.on(signal, () => {});
}
// While idle V8 shrinks its heap to what is live, and under the next load collects all of it ten times a second: 44
// full collections in five seconds instead of 4, and a 99th percentile of writes of 11.7 ms instead of 3.4.
require("node:v8").setFlagsFromString("--no-memory-reducer");
// After a burst, V8 may decide to allocate a request's objects in the old generation from then on. Dead as they are,
// they keep young objects alive: on Node 24, a young collection then takes 6 ms instead of 1, and a full one follows
// every few seconds.
require("node:v8").setFlagsFromString("--no-allocation-site-pretenuring");
void import("./cli.mjs")
  .then(({ main }) => {
    setImmediate(closeUnaskedDebugger);
    return main({ mayRestart: isProgram() });
  })
  .catch(leave);

/**
 * A SIGUSR1 that came while Node itself was starting opens the debugger, at the latest when the event loop first polls.
 */
function closeUnaskedDebugger() {
  const flags = [...process.execArgv, process.env.NODE_OPTIONS].join(" ");
  if (process.features.inspector && !/--inspect(-brk|-wait)?([= ]|$)/.test(flags)) require("node:inspector").close();
}

/** Whether Node was started with this file. A restart would run an operator's script that loads it a second time. */
function isProgram() {
  try {
    return require.main === module && require.resolve(process.argv[1]) === __filename;
  } catch {
    return false;
  }
}

/** Node opens many modules at the same time, and cannot load them when the process may have few files. */
function leave(error) {
  if (error.code !== "EMFILE") throw error;
  process.stderr.write(
    "rookery: This process may open too few files. Raise the limit: ulimit -n 1024, or LimitNOFILE= of the systemd unit.\n",
  );
  process.exit(1);
}
