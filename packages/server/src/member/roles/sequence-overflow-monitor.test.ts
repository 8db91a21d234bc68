import { expect, it } from "vitest";
import { Cluster, requests } from "../../../test/cluster.ts";
import { SILENT } from "../../logger.ts";

const SEQUENTIAL = 2;

/** An ensemble in which `/lock` has had so many children. */
async function start(counter: number) {
  const warnings: object[] = [];
  const cluster = await Cluster.start({ logger: { ...SILENT, warn: (fields) => void warnings.push(fields) } });
  const client = await cluster.open(cluster.followers[0] as number);
  await cluster.ask(client, requests.create(1, "/lock"));
  for (const sid of cluster.sids)
    (cluster.member(sid).base.tree.find("/lock") ?? expect.fail()).storedCversion = counter;
  warnings.length = 0;
  const highest = () => cluster.member(cluster.leader).role.leading?.proposer.sequences.highest;
  const next = async () => (await cluster.ask(client, requests.create(1, "/lock/n", "", SEQUENTIAL)))[0];
  return { cluster, client, warnings, highest, next };
}

it("the leader warns once of a parent that has used half of its sequence numbers, and reports its counter", async () => {
  const { warnings, highest, next } = await start(2 ** 30 - 1);
  expect([await next(), warnings.length]).toEqual(["1: /lock/n1073741823", 0]);
  expect([await next(), await next()]).toEqual(["1: /lock/n1073741824", "1: /lock/n1073741825"]);
  expect([warnings, highest()]).toEqual([
    [{ code: "SEQUENCE_HALF_USED", path: "/lock", counter: 2 ** 30, left: 2 ** 30 - 1 }],
    2 ** 30 + 2,
  ]);
});

it.each([2 ** 31 - 1, -(2 ** 31), -5])(
  "a parent with the counter %i refuses sequential children until it is created again",
  async (counter) => {
    const { cluster, client, warnings, highest, next } = await start(counter);
    const multi = requests.multi(2, { type: "create", path: "/lock/m", flags: SEQUENTIAL });
    expect([await next(), await cluster.ask(client, multi)]).toEqual(["1: error -8", ["2: error -8"]]);
    expect(warnings).toMatchObject([{ path: "/lock", session: client.sessionId.toString(16) }]);
    expect(highest()).toBe(counter >>> 0);
    await cluster.ask(client, requests.delete(3, "/lock"), requests.create(4, "/lock"));
    expect([highest(), await next()]).toEqual([0, "1: /lock/n0000000000"]);
  },
);
