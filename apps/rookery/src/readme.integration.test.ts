/** The README's first experiment, as a reader makes it. */
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { start } from "@rookery/testkit/process";
import { expect, it, onTestFinished, vi } from "vitest";
import { ask, ELECTION_TIMEOUT, useRookery } from "../test/processes.ts";

const ROOT = new URL("../../../", import.meta.url);
const [section = ""] =
  /^## Kill the leader\n[\s\S]*?^## /m.exec(readFileSync(new URL("README.md", ROOT), "utf8")) ?? [];
const [[install] = [], [dev] = [], [connect = "", ...before] = [], after = []] = [
  ...section.matchAll(/```sh\n([\s\S]*?)\n```/g),
].map(([, block = ""]) => block.split("\n"));

const { startDev } = useRookery();

// tools/interop/routes runs that command.
it("Rookery is installed as in the quick start", () => {
  const quickStart = readFileSync(new URL("apps/docs/pages/quick-start.md", ROOT), "utf8");
  expect(quickStart).toContain(`\`\`\`sh\n${install}\n\`\`\``);
});

it("a follower's client keeps its connection and its ephemeral znode when the leader is killed", async () => {
  expect(dev).toBe("rookery dev");
  const ensemble = await startDev("--", ELECTION_TIMEOUT, "--pre-alloc-size=4096");
  const [announcement, leader] = await ensemble.said(/server (\d) leads/);
  expect(section).toContain(`\`${announcement.replace(/\d/, "3")}\``);

  const port = ensemble.clientPort + (leader === "1" ? 1 : 0);
  const [program, ...words] = connect.replace("2181", `${port}`).split(" ");
  expect(program).toBe("rookery");
  const shell = start([process.execPath, fileURLToPath(new URL("apps/rookery/dist/main.js", ROOT)), ...words]);
  onTestFinished(() => shell.kill().then(() => {}));
  shell.write(`${before.join("\n")}\n`);
  await shell.waitFor("Created /me", { stream: "stderr" });
  // Without two followers, no majority would be left.
  for (const sid of [1, 2, 3])
    await vi.waitFor(async () =>
      expect(await ask(ensemble.clientPort + sid - 1, "srvr")).toMatch(/^Mode: (leader|follower)/m),
    );

  const [, kill = ""] = /kill the leader with `(.*?)`/.exec(section) ?? [];
  ensemble.type(kill.replace("3", `${leader}`));
  await ensemble.said(`server ${leader} was killed`);
  shell.write(`${after.join("\n")}\n`);
  await shell.waitFor("still-here");
  expect(shell.output.match(/state:\w+/g)).toEqual(["state:SyncConnected"]);
});
