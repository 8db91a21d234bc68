import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { previousRelease, RELEASES } from "./previous-release.mjs";

it("stays the same from a release's first changeset to its tag, and is never the candidate itself", () => {
  const root = mkdtempSync(join(tmpdir(), "rookery-previous-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const write = (path: string, content: object) => {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), JSON.stringify(content));
  };
  write(".changeset/README.md", {});
  write(`${RELEASES}/first/release.json`, {});
  write(`${RELEASES}/eight/release.json`, { version: "1.8.0" });
  write(`${RELEASES}/nine/release.json`, { version: "1.9.0" });
  write("package.json", { version: "1.9.0" });
  expect(previousRelease(root), "on the release").toBe("eight");

  write(".changeset/fix.md", {});
  expect(previousRelease(root), "with a changeset").toBe("nine");
  rmSync(join(root, ".changeset/fix.md"));
  write("package.json", { version: "1.10.0" });
  expect(previousRelease(root), "with the new version").toBe("nine");
  write(`${RELEASES}/ten/release.json`, { version: "1.10.0" });
  expect(previousRelease(root), "with its own record").toBe("nine");

  write(".changeset/next.md", {});
  expect(previousRelease(root), "when the next release begins").toBe("ten");
});
