import { JuteReader } from "@rookery/protocol/client";
import { describe, expect, it, vi } from "vitest";
import { Histogram } from "../measure/histogram.ts";
import type { Connection } from "./connection.ts";
import { Lane } from "./lane.ts";
import type { Requests } from "./requests.ts";

/** A connection that answers when it is told to. */
function start(options: { readonly depth: number; readonly schedule?: { startsAt: number; every: number } }) {
  const sent: number[] = [];
  const connection = { receivedAt: 0, write() {} } as unknown as Connection;
  const requests: Requests = {
    take(count) {
      sent.push(count);
      return Buffer.alloc(0);
    },
    nextReply() {},
  };
  const latencies = new Histogram();
  const lane = new Lane(connection, requests, { ...options, latencies });
  const answer = (count: number, at: number) => {
    connection.receivedAt = at;
    for (let i = 0; i < count; i++) connection.onReply(1, 0, new JuteReader());
    connection.onChunkEnd();
  };
  return { lane, sent, answer, latencies };
}

describe("a connection under load", () => {
  it("asks again as often as it was answered", () => {
    const { lane, sent, answer } = start({ depth: 4 });
    lane.send();
    answer(3, 1);
    answer(1, 2);
    expect(sent).toEqual([4, 3, 1]);
  });

  it("sends nothing once it is stopped, and ends with the last answer", async () => {
    const { lane, sent, answer, latencies } = start({ depth: 2 });
    lane.send();
    const counted = lane.stop().then(() => latencies.count);
    await Promise.resolve(answer(1, 1));
    answer(1, 2);
    expect([await counted, sent]).toEqual([2, [2]]);
  });

  it("sends what is due at a fixed rate, and no more", () => {
    const now = vi.spyOn(performance, "now").mockReturnValue(100);
    const { lane, sent } = start({ depth: 4, schedule: { startsAt: 100, every: 10 } });
    lane.send();
    now.mockReturnValue(109);
    lane.send();
    now.mockReturnValue(120);
    lane.send();
    expect(sent).toEqual([1, 2]);
    now.mockRestore();
  });

  it("counts the time that a request waited for capacity, as its client would", () => {
    const now = vi.spyOn(performance, "now").mockReturnValue(0);
    const { lane, sent, answer, latencies } = start({ depth: 1, schedule: { startsAt: 0, every: 10 } });
    lane.send();
    now.mockReturnValue(100);
    answer(1, 100);
    answer(1, 110);
    expect(sent).toEqual([1, 1, 1]);
    // The first took 100 ms; the second was due at 10 and answered at 110.
    expect(latencies.percentileUs(0.5)).toBe(100_000);
    expect(latencies.percentileUs(1)).toBe(100_000);
    now.mockRestore();
  });
});
