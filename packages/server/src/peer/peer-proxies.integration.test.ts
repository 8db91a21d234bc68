/** Members whose peer ports are behind proxies, so that the source address of a call is not the caller's. */
import { once } from "node:events";
import { connect, createServer } from "node:net";
import type { PeerMessage } from "@rookery/protocol/peer";
import { describe, expect, it } from "vitest";
import { cleanups, freePorts, member, type Station, station } from "../../test/stations.ts";
import type { PeerMeshOptions } from "./peer-mesh.ts";

const IDS = [1, 2, 3];
const BULK: PeerMessage = {
  type: "snapshotCredit",
  position: { index: 5, epoch: 1, counter: 4, chain: 3 },
  credits: 1,
};

const ownAddress = (sid: number) => `127.0.1.${sid}`;
const proxyAddress = (sid: number) => `127.0.2.${sid}`;

/** Passes the calls at `host` on to a server, from the address `source`. */
async function relay(host: string, port: number, sid: number, source: string): Promise<void> {
  const server = createServer({ noDelay: true }, (caller) => {
    const called = connect({ host: ownAddress(sid), port, localAddress: source, noDelay: true });
    caller.pipe(called).pipe(caller);
    caller.on("error", () => {}).on("close", () => called.destroySoon());
    called.on("error", () => {}).on("close", () => caller.destroySoon());
  });
  await once(server.listen(port, host), "listening");
  cleanups.push(() => void server.close());
}

/** `server2.example` has the address of server 2's proxy, or that of the proxy which `sidOf` chooses. */
function resolver(sidOf = (sid: number) => sid): NonNullable<PeerMeshOptions["findAddresses"]> {
  return (name, done) => done(null, [{ address: proxyAddress(sidOf(Number(/\d/.exec(name)?.[0]))), family: 4 }]);
}

function stationAt(port: number, sid: number, ids: readonly number[], findAddresses = resolver()): Station {
  const members = ids.map((id) => ({ ...member(id, port), host: `server${id}.example` }));
  return station(sid, members, { findAddresses, listenHost: ownAddress(sid), silenceMs: 5000 });
}

/** A bulk connection is opened by its first sender, so a message goes to the address that the sender has learned. */
async function sendsBulk(sender: Station, from: number, receiver: Station, to: number): Promise<void> {
  sender.mesh.send(to, BULK);
  await receiver.hears(`${from}: snapshotCredit`);
}

describe.runIf(process.platform === "linux")("members behind proxies", () => {
  it("do not call, or pass on, the address of a proxy on their own machine", async () => {
    const [port = 0] = await freePorts(1);
    for (const sid of IDS) await relay(proxyAddress(sid), port, sid, ownAddress(sid));
    const [one, two, three] = IDS.map((sid) => stationAt(port, sid, IDS)) as [Station, Station, Station];
    // Server 3 has been called by server 1 when server 2 comes, and could tell it where server 1 seems to be.
    await Promise.all([three.mesh.start(), one.mesh.start()]);
    await Promise.all([three.hears("up 1"), one.hears("up 3")]);
    await two.mesh.start();
    await Promise.all([one, two, three].map((each) => each.hears(/^up/, 2)));
    await sendsBulk(three, 3, one, 1);
    await sendsBulk(three, 3, two, 2);
    await sendsBulk(two, 2, one, 1);
    expect([one, two, three].flatMap(({ said }) => said.filter((line) => /^(refused|bulk down)/.test(line)))).toEqual(
      [],
    );
  });

  it("forget a caller's address that leads back to themselves, and blame no myid", async () => {
    const [port = 0] = await freePorts(1);
    await relay(proxyAddress(1), port, 1, proxyAddress(1));
    await relay(proxyAddress(2), port, 2, proxyAddress(2));
    const one = stationAt(port, 1, [1, 2], resolver());
    // Server 2 learns where server 1 is only after that has called.
    let isKnown = false;
    const two = stationAt(port, 2, [1, 2], (name, done) =>
      isKnown ? resolver()(name, done) : done(new Error("ENOTFOUND")),
    );
    await two.mesh.start();
    await one.mesh.start();
    await two.hears("up 1");
    isKnown = true;
    two.mesh.send(1, BULK);
    await two.hears("bulk down 1");
    await sendsBulk(two, 2, one, 1);
    expect(two.said.filter((line) => line.startsWith("refused"))).toEqual([]);
  });

  it("still blame the server lines if a member's name leads to themselves", async () => {
    const [port = 0] = await freePorts(1);
    await relay(proxyAddress(1), port, 1, proxyAddress(1));
    const one = stationAt(
      port,
      1,
      [1, 2],
      resolver(() => 1),
    );
    await one.mesh.start();
    await one.hears(/^refused/);
    expect(one.said[0]).toContain("the server lines and the myid files do not fit together");
  });
});
