import { expect, it } from "vitest";
import { Listing } from "./ticket-queue-snapshot.ts";

const writer = (sequence: number) => `__WRIT__${String(sequence).padStart(10, "0")}`;

// kills mutation: listing-skips
it("a listing adds no ticket from an event once it has missed one", () => {
  const listing = new Listing([writer(0)], 1);
  for (const sequence of [1, 3, 4]) listing.onCreated(writer(sequence));
  expect([1, 3, 4].map((sequence) => listing.has(writer(sequence)))).toEqual([true, false, false]);
  expect(listing.blockersOf(writer(1), false)).toEqual([writer(0)]);
});

it("a listing adds no ticket out of order behind a foreign child with a high number", () => {
  const listing = new Listing(["INV-0000009999"], 1);
  listing.onCreated(writer(1));
  expect(listing.has(writer(1))).toBe(false);
});
