/** The ports for clients, on a real server whose ensemble a client changes. */
import { once } from "node:events";
import { connect } from "node:net";
import { connectRequest, JuteWriter } from "@rookery/protocol/client";
import { MemoryDisk, openMemoryEngine } from "@rookery/storage";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { requests } from "../../test/cluster.ts";
import { STATE_TABLES } from "../index.ts";
import { SILENT } from "../logger.ts";
import type { EnsembleMember } from "../options.ts";
import { type RunningServer, startServer } from "../server.ts";
import { reservePorts } from "../testing/reserved-ports.ts";

let ports: readonly number[];
let release: () => void;
const disk = new MemoryDisk();
const warnings: string[] = [];
beforeEach(async () => {
  ({ ports, release } = await reservePorts(4));
});
afterEach(() => release());

function start(peerPort: number, clientPort: number): Promise<RunningServer> {
  const member: EnsembleMember = {
    ...{ sid: 1, role: "participant", weight: 1, group: 0 },
    ...{ host: "127.0.0.1", peerPort, electionPort: peerPort, clientHost: "127.0.0.1", clientPort },
  };
  const given = { sid: 1, members: [member], initLimit: 10, syncLimit: 5, listenOnAllIps: false, readOnly: false };
  const more = { localSessions: false, localSessionsUpgrading: false, leaderServes: true, vouched: false };
  const ensemble = { ...given, ...more, electionTimeoutMs: 1000, standaloneEnabled: false };
  const logger = { ...SILENT, warn: (_: object, message: string) => warnings.push(message) };
  const engine = openMemoryEngine({ tables: STATE_TABLES, disk, sid: 1, nonce: 7 });
  return startServer(engine, { clientPort, ensemble, reconfigEnabled: true, skipAcl: true }, logger);
}

/** What the server at that port answers to a frame in a new session, or the code of the error. */
async function ask(port: number, frame: Buffer): Promise<Buffer | string> {
  const socket = connect(port, "127.0.0.1");
  try {
    await once(socket, "connect");
    const out = new JuteWriter();
    const session = { sessionId: 0n, password: new Uint8Array(16), timeoutMs: 10_000 };
    connectRequest.encode(out, { protocolVersion: 0, lastZxidSeen: 0n, readOnly: false, ...session });
    socket.write(withLength(Buffer.from(out.take())));
    await once(socket, "data");
    socket.write(withLength(frame));
    return ((await once(socket, "data")) as [Buffer])[0];
  } catch (error) {
    return `${(error as NodeJS.ErrnoException).code}`;
  } finally {
    socket.destroy();
  }
}

function withLength(frame: Buffer): Buffer {
  const length = Buffer.alloc(4);
  length.writeInt32BE(frame.length);
  return Buffer.concat([length, frame]);
}

it("opens the port to which a reconfig sends clients, at once and after a restart, and closes it when there is another", async () => {
  const [peer = 0, own = 0, second = 0, third = 0] = ports;
  const line = (port: number) => ({ joining: `server.1=127.0.0.1:${peer}:${peer}:participant;127.0.0.1:${port}` });
  const root = requests.get(1, "/");
  {
    await using server = await start(peer, own);
    await server.serving;
    await ask(own, requests.reconfig(1, line(second)));
    expect(await ask(second, root)).toBeInstanceOf(Buffer);
    expect(await ask(own, root)).toBeInstanceOf(Buffer);
  }
  await using server = await start(peer, own);
  await server.serving;
  expect(await ask(second, root)).toBeInstanceOf(Buffer);
  await ask(second, requests.reconfig(1, line(third)));
  expect([await ask(third, root), await ask(second, root)]).toEqual([expect.any(Buffer), "ECONNREFUSED"]);
  warnings.length = 0;
  await ask(third, requests.reconfig(1, line(peer)));
  await vi.waitFor(() => expect(warnings.join()).toMatch(/cannot listen where the ensemble says/));
  expect(await ask(own, root)).toBeInstanceOf(Buffer);
});
