import { once } from "node:events";
import { connect } from "node:net";
import { text } from "node:stream/consumers";
import { describe, expect, it } from "vitest";
import { run } from "../test/running.ts";
import type { AdminServer } from "./index.ts";

/** Returns all that is received until the server closes the connection. */
function send({ address }: AdminServer, request: string): Promise<string> {
  const socket = connect(address.port, address.host);
  socket.write(request);
  return text(socket);
}

describe("a load balancer", () => {
  it.each([
    ["GET /readyz", 503],
    ["OPTIONS /readyz", 503],
    ["OPTIONS /", 503],
    ["HEAD /livez", 200],
    ["HEAD /commands/ruok", 200],
    ["OPTIONS /commands/ruok", 200],
  ])("gets 200 for %s without a Host header, and %i without a server", async (line, status) => {
    const { admin } = await run();
    expect(await send(admin, `${line} HTTP/1.0\r\n\r\n`)).toContain("HTTP/1.1 200 ");
    admin.detach("the server has stopped");
    expect(await send(admin, `${line} HTTP/1.0\r\n\r\n`)).toContain(`HTTP/1.1 ${status} `);
  });

  it.each([
    [false, "127.0.0.1", 200],
    [false, "10.0.0.2", 403],
    [true, "10.0.0.2", 200],
    [true, "10.0.0.1", 403],
  ])(
    "can forward the caller's address only with behindProxy (%s): an ACL for %s gives %i",
    async (behindProxy, id, status) => {
      const running = await run({}, { behindProxy });
      await (await running.connect()).setAcl("/", [{ scheme: "ip", id, perms: 31 }]);
      const headers = { authorization: "ip", "x-forwarded-for": "10.0.0.1, 10.0.0.2" };
      const asked = { method: "POST", headers, body: '{"percentage": 0}' };
      expect(await running.ask("/commands/shed_connections", asked)).toMatchObject({ status });
    },
  );
});

describe("the idle timeout", () => {
  it("does not count the time in which a snapshot is taken", async () => {
    const { admin, server, ask } = await run({}, { idleTimeoutMs: 1000 });
    admin.attach(server.admin, async () => {
      // The work lasts until a newer connection has been closed as idle.
      await once(connect(admin.address.port, admin.address.host).resume(), "close");
      return { path: "", zxid: 1n, bytes: 0 };
    });
    const reply = await ask("/commands/snapshot?streaming=false", { headers: { authorization: "ip" } });
    expect(reply.status).toBe(200);
  });

  it("closes a connection whose body stops coming", async () => {
    const { admin } = await run({}, { idleTimeoutMs: 1000 });
    expect(await send(admin, "POST /commands/ruok HTTP/1.0\r\nContent-Length: 9\r\n\r\n{")).toBe("");
  });
});
