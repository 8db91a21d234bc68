import fc from "fast-check";
import { expect, it } from "vitest";
import { Channel, createChannel } from "./channel.ts";

const PACING = { sliceMs: 0, defer: (task: () => void) => process.nextTick(task) };
const IGNORING = { onRecord() {}, onMessage() {} };

it("a channel keeps the order of short records, long records and messages, also when they overflow the ring", async () => {
  const item = fc.oneof(
    fc.string(),
    fc.uint8Array({ maxLength: 100 }),
    fc.uint8Array({ minLength: 500, maxLength: 1500 }),
  );
  const property = fc.asyncProperty(fc.array(item, { minLength: 40, maxLength: 80 }), async (items) => {
    const [near, far] = createChannel(1024);
    const sender = new Channel<string, never>(near, IGNORING, PACING);
    const received: unknown[] = [];
    let receiver: Channel<never, string> | undefined;
    await new Promise<void>((resolve) => {
      const add = (one: unknown) => void (received.push(one) === items.length && resolve());
      const onRecord = (kind: number, id: number, value: number, bytes: Buffer, start: number, end: number) =>
        add([kind, id, value, bytes.toString("hex", start, end)]);
      receiver = new Channel<never, string>(far, { onRecord, onMessage: add }, PACING);
      for (const [at, one] of items.entries()) {
        if (typeof one === "string") {
          sender.post(one);
          continue;
        }
        const bytes = Buffer.from(one);
        sender.send(at + 1, at + 2, at + 3, bytes);
        bytes.fill(0);
      }
    });
    sender.close();
    receiver?.close();
    expect(received).toEqual(
      items.map((one, at) =>
        typeof one === "string" ? one : [at + 1, at + 2, at + 3, Buffer.from(one).toString("hex")],
      ),
    );
  });
  await fc.assert(property, { numRuns: 20 });
});
