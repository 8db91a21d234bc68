/** Reads ZooKeeper's data in a process of its own, so that the agent keeps answering, and can end the work at once. */

import { once } from "node:events";
import type { Logger } from "@rookery/server";
import { startProgram } from "@rookery/server/internal";
import type { EngineOptions } from "@rookery/storage";
import type { Base, Cutover, Settings } from "@rookery/takeover";
import { TakeoverError } from "@rookery/takeover";
import { importBase } from "@rookery/takeover/internal";
import { openEngine } from "../engine.ts";
import { SEGMENT_BYTES } from "../stored-data/new-directory.ts";
import { Progress } from "../stored-data/progress.ts";

/** The subcommand with which the process is started. */
const IMPORTER = "read-for-parent";

interface Request {
  readonly settings: Settings;
  readonly cutover: Cutover | "stored" | "end";
  readonly engine: EngineOptions;
}

type Reply = { readonly base: Base } | { readonly code: string | undefined; readonly message: string };

export async function importElsewhere(request: Request, logger: Logger, signal: AbortSignal): Promise<Base> {
  const child = startProgram(process.execPath, [process.argv[1] as string, "takeover", IMPORTER], {
    stdio: ["ignore", "ignore", "inherit", "ipc"],
    signal,
    killSignal: "SIGKILL",
  });
  let reply: Reply | undefined;
  child.on("message", (message: Reply | string) => {
    if (typeof message !== "string") reply = message;
    else logProgress(logger, message);
  });
  child.send(request);
  const [code, killedBy] = await once(child, "close");
  signal.throwIfAborted();
  if (reply === undefined) {
    throw new TakeoverError("REFUSED", `Importing ZooKeeper's data failed with ${killedBy ?? `code ${code}`}.`);
  }
  if ("base" in reply) return reply.base;
  throw Object.assign(new Error(reply.message), { code: reply.code });
}

export function logProgress(logger: Logger, progress: string): void {
  logger.info({ code: "TAKEOVER_IMPORT_PROGRESS", progress }, "the takeover's work on the data goes on");
}

/** The child process. It exits with its parent, so that no orphan locks the directory. */
export async function importForParent(): Promise<void> {
  if (process.send === undefined) throw new TakeoverError("REFUSED", "Only `rookery serve` starts this command.");
  process.once("disconnect", () => process.exit(1));
  const [{ settings, cutover, engine: options }] = (await once(process, "message")) as [Request];
  const progress = new Progress("importing", undefined, (line) => process.send?.(line));
  const read = async (): Promise<Reply> => {
    // Writes may be paused meanwhile, so use small segments. With the usual size, 200 MB of zeros would be written
    // first.
    await using engine = await openEngine(undefined, { ...options, segmentBytes: SEGMENT_BYTES });
    return { base: await importBase(engine, settings, cutover, progress.begin) };
  };
  const reply = await read().catch(({ code, message }: NodeJS.ErrnoException) => ({ code, message }));
  await new Promise((resolve) => process.send?.(reply, resolve));
}
