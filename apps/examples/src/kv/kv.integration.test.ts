import { freePort } from "@rookery/testkit/ports";
import { describe, expect, it } from "vitest";
import { usePrograms } from "../support/processes.ts";

describe("the example kv", () => {
  const programs = usePrograms("kv");

  it("the key-value example keeps acknowledged writes when its leader and then all members are killed, and catches up by a snapshot", async () => {
    const addresses = await Promise.all([1, 2, 3].map(async () => `127.0.0.1:${await freePort()}`));
    const start = (sid: number) => programs.start("", String(sid), "--members", addresses.join(","), "--retain", "2");
    const ask = async (sid: number, key: string, init?: RequestInit) => {
      const response = await fetch(`http://${addresses[sid - 1]}/${key}`, init).catch(() => undefined);
      return { status: response?.status ?? 0, body: await response?.text() };
    };
    const written = new Map<string, string>();
    const put = async (sid: number, key: string, body: string) => {
      await expect.poll(async () => (await ask(sid, key, { method: "PUT", body })).status).toBeOneOf([201, 204]);
      written.set(key, body);
    };

    const members = [1, 2, 3].map(start);
    const [serving] = await Promise.all(members.map((member) => member.waitForLine(/member (\d) leads/)));
    const leader = Number(serving?.[1]);
    const other = (leader % 3) + 1;
    await put(other, "colour", "blue");
    await members[leader - 1]?.end("SIGKILL");
    for (let at = 0; at < 12; at++) await put(other, `key-${at}`, String(at).repeat(50_000));
    const returned = start(leader);
    members[leader - 1] = returned;
    await returned.waitForLine("installed a snapshot");

    // These writes are under way when the members die.
    const late = Array.from({ length: 20 }, async (_, at) => {
      if ((await ask(other, `late-${at}`, { method: "PUT", body: "late" })).status === 201)
        written.set(`late-${at}`, "late");
    });
    await Promise.race(late);
    await Promise.all(members.map((member) => member.end("SIGKILL")));
    await Promise.all(late);
    const restarted = [1, 2, 3].map(start);
    await Promise.all(restarted.map((member) => member.waitForLine(/recovered: state at entry [1-9]/)));
    for (const sid of [1, 2, 3]) {
      for (const [key, body] of written) await expect.poll(() => ask(sid, key)).toEqual({ status: 200, body });
    }

    await expect.poll(async () => (await ask(1, "colour", { method: "DELETE" })).status).toBeOneOf([204, 404]);
    await expect.poll(async () => (await ask(2, "colour")).status).toBe(404);
    expect((await ask(1, "k".repeat(2000), { method: "PUT", body: "" })).status).toBe(400);
    expect(await restarted[0]?.end("SIGTERM")).toMatchObject({ code: 0, problems: "" });
  });
});
