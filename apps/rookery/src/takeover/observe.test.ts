import { mkdirSync, readdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { testDirectory } from "@rookery/testkit/vitest";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { observeZooKeeper, type Wanted } from "./observe.ts";

const SERVERS = [1, 2, 3].map((id) => `server.${id}=127.0.0.1:288${id}:388${id};218${id}`);

/** Each of these ends before any server is called. The folder has no myid: an observer may be on any host. */
async function observed(wanted: (folder: string) => Partial<Wanted>, lines = SERVERS) {
  const folder = testDirectory();
  mkdirSync(join(folder, "theirs"));
  const config = join(folder, "zoo.cfg");
  writeFileSync(config, [`dataDir=${folder}/theirs`, `dataLogDir=${folder}/logs`, ...lines].join("\n"));
  const written = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  onTestFinished(() => written.mockRestore());
  const code = await observeZooKeeper({
    config,
    myid: 1,
    clientPort: 2281,
    dataDir: join(folder, "own"),
    ...wanted(folder),
  });
  expect(readdirSync(join(folder, "theirs"))).toEqual([]);
  return { code, said: written.mock.calls.map(([text]) => text).at(-1) };
}

describe("rookery takeover observe", () => {
  it.each([{ clientPort: 2182 }, { secureClientPort: 2883 }, { clientPort: 3881 }, { adminPort: 8080 }])(
    "refuses a port of ZooKeeper's: %o",
    async (ports) => {
      expect(await observed(() => ports)).toEqual({ code: 2, said: expect.stringContaining("is ZooKeeper's") });
    },
  );

  it("refuses ZooKeeper's folders by any name, and one with other files", async () => {
    const linked = (folder: string) => {
      symlinkSync(join(folder, "theirs"), join(folder, "link"));
      return "link/below";
    };
    for (const name of [() => "theirs", () => "logs/below", linked]) {
      const refused = await observed((folder) => ({ dataDir: join(folder, name(folder)) }));
      expect(refused).toEqual({ code: 3, said: expect.stringContaining("It is ZooKeeper's") });
    }
    expect(await observed((dataDir) => ({ dataDir }))).toEqual({
      code: 3,
      said: expect.stringContaining("lies in it"),
    });
    const used = (folder: string) => {
      mkdirSync(join(folder, "own/log"), { recursive: true });
      return {};
    };
    expect(await observed(used)).toEqual({ code: 3, said: expect.stringContaining("not empty") });
  });

  it("refuses a ZooKeeper that runs alone", async () => {
    expect(await observed(() => ({}), [])).toEqual({ code: 2, said: expect.stringContaining("no quorum port") });
  });
});
