/** How long reads share a member's time. */
import { OpCode } from "@rookery/protocol/client";
import { expect, it } from "vitest";
import { ask, HandRuntime, request, rig } from "../../../test/harness.ts";
import { LongWork, READS_MAX } from "./long-work.ts";
import { Turn } from "./time-slicing.ts";

const range = (length: number) => Array.from({ length }, (_, n) => n);

it("a reconnect's watches and a shorter list are answered before a herd's long lists", async () => {
  const ports = { bounds: { step: 1 } };
  const first = await rig({}, undefined, ports);
  const writer = await first.connect();
  const sizes = [...range(READS_MAX + 2).map(() => 200), 20];
  for (const [parent, size] of sizes.entries()) {
    const paths = [`/${parent}`, ...range(size).map((n) => `/${parent}/${n}`)];
    first.send(writer, ...paths.map((path) => ask.create(1, path)));
    await first.runtime.settle();
  }
  await first.member.stop();
  const { connect, send, runtime } = await rig({}, first.engine.crash(), ports);
  const clients = await Promise.all(range(sizes.length + 1).map(() => connect()));
  const existWatches = range(10).map((n) => `/absent${n}`);
  const watches = request(1, OpCode.setWatches, { relativeZxid: 0n, dataWatches: [], existWatches, childWatches: [] });
  const answered = new Set<number>();
  for (const [at, client] of clients.entries()) {
    client.write = () => answered.add(at).size > 0;
    send(client, at < sizes.length ? ask.children(1, `/${at}`) : watches);
  }
  expect(answered.size).toBe(0);
  await runtime.settle();
  expect([[...answered].slice(0, 2).sort(), answered.size]).toEqual([[sizes.length - 1, sizes.length], clients.length]);
});

it("only a few long reads are under way at a time, and a short one waits for none of them to end", async () => {
  const runtime = new HandRuntime();
  const work = new LongWork(new Turn(runtime), (error) => expect.fail(error.message));
  const done: string[] = [];
  const open = { now: 0, most: 0 };
  let isAsked = false;
  const read = (name: string, cost: number) =>
    work.read(
      cost,
      walk(cost),
      () => done.push(name),
      () => true,
    );
  function* walk(steps: number): Generator<undefined, void> {
    open.most = Math.max(open.most, ++open.now);
    for (let step = 0; step < steps; step++) {
      if (step === 100 && !isAsked) read("short", 10);
      isAsked ||= step === 100;
      yield;
    }
    open.now--;
  }
  for (const _ of range(20)) read("long", 1000);
  await runtime.settle();
  expect([done, open.most]).toEqual([["short", ...range(20).map(() => "long")], READS_MAX + 1]);
});

// kills mutation: one-read-holds
it("reads that keep entries from being applied do so one at a time", async () => {
  const runtime = new HandRuntime();
  const holders = { now: 0, most: 0 };
  const work = new LongWork(
    new Turn(runtime),
    (error) => expect.fail(error.message),
    () => holders.now > 0,
  );
  function* holding(): Generator<undefined, void> {
    holders.most = Math.max(holders.most, ++holders.now);
    for (const _ of range(100)) yield;
    holders.now--;
  }
  let done = 0;
  for (const _ of range(3))
    work.read(
      100,
      holding(),
      () => done++,
      () => true,
    );
  await runtime.settle();
  expect([done, holders.most]).toEqual([3, 1]);
});
