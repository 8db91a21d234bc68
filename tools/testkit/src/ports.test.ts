import { createSocket } from "node:dgram";
import { once } from "node:events";
import { createServer } from "node:net";
import { expect, it } from "vitest";
import { HOST, reservePorts } from "./ports.mjs";

it("reserves runs of ports that a server can use and that others see as marked", async () => {
  const { first, ports, release } = await reservePorts(2, [0, 700]);
  expect(ports).toEqual([first, first + 1, first + 700, first + 701]);
  for (const port of ports) {
    const server = createServer().listen(port, HOST);
    await once(server, "listening");
    server.close();
    const mark = createSocket("udp4").bind(port, HOST);
    await expect(once(mark, "listening")).rejects.toThrow("EADDRINUSE");
    mark.close();
  }
  release();
});

it("never hands out a reserved port again", async () => {
  const all = await Promise.all(Array.from({ length: 200 }, () => reservePorts(1)));
  expect(new Set(all.map(({ first }) => first)).size).toBe(all.length);
  for (const { release } of all) release();
});
