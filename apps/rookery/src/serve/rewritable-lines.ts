/** Whether the next start of this server would have the members of a reconfig in its `server.N` lines. */
import { randomBytes } from "node:crypto";
import { accessSync, constants, linkSync, realpathSync, rmSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { type ConfigurationInput, configure } from "@rookery/config";
import { type EnsembleOptions, idOf, staticTextOf } from "@rookery/config/internal";
import { GENERATED_HEADING } from "@rookery/config/internal/text";

/**
 * The sources into whose file the server writes a reconfig. A file that the image has made stays as it is, so that the
 * server always knows the lines with which the next container starts.
 */
export function lastingSources(sources: ConfigurationInput | undefined): ConfigurationInput | undefined {
  return sources?.file?.text.startsWith(GENERATED_HEADING) ? undefined : sources;
}

/**
 * Makes the change of `dynamic-config-writer.ts` in memory. Lines from flags or from the environment outlast it.
 * @param sources - Undefined if this server writes no reconfig into its files.
 */
export function canRewriteLines(
  { members }: Pick<EnsembleOptions, "members">,
  sources: ConfigurationInput | undefined,
): boolean {
  const file = sources?.file;
  if (sources === undefined || file === undefined || !isReplaceable(file.path)) return false;
  const lines = members.map((one) => `server.${idOf(one)}=${one.sid}.invalid:1:2:${one.role}\n`);
  const dynamic = { path: `${resolve(file.path)}.dynamic.0`, text: lines.join("") };
  const text = staticTextOf(file, dynamic, sources);
  if (text === undefined) return false;
  const read: ConfigurationInput["read"] = (path) => (path === dynamic.path ? dynamic : sources.read(path));
  const next = configure({ ...sources, read, file: { ...file, text } });
  return next.ok && next.configuration.ensemble?.members.every(({ host }) => host.endsWith(".invalid")) === true;
}

/** A rename must be able to replace the file. A link beside it fails for the same reasons, such as a mounted file. */
function isReplaceable(path: string): boolean {
  try {
    const real = realpathSync(path);
    for (const each of [real, dirname(path)]) accessSync(each, constants.W_OK);
    const probe = join(dirname(real), `.${basename(real)}.${randomBytes(4).toString("hex")}`);
    linkSync(real, probe);
    rmSync(probe);
    return true;
  } catch {
    return false;
  }
}
