/**
 * Keeps the configuration files in step with reconfigs, for scripts that read them, and for a start with an empty disk.
 * A server with data relies on that.
 */
import { isUtf8 } from "node:buffer";
import { randomBytes } from "node:crypto";
import { constants } from "node:fs";
import { access, chmod, chown, copyFile, readFile, realpath, rename, rm, stat, writeFile } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import type { ConfigurationInput } from "@rookery/config";
import { dynamicFileOf, keepingTlsAddress, staticTextOf } from "@rookery/config/internal";
import type { Logger, RunningServer } from "@rookery/server";
import { syncDirectory } from "@rookery/storage/internal";
import { readIfThere } from "../read-settings.ts";

/** How often a server that does not serve is asked again, in milliseconds. */
const RETRY_MS = 100;

/** Runs until the server stops. @param sources - The sources of the settings that it has started with. */
export function followReconfigs({ admin, stopped }: RunningServer, sources: ConfigurationInput, logger: Logger): void {
  let seen: string | undefined;
  let isStopped = false;
  const update = async () => {
    if (isStopped) return;
    // Until it serves, a server replays earlier reconfigs.
    if (!admin.serving) return void setTimeout(update, RETRY_MS).unref();
    const changed = admin.nextConfigChange();
    try {
      const before = seen;
      const config = admin.configFileText();
      seen = config;
      if (config !== undefined && config !== before) await writeConfigFiles(config, sources);
    } catch (error) {
      logger.warn(
        { code: "DYNAMIC_CONFIG_WRITE_FAILED", error: (error as Error).message },
        "cannot write the dynamic configuration file",
      );
    }
    void changed?.then(update);
  };
  const stop = () => {
    isStopped = true;
  };
  stopped.then(stop, stop);
  void update();
}

/** Writes the files in an order that lets the server start after a crash at any step. */
async function writeConfigFiles(config: string, sources: ConfigurationInput): Promise<void> {
  const path = sources.file?.path;
  const published = path === undefined ? undefined : dynamicFileOf(path, config);
  if (path === undefined || published === undefined) return;
  const present = readIfThere(path);
  const before = present.text === undefined ? sources : { ...sources, file: { ...present, path } };
  const dynamic = keepingTlsAddress(published, before);
  if (readIfThere(dynamic.path).text !== dynamic.text) await replace(dynamic.path, Buffer.from(dynamic.text), path);
  // An operator may have edited it since the start.
  const bytes = await readFile(path);
  // Latin-1 has a character for each byte, so comments in any other encoding are written back as they are.
  const encoding = isUtf8(bytes) ? "utf8" : "latin1";
  const file = { path, text: bytes.toString(encoding) };
  if (/^\ufeff|\0/.test(file.text)) throw new Error(`${path} is not UTF-8 without a byte-order mark`);
  const text = staticTextOf(file, dynamic, sources);
  if (text === undefined || text === file.text) return;
  await access(path, constants.W_OK);
  await copyFile(path, `${path}.bak`, constants.COPYFILE_EXCL).catch((error: NodeJS.ErrnoException) => {
    if (error.code !== "EEXIST") throw error;
  });
  await replace(await realpath(path), Buffer.from(text, encoding), path);
}

/** Replaces a file in one step. It gets the permissions of `model`, which may have passwords. */
async function replace(path: string, bytes: Buffer, model: string): Promise<void> {
  const { mode, uid, gid } = await stat(model);
  // Scripts look for the newest zoo.cfg.dynamic.*, and must not find the draft.
  const draft = join(dirname(path), `.${basename(path)}.${randomBytes(4).toString("hex")}`);
  try {
    await writeFile(draft, bytes, { mode: 0o600, flush: true } as object);
    // Only root may change a file's owner.
    await chown(draft, uid, gid).catch(() => chown(draft, -1, gid).catch(() => {}));
    await chmod(draft, mode & 0o777);
    await rename(draft, path);
  } finally {
    await rm(draft, { force: true });
  }
  await syncDirectory(dirname(path));
}
