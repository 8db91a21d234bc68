import { digestId } from "@rookery/protocol/client";
import { CONFIG_PATH } from "@rookery/tree/internal";
import { describe, expect, it } from "vitest";
import { Cluster, requests } from "../../test/cluster.ts";
import { rig } from "../../test/harness.ts";

const options = { reconfigEnabled: true, superDigest: digestId("super:secret") };
const LOGIN = requests.auth(-4, "digest", "super:secret");
const STRANGERS = [1, 8, 9].map((sid) => `server.${sid}=10.0.0.${sid}:2888:3888:participant`).join("\n");

describe("what a super user writes to /zookeeper/config", () => {
  it.each([false, true])(
    "a write to /zookeeper/config fires watches, changes no member, and stays until the next leader (reconfigured: %s)",
    async (isChanged) => {
      const cluster = await Cluster.start({ options, ports: { bounds: { step: 1 } } });
      const client = await cluster.open(cluster.leader);
      await cluster.ask(client, LOGIN);
      if (isChanged)
        await cluster.ask(client, requests.reconfig(1, { joining: "server.4=10.0.0.4:2888:3888:observer;2181" }));
      const members = await cluster.ask(client, requests.get(2, CONFIG_PATH, true));
      expect(await cluster.ask(client, requests.set(3, CONFIG_PATH, STRANGERS))).toEqual([
        `event 3 ${CONFIG_PATH}`,
        "3: ok",
      ]);
      // After a long transaction, a leader catches up on what it has put off.
      await cluster.ask(client, requests.multi(4, { type: "create", path: "/a" }, { type: "create", path: "/b" }));
      expect(await cluster.ask(client, requests.get(5, CONFIG_PATH))).toEqual([`5: ${JSON.stringify(STRANGERS)}`]);
      for (const sid of cluster.sids) await cluster.rows(sid);
      for (const sid of cluster.sids) cluster.crash(sid);
      for (const sid of cluster.sids) await cluster.restart(sid);
      await cluster.untilAllServe();
      for (const sid of cluster.sids)
        expect(await cluster.ask(await cluster.open(sid), requests.get(2, CONFIG_PATH))).toEqual(members);
    },
  );

  it("a write to /zookeeper/config does not give a standalone server other members", async () => {
    const { connect, send, runtime, member, engine } = await rig(options);
    send(await connect(), LOGIN, requests.set(1, CONFIG_PATH, STRANGERS));
    await runtime.advance(6000);
    await member.stop();
    const again = await rig(options, engine.crash());
    expect(again.member.base.tree.find(CONFIG_PATH)?.data()?.toString()).toBe(STRANGERS);
    expect(again.member.role.serving).toBe(true);
  });
});
