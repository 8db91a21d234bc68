import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Server } from "node:net";
import { networkInterfaces } from "node:os";
import { afterEach, describe, expect, it } from "vitest";
import { type Logger, SILENT } from "../logger.ts";
import { listen, listenOnce } from "./listen.ts";

const servers: Server[] = [];

function newServer(): Server {
  const server = createServer((socket) => socket.end());
  servers.push(server);
  return server;
}

afterEach(() => {
  for (const server of servers.splice(0)) server.close();
});

function portOf(server: Server): number {
  return (server.address() as AddressInfo).port;
}

const hasIpv6 = Object.values(networkInterfaces()).some((all) => all?.some(({ address }) => address === "::1"));

describe("listening", () => {
  it.skipIf(!hasIpv6)(
    "a listener on all addresses accepts IPv4 and IPv6, however the wildcard is spelled",
    async () => {
      for (const host of ["*", "0.0.0.0", "::"]) {
        const server = newServer();
        await listen(server, { host, port: 0 }, { attempts: 1, logger: SILENT });
        for (const address of ["127.0.0.1", "::1"]) await once(connect(portOf(server), address), "connect");
      }
    },
  );

  it("listen binds the IPv4 address of a name, as Java does", async () => {
    const server = newServer();
    await listenOnce(server, { host: "localhost", port: 0 }, async () => [
      { address: "::1", family: 6 },
      { address: "127.0.0.1", family: 4 },
    ]);
    expect(server.address()).toMatchObject({ address: "127.0.0.1" });
  });

  it("listen waits for a port that is still in use, and logs that once", async () => {
    const predecessor = newServer();
    await listen(predecessor, { host: "127.0.0.1", port: 0 }, { attempts: 1, logger: SILENT });
    const port = portOf(predecessor);
    const said: object[] = [];
    const logger: Logger = {
      ...SILENT,
      warn(fields, message) {
        said.push({ ...fields, message });
        predecessor.close();
      },
    };
    const successor = newServer();
    await listen(successor, { host: "127.0.0.1", port }, { attempts: 0, pauseMs: 1, logger });
    expect(portOf(successor)).toBe(port);
    expect(said).toEqual([
      {
        code: "LISTEN_RETRY",
        address: "127.0.0.1",
        port,
        reason: "the port is still in use",
        attempt: 1,
        message: "cannot bind the port yet; retrying indefinitely (electionPortBindRetry)",
      },
    ]);
  });

  it("listen waits for a name that is published later, and resolves it at each attempt", async () => {
    const asked: unknown[] = [];
    const find = async (name: string) => {
      if (asked.push(name) < 3) throw Object.assign(new Error("getaddrinfo ENOTFOUND pod-1"), { code: "ENOTFOUND" });
      return [{ address: "127.0.0.1", family: 4 }];
    };
    await listen(newServer(), { host: "pod-1", port: 0 }, { attempts: 3, pauseMs: 1, find, logger: SILENT });
    expect(asked).toEqual(["pod-1", "pod-1", "pod-1"]);
  });

  it("listen gives up after the configured attempts, with the system's error, the address and the port", async () => {
    const holder = newServer();
    await listen(holder, { host: "127.0.0.1", port: 0 }, { attempts: 1, logger: SILENT });
    const port = portOf(holder);
    let attempts = 1;
    const patience = { attempts: 3, pauseMs: 1, wanted: () => ++attempts > 0, logger: SILENT };
    const refused = listen(newServer(), { host: "127.0.0.1", port }, patience);
    await expect(refused).rejects.toMatchObject({ code: "EADDRINUSE", address: "127.0.0.1", port });
    expect(attempts).toBe(3);
  });

  it("listen stops retrying when the port is no longer wanted", async () => {
    const holder = newServer();
    await listen(holder, { host: "127.0.0.1", port: 0 }, { attempts: 1, logger: SILENT });
    const place = { host: "127.0.0.1", port: portOf(holder) };
    const patience = { attempts: 0, pauseMs: 1, wanted: () => false, logger: SILENT };
    await expect(listen(newServer(), place, patience)).rejects.toThrow("stopped before it could listen");
  });
});
