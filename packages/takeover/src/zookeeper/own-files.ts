/**
 * Keeps this process's descriptors from the programs that it starts. Two kinds lack close-on-exec, and Node cannot set
 * it: LMDB's file, whose disk space would stay in use after its removal, and the sockets of I/O threads, whose clients
 * would not see their connections end.
 */
import { closeSync, existsSync, openSync, readdirSync, readFileSync, readlinkSync } from "node:fs";
import { devNull } from "node:os";

type Stdio = (number | "ignore" | "pipe")[];

const OWN_FILES = "/proc/self/fd";
const O_CLOEXEC = 0o2000000;

/** Calls `start` with a `stdio` that puts /dev/null in the place of each such descriptor. */
export function withoutOwnFiles<T>(given: Readonly<Stdio>, start: (stdio: Stdio) => T): T {
  const nothing = openSync(devNull, "r+");
  try {
    const stdio = [...given];
    for (const name of existsSync(OWN_FILES) ? readdirSync(OWN_FILES) : [])
      if (Number(name) >= given.length && isInherited(name)) stdio[Number(name)] = nothing;
    return start(Array.from(stdio, (one) => one ?? "ignore"));
  } finally {
    closeSync(nothing);
  }
}

function isInherited(descriptor: string): boolean {
  try {
    const target = readlinkSync(`${OWN_FILES}/${descriptor}`);
    if (!target.startsWith("socket:")) return target.includes(".mdb");
    const [, flags = "0"] = /^flags:\s*(\d+)/m.exec(readFileSync(`/proc/self/fdinfo/${descriptor}`, "latin1")) ?? [];
    return (Number.parseInt(flags, 8) & O_CLOEXEC) === 0;
  } catch {
    // It was closed meanwhile.
    return false;
  }
}
