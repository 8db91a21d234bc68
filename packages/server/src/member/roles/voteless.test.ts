import { expect, it, onTestFinished, vi } from "vitest";
import { Cluster } from "../../../test/cluster.ts";
import { SILENT } from "../../logger.ts";
import { checksOf } from "../../report/health.ts";
import { Formats } from "../state/formats.ts";

it("a new disk that waits for its vote reports that, and holds up a rolling restart", async () => {
  const upgrading = vi.spyOn(Formats.prototype, "inUse", "get").mockReturnValue(3);
  onTestFinished(() => upgrading.mockRestore());
  const warned: string[] = [];
  const cluster = await Cluster.start({ logger: { ...SILENT, warn: (_, text) => void warned.push(text ?? "") } });
  await cluster.advance(5000);
  const [sid = 0] = cluster.followers;
  cluster.crash(sid);
  cluster.replaceDisk(sid);
  await cluster.restart(sid);
  await cluster.advance(30_000);
  const failing = () => checksOf(cluster.member(sid), "members").flatMap(({ why }) => why ?? []);
  expect(failing()).toEqual([expect.stringMatching(/has no vote yet.*finish_upgrade/)]);
  expect(warned).toEqual(failing());
  expect(checksOf(cluster.member(sid), "clients").every(({ ok }) => ok)).toBe(true);
  upgrading.mockRestore();
  await cluster.until(() => failing().length === 0);
  expect(cluster.member(sid).role.mode).toBe("follower");
});

it("a server that waits to be added is ready", async () => {
  const cluster = await Cluster.start({ options: { reconfigEnabled: true } });
  await cluster.add(4);
  await cluster.advance(5000);
  expect(checksOf(cluster.member(4), "members").filter(({ ok }) => !ok)).toEqual([]);
});
