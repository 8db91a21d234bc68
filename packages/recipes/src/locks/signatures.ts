/**
 * The types of the function that `withLock` calls. Its lease has `workSignal`, but programs also override and imitate
 * `withLock` with a plain lease. No single signature admits both, so each `withLock` has these four, in this order.
 *
 * The price is that a higher-order wrapper of `withLock` yields `unknown`, since the compiler carries type parameters
 * over only from a single signature. Such a wrapper must declare its own: `<T>(act: () => Promise<T>) => …`.
 */
import type { Lease, Work } from "../support/lease.ts";

/**
 * For callers. `& object` makes the compiler compare it like any other parameter of a method, in both directions, so
 * that an override may declare either lease.
 */
export type WorkFunction<L, T> = ((lease: L & Work) => T | Promise<T>) & object;

/** A union such as `Mutex | MultiLock` has only the overloads that are the same in all of its members. */
export type UnionFunction<T> = LeaseFunction<Lease, T>;

/** A test double without annotations gets the union of all overloads' types. This one lets it pass either lease. */
// biome-ignore lint/suspicious/noExplicitAny: only `any` absorbs the other members of a union.
export type DoubleFunction = any;

/** For `Parameters` and mocking libraries, which see the last overload only. It takes either lease. */
// biome-ignore lint/suspicious/noExplicitAny: `workSignal` must be optional to pass, and certain to read.
export type LeaseFunction<L, T> = { act(lease: L & { readonly workSignal?: any }): T | Promise<T> }["act"];
