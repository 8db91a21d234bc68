import { describe, expect, it } from "vitest";
import { configure, configureSome } from "./configuration.ts";
import type { ConfigurationInput } from "./input.ts";
import { formatProblems } from "./report.ts";
import { variableOf } from "./settings.ts";

const VALUE = "rookery:hunter2";

function inputOf(given: Partial<ConfigurationInput>): ConfigurationInput {
  const read = () => ({ text: undefined, missing: true, reason: "it does not exist" });
  return { flags: {}, variables: {}, file: undefined, read, ...given };
}

function refusalOf(given: Partial<ConfigurationInput>): string {
  const outcome = configure(inputOf(given));
  return outcome.ok ? "" : formatProblems(outcome.problems);
}

const SOURCES: Record<string, (key: string) => Partial<ConfigurationInput>> = {
  "the file": (key) => ({ file: { path: "zoo.cfg", text: `strictConfig=false\n${key}=${VALUE}` } }),
  "the file, with a prefix": (key) => ({ file: { path: "zoo.cfg", text: `zookeeper.${key}=${VALUE}` } }),
  "a flag": (key) => ({ flags: { [key]: VALUE } }),
  "a variable": (key) => ({ variables: { [variableOf(key)]: VALUE } }),
  "a system property": (key) => ({ variables: { JAVA_TOOL_OPTIONS: `-Dzookeeper.${key}=${VALUE}` } }),
  "a system property without a prefix": (key) => ({ variables: { JVMFLAGS: `-D${key}=${VALUE}` } }),
};

describe.each(Object.entries(SOURCES))("a removed setting in %s", (_, sourceOf) => {
  it.each([
    ["takeover.login", /was removed: use \S*takeover.credentials/i],
    ["wayBackHours", /was removed: delete it/],
    ["rollbackWindowHours", /was removed: delete it/],
  ])("%s is refused with its remedy, and its value is not shown", (key, remedy) => {
    const refusal = refusalOf(sourceOf(key));
    expect(refusal).toMatch(remedy);
    expect(refusal).not.toContain("hunter2");
    expect(configureSome(inputOf(sourceOf(key)), ["dataDir"]).problems).toHaveLength(1);
  });
});

it.each([
  { ROOKERY_SERVERS: "1=a:1:2;5 2=b:1:2;5 3=c:1:2;5" },
  { ROOKERY_SERVERS: "a:2181" },
  { ROOKERY_SERVERS: "1=a:1:2;5", ROOKERY_MEMBERS: "1=a:1:2;5" },
])("ROOKERY_SERVERS is refused, whatever it holds: %j", (variables) => {
  expect(refusalOf({ variables })).toMatch(/ROOKERY_SERVERS .*\n.*use ROOKERY_MEMBERS .*ROOKERY_CONNECT_STRING/);
});

it("an empty variable, and those of a Kubernetes service named rookery-servers, are not refused", () => {
  const variables = {
    ROOKERY_SERVERS: "",
    ROOKERY_SERVERS_PORT: "tcp://10.0.0.7:2181",
    ROOKERY_SERVERS_SERVICE_HOST: "10.0.0.7",
    ROOKERY_SERVERS_PORT_2181_TCP_PORT: "2181",
  };
  expect(configure(inputOf({ variables }))).toMatchObject({ ok: true, configuration: { warnings: [] } });
});
