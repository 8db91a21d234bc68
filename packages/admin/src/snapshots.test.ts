import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, vi } from "vitest";
import { run } from "../test/running.ts";
import { BadSnapshotError } from "./route-context.ts";

const root = { authorization: "digest root:secret" };

it("the snapshot command streams the state to an operator, and is rate-limited", async () => {
  const directory = await mkdtemp(join(tmpdir(), "rookery-snapshot-"));
  let nowMs = performance.now();
  const clock = vi.spyOn(performance, "now").mockImplementation(() => nowMs);
  try {
    const path = join(directory, "snapshot.5");
    await writeFile(path, "ZKSN…");
    const { ask, admin, server, command } = await run();
    expect(await ask("/commands/snapshot", { headers: root })).toMatchObject({ status: 503 });
    admin.attach(server.admin, async () => ({ path, zxid: 0x5n, bytes: 7 }));
    const refused = await ask("/commands/snapshot");
    expect([refused.status, refused.text]).toEqual([
      401,
      '{\n  "command" : "snapshot",\n  "error" : "Auth info is missing for the command"\n}',
    ]);
    const { status, headers, text } = await ask("/commands/snapshot?streaming=true", { headers: root });
    expect({ status, text }).toEqual({ status: 200, text: "ZKSN…" });
    expect(headers).toMatchObject({ last_zxid: "0x5", snapshot_size: "7", "content-type": "application/octet-stream" });
    expect(await ask("/commands/snap", { headers: root })).toMatchObject({ status: 429 });
    admin.attach(server.admin, async () => Promise.reject(new Error("no space")));
    nowMs += 300;
    expect(await ask("/commands/snap", { headers: root })).toMatchObject({ status: 500 });
    expect(await command("monitor")).toMatchObject({ snapshot_error_count: 1, snapshot_rate_limited_count: 1 });
  } finally {
    clock.mockRestore();
    await rm(directory, { recursive: true, force: true });
  }
});

describe("a restore", () => {
  const post = (body: string) => ({ method: "POST", headers: root, body });

  it("replaces the data for an operator, and is rate-limited", async () => {
    const { ask, admin, server, command } = await run();
    let sent = "";
    admin.attach(server.admin, undefined, async (bytes) => {
      sent = "";
      for await (const piece of bytes) sent += Buffer.from(piece).toString();
      if (sent !== "whole") throw new BadSnapshotError("the snapshot is corrupt at byte 5");
      return 0x1_0000_0000n;
    });
    expect(await ask("/commands/restore", { method: "POST", body: "whole" })).toMatchObject({ status: 401 });
    expect([sent, (await ask("/commands/restore", { headers: root })).status]).toEqual(["", 405]);
    const damaged = await ask("/commands/restore", post("cut"));
    expect([damaged.status, damaged.text]).toEqual([400, expect.stringContaining("corrupt at byte 5")]);
    const { status, text } = await ask("/commands/rest", post("whole"));
    expect([status, text]).toEqual([
      200,
      '{\n  "last_zxid" : 4294967296,\n  "command" : "restore",\n  "error" : null\n}',
    ]);
    expect(await ask("/commands/restore", post("whole"))).toMatchObject({ status: 429 });
    expect(await command("monitor")).toMatchObject({
      restore_error_count: 1,
      restore_rate_limited_count: 1,
      cnt_restore_time: 1,
    });
  });

  it("returns its error even when the request body has not been read", async () => {
    const { ask, admin, server } = await run();
    // A close with unread bytes resets the connection, and Windows then discards the answer that has arrived.
    const connection = process.platform === "win32" ? "keep-alive" : "close";
    const long = { ...post("x".repeat(4 << 20)), headers: { ...root, connection } };
    const alone = await ask("/commands/restore", long);
    expect([alone.status, alone.text]).toEqual([503, expect.stringContaining("rookery restore BACKUP")]);
    admin.attach(server.admin, undefined, async (bytes) => {
      for await (const _ of bytes) break;
      throw new BadSnapshotError("the snapshot is none");
    });
    expect((await ask("/commands/restore", long)).text).toContain("is none");
    expect((await ask("/commands/end_session", long)).status).toBe(413);
  });
});
