/** Which files exist after each step. `tools/interop/image` tests the same with ZooKeeper and Rookery. */
import { mkdirSync, readdirSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { testDirectory } from "@rookery/testkit/vitest";
import { beforeEach, expect, it } from "vitest";
import { takeOver, type Volume } from "./take-over.ts";

let dataDir: string;
let imports: number;

beforeEach(() => {
  dataDir = testDirectory();
  imports = 0;
  write("version-2/snapshot.0", "version-2/log.1");
});

function write(...paths: string[]): void {
  for (const path of paths) {
    mkdirSync(dirname(join(dataDir, path)), { recursive: true });
    writeFileSync(join(dataDir, path), "");
  }
}

function start(volume: Partial<Volume> = {}): string[] {
  const usual = { dataDir, dataLogDir: undefined, logDirs: [], myid: "1", source: "1", hasCredentials: false };
  takeOver({ ...usual, ...volume }, ([command]) => {
    if (command === "takeover") return rmSync(join(dataDir, "takeover"), { recursive: true });
    imports++;
    write("taking-over/log/1", "taking-over/state/whole", "taking-over/meta");
  });
  return readdirSync(dataDir).sort();
}

it("ZooKeeper's data is imported once, and its files are kept", () => {
  start();
  expect(start()).toEqual(["log", "meta", "state", "taken-over", "version-2"]);
  expect(imports).toBe(1);
});

it("an interrupted import starts over", () => {
  write("taking-over/log/1", "meta", "state/earlier");
  start();
  expect(readdirSync(join(dataDir, "state"))).toEqual(["whole"]);
});

it("nothing is imported over a server's data whose log is being moved", () => {
  write("meta", "log.moved/1");
  start();
  expect(imports).toBe(0);
});

it("an ensemble must name the server to import from, and the others start empty", () => {
  expect(() => start({ source: undefined })).toThrow("ZOO_IMPORT_FROM");
  expect(start({ source: "2" })).toEqual(["initialize", "log", "taken-over", "version-2"]);
});

const ROLLS = { source: undefined, hasCredentials: true };

/** @param hasRun - Whether ZooKeeper has found a leader since the stage was written. */
function writeStage(stage: string, hasRun: boolean): void {
  write("takeover/stage.json", "version-2/currentEpoch");
  writeFileSync(join(dataDir, "takeover/stage.json"), JSON.stringify({ stage }, undefined, 2));
  utimesSync(join(dataDir, hasRun ? "takeover/stage.json" : "version-2/currentEpoch"), 1000, 1000);
}

it("with takeover credentials, an ensemble's volume is left unchanged for the server", () => {
  expect(start(ROLLS)).toEqual(["version-2"]);
});

it("a rolling takeover is refused unless the server's settings lead to ZooKeeper's log", () => {
  write("elsewhere/version-2/log.1");
  rmSync(join(dataDir, "version-2/log.1"));
  const elsewhere = join(dataDir, "elsewhere");
  expect(() => start({ ...ROLLS, logDirs: [elsewhere] })).toThrow("its log is not in");
  expect(start({ ...ROLLS, logDirs: [elsewhere], dataLogDir: elsewhere })).toEqual(["elsewhere", "version-2"]);
});

it("a rolling takeover accepts an ensemble without a log yet, and refuses a log lost with its container", () => {
  rmSync(join(dataDir, "version-2/log.1"));
  const dataLogDir = join(dataDir, "elsewhere");
  for (const volume of [ROLLS, { ...ROLLS, dataLogDir }]) expect(() => start(volume)).toThrow("its log is not in");
  mkdirSync(join(dataLogDir, "version-2"), { recursive: true });
  expect(start({ ...ROLLS, dataLogDir })).toEqual(["elsewhere", "version-2"]);
});

it.each(["marking", "taking", "taken", "releasing", "returning"])(
  "a volume in the takeover stage %s is left to the server",
  (stage) => {
    writeStage(stage, true);
    expect(start()).toEqual(["takeover", "version-2"]);
  },
);

it("a volume whose takeover is finished is left to the server, despite the record of an earlier import", () => {
  write("version-2/log.7fffffffffffffff", "log/1", "meta", "taken-over");
  expect(start({ source: undefined })).toEqual(["log", "meta", "taken-over", "version-2"]);
});

it.each(["following", "returned"])("a takeover that ended with %s is removed once ZooKeeper has run", (stage) => {
  writeStage(stage, false);
  expect(start(ROLLS)).toEqual(["takeover", "version-2"]);
  writeStage(stage, true);
  expect(start(ROLLS)).toEqual(["version-2"]);
});

it("a server that has waited without a vote can still be imported", () => {
  writeStage("reading", false);
  start();
  expect(imports).toBe(1);
});

it("snapshots without their log are refused", () => {
  rmSync(join(dataDir, "version-2/log.1"));
  expect(start).toThrow("Mount the volume with the log");
});

it("a volume is refused if ZooKeeper has written to it since the import", () => {
  start();
  write("version-2/log.9");
  expect(start).toThrow("ZooKeeper has written");
});

it("ZooKeeper's writes to a volume are detected again after Rookery's tree was chosen", () => {
  start();
  write("version-2/log.9");
  rmSync(join(dataDir, "taken-over"));
  start();
  write("version-2/log.f");
  expect(start).toThrow("ZooKeeper has written");
});

it.each(["log/version-2/log.1", "log/zookeeper.out"])("ZooKeeper's %s is not mistaken for Rookery's log", (path) => {
  write(path);
  expect(start).toThrow("which needs that name");
});
