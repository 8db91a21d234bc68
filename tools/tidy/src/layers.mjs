/** No part of the server imports from a part above it. */
import { posix } from "node:path";
import { importsOf } from "./checks.mjs";

/** @import { Member } from "./checks.mjs" */

/**
 * The parts of `packages/server/src`, from the bottom up. Parts of one layer may import each other. A part is a
 * file, or a directory without the files and subdirectories that are listed.
 */
const SERVER_LAYERS = [
  ["log-level-aliases.ts", "logger.ts", "limits-document.ts", "runtime-interfaces.ts", "java-text.ts"],
  ["memory-limit-watcher.ts", "child-processes.ts", "rejection-log.ts", "runtime.ts"],
  ["sockets/"],
  ["secure/"],
  ["options.ts", "sasl/"],
  ["ensemble/", "start-options.ts"],
  ["identity/"],
  ["member/context.ts", "member/metrics/", "member/scheduling/"],
  ["member/startup/", "memory-budget.ts", "time-slice.ts"],
  ["member/disk-space/"],
  ["member/replication/", "member/snapshots/"],
  ["member/membership/"],
  ["member/clients/", "member/sessions/"],
  ["audit/", "member/roles/"],
  ["member/admission/"],
  ["member/"],
  ["report/"],
  ["net/"],
  ["peer/"],
  ["server.ts"],
  ["ask-peers.ts", "standalone-port.ts", "testing/"],
  ["index.ts", "internal.ts", "settings.ts"],
];

/** @param {readonly Member[]} members @returns {readonly string[]} */
export function serverLayers(members) {
  const server = members.find(({ directory }) => directory === "packages/server");
  return [...(server?.sources ?? [])]
    .filter(([path]) => path.startsWith("src/") && !path.endsWith(".test.ts"))
    .flatMap(([path, text]) => {
      const own = partOf(path);
      if (own === undefined) return [`packages/server/${path}: give it a layer in tools/tidy/src/layers.mjs`];
      return importsOf(text).flatMap(({ from, line }) => {
        const target = from.startsWith(".") ? partOf(posix.join(posix.dirname(path), from)) : undefined;
        if (target === undefined || target.layer <= own.layer) return [];
        return [
          `packages/server/${path}:${line}: ${own.name} may not import ${target.name}, which is above it in tools/tidy/src/layers.mjs`,
        ];
      });
    });
}

/** @param {string} path within the package @returns {{ name: string, layer: number } | undefined} */
function partOf(path) {
  return SERVER_LAYERS.flatMap((names, layer) => names.map((name) => ({ name, layer })))
    .filter(({ name }) => path.startsWith(`src/${name}`))
    .sort((a, b) => b.name.length - a.name.length)[0];
}
