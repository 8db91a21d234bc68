/** Backups into a bucket that fails: each fault in each operation that it can hit. */

import { BackupError } from "@rookery/zookeeper-files";
import { beforeAll, describe, expect, it } from "vitest";
import { withoutAwsSettings } from "../../../test/aws-environment.ts";
import { Ensemble, newDisk } from "../../../test/ensemble.ts";
import { FakeS3, s3Error } from "../../../test/fake-s3.ts";
import { FAULTS, injecting } from "../../../test/s3-faults.ts";
import { bytesOf } from "../../../test/world.ts";
import { backUp } from "../../directory/back-up.ts";
import { BackupDirectory } from "../../directory/backup-directory.ts";
import type { Backup } from "../../directory/facts.ts";
import { verifyDirectory } from "../../directory/verify-directory.ts";
import { memoryStore } from "../memory-store.ts";
import { objectStoreSuite } from "../suite.ts";
import { redirectOf } from "./s3-errors.ts";

const BEGIN = Date.UTC(2027, 0, 31);

withoutAwsSettings();

objectStoreSuite({
  name: "S3 in memory",
  largeBytes: 300_000,
  manyObjects: 25,
  async open() {
    const s3 = new FakeS3();
    const again = () => s3.open({ prefix: "at/", partBytes: 100_000, listedAtOnce: 10 });
    return { store: again(), again };
  },
});

async function* one(text: string): AsyncGenerator<Buffer, void> {
  yield Buffer.from(text);
}

let ensemble: Ensemble;
let old: Backup;
const first = new Map<string, Buffer>();

beforeAll(async () => {
  ensemble = await Ensemble.found([newDisk(1, "1".repeat(16))], BEGIN);
  await ensemble.write("/orders", "first", BEGIN);
  old = (await backUp(new BackupDirectory(memoryStore(first)), ensemble.sourceAt(0, BEGIN + 1))).backup;
  await ensemble.write("/orders", "second", BEGIN + 2);
});

/** A bucket with the old backup, and a function that replaces it with a newer one. */
function withOneBackup() {
  const s3 = new FakeS3(new Map(first));
  const replace = (partBytes = 10_000) =>
    backUp(new BackupDirectory(s3.open({ partBytes })), ensemble.sourceAt(0, BEGIN + 3), { keep: 1 });
  return { s3, replace };
}

// kills mutation: s3-read-back
// kills mutation: s3-incomplete-response
describe("a backup with --keep 1 into a bucket that fails", () => {
  it.each(FAULTS)("a backup handles the S3 fault $name ($lasts)", async (fault) => {
    for (const operation of fault.hits) {
      const { s3, replace } = withOneBackup();
      let hits = 0;
      s3.intercept = injecting(fault, operation, () => hits++);
      const isMultipart = ["uploads", "create", "part", "complete"].includes(operation);
      const outcome = await replace(isMultipart ? 700 : undefined).catch((error: unknown) => error);
      expect(hits, operation).toBeGreaterThan(0);
      expect((await verifyDirectory(new BackupDirectory(memoryStore(s3.objects)))).unusable).toEqual([]);
      if (fault.lasts === "fatal") {
        expect(outcome, operation).toBeInstanceOf(BackupError);
        expect([s3.objects.has(old.name), s3.uploads.size], operation).toEqual([true, 0]);
      } else {
        expect(outcome, operation).toMatchObject({ isLonger: true, removed: [{ name: old.name }] });
        expect(s3.objects.size, operation).toBe(1);
      }
    }
  });

  it("a backup is reported as written if older ones may not be deleted", async () => {
    const { s3, replace } = withOneBackup();
    s3.intercept = ({ operation }, serve) => (operation === "delete" ? s3Error(403, "AccessDenied") : serve());
    await expect(replace()).rejects.toThrow(/was written, but older ones could not be removed.*AccessDenied/);
  });

  it("nothing is pruned while the listing lacks the new backup", async () => {
    const { s3, replace } = withOneBackup();
    let stale: Promise<string> | undefined;
    s3.intercept = async ({ operation }, serve) => {
      if (operation !== "list") return serve();
      stale ??= serve().text();
      return new Response(await stale);
    };
    expect((await replace()).removed).toEqual([]);
    expect(s3.objects.has(old.name)).toBe(true);
  });
});

describe("the prefix of a bucket", () => {
  it.each([
    ["./", ""],
    ["/", ""],
    ["./zk/", "zk/"],
    ["a/./b/", "a/b/"],
    ["a/../b/", "b/"],
    ["/a//b//", "a/b/"],
    ["v1.2/..a/.b/", "v1.2/..a/.b/"],
    ["a b+c&d=(é)%2e?#/", "a b+c&d=(é)%2e?#/"],
    ["night-", "night-"],
  ])("the prefix %j stands for %j, in writes and listings alike", async (prefix, normalized) => {
    const s3 = new FakeS3();
    await s3.open({ prefix }).write("x", one("text"));
    expect([...s3.objects.keys()]).toEqual([`${normalized}x`]);
    expect(await s3.open({ prefix }).list()).toEqual([{ name: "x", bytes: 4 }]);
    expect(`${await bytesOf(s3.open({ prefix }).read("x"))}`).toBe("text");
    await s3.open({ prefix }).remove("x");
    expect(s3.objects.size).toBe(0);
  });

  it("a prefix keeps its empty segments if it has objects already", async () => {
    const s3 = new FakeS3(new Map([["a//b/old", Buffer.from("old")]]));
    await s3.open({ prefix: "a//b/" }).write("new", one("new"));
    expect([...s3.objects.keys()]).toEqual(["a//b/old", "a//b/new"]);
  });

  it("a prefix is normalized for a server that refuses empty segments", async () => {
    const s3 = new FakeS3(new Map([["a/b/x", Buffer.from("x")]]));
    s3.intercept = ({ query }, serve) => (query.get("prefix")?.includes("//") ? s3Error(400, "InvalidName") : serve());
    expect(await s3.open({ prefix: "a//b/" }).list()).toHaveLength(1);
  });

  it("a prefix may not lead into another bucket", () => {
    expect(() => new FakeS3().open({ prefix: "a/../../other/" })).toThrow("leads out of the bucket");
  });
});

it.each([
  ["https://b.s3.eu-west-1.amazonaws.com/a", true],
  ["https://b.s3-eu-west-1.amazonaws.com/a", true],
  ["http://b.s3.eu-west-1.amazonaws.com/a", false],
  ["https://ec2-1.compute.amazonaws.com/a", false],
  ["https://s3.amazonaws.com.example.org/a", false],
])("a redirect from Amazon to %s is followed: %s", (location, isFollowed) => {
  expect(redirectOf(new URL("https://b.s3.us-east-1.amazonaws.com/a"), location) !== undefined).toBe(isFollowed);
});
