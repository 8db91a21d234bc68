import { createHash } from "node:crypto";
import { stream } from "@rookery/stage/chance";
import { expect, it } from "vitest";
import { HashRing } from "./hash-ring.ts";
import { pointsOf } from "./ring-points.ts";

interface Node {
  readonly id: string;
  readonly weight: number;
}

const OPTIONS = { id: ({ id }: Node) => id, weight: ({ weight }: Node) => weight, points: 12 };

/** The placement that every release must have, since processes of different releases share keys. */
function ownersOf(nodes: readonly Node[], keys: readonly string[]): (Node | undefined)[] {
  const hashOf = (text: string, part = 0) =>
    createHash("sha256")
      .update(text)
      .digest()
      .readUInt32BE(4 * part);
  const points = nodes
    .flatMap((node) =>
      Array.from({ length: Math.round(12 * node.weight) }, (_, at) => ({
        node,
        hash: hashOf(`${node.id}#${at >> 3}`, at & 7),
      })),
    )
    .sort((a, b) => a.hash - b.hash);
  return keys.map((key) => hashOf(key)).map((key) => (points.find(({ hash }) => hash >= key) ?? points[0])?.node);
}

it("a ring places keys as release 1.8 does, whichever ring it was made from", () => {
  const random = stream(1, "ring");
  const keys = Array.from({ length: 100 }, (_, at) => `key ${at}`);
  const nodes = new Map<string, Node>();
  let ring: HashRing<Node> | undefined;
  for (let step = 0; step < 100; step++) {
    for (let changes = random.below(4); changes > 0; changes--) {
      const id = `node ${random.below(12)}`;
      if (random.below(5) < 2) nodes.delete(id);
      else nodes.set(id, { id, weight: 1 + random.below(3) / 2 });
    }
    ring = new HashRing(nodes.values(), OPTIONS, ring);
    expect(keys.map((key) => ring?.get(key))).toEqual(ownersOf([...nodes.values()], keys));
  }
});

it("equal points are in the order of their names, whichever came first", () => {
  // Among so many points, a few are equal.
  const count = 100_000;
  const [a, b] = [new Map([["a", count]]), new Map([["b", count]])];
  const both = new Map([...b, ...a]);
  for (const earlier of [undefined, pointsOf(a), pointsOf(b)]) {
    const { hashes, owners } = pointsOf(both, earlier);
    const ties = [...hashes.keys()].filter((at) => hashes[at] === hashes[at + 1] && owners[at] !== owners[at + 1]);
    expect(new Set(ties.map((at) => owners[at]))).toEqual(new Set([0]));
  }
});
