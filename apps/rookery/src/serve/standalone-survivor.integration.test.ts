import { describe, expect, it } from "vitest";
import { ask, createZnode, ELECTION_TIMEOUT, freePorts, readZnode, useRookery } from "../../test/processes.ts";

const { run, start } = useRookery();

describe("a survivor that is recovered as a standalone server", { timeout: 300_000 }, () => {
  it("stops the old server that calls it, which names its writes", async () => {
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
    expect(old.problems()).toMatch(
      /Two ensembles have met.*Leave this server stopped.*up to zxid 0x\w+, made until 20/s,
    );
    expect(await ask(survivor.port, "srvr")).toContain("Mode: standalone");
    expect(await readZnode(survivor.port, "/kept")).toBe("yes");
  });
});
