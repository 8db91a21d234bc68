/**
 * The answer to SIGQUIT, which asks a JVM for its threads: a log line about what the process holds and waits for.
 *
 * It has only counts and states. Node's own report is not used, because it has the command line and the environment
 * variables, and so the passwords in them.
 */
import { formatZxid } from "@rookery/protocol/client";
import type { RunningServer } from "@rookery/server";
import type { Logger } from "pino";

/** The server that runs in this process now. A takeover has none while it follows ZooKeeper. */
let running: RunningServer | undefined;

export function reportOnSigquit(logger: Logger): void {
  // An operator has asked for this line, so the log level does not apply.
  const reportLogger = logger.child({}, { level: "info" });
  process.on("SIGQUIT", () => {
    reportLogger.info(
      { code: "DIAGNOSTIC_REPORT", server: running && serverFacts(running), ...processFacts() },
      "diagnostic report",
    );
  });
}

export function includeInReports(server: RunningServer): void {
  running = server;
  const forget = (): void => {
    if (running === server) running = undefined;
  };
  server.stopped.then(forget, forget);
}

function serverFacts({ admin }: RunningServer): object {
  const { version, mode, sid, leader, phase, zxid, connections, outstanding, latencyMs, znodes } = admin.server();
  const { serving } = admin;
  return {
    version,
    serving,
    mode,
    sid,
    leader,
    phase,
    zxid: formatZxid(zxid),
    connections,
    outstanding,
    latencyMs,
    znodes,
  };
}

function processFacts(): object {
  const awaited: Record<string, number> = {};
  for (const kind of process.getActiveResourcesInfo()) awaited[kind] = (awaited[kind] ?? 0) + 1;
  return {
    node: process.version,
    uptimeSeconds: Math.round(process.uptime()),
    awaited,
    eventLoop: performance.eventLoopUtilization(),
    memory: process.memoryUsage(),
    resources: process.resourceUsage(),
  };
}
