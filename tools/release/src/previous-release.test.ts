import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { patchRecords, previousMinor, previousRelease, RELEASES } from "./previous-release.mjs";

function repository() {
  const root = mkdtempSync(join(tmpdir(), "rookery-previous-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const write = (path: string, content: object | string) => {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), typeof content === "string" ? content : JSON.stringify(content));
  };
  write(".changeset/README.md", {});
  write(`${RELEASES}/first/release.json`, {});
  write(`${RELEASES}/eight/release.json`, { version: "1.8.0" });
  write(`${RELEASES}/nine/release.json`, { version: "1.9.0" });
  write("package.json", { version: "1.9.0" });
  return { root, write };
}

it("stays the same from a release's first changeset to its tag, and is never the candidate itself", () => {
  const { root, write } = repository();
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

it("the previous minor release stays the same for all patches, of any package", () => {
  const { root, write } = repository();
  expect(previousMinor(root), "on the release").toBe("eight");
  write(".changeset/fix.md", '---\nrookery: patch\n"@rookery/client": patch\n---\n\nA minor fix.');
  expect(previousMinor(root), "with a changeset").toBe("eight");
  rmSync(join(root, ".changeset/fix.md"));
  write("package.json", { version: "1.9.10" });
  write(`${RELEASES}/patch/release.json`, { version: "1.9.10" });
  expect(previousMinor(root), "on the patch").toBe("eight");
  expect(patchRecords(root)).toEqual([`${RELEASES}/patch/`]);
});

it.each(["rookery: minor", '"@rookery/recipes": minor', '"@rookery/client": major'])(
  "the changeset %s begins the next minor release",
  (line) => {
    const { root, write } = repository();
    write(`${RELEASES}/patch/release.json`, { version: "1.9.1" });
    write("package.json", { version: "1.9.1" });
    write(".changeset/feature.md", `---\n${line}\n---\n\nA feature.`);
    expect(previousMinor(root), "with the changeset").toBe("patch");
    rmSync(join(root, ".changeset/feature.md"));
    write("package.json", { version: "1.10.0" });
    write(`${RELEASES}/ten/release.json`, { version: "1.10.0" });
    expect(previousMinor(root), "with its own record").toBe("patch");
  },
);
