import { expect, it } from "vitest";
import { configureSome } from "./configuration.ts";
import { decodeText } from "./text/index.ts";

const problemsOf = (variables: Record<string, string>, text = "") =>
  configureSome(
    {
      flags: {},
      variables,
      file: { path: "zoo.cfg", ...decodeText(Buffer.from(text)) },
      read: () => ({ text: undefined, missing: true, reason: "it does not exist" }),
      isMyidOptional: true,
    },
    ["dataDir", "myid"],
  ).problems.map(({ key }) => key);

it.each([
  [{ ROOKERY_MEMBERS: "nonsense", ROOKERY_CLIENT_PORT: "high" }, ""],
  [{}, "strictConfig=true\nunknownKey=1\nsslQuorum=true\ndynamicConfigFile=gone"],
])("a command ignores mistakes in settings that it does not use: %j %j", (variables, text) => {
  expect(problemsOf(variables, text)).toEqual([]);
});

it.each([
  [{ ROOKERY_MYID: "one" }, "", "myid"],
  [{ ROOKERY_DATA_DIRR: "data" }, "", "ROOKERY_DATA_DIRR"],
  [{}, "datadir=data", "datadir"],
])("a command reports mistakes in its own settings: %j %j", (variables, text, key) => {
  expect(problemsOf({ ROOKERY_TICK_TIME: "soon", ...variables }, text)).toEqual([key]);
});
