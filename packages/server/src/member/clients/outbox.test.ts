import { expect, it } from "vitest";
import { DEFAULT_OPTIONS } from "../../options.ts";
import type { Transport } from "../../runtime-interfaces.ts";
import { Outbox } from "./outbox.ts";
import { ReplyMemory } from "./reply-memory.ts";
import { Wakeups } from "./wakeups.ts";

/** An outbox whose transport takes nothing. `queued` returns the buffers that it holds. */
function congested() {
  const written: Buffer[] = [];
  const transport = { pendingBytes: () => 1 << 20, write: (bytes: Buffer) => written.push(bytes) < 0 };
  const outbox = new Outbox(transport as unknown as Transport, new ReplyMemory(DEFAULT_OPTIONS, new Wakeups()));
  const queued = () => {
    outbox.sendAll(0);
    return written;
  };
  return { outbox, queued };
}

it("events that are queued one by one share a few buffers", () => {
  const { outbox, queued } = congested();
  const events = Array.from({ length: 1000 }, (_, n) => Buffer.alloc(40, n));
  for (const event of events) {
    outbox.out.raw(event);
    outbox.flush(0, 1 << 20);
  }
  const buffers = queued();
  expect(buffers.length).toBeLessThan(10);
  expect(Buffer.concat(buffers).equals(Buffer.concat(events))).toBe(true);
});

it("a queued header does not keep the buffer alive in which its list was encoded", () => {
  const { outbox, queued } = congested();
  outbox.out.int(7);
  outbox.out.reserve(1 << 20);
  outbox.out.position = 4;
  outbox.flush(0, 1 << 20);
  expect(queued().map((bytes) => [bytes.readInt32BE(0), bytes.buffer.byteLength])).toEqual([[7, 4]]);
});
