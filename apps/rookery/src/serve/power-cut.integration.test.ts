import { spawnSync } from "node:child_process";
import { readFileSync, realpathSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Process, run } from "@rookery/testkit/process";
import { rookeryCommand } from "@rookery/testkit/server";
import { testDirectory } from "@rookery/testkit/vitest";
import { describe, expect, it } from "vitest";
import { createZnode } from "../../test/processes.ts";
import { straceTo, unflushedIn } from "../../test/unflushed.ts";

const canTrace = spawnSync("strace", ["--seccomp-bpf", "-f", "-z", "-e", "trace=fsync", "true"]).status === 0;

describe(`a power cut${canTrace ? "" : " (NOT RUN: it needs strace)"}`, () => {
  it.runIf(canTrace)("a power cut loses no file that a command has created", async () => {
    const root = realpathSync(testDirectory());
    const trace = join(testDirectory(), "trace");
    const traced = (...words: string[]) => [...straceTo(trace), ...rookeryCommand(words)] as const;
    // Locks and sockets mean nothing after a restart.
    const lost = () => unflushedIn(readFileSync(trace, "utf8"), root).filter((what) => !/\/lock(\.mdb)?$/.test(what));
    const data = ["--data-dir", `${root}/a/data`];

    const flags = ["--client-port=0", "--admin-enable-server=false", "--pre-alloc-size=1024"];
    const server = new Process(traced("serve", ...data, "--data-log-dir", `${root}/b/log`, ...flags), { group: true });
    const [, port] = await server.waitFor(/:(\d+),/);
    await createZnode(Number(port), "/a", "1");
    // A spare segment may be in the making. A start ignores it until it is durable.
    const unflushed = lost().filter((what) => !/(\.wal\.unused|(0002|side-\d)\.wal)$/.test(what));
    await server.kill();
    expect(unflushed).toEqual([]);

    for (const words of [
      ["backup", `${root}/full`, ...data],
      ["restore", `${root}/full`, "--data-dir", `${root}/c/restored`, "--myid", "2"],
      ["export", `${root}/d/exported`, ...data],
      ["certs", "--dir", `${root}/e/certs`],
    ]) {
      writeFileSync(trace, "");
      const { code, stderr } = await run(traced(...words));
      expect(code, stderr).toBe(0);
      expect(lost(), words[0]).toEqual([]);
    }
  });
});
