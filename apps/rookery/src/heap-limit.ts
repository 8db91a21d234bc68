/**
 * Fits V8's heap to the process's memory. Node gives its heap half of the memory, but at most 4 GiB, and it misses the
 * limit of a parent control group. V8 reads its limits only at the start, so the process replaces itself with one that
 * has the right flags. It keeps its process id. Node can do that from 22.15 on.
 */
import { readdirSync, readFileSync, readlinkSync } from "node:fs";
import { setImmediate as nextIteration } from "node:timers/promises";
import { setFlagsFromString } from "node:v8";
import { type Memory, memoryOfProcess } from "@rookery/storage/internal";

const MIB = 2 ** 20;
/** Node's own limit is never lower, either. */
const HEAP_BYTES_MIN = 256 * MIB;
/** Up to this much memory, the defaults of V8 and glibc are worth a second start. */
const SMALL_BYTES = 512 * MIB;
/** A limit that is off by less than this factor is not worth a second start. */
const TOLERANCE = 1.5;
/**
 * A semi-space gets this share of the memory above {@link HEAP_BYTES_MIN}, up to its largest size on Node 20, in MiB.
 * In a small container, V8 chooses 1 MiB, which requests in flight outlive. In 512 MiB, ClickHouse's writes take 13 %
 * less CPU time with 8 MiB, and a further 8 % with 16. In 256 MiB, a larger one gains nothing.
 */
const SEMI_SPACE = { share: 1 / 16, mebibytesMax: 16 };
/**
 * glibc gives each thread an arena, which keeps what that thread has freed, such as the pages of its largest commit.
 * With large values, one arena for all saves 45 of 256 MiB, and 85 of 512 MiB.
 */
const ONE_ARENA = { MALLOC_ARENA_MAX: "1" };
/** With a fixed threshold, glibc returns each large buffer. That costs CPU time, but a command then fits in 256 MiB. */
const MAPPED_BUFFERS = { belowBytes: 384 * MIB, variables: { MALLOC_MMAP_THRESHOLD_: "131072" } };
const HEAP_FLAG = /--max[-_](old[-_]space|heap)[-_]size/;
const SEMI_SPACE_FLAG = /--max[-_]semi[-_]space[-_]size/;
/** A second start would run that module again, which only a wrong heap limit is worth. */
const PRELOAD_FLAG = /(^| )(-r|--require|--import)\b/;
const O_CLOEXEC = 0o2000000;

type Execve = (file: string, args: readonly string[], env: NodeJS.ProcessEnv) => never;

/** Whether V8's heap limit is far too large for the available memory. */
export function isHeapTooLarge({ processBytes, heapBytes }: Memory): boolean {
  return heapBytes > TOLERANCE * heapBytesFor(processBytes);
}

/**
 * The flags that fit the heap to the memory. There are none if it fits, or if the operator has set a limit.
 * @param given - Node's flags, from its command line and `NODE_OPTIONS`.
 */
export function heapFlags(memory: Memory, given: string): readonly string[] {
  if (HEAP_FLAG.test(given)) return [];
  const bytes = heapBytesFor(memory.processBytes);
  const old = `--max-old-space-size=${Math.floor(bytes / MIB)}`;
  const share = (SEMI_SPACE.share * (memory.processBytes - HEAP_BYTES_MIN)) / MIB;
  // V8 would round it up to a power of two.
  const semiSpace = 2 ** Math.floor(Math.log2(Math.max(1, Math.min(SEMI_SPACE.mebibytesMax, share))));
  const young = SEMI_SPACE_FLAG.test(given) ? [] : [`--max-semi-space-size=${semiSpace}`];
  if (isHeapTooLarge(memory)) return [old, ...young];
  if (TOLERANCE * memory.heapBytes < bytes) return [old];
  return memory.processBytes <= SMALL_BYTES && !PRELOAD_FLAG.test(given) ? young : [];
}

/** The environment for a second start. The operator's own variables stay in force. */
export function heapEnvironment({ processBytes }: Memory, given: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const mapped = processBytes < MAPPED_BUFFERS.belowBytes && MAPPED_BUFFERS.variables;
  return processBytes <= SMALL_BYTES ? { ...ONE_ARENA, ...mapped, ...given } : given;
}

/** Does not return if it replaces the process. Nothing may have been opened or written before. */
export async function fitHeapLimit(): Promise<void> {
  const execve = Reflect.get(process, "execve") as Execve | undefined;
  if (execve === undefined) return;
  // After a restart, V8 has sized this thread. The flag would also override the smaller limit of each I/O thread.
  if (SEMI_SPACE_FLAG.test(process.execArgv.join(" "))) setFlagsFromString("--max-semi-space-size=0");
  const given = [...process.execArgv, process.env.NODE_OPTIONS].join(" ");
  const memory = memoryOfProcess();
  const flags = heapFlags(memory, given);
  if (flags.length === 0 || hasInheritedFiles() || !isRepeatable(process, commandLine())) return;
  // A signal that came while the modules were loading would be lost. The loop polls for signals between these two.
  await nextIteration();
  await nextIteration();
  try {
    const words = [process.argv0, ...flags, ...process.execArgv, ...process.argv.slice(1)];
    execve(process.execPath, words, heapEnvironment(memory, process.env));
  } catch {
    // Node's permission model can forbid it. The memory budget then keeps within the limit as it is.
  }
}

/**
 * Whether Node's view of its command starts the same program again. It does not if a wrapper script has changed the
 * arguments, or if Node was started through the dynamic loader.
 */
export function isRepeatable({ execPath, argv }: Pick<NodeJS.Process, "execPath" | "argv">, command: string): boolean {
  return !/\/ld-[^/]*\.so[^/]*$/.test(execPath) && command.endsWith(`\0${argv.slice(2).join("\0")}\0`);
}

/** The process's arguments, each followed by NUL. */
function commandLine(): string {
  try {
    return readFileSync("/proc/self/cmdline", "utf8");
  } catch {
    return "";
  }
}

function heapBytesFor(processBytes: number): number {
  return Math.max(HEAP_BYTES_MIN, processBytes / 2);
}

/**
 * Whether replacing the process might close a descriptor that it was given, as by `--config /dev/fd/3`. Node marks the
 * low ones close-on-exec. Its own descriptors are anonymous, /dev/null, or both ends of a pipe.
 */
function hasInheritedFiles(): boolean {
  let descriptors: string[];
  try {
    descriptors = readdirSync("/proc/self/fd");
  } catch {
    return true;
  }
  const targets = descriptors.filter((descriptor) => Number(descriptor) > 2).flatMap(targetIfClosed);
  return targets.some((target) =>
    target.startsWith("pipe:")
      ? targets.indexOf(target) === targets.lastIndexOf(target)
      : !target.startsWith("anon_inode:") && target !== "/dev/null",
  );
}

function targetIfClosed(descriptor: string): string[] {
  try {
    const [, flags = ""] = /^flags:\s*(\d+)/m.exec(readFileSync(`/proc/self/fdinfo/${descriptor}`, "latin1")) ?? [];
    return (Number.parseInt(flags, 8) & O_CLOEXEC) === 0 ? [] : [readlinkSync(`/proc/self/fd/${descriptor}`)];
  } catch {
    // This was the descriptor of the directory listing itself, which is closed by now.
    return [];
  }
}
