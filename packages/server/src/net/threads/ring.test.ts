import fc from "fast-check";
import { expect, it } from "vitest";
import { createRing, RingReader, RingWriter } from "./ring.ts";

type Written = readonly [kind: number, id: number, value: number, payload: string];

const step = fc.oneof(
  {
    weight: 5,
    arbitrary: fc.record({ header: fc.tuple(fc.integer(), fc.integer(), fc.integer()), share: fc.nat(100) }),
  },
  { weight: 4, arbitrary: fc.constant("read" as const) },
);
const ring = fc.record({
  size: fc.constantFrom(64, 256, 1024),
  position: fc.constantFrom(0, 48, 2 ** 31 - 64, -64),
});

function readOne(reader: RingReader): Written | undefined {
  let record: Written | undefined;
  reader.read((kind, id, value, bytes, start, end) => {
    record = [kind, id, value, bytes.toString("hex", start, end)];
  });
  return record;
}

it("the ring delivers each accepted record once, intact and in order, and refuses none while it is empty", () => {
  fc.assert(
    fc.property(ring, fc.array(step, { minLength: 50, maxLength: 200 }), ({ size, position }, steps) => {
      const memory = createRing(size, position);
      const writer = new RingWriter(memory);
      const reader = new RingReader(memory);
      const model: Written[] = [];
      for (const [number, next] of steps.entries()) {
        if (next === "read") {
          expect(readOne(reader)).toEqual(model.shift());
          continue;
        }
        const length = Math.round((next.share / 100) ** 2 * writer.payloadBytesMax);
        const source = Buffer.from(Array.from({ length: length + 5 }, (_, at) => number + 7 * at));
        if (writer.write(...next.header, source, 3, 3 + length))
          model.push([...next.header, source.toString("hex", 3, 3 + length)]);
        else expect(model).not.toEqual([]);
      }
      for (const record of [...model, undefined]) expect(readOne(reader)).toEqual(record);
    }),
  );
});

it("the ring keeps a record's memory until its delivery has returned", () => {
  const memory = createRing(64);
  const writer = new RingWriter(memory);
  const reader = new RingReader(memory);
  const write = (fill: string) => writer.write(1, 0, 0, Buffer.alloc(16, fill), 0, 16);
  expect([write("a"), write("b"), write("c")]).toEqual([true, true, false]);
  reader.read(() => expect(write("c")).toBe(false));
  expect(write("c")).toBe(true);
});

it("the ring never leaves a record with a sleeping reader, and wakes a reader once per sleep", () => {
  const action = fc.constantFrom("write", "flush", "read", "sleep");
  fc.assert(
    fc.property(fc.array(action, { minLength: 20, maxLength: 100 }), (actions) => {
      const memory = createRing(4096);
      const writer = new RingWriter(memory);
      const reader = new RingReader(memory);
      let isAwake = false;
      let unread = 0;
      for (const next of [...actions, "flush"]) {
        if (next === "write") unread += Number(writer.write(1, 0, 0, Buffer.alloc(0), 0, 0));
        else if (next === "read" && isAwake) unread -= Number(reader.read(() => {}));
        else if (next === "sleep" && isAwake) {
          isAwake = !reader.sleep();
          expect(isAwake).toBe(unread > 0);
        } else if (next === "flush") {
          expect(writer.mustWake()).toBe(!isAwake);
          isAwake = true;
        }
      }
    }),
  );
});
