import { PEER_PROTO } from "@rookery/protocol/internal/peer";
import { encodePeerMessage, type Hello, PeerFrameSplitter } from "@rookery/protocol/peer";
import { Clock, INSTANT } from "@rookery/stage";
import { describe, expect, it } from "vitest";
import { type ConnectionFault, Network } from "./network.ts";
import type { SimulatedSocket } from "./socket.ts";

const KERNEL_BYTES = 100;
const HELLO = {
  type: "hello",
  protoMin: PEER_PROTO.min,
  protoMax: PEER_PROTO.max,
  clusterId: "0".repeat(16),
  configHash: 0,
  fromSid: 1,
  toSid: 2,
  bootId: 1,
} as const;

/** Host 1 with a control and a pulse connection to host 2. `run` lets everything happen, and returns what did. */
function connected() {
  const clock = new Clock();
  const seen: string[] = [];
  const world = {
    get now() {
      return clock.now;
    },
    after: (us: number, call: () => void) => clock.after(us, call),
    inProcess: (_host: number, at: number, call: () => void) => clock.at(at, call),
    touch() {},
    say() {},
  };
  const network = new Network(world, 1, INSTANT);
  const watch = (socket: SimulatedSocket) => {
    const splitter = new PeerFrameSplitter(1000);
    const note = (what: string) => seen.push(`${socket.host}: ${what} at ${clock.now / 1000}`) > 0;
    socket.on("data", (bytes: Buffer) =>
      splitter.push(bytes, (message) => note(message.type === "readIndex" ? `${message.id}` : message.type)),
    );
    socket.on("error", ({ message }: Error) => note(message)).on("drain", () => note("drain"));
  };
  const write = (socket: SimulatedSocket, ...frames: Buffer[]) => {
    for (const frame of frames) socket.write(frame);
    socket.uncork();
  };
  const run = () => {
    for (let event = clock.next(); event !== undefined; event = clock.next()) event();
    return seen.splice(0);
  };
  const dial = (plane: Hello["plane"]) => {
    const socket = network.socket(1);
    watch(socket);
    socket.once("connect", () => write(socket, encodePeerMessage({ ...HELLO, plane })));
    network.connect(socket, 2);
    return socket;
  };
  for (const host of [1, 2]) network.listen(host, KERNEL_BYTES, watch);
  const control = dial("control");
  const pulse = dial("pulse");
  expect(run()).toEqual(["2: hello at 0", "2: hello at 0"]);
  return {
    network,
    control,
    pulse,
    dial,
    run,
    send: (socket: SimulatedSocket, ...ids: number[]) =>
      write(socket, ...ids.map((id) => encodePeerMessage({ type: "readIndex", id }))),
    strike: (action: ConnectionFault["action"], afterMessages: number) =>
      network.strike(1, 2, { action, plane: "control", afterMessages, ms: 30 }),
  };
}

describe("the simulated network", () => {
  it("stalls one connection between two messages of one write, while another overtakes it", () => {
    const { control, pulse, send, strike, run } = connected();
    strike("stall", 1);
    send(control, 1, 2, 3);
    send(pulse, 4);
    expect(run()).toEqual(["2: 1 at 0", "2: 4 at 0", "2: 2 at 30", "2: 3 at 30"]);
  });

  it("reports a backlog beyond the kernel's buffer, and its end", () => {
    const { control, send, strike, run } = connected();
    strike("stall", 0);
    send(control, 1);
    expect(control.writableLength).toBe(0);
    send(control, ...Array.from({ length: KERNEL_BYTES }, () => 1));
    expect(control.writableLength).toBeGreaterThan(0);
    expect(run().at(-1)).toBe("1: drain at 30");
  });

  it("hides the end of a half-open connection from its sender", () => {
    const { control, send, strike, run } = connected();
    strike("halfOpen", 1);
    send(control, 1, 2);
    expect(run()).toEqual(["2: 1 at 0", "2: ECONNRESET at 0"]);
    expect(control.destroyed).toBe(false);
  });

  it("refuses new connections of one plane only", () => {
    const { dial, strike, run } = connected();
    strike("refuse", 0);
    const sockets = [dial("control"), dial("bulk")];
    run();
    expect(sockets.map(({ destroyed }) => destroyed)).toEqual([true, false]);
  });

  it("delivers after the last of two cuts has ended", () => {
    const { network, control, send, run } = connected();
    network.cut([1], [2], false);
    network.cut([1], [2], false);
    send(control, 1);
    network.endCut([1], [2]);
    expect(run()).toEqual([]);
    network.endCut([1], [2]);
    expect(run()).toEqual(["2: 1 at 0"]);
  });

  it("resets a connection to a host that lost power only when the host is back, and the connection is used", () => {
    const { network, control, send, run } = connected();
    network.powerOff(2);
    network.stopped(2);
    send(control, 1);
    expect(run()).toEqual([]);
    network.listen(2, KERNEL_BYTES, () => {});
    send(control, 2);
    expect(run()).toEqual(["1: ECONNRESET at 0"]);
  });
});
