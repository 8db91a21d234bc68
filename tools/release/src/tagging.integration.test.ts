import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { taggedCommit, tagRelease } from "./tagging.mjs";

/** A repository without tags, whose release 1.1.0 is recorded. */
function repository() {
  const root = mkdtempSync(join(tmpdir(), "rookery-tag-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const git = (...args: string[]) => execFileSync("git", args, { cwd: root, encoding: "utf8" }).trim();
  const write = (path: string, text: string) => {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  };
  const commit = (path: string, text: string) => {
    write(path, text);
    git("add", "--all");
    git("commit", "--quiet", "--message", path);
    return git("rev-parse", "--short=7", "HEAD");
  };
  git("init", "--quiet");
  const settings = { "user.name": "test", "user.email": "test", "commit.gpgSign": "false", "tag.gpgSign": "false" };
  for (const [key, value] of Object.entries(settings)) git("config", key, value);
  for (const name of ["client", "recipes"])
    write(`packages/${name}/package.json`, manifest(`@rookery/${name}`, "1.0.0"));
  const first = commit("apps/rookery/package.json", manifest("rookery", "1.1.0"));
  commit(`tools/compat/releases/${first}/release.json`, '{ "version": "1.1.0" }');
  return { root, git, write, commit };
}

function manifest(name: string, version: string, description = ""): string {
  return JSON.stringify({ name, version, description }, undefined, 2);
}

it("tags a release only when each step of the procedure is done, and never moves the tag", () => {
  const { root, git, write, commit } = repository();
  expect(() => tagRelease(root, "1.1.0+dev.12345678", [])).toThrow("run pnpm release:version");

  write("packages/client/package.json", manifest("@rookery/client", "1.0.1"));
  const versioned = commit("apps/rookery/package.json", manifest("rookery", "1.2.0"));
  expect(() => tagRelease(root, "1.2.0", [])).toThrow("run pnpm compat add");

  commit("tools/compat/releases/2222222/release.json", '{ "version": "1.2.0" }');
  expect(() => tagRelease(root, "1.2.0", [])).toThrow("not in this branch's history");

  git("mv", "tools/compat/releases/2222222", `tools/compat/releases/${versioned}`);
  expect(() => tagRelease(root, "1.2.0", [])).toThrow("uncommitted changes");
  expect(git("tag")).toBe("");

  const release = commit("README.md", "released");
  expect(() => tagRelease(root, "1.2.0", ["model", "seeds/tier2"])).toThrow("steps are left: model seeds/tier2");
  expect(git("tag")).toBe("");

  const tags = ["v1.2.0", "rookery@1.2.0", "@rookery/client@1.0.1"];
  expect([tagRelease(root, "1.2.0", []), tagRelease(root, "1.2.0", [])]).toEqual([tags, tags]);
  commit("README.md", "later");
  expect(() => tagRelease(root, "1.2.0", [])).toThrow("the tag of another commit");
  expect(git("rev-parse", "--short=7", "v1.2.0^{commit}")).toBe(release);
});

it("gives a release without a new binary only the tags of its packages, and needs no new record", () => {
  const { root, git, write, commit } = repository();
  write("packages/client/package.json", manifest("@rookery/client", "1.0.0", "The version stays."));
  commit("packages/recipes/package.json", manifest("@rookery/recipes", "1.0.1"));
  commit("apps/rookery/package.json", manifest("rookery", "1.1.0", "The version stays."));
  expect(() => tagRelease(root, "1.1.0", ["faults/recipes"])).toThrow("steps are left");
  expect(tagRelease(root, "1.1.0", [])).toEqual(["@rookery/recipes@1.0.1"]);
  expect(git("tag")).toBe("@rookery/recipes@1.0.1");
});

it("lets only the tagged commit be published, without changes", () => {
  const { root, git, write, commit } = repository();
  expect(() => taggedCommit(root)).toThrow("HEAD lacks the tag v1.1.0");
  tagRelease(root, "1.1.0", []);
  expect(taggedCommit(root)).toBe(git("rev-parse", "HEAD"));
  write("README.md", "later");
  expect(() => taggedCommit(root)).toThrow("uncommitted changes");
  commit("README.md", "later");
  expect(() => taggedCommit(root)).toThrow("HEAD lacks the tag v1.1.0");
});
