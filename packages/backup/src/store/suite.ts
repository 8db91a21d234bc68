/**
 * The conformance suite for object stores. To run it for your own, call `objectStoreSuite({ name, open })` in a vitest
 * file.
 */
import { describe, expect, it } from "vitest";
import type { ObjectStore } from "./object-store.ts";

export interface ObjectStoreSubject {
  readonly name: string;
  /**
   * Opens an empty store. Each call of `again` opens the same store as another writer would.
   * The subject clears away what a case leaves behind.
   */
  open(): Promise<{ readonly store: ObjectStore; again(): ObjectStore | Promise<ObjectStore> }>;
  /**
   * The size of the largest object that a case writes. Choose more than one part, if the store has multipart uploads.
   */
  readonly largeBytes?: number;
  /** How many objects a case writes and lists. Choose more than one page, if the store's listings are paginated. */
  readonly manyObjects?: number;
  readonly timeoutMs?: number;
}

export function objectStoreSuite(subject: ObjectStoreSubject): void {
  const { name, open, largeBytes = 3_000_000, manyObjects = 100, timeoutMs = 60_000 } = subject;
  describe(`object store: ${name}`, { timeout: timeoutMs }, () => {
    it("a store lists every object with its size, and reads it completely and from any offset", async () => {
      const { store, again } = await open();
      expect(await store.list()).toEqual([]);
      await store.write("rookery-1-full.backup.gz", chunks("first, ", "", "second"));
      await store.write("empty", chunks());
      const other = await again();
      expect(sorted(await other.list())).toEqual([
        { name: "empty", bytes: 0 },
        { name: "rookery-1-full.backup.gz", bytes: 13 },
      ]);
      expect(await textOf(other, "rookery-1-full.backup.gz")).toBe("first, second");
      expect(await textOf(other, "rookery-1-full.backup.gz", 7)).toBe("second");
      expect(await textOf(other, "rookery-1-full.backup.gz", 13)).toBe("");
      expect(await textOf(other, "empty")).toBe("");
    });

    it("a write never replaces an object", async () => {
      const { store, again } = await open();
      await store.write("a", chunks("first"));
      await expect((await again()).write("a", chunks("second"))).rejects.toMatchObject({ code: "EXISTS" });
      expect(await textOf(store, "a")).toBe("first");
    });

    it("one of several concurrent writers gets the name, and the object has only its bytes", async () => {
      const { store, again } = await open();
      const texts = ["a", "b", "c", "d"].map((letter) => letter.repeat(1000));
      const writers = await Promise.all(texts.map(again));
      const written = await Promise.allSettled(
        writers.map((writer, at) => writer.write("one", chunks(texts[at] as string))),
      );
      const lucky = written.flatMap(({ status }, at) => (status === "fulfilled" ? [texts[at]] : []));
      expect(lucky).toEqual([await textOf(store, "one")]);
      for (const result of written) {
        if (result.status === "rejected") expect(result.reason).toMatchObject({ code: "EXISTS" });
      }
      expect(await store.list()).toHaveLength(1);
    });

    it("an object is invisible until it is complete", async () => {
      const { store, again } = await open();
      const other = await again();
      const seen: unknown[] = [];
      const sample = async () => {
        seen.push(await other.list(), await textOf(other, "slow").catch(({ code }) => code));
      };
      await store.write(
        "slow",
        (async function* () {
          await sample();
          yield Buffer.alloc(largeBytes);
          await sample();
          yield Buffer.from("end");
          await sample();
        })(),
      );
      expect(seen).toEqual([[], "MISSING", [], "MISSING", [], "MISSING"]);
      expect(await other.list()).toEqual([{ name: "slow", bytes: largeBytes + 3 }]);
    });

    it("a large object keeps every byte", async () => {
      const { store } = await open();
      const bytes = Buffer.alloc(largeBytes);
      for (let at = 0; at + 4 <= bytes.length; at += 4) bytes.writeUInt32LE((at * 2_654_435_761) % 2 ** 32, at);
      await store.write(
        "large",
        (async function* () {
          for (let at = 0; at < bytes.length; at += 100_003) yield bytes.subarray(at, at + 100_003);
        })(),
      );
      expect((await bytesOf(store, "large")).equals(bytes)).toBe(true);
      const from = largeBytes - 5000;
      expect((await bytesOf(store, "large", from)).equals(bytes.subarray(from))).toBe(true);
    });

    it("a write leaves nothing behind if its source fails", async () => {
      const { store } = await open();
      const failing = (async function* () {
        yield Buffer.alloc(largeBytes);
        throw new Error("the server is gone");
      })();
      await expect(store.write("a", failing)).rejects.toThrow("the server is gone");
      expect(await store.list()).toEqual([]);
      await store.write("a", chunks("again"));
      expect(await textOf(store, "a")).toBe("again");
    });

    it("an aborted write stops at once, also while it waits for bytes", async () => {
      const { store } = await open();
      const told = new AbortController();
      const reason = new Error("told to stop");
      const stalled = (async function* () {
        yield Buffer.from("a");
        told.abort(reason);
        await new Promise(() => {});
      })();
      await expect(store.write("a", stalled, told.signal)).rejects.toBe(reason);
      await expect(store.write("b", chunks("b"), told.signal)).rejects.toBe(reason);
      expect(await store.list()).toEqual([]);
    });

    it("removing an object succeeds, also if it is gone already", async () => {
      const { store, again } = await open();
      await store.write("a", chunks("a"));
      await store.write("b", chunks("b"));
      await (await again()).remove("a");
      await store.remove("a");
      expect(await store.list()).toEqual([{ name: "b", bytes: 1 }]);
      await expect(textOf(store, "a")).rejects.toMatchObject({ code: "MISSING" });
    });

    it("a listing of many objects is complete", async () => {
      const { store } = await open();
      const names = Array.from({ length: manyObjects }, (_, at) => `object-${at}`);
      for (let at = 0; at < names.length; at += 50)
        await Promise.all(names.slice(at, at + 50).map((one) => store.write(one, chunks(one))));
      expect((await store.list()).map((one) => one.name).sort()).toEqual(names.sort());
    });
  });
}

async function* chunks(...texts: readonly string[]): AsyncGenerator<Uint8Array, void> {
  for (const text of texts) yield Buffer.from(text);
}

async function bytesOf(store: ObjectStore, name: string, from?: number): Promise<Buffer> {
  const read: Uint8Array[] = [];
  for await (const chunk of store.read(name, from)) read.push(chunk);
  return Buffer.concat(read);
}

async function textOf(store: ObjectStore, name: string, from?: number): Promise<string> {
  return (await bytesOf(store, name, from)).toString();
}

function sorted<T extends { readonly name: string }>(objects: readonly T[]): T[] {
  return [...objects].sort((a, b) => (a.name < b.name ? -1 : 1));
}
