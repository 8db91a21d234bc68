import { describe, expect, it } from "vitest";
import { Cluster, type ClusterOptions, requests } from "../../../test/cluster.ts";
import { KeeperClient, type Op, op } from "../../../test/keeper-client.ts";
import type { AuditEvent } from "../../audit/event.ts";

const { create, remove, exists, get, names, check, multi, multiRead, list, absent, ensure, removeAll } = op;
const FLAGS = get("/keeper/feature_flags");
const EPHEMERAL = { flags: 1 };
const range = (length: number) => Array.from({ length }, (_, n) => n);
const tree = (...paths: string[]) => multi(...paths.map((path) => create(path)));

/** `ch` has read the flags at a follower. */
async function start(settings: ClusterOptions = {}) {
  const cluster = await Cluster.start({ ...settings, options: { clickhouseExtensions: true, ...settings.options } });
  const open = async (sid = cluster.followers[0] ?? cluster.leader) =>
    new KeeperClient(cluster, await cluster.open(sid));
  const ch = await open();
  await ch.ask(FLAGS);
  return { cluster, open, ch };
}

describe("Keeper's feature flags", () => {
  it("ClickHouse is offered five features, also after authentication, and no znode holds them", async () => {
    const { open } = await start();
    const ch = await open();
    ch.connection.send(requests.auth(-4, "digest", "a:b"), requests.ping());
    expect(await ch.ask(FLAGS, get("/keeper/api_version"), names("/"))).toEqual(["ok", "ok", "\xf8", "2", "zookeeper"]);
  });

  it.each([false, true])(
    "Keeper's features do not exist for other clients (setting: %s)",
    async (clickhouseExtensions) => {
      const { open } = await start({ options: { clickhouseExtensions } });
      const first = clickhouseExtensions ? get("/none") : FLAGS;
      for (const refused of [list("/"), absent("/a"), ensure("/a"), removeAll("/a"), [-514, multi()[1]] as Op]) {
        const other = await open();
        const lines = await other.ask(
          first,
          FLAGS,
          multiRead(get("/a")),
          multiRead(exists("/")),
          multi(ensure("/a")),
          refused,
        );
        expect(lines).toEqual(["-101", "-101", "-1:-101", "-5", "-5", "-6"]);
        expect(await (await open()).ask(refused)).toEqual(["-6"]);
      }
    },
  );

  it("a truncated Keeper request is rejected, and the session goes on", async () => {
    const { ch } = await start();
    const cut = [500, 501, 502, 503].map((opcode): Op => [opcode, (out) => out.string("/a")]);
    const bad = [...cut, list("/", 3), multiRead(absent("/a")), multi(ensure("/a"), list("/"))];
    expect(await ch.ask(...bad, exists("/a"))).toEqual([...bad.map(() => "-5"), "-101"]);
  });
});

