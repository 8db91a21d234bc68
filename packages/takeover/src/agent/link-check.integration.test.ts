import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { connect } from "@rookery/client";
import { createAuthority, issue, pemPair, toPem } from "@rookery/credentials";
import { startTestServer } from "@rookery/server/testing";
import { reservePorts } from "@rookery/testkit/ports";
import { testDirectory } from "@rookery/testkit/vitest";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { membersOf, StoppedHost, WITH_CUTOVER } from "../../test/stopped-host.ts";
import { type Answer, blockers, type Status } from "../control-messages.ts";
import type { Reach } from "../host.ts";
import { checkPeers } from "../operator/check-peers.ts";
import { isFenced } from "../zookeeper/fence.ts";
import { LinkCheck, refusalOfMembers } from "./link-check.ts";
import { openPeerProbe, type PeerProbeOptions } from "./peer-probe.ts";
import { checkStart } from "./preflight.ts";
import { runTakeover } from "./run.ts";
import { readRecord } from "./stage-file.ts";

type Security = Omit<PeerProbeOptions, "sid" | "members" | "listenOnAllIps">;

const IDS = [1, 2, 3];
const VALID = { from: new Date(Date.now() - 86_400_000), to: new Date(Date.now() + 86_400_000) };
const AUTHORITY = createAuthority({ commonName: "CA", ...VALID });

function tlsFor(host: string, signer = AUTHORITY): Security {
  const directory = testDirectory();
  const keyStore = join(directory, "key.pem");
  const trustStore = join(directory, "ca.pem");
  const { cert, key } = pemPair(issue(signer, { commonName: host, hosts: [host], ...VALID }));
  writeFileSync(keyStore, cert + key);
  writeFileSync(trustStore, toPem(AUTHORITY.certificate));
  return { secure: true, tls: { keyStore, trustStore } };
}

function saslWith(password: string): Security {
  const users = new Map([["peer", "secret"]]);
  return { sasl: { server: { users }, learner: { user: "peer", password }, demanded: true } };
}

/** Three hosts whose ZooKeeper servers run, and server 3 leads. */
async function hostsWith(securityOf: (sid: number) => Security) {
  const { ports, release } = await reservePorts(3);
  onTestFinished(release);
  const members = membersOf(ports);
  return Promise.all(
    IDS.map(async (sid) => {
      const security = securityOf(sid);
      return Object.assign(await StoppedHost.with(WITH_CUTOVER, 1, { sid, members }), {
        openPeerProbe: () => openPeerProbe({ timeoutMs: 60_000, ...security, sid, members, listenOnAllIps: false }),
        ask: async (address = "") => `Zxid: 0x1\nMode: ${address === "server-3" ? "leader" : "follower"}\n`,
      });
    }),
  );
}

/** What `go` would object to. @param callMs - How long a failed call is repeated. */
async function blockersWith(securityOf: (sid: number) => Security, callMs: number): Promise<readonly string[]> {
  const hosts = await hostsWith(securityOf);
  const statuses = new Map<number, Status>(
    IDS.map((id) => [id, { id, address: `server-${id}`, stage: "following", checksLinks: true }]),
  );
  // No server calls before all listen, as happens with the time that a real check allows.
  const probes = await Promise.all(hosts.map((host) => host.openPeerProbe()));
  await Promise.all(probes.slice(0, 2).map((probe) => probe.listen()));
  const checks = hosts.map((host) => new LinkCheck(host, "q", statuses, false, callMs));
  onTestFinished(async () => void (await Promise.all([...checks, ...probes].map((one) => one.close()))));
  await expect.poll(() => checks.every(({ result }) => result !== undefined), { timeout: 60_000 }).toBe(true);
  for (const [at, { result }] of checks.entries()) {
    const answer = { question: "q", findings: [], links: result?.links } as Partial<Answer> as Answer;
    statuses.set(at + 1, { ...(statuses.get(at + 1) as Status), answer });
  }
  return blockers(hosts[0]?.settings.members ?? [], IDS, statuses, "q");
}

