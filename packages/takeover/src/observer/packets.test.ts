import { JuteReader } from "@rookery/protocol/client";
import { ByteSource, fromZooKeeper } from "@rookery/zookeeper-files/internal";
import { describe, expect, it } from "vitest";
import * as packets from "./packets.ts";

const bytes = (text: string) => Buffer.from(text.replace(/\s/g, ""), "hex");

/** From a 3.9.5 leader: the ephemeral /e is created. */
const INFORM =
  bytes(`00000008 0000000100000004 00000056 01000050b6870000 00000001 0000000100000004 000001a28513d014 0000000f
  00000002 2f65 00000000 00000001 0000001f 00000005 776f726c64 00000006 616e796f6e65 01 00000002 00000002 000000025de1f69e ffffffff`);

async function* inPieces(complete: Buffer, size: number) {
  for (let at = 0; at < complete.length; at += size) yield complete.subarray(at, at + size);
}

describe("packets of the quorum port", () => {
  it("quorum packets are encoded as ZooKeeper reads them", () => {
    expect(packets.observerInfo(77)).toEqual(
      bytes("00000010 0000000000000000 00000014 000000000000004d 00010000 0000000000000000 ffffffff"),
    );
    expect(packets.ackEpoch(0x1_0000_0002n)).toEqual(bytes("00000012 0000000100000002 00000004 ffffffff ffffffff"));
    expect(packets.ack(0x1_0000_0000n)).toEqual(bytes("00000003 0000000100000000 ffffffff ffffffff"));
    expect(packets.revalidate(0x4d0199aabbcc0000n, 4000)).toEqual(
      bytes("00000006 ffffffffffffffff 0000000c 4d0199aabbcc0000 00000fa0 ffffffff"),
    );
    const identities = [{ scheme: "ip", id: "::1" }];
    expect(packets.request({ session: -2n, cxid: 1, opcode: 15, body: bytes("abcd"), identities })).toEqual(
      bytes(`00000001 ffffffffffffffff 00000012 fffffffffffffffe 00000001 0000000f abcd
        00000001 00000002 6970 00000003 3a3a31`),
    );
    expect(packets.saslStep(bytes("ab"))).toEqual(bytes("5f2435013501edcc 00000000 00000001 ab"));
  });

  it("a ping is answered with empty data, and never with null", () => {
    expect(packets.ping(5n)).toEqual(bytes("00000005 0000000000000005 00000000 ffffffff"));
  });

  it("a transaction is decoded with its digest, also after the next leader's id", () => {
    const packet = packets.packetIn(new JuteReader(INFORM));
    const transaction = packets.transactionIn(packet);
    expect(transaction).toMatchObject({ session: 0x1000050b6870000n, cxid: 1, zxid: 0x1_0000_0004n, type: 15 });
    expect(fromZooKeeper(transaction)).toMatchObject({
      digest: 0x2_5de1_f69en,
      transaction: { change: { path: "/e" } },
    });
    const data = Buffer.concat([bytes("0000000000000003"), packet.data]);
    expect(packets.transactionIn({ ...packet, type: packets.PACKET.informAndActivate, data })).toEqual(transaction);
  });

  it("quorum packets are decoded from chunks of any size", async () => {
    const withIdentity = packets.request({
      session: 1n,
      cxid: 1,
      opcode: 1,
      body: INFORM,
      identities: [{ scheme: "a", id: "b" }],
    });
    const all = [INFORM, withIdentity, packets.ack(7n)];
    const complete = Buffer.concat(all);
    for (let size = 1; size <= complete.length; size++) {
      const source = new ByteSource(inPieces(complete, size));
      for (const one of all)
        expect(await source.record(packets.packetIn, 1000)).toEqual(packets.packetIn(new JuteReader(one)));
    }
  });

  it("quorum packets are refused if they are truncated, too long, or have impossible lengths", async () => {
    const read = (complete: Buffer) => new ByteSource(inPieces(complete, 7)).record(packets.packetIn, 1000);
    for (let length = 0; length < INFORM.length; length++)
      await expect(read(INFORM.subarray(0, length))).rejects.toMatchObject({ code: "TRUNCATED" });
    await expect(read(packets.ping(0n, Array(100).fill([1n, 1])))).rejects.toMatchObject({ code: "TRUNCATED" });
    await expect(read(bytes("00000005 0000000000000000 fffffffe ffffffff"))).rejects.toMatchObject({
      code: "BAD_LENGTH",
    });
    await expect(read(bytes("00000005 0000000000000000 ffffffff fffffffe"))).rejects.toMatchObject({
      code: "BAD_COUNT",
    });
  });
});
