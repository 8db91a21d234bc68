import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { connect } from "@rookery/client";
import { describe, expect, it } from "vitest";
import { freePorts, useRookery } from "../../test/processes.ts";

const at = useRookery();
const headers = { authorization: "digest operator:any" };

describe("the admin command restore", () => {
  it("the admin command restore resets a standalone server to a snapshot, and saves the previous data", async () => {
    const port = await freePorts();
    const adminPort = await freePorts();
    const flags = [`--client-port=${port}`, `--admin-server-port=${adminPort}`, "--data-dir=data"];
    const { child, ended, problems } = await at.start(...flags, "--admin-rate-limiter-interval-in-ms=0");
    const ask = (name: string, body?: string | Buffer) =>
      fetch(`http://127.0.0.1:${adminPort}/commands/${name}`, {
        headers,
        ...(body === undefined ? {} : { method: "POST", body }),
      });
    const zk = await connect(`127.0.0.1:${port}`);
    const { stat } = await zk.create("/kept", "as it was");
    const snapshot = Buffer.from(await (await ask("snapshot?streaming=true")).arrayBuffer());
    await zk.set("/kept", "changed");
    const last = await zk.create("/later");

    const refused = await ask("restore", snapshot.subarray(0, -20));
    expect([refused.status, await refused.text()]).toEqual([400, expect.stringContaining("the snapshot is corrupt")]);
    expect((await zk.get("/kept")).stat.version).toBe(1);

    const answer = await ask("restore", snapshot);
    expect([answer.status, await answer.json()]).toEqual([
      200,
      { last_zxid: Number(stat?.czxid), command: "restore", error: null },
    ]);
    // The client keeps its session: no zxid is reused, so the server is not behind it.
    expect((await zk.get("/kept")).data?.toString()).toBe("as it was");
    expect(await zk.exists("/later")).toBeUndefined();
    expect((await zk.create("/next")).stat?.czxid).toBeGreaterThan(last.stat?.czxid as bigint);
    expect(existsSync(join(at.directory, "data/snapshots", `snapshot.${last.stat?.czxid.toString(16)}`))).toBe(true);
    expect(problems()).toContain("this snapshot has what was there before");

    // The new data is on the disk like any other.
    await zk.close();
    child.kill("SIGTERM");
    expect(await ended).toEqual({ code: 0, signal: null });
    const again = await at.start(...flags);
    const reader = await connect(`127.0.0.1:${again.port}`);
    expect([...(await reader.getChildren("/")).children].sort()).toEqual(["kept", "next", "zookeeper"]);
    await reader.close();
    expect(readdirSync(join(at.directory, "data/snapshots")).length).toBe(2);
  });
});
