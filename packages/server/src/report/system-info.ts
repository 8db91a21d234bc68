/** What the four-letter words report about the process and its machine. No other report reads the system directly. */
import { readdirSync } from "node:fs";
import { arch, homedir, hostname, release, tmpdir, type, userInfo } from "node:os";
import { dirname } from "node:path";
import { getHeapStatistics } from "node:v8";
import { descriptorLimit } from "@rookery/storage/internal";

export interface Host {
  /** The lines of `envi` behind the version, in order. */
  environment(): readonly (readonly [key: string, value: string])[];
  /** How many file descriptors are open, and how many may be; −1 where the system does not say. */
  openFiles(): number;
  maxFiles(): number;
}

export const THIS_HOST: Host = {
  /** The keys are ZooKeeper's, because tools look for them. Where the key names Java, the value is about Node. */
  environment() {
    const heap = getHeapStatistics();
    return [
      ["host.name", hostname()],
      ["java.version", process.versions.node],
      ["java.vendor", "Node.js"],
      ["java.home", dirname(dirname(process.execPath))],
      ["java.class.path", process.argv[1] ?? UNKNOWN],
      ["java.library.path", process.env.NODE_PATH ?? UNKNOWN],
      ["java.io.tmpdir", tmpdir()],
      ["java.compiler", `V8 ${process.versions.v8}`],
      ["os.name", type()],
      ["os.arch", JAVA_ARCH[arch()] ?? arch()],
      ["os.version", release()],
      ["user.name", orUnknown(() => userInfo().username)],
      ["user.home", orUnknown(homedir)],
      ["user.dir", orUnknown(() => process.cwd())],
      ["jvm.memory.free", megabytes(heap.total_heap_size - heap.used_heap_size)],
      ["jvm.memory.max", megabytes(heap.heap_size_limit)],
      ["jvm.memory.total", megabytes(heap.total_heap_size)],
    ];
  },

  openFiles() {
    try {
      return readdirSync("/proc/self/fd").length;
    } catch {
      return -1;
    }
  },

  maxFiles: descriptorLimit,
};

const UNKNOWN = "<NA>";
/** Node's names of architectures that Java names differently. */
const JAVA_ARCH: Readonly<Record<string, string>> = { x64: "amd64", arm64: "aarch64", ia32: "x86" };

function orUnknown(ask: () => string): string {
  try {
    return ask();
  } catch {
    // In a container, the user may have a number and neither name nor home. The working directory may have been
    // removed.
    return UNKNOWN;
  }
}

function megabytes(bytes: number): string {
  return `${Math.max(0, Math.floor(bytes / 2 ** 20))}MB`;
}