describe("Keeper's reads", () => {
  it("Keeper's reads filter children, watch them, and fail one by one with their own type", async () => {
    const { ch } = await start();
    await ch.ask(tree("/p", "/p/a"), create("/p/e", { flags: 1, data: "x" }));
    expect(await ch.ask(list("/p"), list("/p", 1), list("/p", 2, true), list("/no", 1))).toEqual([
      "a,e",
      "a",
      "e",
      "-101",
    ]);
    const reads = [get("/no"), get("/p/e"), exists("/p"), exists("/no"), names("/p"), list("/p"), list("/no")];
    const said = "4:-101 4:x 3:ok 3:-101 8:a,e 500:a,e 500:-101";
    expect(await ch.ask(multiRead(...reads), multiRead(list("/p", 2), ...reads))).toEqual([said, `500:e ${said}`]);
    expect(await ch.ask(list("/p", 1), create("/p/b"), list("/p", 1), remove("/p/a"))).toEqual([
      "a",
      "event 4 /p",
      "/p/b",
      "a,b",
      "ok",
    ]);
  });

  it("Keeper's reads reveal nothing of a znode that the client may not read", async () => {
    const { ch } = await start();
    await ch.ask(create("/p"), create("/p/s", { perms: 30 }));
    expect(await ch.ask(multiRead(get("/p/s"), exists("/p/s"), list("/p/s"), list("/p", 1), list("/p")))).toEqual([
      "4:-102 3:-102 500:-102 500:-102 500:s",
    ]);
  });

  it.each(["memory", "the store"])(
    "Keeper's reads show one point in time of a long list in %s, whatever is written meanwhile",
    async (place) => {
      const { cluster, ch, open } = await start({ voters: 1, ports: { bounds: { step: 2 } } });
      await ch.ask(tree("/p", ...range(400).map((n) => `/p/${n}`)));
      if (place !== "memory") {
        await cluster.stop(1);
        await cluster.restart(1);
        await cluster.untilAllServe();
      }
      const reader = await open();
      const writer = await open();
      let written = 0;
      const write = () => {
        writer.send(multi(remove(`/p/${written}`), create(`/p/${written}`, EPHEMERAL)));
        if (++written < 200) cluster.runtime.defer(write);
      };
      write();
      const [, waitList = ""] = await reader.ask(FLAGS, multiRead(list("/p", 1), list("/p", 2), list("/p")));
      const changed = waitList.split(" ")[1]?.split(",").length ?? 0;
      expect(changed).toBeGreaterThan(1);
      const lists = [range(400).slice(changed), range(changed), range(400)];
      expect(waitList).toBe(lists.map((some) => `500:${some.sort().join()}`).join(" "));
    },
  );

  it("Keeper's reads are answered in full beyond the bound of ZooKeeper's multiRead", async () => {
    const { ch } = await start({ voters: 1 });
    await ch.ask(create("/big", { data: "x".repeat(1_000_000) }));
    const [waitList = ""] = await ch.ask(multiRead(...range(36).map(() => get("/big"))));
    expect(waitList.split(" ").map(({ length }) => length)).toEqual(range(36).map(() => 1_000_002));
  });

  it("a Keeper read fails only above both longReplyBytesMax and 32 MiB, and its session and features stay", async () => {
    const { cluster, ch, open } = await start({ voters: 1, options: { longReplyBytesMax: 8 << 20 } });
    await ch.ask(create("/big", { data: "x".repeat(1_000_000) }));
    expect(await ch.ask(multiRead(...range(36).map(() => get("/big"))))).toEqual(["-8"]);
    const [values = ""] = await ch.ask(multiRead(...range(12).map(() => get("/big"))));
    expect(values.split(" ").map(({ length }) => length)).toEqual(range(12).map(() => 1_000_002));
    expect(await (await open()).ask(FLAGS)).toEqual(["\xf8"]);
    expect([...cluster.member(cluster.leader).base.stats.refusals]).toEqual([["longReplyBytesMax", 1]]);
  });
});

