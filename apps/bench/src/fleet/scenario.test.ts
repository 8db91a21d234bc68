import { describe, expect, it } from "vitest";
import { NAMES, namedScenarios } from "./named.ts";
import { describeStep, scaled, type Topic } from "./scenario.ts";
import { drawScenario, readSeeds } from "./seeds.ts";

const replyBytes = (topic: Topic) => (topic.form === "data" ? topic.bytes : topic.children * (topic.nameBytes + 4));

describe("seeds", () => {
  it("draw the same scenario each time", () => {
    expect(drawScenario(7)).toEqual(drawScenario(7));
    expect(drawScenario(7).watchers).not.toEqual(drawScenario(8).watchers);
  });

  it("1 to 30 have every failure, memory limit and bandwidth, with and without TLS", () => {
    const drawn = readSeeds("1..30").map(drawScenario);
    expect(new Set(drawn.flatMap(({ steps }) => steps.map(describeStep)))).toEqual(
      new Set(["change", "reconnect", "deploy", "kill leader", "restart leader", "kill follower", "restart follower"]),
    );
    expect(new Set(drawn.map(({ memoryMib }) => memoryMib))).toEqual(new Set([256, 512, 1024]));
    expect(new Set(drawn.map(({ link }) => link.megabits))).toEqual(new Set([100, 1000, 10_000]));
    expect(new Set(drawn.map(({ tls }) => tls)).size).toBe(2);
  });

  it("are read singly and in ranges", () => {
    expect(readSeeds("9,2..4")).toEqual([9, 2, 3, 4]);
    for (const text of ["", "x", "3..1", "1..", "4294967296", "1..99999"])
      expect(() => readSeeds(text)).toThrow(/1\.\.30/);
  });
});

it("gives no scenario a herd that one link cannot carry before its clients time out", () => {
  const all = [...namedScenarios(["all"]), ...readSeeds("1..1000").map(drawScenario)];
  const impossible = all.filter(({ watchers, link, sessionTimeoutMs }) => {
    const herds = watchers.flatMap(({ clients, topics }) => topics.map((topic) => clients * replyBytes(topic)));
    const ms = (herds.reduce((sum, bytes) => sum + bytes, 0) * 8) / (link.megabits * 1000);
    return link.megabits > 0 && ms > (sessionTimeoutMs * 2) / 3;
  });
  expect(impossible).toEqual([]);
});

it("runs a scenario once, whether its name or its group selects it", () => {
  const names = namedScenarios(["flood-lists", "floods"]).map(({ name }) => name);
  expect(names).toEqual(["flood-lists", "flood-reads", "flood-writes", "flood-large", "flood-multis"]);
  expect(new Set(NAMES).size).toBe(NAMES.length);
});

it("scales the clients, and leaves at least one of each kind", () => {
  const [small] = namedScenarios(["many-sessions"]).map((scenario) => scaled(scenario, 10));
  expect(small).toMatchObject({ watchers: [{ clients: 1000 }], loads: [{ clients: 1 }] });
});
