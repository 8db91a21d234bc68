/** Whether the next start of this server would have the members of a reconfig in its `server.N` lines. */
import { accessSync, constants } from "node:fs";
import { dirname, resolve } from "node:path";
import { type ConfigurationInput, configure } from "@rookery/config";
import { type EnsembleOptions, idOf, staticTextOf } from "@rookery/config/internal";

/**
 * Makes the change of `dynamic-config-writer.ts` in memory. Lines from flags or from the environment outlast it.
 * @param sources - Undefined if this server writes no reconfig into its files.
 */
export function canRewriteLines({ members }: Pick<EnsembleOptions, "members">, sources: ConfigurationInput | undefined): boolean {
  const file = sources?.file;
  if (sources === undefined || file === undefined || ![file.path, dirname(file.path)].every(isWritable)) return false;
  const lines = members.map((one) => `server.${idOf(one)}=${one.sid}.invalid:1:2:${one.role}\n`);
  const dynamic = { path: `${resolve(file.path)}.dynamic.0`, text: lines.join("") };
  const text = staticTextOf(file, dynamic, sources);
  if (text === undefined) return false;
  const read: ConfigurationInput["read"] = (path) => (path === dynamic.path ? dynamic : sources.read(path));
  const next = configure({ ...sources, read, file: { ...file, text } });
  return next.ok && next.configuration.ensemble?.members.every(({ host }) => host.endsWith(".invalid")) === true;
}

function isWritable(path: string): boolean {
  try {
    accessSync(path, constants.W_OK);
    return true;
  } catch {
    return false;
  }
}
