import { createServer } from "node:net";
import { afterEach, expect, it, vi } from "vitest";
import { reservePorts } from "./reserved-ports.ts";

afterEach(() => vi.restoreAllMocks());

/** The next search looks at this port first. */
function beginAt(port: number, lastDistance: number): void {
  vi.spyOn(Math, "random").mockReturnValueOnce((port - 10_000 + 0.5) / (22_000 - lastDistance));
}

it("reservePorts returns free adjacent ports, and gives them to nobody else before they are released", async () => {
  const { ports, release } = await reservePorts(3);
  const [first = 0] = ports;
  expect(ports).toEqual([first, first + 1, first + 2]);
  beginAt(first, 2);
  const others = await reservePorts(3);
  expect(others.ports).not.toContain(first);
  others.release();
  release();
  beginAt(first, 2);
  const again = await reservePorts(3);
  expect(again.ports).toEqual(ports);
  again.release();
});

it("reservePorts reserves groups of adjacent ports, and none that is in use", async () => {
  const { ports, release } = await reservePorts(1, [0, 700]);
  const [first = 0, second = 0] = ports;
  expect(second - first).toBe(700);
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(second, "127.0.0.1", resolve));
  release();
  beginAt(first, 700);
  const others = await reservePorts(1, [0, 700]);
  expect(others.ports).not.toContain(second);
  others.release();
  await new Promise((resolve) => server.close(resolve));
});
