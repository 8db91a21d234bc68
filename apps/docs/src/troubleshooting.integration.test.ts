/** The page on troubleshooting names what the server says, and nothing that it does not say. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { describe, expect, it } from "vitest";
import { messagesOf } from "./messages.ts";

const ROOT = fileURLToPath(new URL("../../../", import.meta.url));
const PAGE = readFileSync(new URL("../pages/troubleshooting.md", import.meta.url), "utf8");

/** Everything that runs in a server. */
const SERVER = ["consensus", "credentials", "server", "storage", "storage-lmdb", "takeover"].map(
  (name) => `packages/${name}/src`,
);

function sourcesBelow(folder: string): readonly string[] {
  return readdirSync(join(ROOT, folder), { recursive: true, encoding: "utf8" })
    .filter((name) => name.endsWith(".ts") && !/\.test\.ts$|^testing\/|^shell\/|^memory|suite/.test(name))
    .map((name) => readFileSync(join(ROOT, folder, name), "utf8"));
}

/** What the columns named "Message" hold, as patterns: an ellipsis stands for anything. */
function rowsOf(page: string): ReadonlyMap<string, RegExp> {
  const tables = page.split(/^(?=\| Message )/m).slice(1);
  const cells = tables.flatMap((table) => [...(table.split("\n\n")[0] ?? "").matchAll(/^\| (.+?) \|/gm)].slice(2));
  return new Map(
    cells.map(([, cell = ""]) => [
      cell,
      new RegExp(
        cell
          .split("…")
          .map((part) => part.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&"))
          .join("[\\s\\S]*?"),
        "i",
      ),
    ]),
  );
}

describe("the page on troubleshooting", () => {
  const rows = rowsOf(PAGE);
  const messages = [...SERVER, "apps/rookery/src"].flatMap(sourcesBelow).map(messagesOf);

  it("names every warning, error and refusal of the server", () => {
    const told = new Set(messages.flatMap(({ told }) => told));
    expect(told.size).toBeGreaterThan(80);
    expect([...told].filter((text) => ![...rows.values()].some((row) => row.test(text)))).toEqual([]);
  });

  it("names nothing that the server does not say", () => {
    const backup = sourcesBelow("packages/backup/src").map(messagesOf);
    const all = [...new Set([...messages, ...backup].flatMap(({ all }) => all))];
    expect([...rows].filter(([, row]) => !all.some((text) => row.test(text))).map(([cell]) => cell)).toEqual([]);
  });
});

describe("the messages of a source", () => {
  it("are found with what stands for their values", () => {
    const source = `
      const remedy = "raise it";
      this.#logger?.warn({ a }, \`no \${a ? "room" : "time"}; \${remedy} by \${bytes}\`);
      logger.info({}, "all is well");
      this.refusals.tell("key", {}, "refused: " + key);
      throw new StorageError("FULL", "no room");`;
    expect(messagesOf(source).told).toEqual([
      "no room; raise it by …",
      "no time; raise it by …",
      "refused: …",
      "no room",
    ]);
  });
});
