import { once } from "node:events";
import { type AddressInfo, connect as connectPlain, createServer, type Socket } from "node:net";
import { Duplex } from "node:stream";
import { setImmediate as nextIteration } from "node:timers/promises";
import { connect } from "node:tls";
import { stream } from "@rookery/stage/chance";
import { describe, expect, it, onTestFinished } from "vitest";
import { TestCertificates } from "../../test/certificates.ts";
import { SILENT } from "../logger.ts";
import { RUNTIME } from "../runtime.ts";
import { TlsAcceptor } from "./acceptor.ts";
import { type Handshake, HandshakePacer } from "./handshake-pacer.ts";
import { TlsIdentity } from "./key-store-reloader.ts";

const STEP_MS = 2;

interface Storm {
  readonly clients: number;
  readonly roundTripMs: number;
  /** What the server's other work takes in each iteration. */
  readonly otherMs: number;
  /** What the requests of a new client take. */
  readonly requestsMs?: number;
  /** The network holds all replies back until then. */
  readonly stalledUntilMs?: number;
}

/**
 * A storm in simulated time. Clients give up after 3 s and try again. Both steps of a handshake take {@link STEP_MS}.
 */
async function simulate(seed: number, { clients, roundTripMs, otherMs, requestsMs = 0, stalledUntilMs = 0 }: Storm) {
  let nowMs = 0;
  const chance = stream(seed);
  const backOffMs = () => chance.uniform(0, 1024);
  const deferred: (() => void)[] = [];
  const pacer = new HandshakePacer({ monotonicMs: () => nowMs, defer: (task) => void deferred.push(task) });
  const seen = { starts: 0, longestIterationMs: 0, endedMs: 0 };
  const attemptAt = (helloMs: number) => {
    const attempt = {
      helloMs,
      isQueued: false,
      isReading: true,
      replyMs: Number.POSITIVE_INFINITY,
      async start() {
        seen.starts++;
        nowMs += STEP_MS;
        attempt.replyMs = Math.max(stalledUntilMs, nowMs + roundTripMs);
      },
      setReading(isReading: boolean) {
        attempt.isReading = isReading;
      },
    };
    return attempt satisfies Handshake;
  };
  const attempts = new Set(Array.from({ length: clients }, () => attemptAt(backOffMs())));
  while (attempts.size > 0 && nowMs < 60_000) {
    const polledMs = nowMs;
    nowMs += otherMs;
    for (const attempt of attempts) {
      if (polledMs > attempt.helloMs + 3000) {
        pacer.remove(attempt);
        attempts.delete(attempt);
        attempts.add(attemptAt(polledMs + backOffMs()));
      } else if (attempt.replyMs <= polledMs && attempt.isReading) {
        nowMs += STEP_MS + requestsMs;
        pacer.completed(attempt);
        attempts.delete(attempt);
      } else if (attempt.helloMs <= polledMs && !attempt.isQueued) {
        attempt.isQueued = true;
        pacer.add(attempt);
      }
    }
    for (const task of deferred.splice(0)) task();
    await nextIteration();
    seen.longestIterationMs = Math.max(seen.longestIterationMs, nowMs - polledMs);
  }
  return { ...seen, endedMs: nowMs };
}

