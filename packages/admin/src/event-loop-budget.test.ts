import { expect, it } from "vitest";
import { Share } from "./event-loop-budget.ts";

it("Share queues work beyond its time budget, and runs a queued probe first", async () => {
  let nowMs = 0;
  const done: string[] = [];
  const share = new Share(
    () => nowMs,
    () => nowMs,
  );
  const work = (name: string) => () => {
    done.push(name);
    nowMs += 60;
  };
  for (const name of ["a", "b", "c", "d"]) share.take(work(name));
  share.take(work("probe"), true);
  expect(done).toEqual(["a", "b"]);
  nowMs += 10_000;
  while (done.length < 5) {
    nowMs += 100;
    await new Promise((resolve) => setTimeout(resolve, 1));
  }
  expect(done).toEqual(["a", "b", "probe", "c", "d"]);
  share.stop();
});
