import { expect, it } from "vitest";
import { Cluster } from "../../../test/cluster.ts";
import { SILENT } from "../../logger.ts";
import { checksOf } from "../../report/health.ts";

it("a new disk that waits for its vote reports that, and holds up a rolling restart", async () => {
  const warned: string[] = [];
  const logger = { ...SILENT, warn: (_: object, text?: string) => void warned.push(text ?? "") };
  const options = { replaceDisks: false };
  const cluster = await Cluster.start({ logger, options });
  await cluster.advance(5000);
  const [sid = 0] = cluster.followers;
  cluster.crash(sid);
  cluster.replaceDisk(sid);
  // With the leader's setting, the server would not start.
  options.replaceDisks = true;
  await cluster.restart(sid);
  await cluster.advance(30_000);
  const failing = () => checksOf(cluster.member(sid), "members").flatMap(({ why }) => why ?? []);
  expect(failing()).toEqual([expect.stringMatching(/has no vote yet.*file initialize/)]);
  expect(warned).toEqual(failing());
  expect(checksOf(cluster.member(sid), "clients").every(({ ok }) => ok)).toBe(true);
  await cluster.stop(sid);
  await cluster.restart(sid, { vouched: true });
  await cluster.untilAllServe();
  await cluster.until(() => failing().length === 0);
  expect(cluster.member(sid).role.mode).toBe("follower");
});

it("a server that waits to be added is ready", async () => {
  const cluster = await Cluster.start({ options: { reconfigEnabled: true } });
  await cluster.add(4);
  await cluster.advance(5000);
  expect(checksOf(cluster.member(4), "members").filter(({ ok }) => !ok)).toEqual([]);
});
