/** Consistent hashing: when a node comes or goes, only the keys of that node move. */

import { CoordinationError, checkArgument, checkOptions, type OptionRules, type Rule, rules } from "@rookery/client";
import { ITERABLE, POSITIVE_INTEGER, syncResult } from "../support/checks.ts";
import { digest, type Points, pointsOf } from "./ring-points.ts";

export interface HashRingOptions<Node> {
  /** The id of a node. Two nodes with the same id count once. */
  readonly id: (node: Node) => string;
  /** How large a node's share is, compared with the others'. A positive number, default 1. */
  readonly weight?: ((node: Node) => number) | undefined;
  /**
   * How many points a node of weight 1 has on the ring. More points make the shares more even. A positive integer,
   * default 128.
   */
  readonly points?: number | undefined;
}

const POINTS = 128;

/** If `id` returned undefined, all nodes would collapse into one. */
const ID: Rule = { must: "a string", allows: (value) => value !== undefined && typeof value !== "object" };
const RING_RULES: OptionRules<HashRingOptions<unknown>> = {
  id: rules.required(rules.function),
  weight: rules.function,
  points: POSITIVE_INTEGER,
};

/**
 * A consistent hash ring. A key belongs to the first node at or after the key's hash. The points depend only on the ids
 * and the weights, so every process with the same nodes finds the same node for a key. The ring is immutable.
 *
 * Measured with ten equal nodes of 128 points and 100 000 keys: each node had 0.82 to 1.15 of an even share.
 */
export class HashRing<Node> {
  /** The nodes by id. */
  readonly nodes: ReadonlyMap<string, Node>;
  private readonly points: Points;
  /** In the order of the points' names. */
  private readonly sorted: readonly Node[];

  constructor(nodes: Iterable<Node>, options: HashRingOptions<Node>);
  /** @internal The same ring, made faster from one that has most of its nodes. */
  constructor(nodes: Iterable<Node>, options: HashRingOptions<Node>, earlier: HashRing<Node> | undefined);
  constructor(nodes: Iterable<Node>, options: HashRingOptions<Node>, earlier?: HashRing<Node>) {
    checkArgument("nodes", nodes, ITERABLE);
    checkOptions("HashRing", options, RING_RULES);
    const { id, weight = () => 1, points = POINTS } = options;
    const byId = new Map<string, Node>();
    for (const node of nodes) {
      const name = syncResult("The result of id", id(node));
      checkArgument("The result of id", name, ID);
      byId.set(name, node);
    }
    this.nodes = byId;
    const counts = new Map<string, number>();
    for (const [name, node] of byId) {
      const share = weight(node);
      if (!(share > 0 && share < Number.POSITIVE_INFINITY))
        throw new CoordinationError(
          "BAD_ARGUMENTS",
          `the weight of ${name} is ${share}: it must be a positive number.`,
        );
      counts.set(name, Math.max(1, Math.round(points * share)));
    }
    this.points = pointsOf(counts, earlier?.points);
    this.sorted = this.points.names.map((name) => byId.get(name) as Node);
  }

  /** The node that the key belongs to; undefined if there are no nodes. */
  get(key: string): Node | undefined {
    return this.sorted[this.points.owners[this.indexOf(key)] as number];
  }

  /**
   * The first `count` different nodes for the key, in the order of preference. The later ones stand in for the first.
   */
  getMany(key: string, count: number): Node[] {
    const found = new Set<Node>();
    const { owners } = this.points;
    const from = this.indexOf(key);
    for (let at = 0; at < owners.length && found.size < count; at++)
      found.add(this.sorted[owners[(from + at) % owners.length] as number] as Node);
    return [...found];
  }

  /** The index of the first point at or after the key's hash. */
  private indexOf(key: string): number {
    const { hashes } = this.points;
    const hash = digest(key).readUInt32BE(0);
    let low = 0;
    let high = hashes.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((hashes[middle] as number) < hash) low = middle + 1;
      else high = middle;
    }
    return low === hashes.length ? 0 : low;
  }
}