describe("Keeper's writes", () => {
  it("checkNotExists passes if a znode is absent, or has another version", async () => {
    const { ch } = await start();
    await ch.ask(create("/a"), create("/s", { perms: 30 }));
    expect(await ch.ask(absent("/no/no"), absent("/a"), absent("/a", 0), absent("/a", 1), absent("/s", 1))).toEqual([
      "ok",
      "-110",
      "-110",
      "ok",
      "-102",
    ]);
  });

  it("createIfNotExists creates a missing znode, and leaves an existing one unchanged", async () => {
    const { ch } = await start();
    expect(await ch.ask(ensure("/a", { data: "1" }), get("/a", true), ensure("/a", { data: "2" }), get("/a"))).toEqual([
      "/a",
      "1",
      "/a",
      "1",
    ]);
    expect(await ch.ask(ensure("/no/a"), ensure("/s", { flags: 2 }))).toEqual(["-101", "-8"]);
  });

  it("removeRecursive removes a subtree within the client's limit, and notifies watchers", async () => {
    const { ch } = await start();
    await ch.ask(tree("/a", "/a/b", "/ab"), create("/a/b/e", EPHEMERAL), get("/a/b/e", true), names("/", true));
    expect(
      await ch.ask(removeAll("/ab", 0), removeAll("/a", 2), removeAll("/a", 3), removeAll("/a/b"), names("/")),
    ).toEqual(["-111", "-111", "event 2 /a/b/e", "event 4 /", "ok", "ok", "ab,zookeeper"]);
    for (const path of ["/", "", "/zookeeper", "/zookeeper/quota", "/ab/"])
      expect(await ch.ask(removeAll(path))).toEqual(["-8"]);
  });

  it("removeRecursive removes nothing if one ACL forbids it", async () => {
    const { ch } = await start();
    await ch.ask(tree("/a", "/a/x"), create("/a/kept", { perms: 23 }), create("/a/kept/c"));
    expect(await ch.ask(removeAll("/a"), removeAll("/a/kept/c"), names("/a"))).toEqual(["-102", "-102", "kept,x"]);
  });

  it("Keeper's writes have one result each in a multi, which fails as a whole", async () => {
    const { ch } = await start();
    await ch.ask(tree("/a", "/a/b", "/c", "/d"));
    const ops = [
      remove("/c"),
      ensure("/a/b"),
      ensure("/a/b/n"),
      removeAll("/a"),
      remove("/d"),
      absent("/a"),
      create("/a"),
    ];
    expect(await ch.ask(multi(...ops, absent("/a"), check("/")), multi(...ops), names("/a"))).toEqual([
      `${"-1:0 ".repeat(7)}-1:-110 -1:-2`,
      "2:ok 502:/a/b 502:/a/b/n 503:ok 2:ok 501:ok 1:/a",
      "",
    ]);
  });

  it.each([1, 2, 3])(
    "Keeper's writes take unapplied proposals into account, as a model does (seed %i)",
    async (seed) => {
      const { cluster, ch } = await start({
        options: { cacheBytesMax: 1 },
        ports: { bounds: { step: 2, dirtyCommit: 8 } },
      });
      let state = seed;
      const below = (end: number) => {
        state = (state * 48_271) % 0x7fff_ffff;
        return state % end;
      };
      const model = new Set([""]);
      const next = (): [Op, string] => {
        const path = range(1 + below(3))
          .map(() => `/${below(2)}`)
          .join("");
        if (below(5) > 0) {
          if (!model.has(path.slice(0, -2))) return [ensure(path), "-101"];
          model.add(path);
          return [ensure(path), path];
        }
        const gone = [...model].filter((one) => one.startsWith(path));
        const limit = below(8);
        if (gone.length > limit) return [removeAll(path, limit), "-111"];
        for (const one of gone) model.delete(one);
        return [removeAll(path, limit), "ok"];
      };
      for (let round = 0; round < 40; round++) {
        const steps = range(1 + below(40)).map(next);
        expect(await ch.ask(...steps.map(([one]) => one))).toEqual(steps.map(([, waitList]) => waitList));
      }
      await cluster.advance(1000);
      for (const sid of cluster.sids) expect(cluster.member(sid).base.tree.nodeCount).toBe(model.size + 3);
    },
  );

  it("removeRecursive removes at most 10,000 znodes a request, and fewer where paths are long", async () => {
    const { cluster, ch } = await start({ voters: 1 });
    await ch.ask(tree("/a", "/b", ...range(9999).map((n) => `/a/${n}`)));
    expect(await ch.ask(multi(removeAll("/b"), removeAll("/a")), removeAll("/a"))).toEqual(["-1:0 -1:-111", "ok"]);
    const long = `/b/${"x".repeat(500_000)}`;
    await ch.ask(create(long), ...range(9).map((n) => create(`${long}/${n}`)));
    expect(await ch.ask(removeAll("/b"), multi(absent("/x"), remove("/b")))).toEqual(["-111", "-1:0 -1:-111"]);
    expect(Object.fromEntries(cluster.member(1).base.stats.refusals)).toEqual({ removeRecursive: 2 });
  });

  it("Keeper's writes count for quotas", async () => {
    const { ch } = await start({ options: { enforceQuota: true } });
    const quota = "/zookeeper/quota/q";
    const data = "count=-1,bytes=-1=;byteHardLimit=-1;countHardLimit=3";
    await ch.ask(
      tree("/q", "/q/a", "/q/a/b", quota),
      create(`${quota}/zookeeper_limits`, { data }),
      create(`${quota}/zookeeper_stats`),
    );
    expect(await ch.ask(ensure("/q/a"), ensure("/q/c"), removeAll("/q/a"))).toEqual(["/q/a", "-1", "ok"]);
    expect(await ch.ask(ensure("/q/c"))).toEqual(["/q/c"]);
  });

  it("Keeper's deletions are allowed when disk space is low", async () => {
    const { cluster, ch } = await start({ voters: 1 });
    await ch.ask(tree("/a", "/b"));
    cluster.engine(1).setSpace("low");
    expect(await ch.ask(ensure("/c"), removeAll("/a"), multi(absent("/a"), removeAll("/b")))).toEqual([
      "-1",
      "ok",
      "501:ok 503:ok",
    ]);
  });

  it("Keeper's create of an ephemeral upgrades a local session", async () => {
    const { ch, open } = await start({ ensemble: { localSessions: true, localSessionsUpgrading: true } });
    expect(await ch.ask(ensure("/a", EPHEMERAL))).toEqual(["/a"]);
    expect(await (await open()).ask(FLAGS, multi(absent("/b"), create("/b", EPHEMERAL)))).toEqual([
      "\xf8",
      "501:ok 1:/b",
    ]);
  });

  it("Keeper's writes appear in the audit log with each znode that they changed", async () => {
    const lines: string[] = [];
    const write = ({ operation, znode, result }: AuditEvent) => lines.push(`${operation} ${znode} ${result}`);
    const { ch } = await start({ ports: { audit: { write } } });
    await ch.ask(ensure("/a"), ensure("/a"), absent("/a"), removeAll("/a", 0));
    await ch.ask(multi(absent("/c"), ensure("/a/b"), removeAll("/a"), create("/c")), removeAll("/c"));
    expect(lines).toEqual([
      "create /a success",
      "delete /a failure",
      "create /a/b success",
      "delete /a/b success",
      "delete /a success",
      "create /c success",
      "delete /c success",
    ]);
  });
});
