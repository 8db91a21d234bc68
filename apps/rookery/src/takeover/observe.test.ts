import { mkdirSync, readdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join, sep } from "node:path";
import { testDirectory } from "@rookery/testkit/vitest";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { type ObserveFlags, observeZooKeeper } from "./observe.ts";

const SERVERS = [1, 2, 3].map((id) => `server.${id}=127.0.0.1:288${id}:388${id};218${id}`);

/** Each of these runs is refused before it connects. The directory has no myid: an observer may be on any host. */
async function observed(wanted: (directory: string) => Partial<ObserveFlags>, lines = SERVERS) {
  const directory = testDirectory();
  mkdirSync(join(directory, "theirs"));
  const config = join(directory, "zoo.cfg");
  // In zoo.cfg, a backslash begins an escape.
  const base = directory.replaceAll(sep, "/");
  writeFileSync(config, [`dataDir=${base}/theirs`, `dataLogDir=${base}/logs`, ...lines].join("\n"));
  const written = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  onTestFinished(() => written.mockRestore());
  const code = await observeZooKeeper({
    config,
    myid: 1,
    clientPort: 2281,
    dataDir: join(directory, "own"),
    ...wanted(directory),
  });
  expect(readdirSync(join(directory, "theirs"))).toEqual([]);
  return { code, output: written.mock.calls.map(([text]) => text).at(-1) };
}

describe("rookery takeover observe", () => {
  it.each([{ clientPort: 2182 }, { secureClientPort: 2883 }, { clientPort: 3881 }, { adminPort: 8080 }])(
    "the observer refuses a port of ZooKeeper's: %o",
    async (ports) => {
      expect(await observed(() => ports)).toEqual({
        code: 2,
        output: expect.stringContaining("is configured for ZooKeeper"),
      });
    },
  );

  it("the observer refuses a link to ZooKeeper's directory", async ({ skip }) => {
    skip(process.platform === "win32", "Windows lets no ordinary user create a symbolic link");
    const linked = (directory: string) => {
      symlinkSync(join(directory, "theirs"), join(directory, "link"));
      return { dataDir: join(directory, "link/below") };
    };
    expect(await observed(linked)).toEqual({ code: 3, output: expect.stringContaining("It is ZooKeeper's") });
  });

  it("the observer refuses ZooKeeper's directories, and a directory with other files", async () => {
    for (const name of ["theirs", "logs/below"]) {
      const refused = await observed((directory) => ({ dataDir: join(directory, name) }));
      expect(refused).toEqual({ code: 3, output: expect.stringContaining("It is ZooKeeper's") });
    }
    expect(await observed((dataDir) => ({ dataDir }))).toEqual({
      code: 3,
      output: expect.stringContaining("contains a directory of ZooKeeper"),
    });
    const used = (directory: string) => {
      mkdirSync(join(directory, "own/log"), { recursive: true });
      return {};
    };
    expect(await observed(used)).toEqual({ code: 3, output: expect.stringContaining("not empty") });
  });

  it("the observer refuses a standalone ZooKeeper", async () => {
    expect(await observed(() => ({}), [])).toEqual({ code: 2, output: expect.stringContaining("no quorum port") });
  });
});