describe("the test connections before a cutover", () => {
  it.each([
    { how: "without TLS", securityOf: () => ({}) },
    { how: "with TLS and SASL", securityOf: () => ({ ...tlsFor("127.0.0.1"), ...saslWith("secret") }) },
  ])("the test connections find no blocker $how", async ({ securityOf }) => {
    expect(await blockersWith(securityOf, 30_000)).toEqual([]);
  });

  const but = (odd: number, security: () => Security, usual: () => Security) => (sid: number) =>
    sid === odd ? security() : usual();
  const goodTls = () => tlsFor("127.0.0.1");

  // kills mutation: links-before-cutover
  it.each([
    { what: "a shared certificate", securityOf: () => tlsFor("zookeeper"), says: "is not for 127.0.0.1" },
    {
      what: "the leader's certificate for another host",
      securityOf: but(3, () => tlsFor("elsewhere"), goodTls),
      says: "the certificate of server 3 is not for 127.0.0.1",
    },
    {
      what: "a certificate of another CA",
      securityOf: but(3, () => tlsFor("127.0.0.1", createAuthority({ commonName: "Other", ...VALID })), goodTls),
      says: "server 3 cannot connect to Rookery on server 1",
    },
    { what: "TLS on two servers only", securityOf: but(3, () => ({}), goodTls), says: "over TLS only" },
    {
      what: "a wrong SASL password",
      securityOf: but(
        2,
        () => saslWith("wrong"),
        () => saslWith("secret"),
      ),
      says: "server 2 cannot connect to Rookery on server 1",
    },
  ])("the test connections block the cutover for $what", async ({ securityOf, says }) => {
    expect((await blockersWith(securityOf, 0)).join("\n")).toContain(says);
  });

  it("the link check holds the quorum port until the others have answered, and frees it for ZooKeeper", async () => {
    const [first, second] = (await hostsWith(() => ({}))) as Awaited<ReturnType<typeof hostsWith>>;
    const check = new LinkCheck(first as StoppedHost, "q", new Map(), true);
    await expect.poll(() => check.result, { timeout: 60_000 }).toEqual({ links: [] });
    const caller = await second?.openPeerProbe();
    const other = { id: 2, address: "", stage: "following", checksLinks: true } as const;
    const answered = { ...other, answer: { question: "q" } as Answer };
    expect([check.isOver(new Map([[2, other]])), check.isOver(new Map([[2, answered]]))]).toEqual([false, true]);
    expect(await caller?.call(1, false)).toEqual({ outcome: "connected" });
    await check.close();
    expect(await caller?.call(1, false)).toMatchObject({ outcome: "absent" });
  });
});

describe("a server that listens and is silent", () => {
  const TIMEOUT = { outcome: "timeout", why: "no answer within 60000 ms" } as const;

  /** A call that has sent its first bytes to such a server. */
  async function calling(security: Security) {
    const [, host] = await hostsWith(() => security);
    const silent = createServer();
    onTestFinished(() => void silent.close());
    await once(silent.listen(host?.settings.members[0]?.peerPort, "127.0.0.1"), "listening");
    const probe = await host?.openPeerProbe();
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
    onTestFinished(() => void vi.useRealTimers());
    const reach = probe?.call(1, false);
    const [socket] = await once(silent, "connection");
    socket.on("error", () => {});
    await once(socket, "data");
    return { probe, reach };
  }

  /** A host whose calls end in these ways, and then time out. */
  async function hostWhoseCallsEnd(...reaches: Reach[]) {
    const call = async () => reaches.shift() ?? TIMEOUT;
    const probe = { call, callSelf: call, listen: async () => {}, close: async () => {} };
    return Object.assign((await hostsWith(() => ({})))[1] as StoppedHost, { openPeerProbe: async () => probe });
  }

  it.each([
    { how: "without TLS", security: () => ({}) },
    { how: "with TLS", security: () => tlsFor("127.0.0.1") },
    { how: "with SASL", security: () => saslWith("secret") },
  ])("a silent server is reported as a timeout $how", async ({ security }) => {
    const { reach } = await calling(security());
    vi.advanceTimersByTime(60_000);
    expect(await reach).toEqual(TIMEOUT);
  });

  it("a silent server is reported as a timeout if the check ends first", async () => {
    const { probe, reach } = await calling(tlsFor("127.0.0.1"));
    await probe?.close();
    expect(await reach).toEqual({ outcome: "timeout", why: "no answer before the connection test ended" });
  });

  it("a timeout does not hide an earlier refusal", async () => {
    const host = await hostWhoseCallsEnd({ outcome: "refused", why: "a wrong certificate" });
    const check = new LinkCheck(host, "q", new Map([[1, { id: 1, address: "", stage: "member" }]]), false, 300);
    onTestFinished(() => check.close());
    expect(await check.finished).toEqual({ links: [{ id: 1, problem: "a wrong certificate" }] });
  });

  it("a silent server blocks the takeover, with a message that does not blame the settings", async () => {
    const host = await hostWhoseCallsEnd();
    expect(await refusalOfMembers(host, [1])).toContain(TIMEOUT.why);
    expect(await checkStart(host)).toEqual([{ level: "stop", text: expect.stringContaining("this host's load") }]);
  });

  it.each([0, Number.NaN, Number.POSITIVE_INFINITY])("a probe timeout of %d ms is refused", async (timeoutMs) => {
    const opening = openPeerProbe({ sid: 1, members: [], listenOnAllIps: false, timeoutMs });
    await expect(opening).rejects.toThrow(`timeoutMs must be from 1 to 600000, not ${timeoutMs}`);
  });
});

