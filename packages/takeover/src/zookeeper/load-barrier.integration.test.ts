import { closeSync, constants, openSync, readSync } from "node:fs";
import { join } from "node:path";
import { testDirectory } from "@rookery/testkit/vitest";
import { expect, it } from "vitest";
import { type Files, REAL_FILES } from "../durable-files.ts";
import { LoadBarrier } from "./load-barrier.ts";

it.skipIf(process.platform === "win32")(
  "a barrier has a writer while it is removed, so that no server keeps waiting at it",
  async () => {
    const directory = testDirectory();
    const path = join(directory, "log.1");
    await LoadBarrier.make(path);
    const reader = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
    const read = () => readSync(reader, Buffer.alloc(1));
    const remove: Files["remove"] = (name) => {
      // Only a pipe with a writer has nothing to read yet. A writer is also what ends a server's blocking `open`.
      expect(read).toThrow("EAGAIN");
      return REAL_FILES.remove(name);
    };
    try {
      expect(await LoadBarrier.removeIn({ files: { ...REAL_FILES, remove } }, directory)).toBe(true);
      expect(read()).toBe(0);
    } finally {
      closeSync(reader);
    }
  },
);
