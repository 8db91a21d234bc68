/**
 * Signals and notifications between a server's process and its supervisor. `launcher/main.js` handles the signals until
 * this file is loaded.
 */
import { once } from "node:events";
import { DEV_VARIABLE } from "@rookery/config/internal";
import type { Logger } from "pino";
import { FAILED } from "../exit-codes.ts";

export type Signal = "SIGTERM" | "SIGINT";

/**
 * A second signal within this time is ignored. After Ctrl+C, npm and pnpm forward the signal that the terminal has
 * already sent to the server.
 */
const DUPLICATE_MS = 500;

/**
 * Resolves with the first SIGTERM or SIGINT. A second one ends the process at once. A server that `rookery dev` has
 * started also stops when that exits, for whatever reason.
 */
export function firstSignal(): Promise<Signal> {
  return new Promise((resolve) => {
    let first: { readonly signal: Signal; readonly atMs: number } | undefined;
    const onSignal = (signal: Signal) => {
      if (signal === "SIGINT" && first?.signal === signal && performance.now() - first.atMs < DUPLICATE_MS) return;
      if (first !== undefined) process.exit(signal === "SIGTERM" ? 143 : 130);
      first = { signal, atMs: performance.now() };
      resolve(signal);
    };
    process.on("SIGTERM", onSignal);
    process.on("SIGINT", onSignal);
    if (process.env[DEV_VARIABLE] !== undefined) process.once("disconnect", () => onSignal("SIGTERM"));
  });
}

/**
 * Ends the process after an error that nobody expected. It may be a bug, or one of the rejections that lmdb raises
 * beside the one that its caller sees (a full disk). In either case memory may no longer match the disk, and only a new
 * start makes sure that it does.
 */
export function exitOnUncaughtError(logger: Logger): void {
  const onUncaught = (error: unknown) => {
    logger.error({ code: "UNCAUGHT_ERROR", err: error }, "uncaught error; exiting");
    process.exit(FAILED);
  };
  process.on("uncaughtException", onUncaught);
  process.on("unhandledRejection", onUncaught);
}

/**
 * Notifies systemd, if it started this process. Node has no datagram Unix sockets, so another program does it, and the
 * unit needs NotifyAccess=all.
 */
export function notifySystemd(state: "READY=1" | "STOPPING=1"): void {
  if (process.env.NOTIFY_SOCKET === undefined) return;
  // The program waits until systemd has read the message. Without that wait, systemd may not see the message of a
  // server with User=.
  const notified = import("@rookery/server/internal").then(({ startProgram }) => {
    const child = startProgram("systemd-notify", [state], { stdio: ["ignore", "ignore", "ignore"] });
    child.unref();
    return once(child, "spawn");
  });
  // If the program is missing, nobody waits for the message either.
  notified.catch(() => {});
}
