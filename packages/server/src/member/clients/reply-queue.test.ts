import { expect, it } from "vitest";
import { ReplyQueue } from "./reply-queue.ts";

it("outstanding requests are those that wait in the queues of open connections", () => {
  const total = { outstanding: 0 };
  const stays = new ReplyQueue<string>(total);
  const ends = new ReplyQueue<string>(total);
  stays.shift();
  stays.pushWrite("write", 10, false);
  stays.push("read");
  stays.shift();
  ends.push("read");
  ends.unshift("long read");
  expect(total.outstanding).toBe(3);
  ends.close();
  ends.push("late");
  expect(total.outstanding).toBe(1);
});
