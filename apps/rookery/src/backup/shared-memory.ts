/**
 * Stops a command before it exhausts a memory limit that it shares with a server, as under `docker exec`. The command
 * is also the kernel's first victim (`cli.ts`), but that gives no reason, and Kubernetes then kills the whole
 * container. This is no guarantee: Node takes memory before the first check.
 */
import { sizeText } from "@rookery/protocol/internal/size-text";
import { anonymousBytes, type GroupMemory, groupGauge } from "@rookery/storage/internal";
import { Refusal } from "../stored-data/refusal.ts";

/** For the kernel's own needs, and for what both processes allocate until the command has ended. */
const MARGIN_BYTES = 24 * 2 ** 20;
const SAMPLE_MS = 20;

/** Undefined while there is enough memory. A command that holds most of it endangers only itself, and goes on. */
export function shortageIn(groups: readonly GroupMemory[], ownBytes: () => number): Refusal | undefined {
  const short = groups.find(
    ({ limitBytes, usedBytes }) => limitBytes - usedBytes < MARGIN_BYTES && usedBytes > 2 * ownBytes(),
  );
  if (short === undefined) return undefined;
  const [used, limit] = [short.usedBytes, short.limitBytes].map(sizeText);
  return new Refusal(
    `This command shares a memory limit of ${limit} with other processes, and ${used} are in use. It has stopped, ` +
      "so that no server is killed. Run it in a container of its own that mounts the same volume, or raise the limit.",
  );
}

/** Checks at once, and then until the returned function is called. */
export function watchSharedMemory(onShortage: (refusal: Refusal) => void): () => void {
  const measure = groupGauge();
  const check = () => {
    const refusal = shortageIn(measure(), anonymousBytes);
    if (refusal !== undefined) onShortage(refusal);
  };
  check();
  const timer = setInterval(check, SAMPLE_MS).unref();
  return () => clearInterval(timer);
}
