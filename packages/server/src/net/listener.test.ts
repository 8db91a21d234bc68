/** The ports for clients, on a real server whose ensemble a client changes. */
import { OpCode } from "@rookery/protocol/client";
import type { RequestOf, RequestOpCode } from "@rookery/protocol/internal";
import { MemoryDisk, openMemoryEngine } from "@rookery/storage";
import { RawClient } from "@rookery/testkit/client";
import { ENSEMBLE_DEFAULTS } from "@rookery/testkit/ensemble-options";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { STATE_TABLES } from "../index.ts";
import { SILENT } from "../logger.ts";
import type { EnsembleMember } from "../options.ts";
import { type RunningServer, startServer } from "../server.ts";
import { reservePorts } from "../testing/reserved-ports.ts";

let ports: readonly number[];
let release: () => void;
let disk: MemoryDisk;
const warnings: string[] = [];
const infos: object[] = [];
beforeEach(async () => {
  disk = new MemoryDisk();
  ({ ports, release } = await reservePorts(4));
});
afterEach(() => release());

function start(peerPort: number, clientPort: number, namesHost = true): Promise<RunningServer> {
  const member: EnsembleMember = {
    sid: 1,
    role: "participant",
    weight: 1,
    group: 0,
    host: "127.0.0.1",
    peerPort,
    electionPort: peerPort,
    clientPort,
    clientHost: namesHost ? "127.0.0.1" : undefined,
  };
  const ensemble = {
    ...ENSEMBLE_DEFAULTS,
    sid: 1,
    members: [member],
    electionTimeoutMs: 1000,
    standaloneEnabled: false,
  };
  const logger = {
    ...SILENT,
    info: (fields: object) => infos.push(fields),
    warn: (_: object, message: string) => warnings.push(message),
  };
  const engine = openMemoryEngine({ tables: STATE_TABLES, disk, sid: 1, nonce: 7 });
  return startServer(engine, { clientPort, ensemble, reconfigEnabled: true, skipAcl: true }, logger);
}

/** The reply of the server at that port to one request in a new session, or the code of the system's error. */
async function ask<O extends RequestOpCode>(port: number, op: O, request: RequestOf<O>) {
  const client = new RawClient(port);
  try {
    return (await (await client.open()).request(op, request))?.body;
  } catch (error) {
    return ((error as Error).cause as NodeJS.ErrnoException | undefined)?.code;
  } finally {
    client.drop();
  }
}

it("the listener opens the client port of a reconfig, also after a restart, and closes it when the port changes again", async () => {
  const [peer = 0, own = 0, second = 0, third = 0] = ports;
  const root = (port: number) => ask(port, OpCode.getData, { path: "/", watch: false });
  const move = (at: number, to: number) => {
    const joiningServers = `server.1=127.0.0.1:${peer}:${peer}:participant;127.0.0.1:${to}`;
    return ask(at, OpCode.reconfig, { joiningServers, leavingServers: null, newMembers: null, curConfigId: -1n });
  };
  {
    await using server = await start(peer, own);
    await server.serving;
    await move(own, second);
    expect(await root(second)).toBeInstanceOf(Buffer);
    expect(await root(own)).toBeInstanceOf(Buffer);
  }
  await using server = await start(peer, own);
  await server.serving;
  expect(await root(second)).toBeInstanceOf(Buffer);
  await move(second, third);
  expect([await root(third), await root(second)]).toEqual([expect.any(Buffer), "ECONNREFUSED"]);
  warnings.length = 0;
  await move(third, peer);
  await vi.waitFor(() => expect(warnings.join()).toMatch(/cannot bind the reconfigured address/));
  expect(await root(own)).toBeInstanceOf(Buffer);
});

it("a reconfig whose line names no client host opens its port only at clientPortAddress", async () => {
  const [peer = 0, own = 0, second = 0] = ports;
  await using server = await start(peer, own, false);
  await server.serving;
  const joiningServers = `server.1=127.0.0.1:${peer}:${peer}:participant;0.0.0.0:${second}`;
  await ask(own, OpCode.reconfig, { joiningServers, leavingServers: null, newMembers: null, curConfigId: -1n });
  const opened = { code: "RECONFIG_PORT_OPEN", address: "127.0.0.1", port: second };
  await vi.waitFor(() => expect(infos).toContainEqual(expect.objectContaining(opened)));
});
