import dropIn from "@rookery/node-zookeeper-client";
import { rookeryCommand } from "@rookery/testkit/server";
import { expect, it } from "vitest";
import { PARTS, shellPlayer } from "./parts.ts";
import { LocalPlayer } from "./players.ts";
import { COUNTING, countPart, countsFile, later } from "./recorded-counts.ts";
import { callbackRows } from "./rows/callback-client.ts";

it("the rows of the server have the recorded counts", COUNTING, async () => {
  const counts = await countPart("server", new LocalPlayer(PARTS.server.rows));
  await expect(counts).toMatchFileSnapshot(countsFile("server"));
});

it("the rows of the drop-in have the recorded counts", COUNTING, async () => {
  const counts = await countPart("drop-in", new LocalPlayer(callbackRows(dropIn)));
  await expect(counts).toMatchFileSnapshot(countsFile("drop-in"));
});

// The relay reads in /proc whether another process is idle.
it.runIf(process.platform === "linux")("the rows of the shell have the recorded counts", COUNTING, async () => {
  const counts = await countPart("shell", shellPlayer(rookeryCommand(["shell"]), later));
  await expect(counts).toMatchFileSnapshot(countsFile("shell"));
});