describe("check --peers", () => {
  /** The host of server `sid`, whose ZooKeeper has this mode. The other two are followers, and listen. */
  async function checking(sid: number, mode: string, securityOf: (sid: number) => Security) {
    const hosts = await hostsWith(securityOf);
    const server = await startTestServer();
    onTestFinished(() => server.stop());
    const others = await Promise.all(hosts.filter((_, at) => at + 1 !== sid).map((host) => host.openPeerProbe()));
    onTestFinished(async () => void (await Promise.all(others.map((one) => one.close()))));
    await Promise.all(others.map((one) => one.listen()));
    const lines: string[] = [];
    const host = Object.assign(hosts[sid - 1] as StoppedHost, {
      connect: () => connect(server.connectString),
      say: (line = "") => void lines.push(line),
      ask: async (address = "") => `Zxid: 0x1\nMode: ${address === "127.0.0.1:1" ? mode : "follower"}\n`,
    });
    const members = host.settings.members.map((line) => ({ ...line, clientPort: line.sid === sid ? 1 : 2 }));
    Object.assign(host, { settings: { ...host.settings, members } });
    return { host, server, others, lines };
  }
  const { signal } = new AbortController();

  it("check --peers passes if this host connects to all others", async () => {
    const { host, lines } = await checking(3, "leader", () => tlsFor("127.0.0.1"));
    expect(await checkPeers(host, signal)).toBe(true);
    expect(lines).toEqual(["ok   connected to Rookery on server 1", "ok   connected to Rookery on server 2"]);
  });

  it("check --peers fails with the reason if another server has a wrong certificate", async () => {
    const { host, lines } = await checking(3, "leader", (sid) => tlsFor(sid === 2 ? "elsewhere" : "127.0.0.1"));
    expect(await checkPeers(host, signal, 0)).toBe(false);
    expect(lines[1]).toMatch(/^stop cannot connect to Rookery on server 2: .*is not for 127.0.0.1/);
  });

  it("check --peers listens beside a follower, and frees the quorum port when ZooKeeper closes its connections", async () => {
    const { host, server, others } = await checking(1, "follower", () => ({}));
    const outcome = checkPeers(host, signal, 600_000).catch(({ message }) => message);
    await expect.poll(() => others[0]?.call(1, false), { timeout: 60_000 }).toEqual({ outcome: "connected" });
    await server.stop();
    expect(await outcome).toContain("ZooKeeper closed the connection");
    expect(await others[0]?.call(1, false)).toMatchObject({ outcome: "absent" });
  });
});

describe("a stopped server, as in a pod", () => {
  // kills mutation: start-before-vote
  it.each([
    { what: "does not accept its own certificate", security: () => tlsFor("zookeeper"), says: "is not for 127.0.0.1" },
    {
      what: "cannot open its key store",
      security: () => ({ secure: true, tls: { keyStore: "/nowhere" } }),
      says: "would not start",
    },
  ])("a stopped server leaves the vote to ZooKeeper if it $what", async ({ security, says }) => {
    const [host] = (await hostsWith(security)) as StoppedHost[] as [StoppedHost];
    await expect(runTakeover(host, new AbortController().signal)).rejects.toThrow(says);
    expect([await isFenced(host.settings), await readRecord(host.settings.dataDir)]).toEqual([false, undefined]);
  });

  it("a stopped server waits without a vote while it cannot connect to an earlier member", async () => {
    const [first, second] = await hostsWith((sid) => tlsFor(sid === 1 ? "elsewhere" : "127.0.0.1"));
    const member = await first?.openPeerProbe();
    onTestFinished(() => member?.close());
    await member?.listen();
    const stop = new AbortController();
    const host = Object.assign(second as StoppedHost, {
      ask: async () => "",
      logger: { ...second?.logger, warn: ({ problem }: { problem: string }) => stop.abort(problem) },
    });
    await runTakeover(host, stop.signal);
    expect(stop.signal.reason).toMatch(/cannot connect to Rookery on server 1: .* waits without a vote/);
    expect(await isFenced(host.settings)).toBe(false);
  });
});
