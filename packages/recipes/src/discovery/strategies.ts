/** Strategies, which choose among the instances that can be used. */

import { CoordinationError, checkArgument, checkOptions, type OptionRules, rules } from "@rookery/client";
import { POSITIVE_INTEGER, STRATEGY } from "../support/checks.ts";
import { findById, indexAfter } from "./by-id.ts";
import { HashRing } from "./hash-ring.ts";
import type { ServiceInstance } from "./instance.ts";

/** Give each provider a strategy of its own, since a strategy remembers what it has chosen. */
export interface Strategy<Payload = unknown> {
  /**
   * Chooses one of `instances`. There is at least one, they are sorted by id, and the array stays the same while they
   * do.
   *
   * @param key - What the caller asked for, for strategies that choose by it.
   */
  choose(instances: readonly ServiceInstance<Payload>[], key: string | undefined): ServiceInstance<Payload>;
  /** The caller has begun to use the instance. */
  onUse?(instance: ServiceInstance<Payload>): void;
  /** The caller no longer uses the instance. Called once for each `onUse`. */
  onDone?(instance: ServiceInstance<Payload>): void;
}

export type Random = () => number;

const HASH_RULES: OptionRules<ConsistentHashOptions<unknown>> = { weight: rules.function, points: POSITIVE_INTEGER };

/** Chooses at random. All instances have the same chance. */
export function random<Payload>(source: Random = Math.random): Strategy<Payload> {
  checkArgument("source", source, rules.function);
  return { choose: (instances) => instances[Math.floor(source() * instances.length)] as ServiceInstance<Payload> };
}

/** Chooses one instance after the other. */
export function roundRobin<Payload>(): Strategy<Payload> {
  let last = "";
  return {
    choose(instances) {
      // Goes by id, so that no instance is left out when others come and go.
      const next = instances[indexAfter(instances, last) % instances.length] as ServiceInstance<Payload>;
      last = next.id;
      return next;
    },
  };
}

/** Chooses the same instance while that can be used, and then another one with `first`. */
export function sticky<Payload>(first: Strategy<Payload> = random()): Strategy<Payload> {
  checkArgument("first", first, STRATEGY);
  let ours: string | undefined;
  return {
    choose(instances, key) {
      const same = (ours === undefined ? undefined : findById(instances, ours)) ?? first.choose(instances, key);
      ours = same.id;
      return same;
    },
  };
}

/**
 * Chooses at random. The chance of an instance is in proportion to its weight, a number from 0. If all weights are 0,
 * all chances are equal.
 */
export function weighted<Payload>(
  weightOf: (instance: ServiceInstance<Payload>) => number,
  source: Random = Math.random,
): Strategy<Payload> {
  checkArgument("weightOf", weightOf, rules.function);
  const even = random<Payload>(source);
  return {
    choose(instances, key) {
      const weights = instances.map((instance) => {
        const weight = weightOf(instance);
        if (weight >= 0 && weight < Number.POSITIVE_INFINITY) return weight;
        throw new CoordinationError(
          "BAD_ARGUMENTS",
          `the weight of ${instance.name} ${instance.id} is ${weight}: it must be a number from 0.`,
        );
      });
      const sum = weights.reduce((total, weight) => total + weight, 0);
      if (sum === 0) return even.choose(instances, key);
      let left = source() * sum;
      // Rounding may leave a small remainder. It goes to the last instance that has a weight.
      let last = 0;
      for (const [at, weight] of weights.entries()) {
        if (weight === 0) continue;
        last = at;
        left -= weight;
        if (left < 0) break;
      }
      return instances[last] as ServiceInstance<Payload>;
    },
  };
}

/**
 * Chooses the instance with the fewest uses now, as counted by this provider's `use`. Of several, it takes the one that
 * was chosen longest ago.
 */
export function leastConnections<Payload>(): Strategy<Payload> {
  const used = new Map<string, number>();
  let last = "";
  const usesOf = ({ id }: ServiceInstance<Payload>) => used.get(id) ?? 0;
  return {
    choose(instances) {
      const from = indexAfter(instances, last);
      let least = instances[from % instances.length] as ServiceInstance<Payload>;
      for (let at = 1; at < instances.length && usesOf(least) > 0; at++) {
        const next = instances[(from + at) % instances.length] as ServiceInstance<Payload>;
        if (usesOf(next) < usesOf(least)) least = next;
      }
      last = least.id;
      return least;
    },
    onUse: (instance) => void used.set(instance.id, usesOf(instance) + 1),
    onDone(instance) {
      const left = usesOf(instance) - 1;
      if (left > 0) used.set(instance.id, left);
      else used.delete(instance.id);
    },
  };
}

export interface ConsistentHashOptions<Payload> {
  /** Default: all have the same weight. */
  readonly weight?: ((instance: ServiceInstance<Payload>) => number) | undefined;
  /** See {@link HashRing}. */
  readonly points?: number | undefined;
}

/**
 * Chooses the instance that the key belongs to on a {@link HashRing}. All providers that see the same instances choose
 * the same one.
 */
export function consistentHash<Payload>(options: ConsistentHashOptions<Payload> = {}): Strategy<Payload> {
  checkOptions("consistentHash", options, HASH_RULES);
  let of: readonly ServiceInstance<Payload>[] | undefined;
  let ring: HashRing<ServiceInstance<Payload>> | undefined;
  return {
    choose(instances, key) {
      if (key === undefined)
        throw new CoordinationError("BAD_ARGUMENTS", "consistentHash chooses by a key: give one to get or use.");
      if (ring === undefined || of !== instances) {
        ring = new HashRing(instances, { ...options, id: ({ id }) => id }, ring);
        of = instances;
      }
      return ring.get(key) as ServiceInstance<Payload>;
    },
  };
}
