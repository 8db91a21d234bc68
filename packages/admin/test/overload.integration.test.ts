import { describe, expect, it } from "vitest";
import { run } from "./running.ts";

describe("a server with throttles", () => {
  it("queues requests beyond the limit of requests in flight, and answers all in order", async () => {
    const { connect, command } = await run({ throttledRequestsMax: 1 });
    const clients = [await connect(), await connect()];
    const made = clients.flatMap((client, who) =>
      Array.from({ length: 20 }, async (_, at) => {
        await client.create(`/${who}-${at}`);
        return (await client.get(`/${who}-${at}`)).stat.dataLength;
      }),
    );
    expect(new Set(await Promise.all(made))).toEqual(new Set([0]));
    expect((await command("monitor")).request_throttle_wait_count).toBeGreaterThan(0);
  });

  it("closes the connection of a client whose large requests exceed the limit", async () => {
    const { connect, command } = await run({ largeRequestBytes: 1000, largeRequestBytesMax: 5000 });
    const client = await connect();
    await client.create("/large", Buffer.alloc(4000));
    await expect(client.set("/large", Buffer.alloc(6000))).rejects.toMatchObject({ code: "CONNECTION_LOSS" });
    expect(await command("monitor")).toMatchObject({ large_requests_rejected: 1 });
  });

  it("refuses new sessions beyond the connection throttle", async () => {
    const { connect, command } = await run({ connectionTokens: 1, connectionTokenFillMs: 2000 });
    await connect();
    // Disconnected at first, and back when there is a token.
    await connect();
    const { connection_rejected, cnt_connection_token_deficit } = await command("monitor");
    expect(connection_rejected).toBeGreaterThan(0);
    expect(cnt_connection_token_deficit).toBe(2);
  });
});
