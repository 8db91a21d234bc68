/** Which names are where, and when. `tools/interop/image` does the same with real servers of both kinds. */
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { takeOver, type Volume } from "./take-over.ts";

let dataDir: string;
let imports: number;

beforeEach(() => {
  dataDir = mkdtempSync(join(tmpdir(), "rookery-"));
  imports = 0;
  write("version-2/snapshot.0", "version-2/log.1");
});
afterEach(() => rmSync(dataDir, { recursive: true }));

function write(...paths: string[]): void {
  for (const path of paths) {
    mkdirSync(dirname(join(dataDir, path)), { recursive: true });
    writeFileSync(join(dataDir, path), "");
  }
}

function start(volume: Partial<Volume> = {}): string[] {
  takeOver({ dataDir, logDirs: [], myid: "1", source: "1", ...volume }, () => {
    imports++;
    write("taking-over/log/1", "taking-over/state/whole", "taking-over/meta");
  });
  return readdirSync(dataDir).sort();
}

it("ZooKeeper's data is imported once, and stays", () => {
  start();
  expect(start()).toEqual(["log", "meta", "state", "taken-over", "version-2"]);
  expect(imports).toBe(1);
});

it("a start that was cut off begins anew", () => {
  write("taking-over/log/1", "meta", "state/earlier");
  start();
  expect(readdirSync(join(dataDir, "state"))).toEqual(["whole"]);
});

it("nothing is imported over a server's data whose log is being moved", () => {
  write("meta", "log.moved/1");
  start();
  expect(imports).toBe(0);
});

it("an ensemble must name the server whose data counts, and the others begin empty", () => {
  expect(() => start({ source: undefined })).toThrow("ZOO_IMPORT_FROM");
  expect(start({ source: "2" })).toEqual(["initialize", "log", "taken-over", "version-2"]);
});

it("snapshots without their log are refused", () => {
  rmSync(join(dataDir, "version-2/log.1"));
  expect(start).toThrow("Mount the volume with the log");
});

it("a volume is refused to which ZooKeeper has written again", () => {
  start();
  write("version-2/log.9");
  expect(start).toThrow("ZooKeeper has written");
});

it("a volume is watched again after Rookery's tree was chosen", () => {
  start();
  write("version-2/log.9");
  rmSync(join(dataDir, "taken-over"));
  start();
  write("version-2/log.f");
  expect(start).toThrow("ZooKeeper has written");
});

it.each(["log/version-2/log.1", "log/zookeeper.out"])("ZooKeeper's %s is not taken for Rookery's log", (path) => {
  write(path);
  expect(start).toThrow("Rookery needs that name");
});