describe.each([1, 2])("a storm of handshakes, seed %i,", (seed) => {
  it("a storm of handshakes takes no longer for distant clients, and keeps each iteration short", async () => {
    const { endedMs, longestIterationMs } = await simulate(seed, { clients: 300, roundTripMs: 300, otherMs: 1 });
    expect(endedMs).toBeLessThan(2300);
    expect(longestIterationMs).toBeLessThan(25);
  });

  it("a storm of handshakes does not lengthen its own time slices", async () => {
    const { longestIterationMs } = await simulate(seed, { clients: 300, roundTripMs: 0, otherMs: 1, requestsMs: 3 });
    expect(longestIterationMs).toBeLessThan(10);
  });

  // kills mutation: newest-handshake-first
  it("a server that cannot keep up with handshakes wastes little on clients that are about to give up", async () => {
    const { starts, endedMs } = await simulate(seed, { clients: 1500, roundTripMs: 300, otherMs: 20 });
    expect(starts).toBeLessThan(1500 * 1.1);
    // Handshakes get at least a third of the time.
    expect(endedMs).toBeLessThan(3 * 1500 * 2 * STEP_MS);
  });

  // kills mutation: handshake-slice
  it("a storm of handshakes leaves a busy server at least a third of its time", async () => {
    const { longestIterationMs } = await simulate(seed, { clients: 600, roundTripMs: 70, otherMs: 20 });
    expect(longestIterationMs).toBeLessThan(60);
  });

  // kills mutation: pause-handshakes
  it("a storm of handshakes keeps each iteration short when all replies come at once", async () => {
    const storm = { clients: 300, roundTripMs: 10, otherMs: 1, stalledUntilMs: 1500 };
    const { endedMs, longestIterationMs } = await simulate(seed, storm);
    expect(endedMs).toBeLessThan(3000);
    expect(longestIterationMs).toBeLessThan(25);
  });
});

describe("an acceptor", () => {
  /** Its clock advances by 20 ms whenever a connection is handed out, and at no other time. */
  async function listening() {
    const certificates = new TestCertificates();
    const keyStore = certificates.store("server.pem", certificates.issue({ commonName: "server" }));
    const identity = await TlsIdentity.open("clients", { keyStore, clientAuth: "none" }, RUNTIME, SILENT);
    const seen = { served: 0, refused: [] as string[], accepted: [] as Socket[] };
    const acceptor = new TlsAcceptor({
      identity,
      runtime: { ...RUNTIME, monotonicMs: () => 20 * seen.served },
      checksAddresses: false,
      onRefused: (_, reason) => seen.refused.push(reason),
    });
    const server = createServer({ pauseOnConnect: true }, (socket) => seen.accepted.push(socket));
    await once(server.listen(0, "127.0.0.1"), "listening");
    onTestFinished(() => {
      for (const socket of seen.accepted) socket.destroy();
      server.close();
      identity.close();
      certificates[Symbol.dispose]();
    });
    const acceptAll = async (count: number) => {
      while (seen.accepted.length < count) await once(server, "connection");
      for (const socket of seen.accepted) acceptor.accept(socket, false, () => seen.served++);
    };
    return { seen, acceptAll, port: (server.address() as AddressInfo).port };
  }

  /** A TLS client whose flights the test sends. */
  function clientOf(port: number) {
    const raw = connectPlain(port, "127.0.0.1").on("error", () => {});
    const link = new Duplex({
      read() {},
      write(bytes, _, done) {
        link.emit("flight", bytes);
        done();
      },
    });
    raw.on("data", (bytes) => link.push(bytes));
    const flight = async () => (await once(link, "flight"))[0] as Buffer;
    const hello = flight();
    const secure = connect({ socket: link, rejectUnauthorized: false }).on("error", () => {});
    onTestFinished(() => void [secure.destroy(), raw.destroy()]);
    return { raw, hello, flight };
  }

  it("a TLS acceptor does not answer a client that has left", async () => {
    const { seen, acceptAll, port } = await listening();
    const { raw, hello } = clientOf(port);
    const closed = once(raw, "close");
    await once(raw.end(await hello), "finish");
    await acceptAll(1);
    await closed;
    expect([raw.bytesRead, seen.refused]).toEqual([0, [expect.stringContaining("before this server had answered")]]);
  });

  it("a TLS acceptor answers all hellos without waiting for a reply, and reads a bunch of replies over several iterations", async () => {
    const { seen, acceptAll, port } = await listening();
    const clients = Array.from({ length: 12 }, () => clientOf(port));
    await acceptAll(clients.length);
    const replies = await Promise.all(
      clients.map(async ({ raw, hello, flight }) => {
        raw.write(await hello);
        return flight();
      }),
    );
    for (const [at, { raw }] of clients.entries()) raw.write(replies[at] as Buffer);
    let mostAtOnce = 0;
    while (seen.served < clients.length) {
      const before = seen.served;
      await nextIteration();
      mostAtOnce = Math.max(mostAtOnce, seen.served - before);
    }
    expect(mostAtOnce).toBeLessThanOrEqual(2);
  });
});
