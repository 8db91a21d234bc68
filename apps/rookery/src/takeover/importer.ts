/**
 * Reads ZooKeeper's data in a process of its own. The full tree is in memory meanwhile, and that memory goes with the
 * process.
 */

import { once } from "node:events";
import { startProgram } from "@rookery/server/internal";
import type { EngineOptions } from "@rookery/storage";
import { memoryOfProcess } from "@rookery/storage/internal";
import type { Base, Cutover, Settings } from "@rookery/takeover";
import { TakeoverError } from "@rookery/takeover";
import { importBase } from "@rookery/takeover/internal";
import { openEngine } from "../engine.ts";
import { SEGMENT_BYTES } from "../stored-data/new-directory.ts";

/** The subcommand with which the process is started. */
const IMPORTER = "read-for-parent";

interface Request {
  readonly settings: Settings;
  readonly cutover: Cutover | "stored" | "end";
  readonly engine: EngineOptions;
}

type Reply = { readonly base: Base } | { readonly code: string | undefined; readonly message: string };

export async function importElsewhere(request: Request, signal: AbortSignal): Promise<Base> {
  // Node's own limit is too low for some million znodes. NODE_OPTIONS may name another.
  const megabytes = Math.floor((0.6 * memoryOfProcess().processBytes) / 2 ** 20);
  const heap = process.env.NODE_OPTIONS?.includes("--max-old-space-size") ? [] : [`--max-old-space-size=${megabytes}`];
  const child = startProgram(process.execPath, [...heap, process.argv[1] as string, "takeover", IMPORTER], {
    stdio: ["ignore", "ignore", "inherit", "ipc"],
    signal,
    killSignal: "SIGKILL",
  });
  let reply: Reply | undefined;
  child.once("message", (message) => {
    reply = message as Reply;
  });
  child.send(request);
  const [code, killedBy] = await once(child, "close");
  signal.throwIfAborted();
  if (reply === undefined) {
    throw new TakeoverError(
      "REFUSED",
      `Importing ZooKeeper's data failed with ${killedBy ?? `code ${code}`}. It needs about 1 GB of memory for a million znodes.`,
    );
  }
  if ("base" in reply) return reply.base;
  throw Object.assign(new Error(reply.message), { code: reply.code });
}

/** The child process. It exits with its parent, so that no orphan locks the directory. */
export async function importForParent(): Promise<void> {
  if (process.send === undefined) throw new TakeoverError("REFUSED", "Only `rookery serve` starts this command.");
  process.once("disconnect", () => process.exit(1));
  const [{ settings, cutover, engine: options }] = (await once(process, "message")) as [Request];
  const read = async (): Promise<Reply> => {
    // Writes may be paused meanwhile, so use small segments. With the usual size, 200 MB of zeros would be written
    // first.
    await using engine = await openEngine(undefined, { ...options, segmentBytes: SEGMENT_BYTES });
    return { base: await importBase(engine, settings, cutover) };
  };
  const reply = await read().catch(({ code, message }: NodeJS.ErrnoException) => ({ code, message }));
  await new Promise((resolve) => process.send?.(reply, resolve));
}
