import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { ask, createZnode, ELECTION_TIMEOUT, freePorts, readZnode, useRookery } from "../../test/processes.ts";

const rookery = useRookery();
const { run, start } = rookery;

describe("a survivor that is recovered as a standalone server", { timeout: 300_000 }, () => {
  it("a recovered standalone server stops an old server that connects, which reports its writes and stays stopped", async () => {
    const first = await freePorts();
    const line = (sid: number) =>
      `--server=${sid}=127.0.0.1:${first + sid}:${first + 2 + sid};127.0.0.1:${first + 4 + sid}`;
    const serve = (sid: number, ...sids: number[]) =>
      start(`--data-dir=data${sid}`, `--myid=${sid}`, ELECTION_TIMEOUT, ...sids.map(line));
    const both = await Promise.all([serve(1, 1, 2), serve(2, 1, 2)]);
    await expect.poll(() => ask(first + 5, "srvr"), { timeout: 120_000 }).toContain("Mode: ");
    await createZnode(first + 5, "/kept", "yes");
    for (const { child } of both) child.kill("SIGKILL");
    await Promise.all(both.map(({ ended }) => ended));

    expect(run("recover", "--data-dir=data1").code).toBe(0);
    const survivor = await serve(1, 1);
    const old = await serve(2, 1, 2);
    expect((await old.ended).code).toBe(1);
    expect(old.problems()).toMatch(/Two ensembles have met.*lead to this machine.*up to zxid 0x\w+, made until 20/s);
    expect(await ask(survivor.port, "srvr")).toContain("Mode: standalone");
    expect(await readZnode(survivor.port, "/kept")).toBe("yes");

    // A full disk leaves the record of that stop empty.
    survivor.child.kill("SIGKILL");
    writeFileSync(join(rookery.directory, "data2/superseded"), "");
    const again = run("serve", "--data-dir=data2", "--myid=2", line(1), line(2));
    expect(again).toMatchObject({ code: 1, problem: expect.stringContaining("Two ensembles have met") });
  });
});
