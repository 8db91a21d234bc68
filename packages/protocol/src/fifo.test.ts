import { expect, it } from "vitest";
import { Fifo } from "./fifo.ts";

it("Fifo returns any number of items in the order of their pushes", () => {
  const fifo = new Fifo<number>();
  let next = 0;
  for (let round = 0; round < 50; round++) {
    for (let at = 0; at < 100; at++) fifo.push(round * 100 + at);
    for (let at = 0; at < 70; at++) expect(fifo.shift()).toBe(next++);
  }
  expect(fifo).toHaveLength(1500);
  expect(fifo.peek()).toBe(next);
  expect(fifo.drain()).toEqual(Array.from({ length: 1500 }, (_, at) => next + at));
  expect(fifo.shift()).toBeUndefined();
});

it("Fifo removes filtered items and keeps the order of the rest", () => {
  const fifo = new Fifo<number>();
  for (let at = 0; at < 10; at++) fifo.push(at);
  fifo.shift();
  fifo.keep((item) => item % 3 === 0);
  fifo.push(10);
  expect(fifo).toHaveLength(4);
  expect(fifo.drain()).toEqual([3, 6, 9, 10]);
});

it("Fifo puts an item back at the front, and lists its items without removing them", () => {
  const fifo = new Fifo<number>();
  for (let at = 0; at < 5; at++) fifo.push(at);
  expect(fifo.shift()).toBe(0);
  fifo.unshift(0);
  fifo.unshift(-1);
  expect([...fifo]).toEqual([-1, 0, 1, 2, 3, 4]);
  expect(fifo.shift()).toBe(-1);
  fifo.clear();
  expect(fifo).toHaveLength(0);
});
