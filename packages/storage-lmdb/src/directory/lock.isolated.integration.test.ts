/** Containers that share a data directory but not the network, so that only the socket file keeps them apart. */
import { randomUUID } from "node:crypto";
import { promises as fs, writeFileSync } from "node:fs";
import { Server } from "node:net";
import { join } from "node:path";
import { testDirectory } from "@rookery/testkit/vitest";
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { lockDirectory } from "./lock.ts";

// No two calls meet at an abstract name, as if each had its own network namespace.
beforeEach(() => {
  const { listen } = Server.prototype;
  vi.spyOn(Server.prototype, "listen").mockImplementation(function (this: Server, ...args) {
    const [path, ...rest] = args as unknown[];
    const isAbstract = typeof path === "string" && path.startsWith("\0");
    return Reflect.apply(listen, this, [isAbstract ? `\0${randomUUID()}` : path, ...rest]);
  });
});
afterEach(() => void vi.restoreAllMocks());

function directoryAfterCrash(): string {
  const directory = testDirectory();
  writeFileSync(join(directory, "lock"), "");
  return directory;
}

/** Resolves with `held`, or with the code of the refusal. */
async function tryLock(directory: string): Promise<unknown> {
  try {
    const lock = await lockDirectory(directory);
    onTestFinished(() => lock.release());
    return "held";
  } catch (error) {
    return (error as { readonly code?: unknown }).code;
  }
}

describe.runIf(process.platform === "linux")("the lock of a directory that containers share", () => {
  it("admits no others while a slow process replaces the stale file", async () => {
    const directory = directoryAfterCrash();
    const { rename } = fs;
    const outcomes: unknown[] = [];
    vi.spyOn(fs, "rename").mockImplementationOnce(async (from, to) => {
      outcomes.push(await tryLock(directory));
      await rename(from, to);
      outcomes.push(await tryLock(directory));
    });
    outcomes.push(await tryLock(directory));
    expect(outcomes).toEqual(["LOCKED", "LOCKED", "held"]);
  });

  it("goes to exactly one of several processes that start at once", async () => {
    for (let round = 0; round < 20; round++) {
      const directory = directoryAfterCrash();
      const outcomes = await Promise.all([1, 2, 3, 4].map(() => tryLock(directory)));
      expect(outcomes.sort()).toEqual(["LOCKED", "LOCKED", "LOCKED", "held"]);
    }
  });

  it("is not blocked by a process that has died while it took the lock", async () => {
    const directory = directoryAfterCrash();
    writeFileSync(join(directory, "lock.1.00000000"), "");
    expect(await tryLock(directory)).toBe("held");
  });
});
