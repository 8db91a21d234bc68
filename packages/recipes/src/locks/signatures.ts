/** The type of the function that `withLock` calls. */
import type { Lease, Work } from "../support/lease.ts";

/**
 * In effect `(lease: L & Work) => T | Promise<T>`. But programs also override and imitate `withLock` with a plain lease,
 * and overloads would make a generic wrapper of `withLock` yield `unknown`. So this one signature serves all of them:
 *
 * - A function that is passed in sees the second branch, since `Unused` is not known there.
 * - A test double that calls it gets the default of `Unused`, and may pass anything.
 * - It is a method, whose parameter the compiler compares in both directions, so an override may declare either lease.
 */
export type WorkFunction<L, T> = {
  // biome-ignore lint/suspicious/noExplicitAny: the compiler ignores an undecided branch only if it is `any`.
  act<Unused = never>(...args: [Unused] extends [never] ? any : [lease: L & Work]): T | Promise<T>;
}["act"];

/** @deprecated Use {@link WorkFunction}. */
export type UnionFunction<T> = LeaseFunction<Lease, T>;

/** @deprecated Use {@link WorkFunction}. */
// biome-ignore lint/suspicious/noExplicitAny: it was published so.
export type DoubleFunction = any;

/** @deprecated Use {@link WorkFunction}. */
// biome-ignore lint/suspicious/noExplicitAny: it was published so.
export type LeaseFunction<L, T> = { act(lease: L & { readonly workSignal?: any }): T | Promise<T> }["act"];
