import { createHash } from "node:crypto";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { checkIntegrity, retarget, targetOf } from "./target.mjs";

function unpackedNode(version: string, arch: string): string {
  const directory = mkdtempSync(join(tmpdir(), "node-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  mkdirSync(join(directory, "include/node"), { recursive: true });
  const lines = ["MAJOR", "MINOR", "PATCH"].map((part, at) => `#define NODE_${part}_VERSION ${version.split(".")[at]}`);
  writeFileSync(join(directory, "include/node/node_version.h"), lines.join("\n"));
  writeFileSync(join(directory, "include/node/config.gypi"), `{ 'host_arch': 'x64', 'target_arch': '${arch}' }`);
  return directory;
}

it("a release is for the architecture of the Node that it bundles", () => {
  const directory = unpackedNode(process.versions.node, "arm64");
  expect(targetOf(directory)).toMatchObject({ arch: "arm64", node: join(directory, "bin/node") });
});

it("a Node of another version or an unknown architecture is refused", () => {
  expect(() => targetOf(unpackedNode("18.1.2", "arm64"))).toThrow("has Node 18.1.2");
  expect(() => targetOf(unpackedNode(process.versions.node, "s390x"))).toThrow("a Node for s390x");
});

it("only the native packages of another architecture are fetched, in the installed version", () => {
  const plain = { name: "lmdb", version: "1", directory: "installed" };
  const native = { name: "@lmdb/lmdb-linux-x64", version: "2", directory: "installed" };
  const layout = new Map([plain, native].map((one) => [`node_modules/${one.name}`, one]));
  const fetch = (name: string, version: string) => ({ name, version, directory: "fetched" });
  expect(retarget(layout, "x64", fetch)).toEqual(layout);
  expect(Object.fromEntries(retarget(layout, "arm64", fetch))).toEqual({
    "node_modules/lmdb": plain,
    "node_modules/@lmdb/lmdb-linux-arm64": fetch("@lmdb/lmdb-linux-arm64", "2"),
  });
});

it("a download must have the lock file's checksum for that package", () => {
  const tarball = Buffer.from("content");
  const hash = createHash("sha512").update(tarball).digest("base64");
  const lockFile = `  '@a/b@1':\n    resolution: {integrity: sha512-${hash}}\n`;
  checkIntegrity("@a/b@1", tarball, lockFile);
  expect(() => checkIntegrity("@a/b@1", Buffer.from("other"), lockFile)).toThrow("checksum");
  expect(() => checkIntegrity("@a/c@1", tarball, lockFile)).toThrow("checksum");
});
