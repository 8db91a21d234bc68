import { tracingChannel } from "node:diagnostics_channel";
import { expect, it, onTestFinished } from "vitest";
import { tracer } from "./tracing.ts";

function record(name: string): [event: string, context: object][] {
  const events: [string, object][] = [];
  const on = (event: string) => (context: object) => void events.push([event, { ...context }]);
  const handlers = { start: on("start"), end() {}, asyncStart() {}, asyncEnd: on("asyncEnd"), error: on("error") };
  tracingChannel(name).subscribe(handlers);
  onTestFinished(() => void tracingChannel(name).unsubscribe(handlers));
  return events;
}

it("a span that began without a connection ends with the server that answered", async () => {
  const events = record("test:span");
  const client: { server: string | undefined } = { server: undefined };
  const result = await tracer("test:span").trace(client, { path: "/a" }, async () => {
    client.server = "[::1]:2181 (::1)";
    return 7;
  });
  expect(result).toBe(7);
  expect(events).toEqual([
    ["start", { path: "/a" }],
    ["asyncEnd", { path: "/a", serverAddress: "::1", serverPort: 2181, result: 7 }],
  ]);
});
