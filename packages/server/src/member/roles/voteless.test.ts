import { expect, it, vi } from "vitest";
import { Cluster } from "../../../test/cluster.ts";
import { SILENT } from "../../logger.ts";
import { checksOf } from "../../report/health.ts";

it("a new disk that waits for its vote reports that, and holds up a rolling restart", async () => {
  const warned: string[] = [];
  const logger = { ...SILENT, warn: (_: object, text?: string) => void warned.push(text ?? "") };
  const cluster = await Cluster.start({ logger });
  await cluster.advance(5000);
  const [sid = 0] = cluster.followers;
  cluster.crash(sid);
  cluster.replaceDisk(sid);
  // As if the other voters lagged too far for a change of the votes.
  const { reconfiguring } = Reflect.get(cluster.member(cluster.leader).replication.core, "leader");
  const delay = vi.spyOn(reconfiguring, "whyNot").mockReturnValue("noQuorum");
  await cluster.restart(sid);
  await cluster.advance(30_000);
  const failing = () => checksOf(cluster.member(sid), "members").flatMap(({ why }) => why ?? []);
  expect(failing()).toEqual([expect.stringMatching(/has no vote yet.*in sync/)]);
  expect(warned).toEqual(failing());
  expect(checksOf(cluster.member(sid), "clients").every(({ ok }) => ok)).toBe(true);
  delay.mockRestore();
  await cluster.until(() => failing().length === 0);
  expect(cluster.member(sid).role.mode).toBe("follower");
});

it("a server that waits to be added is ready", async () => {
  const cluster = await Cluster.start({ options: { reconfigEnabled: true } });
  await cluster.add(4);
  await cluster.advance(5000);
  expect(checksOf(cluster.member(4), "members").filter(({ ok }) => !ok)).toEqual([]);
});
