/**
 * Finds what a power cut could take from the files that a command has created. It reads the command's system calls, as
 * strace logs them.
 */
import { existsSync, realpathSync } from "node:fs";
import { basename, dirname, join, relative } from "node:path";

const CALLS = "open,openat,mkdir,mkdirat,rename,renameat,renameat2,symlink,symlinkat,link,linkat,fsync,fdatasync";

/** The start of a command line that logs the calls to `trace`. */
export function straceTo(trace: string): readonly [string, ...string[]] {
  return ["strace", "-f", "--seccomp-bpf", "-qq", "-z", "-y", "-s", "4096", "-e", `trace=${CALLS}`, "-o", trace];
}

/** strace names a flushed file by its real path. */
function withoutLinks(path: string): string {
  return existsSync(dirname(path)) ? join(realpathSync(dirname(path)), basename(path)) : path;
}

/**
 * The files below `root` whose content or name is not durable at the end of the trace. The command must use absolute
 * paths.
 */
export function unflushedIn(trace: string, root: string): string[] {
  const lacking = { content: new Set<string>(), name: new Set<string>() };
  const opened = new Set<string>();
  for (const line of trace.split("\n")) {
    const call = /^\d+\s+(\w+)\(/.exec(line)?.[1] ?? "";
    const paths = [...line.matchAll(/"([^"]*)"/g)].map(([, path]) => withoutLinks(path as string));
    const [from = "", path = ""] = [paths[0], paths.at(-1)];
    if (call.endsWith("sync")) {
      const flushed = /<(.*?)>/.exec(line)?.[1] ?? "";
      lacking.content.delete(flushed);
      for (const name of lacking.name) {
        if (dirname(name) === flushed) lacking.name.delete(name);
      }
    } else if (!call.startsWith("open") || (line.includes("O_CREAT") && !opened.has(path))) {
      opened.add(path);
      lacking.name.add(path);
      if (call.startsWith("open") && !line.includes("O_DSYNC")) lacking.content.add(path);
      if (!call.startsWith("rename")) continue;
      opened.delete(from);
      for (const set of Object.values(lacking)) {
        for (const old of Array.from(set)) {
          if (`${old}/`.startsWith(`${from}/`)) set.add(path + old.slice(from.length));
        }
      }
    }
  }
  return Object.entries(lacking).flatMap(([what, paths]) =>
    [...paths]
      .filter((path) => path.startsWith(`${root}/`) && existsSync(path))
      .map((path) => `the ${what} of ${relative(root, path)}`),
  );
}
