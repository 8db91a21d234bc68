/** Opens a znode's data in the user's editor, and writes it back only if nobody else has changed it. */
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { isCoordinationError } from "@rookery/client";
import type { Command } from "../command.ts";
import { Failure } from "../failure.ts";
import { statJson } from "../stat-text.ts";
import { checkPath } from "./paths.ts";

export const edit: Command = {
  name: "edit",
  usage: "path",
  summary: "change a znode's data in $EDITOR",
  options: {},
  examples: { "edit /app/config": "not written if somebody else has changed it meanwhile" },
  argumentsMin: 1,
  async run({ words: [text = ""], zk, shell, line, signal }) {
    const path = checkPath(text);
    const { data, stat } = await zk.get(path, { signal });
    if (!isText(data))
      throw new Failure(`The data of ${path} is not text`, {
        path,
        hint: "`get -b` shows it as base64, and `set -b` writes it.",
      });
    const directory = await mkdtemp(join(tmpdir(), "rookery-edit-"));
    // The file name's extension lets the editor choose its syntax highlighting.
    const file = join(directory, path.slice(path.lastIndexOf("/") + 1).replace(/[^\w.-]/g, "_") || "root");
    let isKept = false;
    try {
      await writeFile(file, data, { mode: 0o600 });
      const editor = process.env.VISUAL || process.env.EDITOR || "vi";
      // A shell runs the editor, since its command may have arguments, as in `code --wait`.
      const code = await shell.foreground("sh", ["-c", `${editor} "$0"`, file]);
      if (code !== 0) throw new Failure(`${editor} exited with ${code}: ${path} is unchanged`, { path });
      const edited = withoutAddedNewline(data, await readFile(file));
      if (edited.equals(data)) {
        line("Nothing changed.");
        return { path, changed: false };
      }
      const changed = await zk.set(path, edited, { version: stat.version, signal });
      line(`Changed ${path} to version ${changed.version}.`);
      return { path, changed: true, stat: statJson(changed) };
    } catch (error) {
      if (!isCoordinationError(error)) throw error;
      isKept = true;
      const why = isCoordinationError(error, "BAD_VERSION")
        ? "somebody else has changed it meanwhile"
        : (error as Error).message;
      throw new Failure(`${path} is unchanged: ${why}. Your text is in ${file}`, { code: error.code, path });
    } finally {
      if (!isKept) await rm(directory, { recursive: true, force: true });
    }
  },
};

function isText(data: Buffer): boolean {
  return Buffer.from(data.toString()).equals(data) && !data.includes(0);
}

/** Removes a newline that the editor has added. Most editors end a file with one, whether or not it had one. */
function withoutAddedNewline(before: Buffer, after: Buffer): Buffer {
  const had = before.length > 0 && before.at(-1) === 0x0a;
  return !had && after.at(-1) === 0x0a ? after.subarray(0, -1) : after;
}
