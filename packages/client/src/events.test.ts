import { type EventEmitter, on, once } from "node:events";
import { expect, it, vi } from "vitest";
import { checkedEmitter } from "./events.ts";

const emitterOf = (what: string) => checkedEmitter<{ state: [] }>(what, { state: true }) as EventEmitter;

it("a listener for an event that does not exist gets one warning, which names the events", () => {
  using warn = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  const emitter = emitterOf("The first");
  for (const name of ["state", "connected", "connected", "error"]) emitter.on(name, () => {});
  expect(warn.mock.calls.map(([text]) => text)).toEqual([
    'The first has no event "connected". Its events are: state.',
    'The first has no event "error". Its events are: state.',
  ]);
});

it("the error listeners that once and on of node:events add get no warning", async () => {
  using warn = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  const emitter = emitterOf("The second");
  const waits = [once(emitter, "state"), on(emitter, "state").next()];
  emitter.emit("state");
  await Promise.all(waits);
  expect(warn).not.toHaveBeenCalled();
});
