import { expect, it } from "vitest";
import { ask, rig } from "../../../test/harness.ts";

it("the ensemble scheme closes a client only if it names another ensemble", async () => {
  const { connect, send, member } = await rig({ ensembleNames: ["orders", "orders-old"] });
  const right = await connect();
  right.take();
  send(right, ask.auth(1, "ensemble", "orders-old"), ask.auth(2, "ensemble", ""));
  expect(right.take()).toEqual([expect.stringMatching(/^1: .*err 0$/), expect.stringMatching(/^2: .*err 0$/)]);
  const wrong = await connect();
  wrong.take();
  send(wrong, ask.auth(1, "ensemble", "payments"));
  expect([wrong.closed, wrong.take()]).toEqual(["destroyed", []]);
  const { ensemble_auth_success, ensemble_auth_fail, ensemble_auth_skip } = member.base.stats.metrics;
  expect([ensemble_auth_success, ensemble_auth_fail, ensemble_auth_skip]).toEqual([1, 1, 1]);
});

it("the ensemble scheme is unknown where the ensemble has no name", async () => {
  const { connect, send } = await rig();
  const client = await connect();
  client.take();
  send(client, ask.auth(1, "ensemble", "orders"));
  expect(client.take()).toEqual([expect.stringMatching(/^1: .*err -115$/)]);
});
