import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { type ConfigurationInput, configure } from "@rookery/config";
import { testDirectory } from "@rookery/testkit/vitest";
import { expect, it } from "vitest";
import { canRewriteLines, lastingSources } from "./rewritable-lines.ts";

it.each([
  ["an operator's file", "# Ours.\n", true],
  ["a file that the image has made", "# Made from the container's variables.\n", false],
])("whether a reconfig lasts in %s", (_, heading, lasts) => {
  const directory = testDirectory();
  const settings = [`dataDir=${directory}`, "standaloneEnabled=false", "server.1=127.0.0.1:2888:3888;2181"];
  const file = { path: join(directory, "zoo.cfg"), text: `${heading}${settings.join("\n")}\n` };
  writeFileSync(file.path, file.text);
  const read = () => ({ text: undefined, missing: true, reason: "no such file" });
  const sources: ConfigurationInput = { flags: { myid: "1" }, variables: {}, file, read };
  const outcome = configure(sources);
  if (!outcome.ok || outcome.configuration.ensemble === undefined) throw new Error("the settings have no ensemble");
  expect(canRewriteLines(outcome.configuration.ensemble, lastingSources(sources))).toBe(lasts);
});
