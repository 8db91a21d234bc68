/**
 * Every call, with a fault at every step. The harness checks that a `not-applied` outcome is true; each case checks
 * what its result claims.
 */
import { startTestServer, type TestServer } from "@rookery/server/testing";
import { injectFaults, type Scenario, type Tree } from "@rookery/testkit/fault-injection";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type Client, type ConnectOptions, connect, isCoordinationError, Permission } from "../src/index.ts";

/** Few, for the merge gate. With `FAULT_PAIRS=Infinity` every pair of faults is tried. */
const PAIRS = Number(process.env.FAULT_PAIRS ?? 6);

let server: TestServer;
beforeAll(async () => {
  server = await startTestServer();
});
afterAll(() => server.stop());

type Case<Result> = Omit<Scenario<Client, Result, void>, "server" | "connect"> & { readonly options?: ConnectOptions };

/** Each run begins with /a, /a/b and /a/b/c. */
function survives<Result>(name: string, { options, check, ...scenario }: Case<Result>): void {
  it(name, async () => {
    const runs = await injectFaults<Client, Result, void>({
      server,
      pairs: PAIRS,
      connect: (servers) => connect(servers, options),
      prepare: ({ observer }) => observer.ensurePath("/a/b/c"),
      check(run, ending) {
        const { told } = ending;
        if (told.status === "rejected") {
          expect(run.injected, "it fails without a fault").not.toEqual([]);
          expect(isCoordinationError(told.reason, "CONNECTION_LOSS", "SESSION_EXPIRED", "ABORTED", "TIMEOUT")).toBe(
            true,
          );
        }
        return check(run, ending);
      },
      ...scenario,
    });
    expect(runs).toBeGreaterThan(scenario.replay === undefined ? 6 : 0);
  });
}

function named(tree: Tree, part: string): string[] {
  return [...tree.keys()].filter((path) => path.includes(part));
}

/** A check of the tree for the case that the call has succeeded. */
function onSuccess<Result>(check: (tree: Tree, result: Result) => void): Case<Result>["check"] {
  return (_, { told, atEnd }) => {
    if (told.status === "fulfilled") check(atEnd, told.value);
  };
}

describe("the caller is told the truth by", () => {
  survives("create", {
    act: ({ client, limits }) => client.create("/a/new", "1", limits),
    check: onSuccess((tree) => expect(tree.get("/a/new")?.data).toBe("1")),
  });

  survives("create with parents", {
    act: ({ client, limits }) => client.create("/x/y/new", "1", { parents: true, ...limits }),
    mayChange: (path) => path === "/x" || path === "/x/y",
    check: onSuccess((tree) => expect(tree.get("/x/y/new")?.data).toBe("1")),
  });

  for (const mode of ["persistent", "ephemeral"] as const)
    survives(`a protected create in mode ${mode}`, {
      act: ({ client, limits }) => client.create("/a/new-", "1", { mode, sequential: true, protect: true, ...limits }),
      pairs: Math.max(PAIRS, 40),
      async check({ tree }, { told, atEnd, sessionAtEnd }) {
        if (told.status === "rejected") return expect.poll(async () => named(await tree(), "new-")).toEqual([]);
        expect(atEnd.get(told.value.path)?.owner).toBe(mode === "ephemeral" ? sessionAtEnd : 0n);
        expect(named(await tree(), "new-")).toEqual([told.value.path]);
      },
    });

  survives("set", {
    act: ({ client, limits }) => client.set("/a", "1", { version: 0, ...limits }),
    check: onSuccess((tree) => expect(tree.get("/a")).toMatchObject({ data: "1", version: 1 })),
  });

  survives("createOrSet", {
    act: ({ client, limits }) => client.createOrSet("/a/new", "1", limits),
    rival: ({ client }) => client.create("/a/new", "2"),
    check: onSuccess((tree) => expect(tree.get("/a/new")?.data).toBe("1")),
  });

  survives("an idempotent set", {
    act: ({ client, limits }) => client.set("/a", "1", { version: 0, idempotent: true, ...limits }),
    pairs: Math.max(PAIRS, 20),
    rival: ({ client }) => client.set("/a", "2", { version: 0 }),
    check(_, { told, atEnd }) {
      if (told.status === "rejected") return expect(told.reason.code).not.toBe("CONNECTION_LOSS");
      expect([told.value.version, atEnd.get("/a")]).toMatchObject([1, { data: "1", version: 1 }]);
    },
  });

  survives("an idempotent set without a version", {
    act: ({ client, limits }) => client.set("/a", "1", { idempotent: true, ...limits }),
    pairs: Math.max(PAIRS, 20),
    rival: ({ client }) => client.set("/a", "2"),
    async checkRival({ tree }, { told }, rival) {
      expect((await rival).status).toBe("fulfilled");
      if (told.status === "rejected") expect(told.reason).toMatchObject({ code: "BAD_VERSION", outcome: "unknown" });
      expect(told.status === "rejected" ? [1, 2] : [2]).toContain((await tree()).get("/a")?.version);
    },
    check: (_, { told, atEnd }) =>
      expect(told.status === "rejected" ? [0, 1] : [1]).toContain(atEnd.get("/a")?.version),
  });

  survives("a client with a retry policy", {
    options: { retry: { pauseMs: 1 } },
    needsOpenParent: true,
    act: async ({ client, limits }) =>
      client.create("/n-", (await client.get("/a", limits)).data, { sequential: true, ...limits }),
    check(_, { told, atEnd }) {
      expect(named(atEnd, "/n-").length).toBeLessThanOrEqual(1);
      if (told.status === "fulfilled") expect(named(atEnd, "/n-")).toEqual([told.value.path]);
      else if (told.reason.code === "CONNECTION_LOSS") expect(told.reason.outcome).toBe("unknown");
    },
  });

  survives("setAcl", {
    act: ({ client, limits }) =>
      client.setAcl("/a", [{ perms: Permission.READ, scheme: "world", id: "anyone" }], limits),
    check: onSuccess((tree) => expect(tree.get("/a")?.aversion).toBe(1)),
  });

  survives("delete", {
    act: ({ client, limits }) => client.delete("/a/b/c", limits),
    check: onSuccess((tree) => expect(tree.has("/a/b/c")).toBe(false)),
  });

  survives("a transaction", {
    needsOpenParent: true,
    act: ({ client, limits }) => client.transaction().create("/new").delete("/a/b/c").commit(limits),
    check(_, { told, atEnd }) {
      expect(atEnd.has("/new")).toBe(!atEnd.has("/a/b/c"));
      if (told.status === "fulfilled") expect(atEnd.has("/new")).toBe(true);
    },
  });

  survives("ensurePath", {
    act: ({ client, limits }) => client.ensurePath("/x/y/z", limits),
    check: onSuccess((tree) => expect(tree.has("/x/y/z")).toBe(true)),
  });

  survives("ensurePath of a path that exists", {
    act: ({ client, limits }) => client.ensurePath("/a", limits),
    check: onSuccess((tree) => expect(tree.has("/a")).toBe(true)),
  });

  const deleteRecursive: Case<number> = {
    needsOpenParent: true,
    async checkRival({ tree }, { told }, rival) {
      const counts = [told, await rival].map((each) => (each.status === "fulfilled" ? Number(each.value) : Number.NaN));
      if (told.status === "fulfilled")
        expect(
          counts.reduce((a, b) => a + b),
          "each znode is counted once",
        ).toBe(3);
      expect(named(await tree(), "/a")).toEqual([]);
    },
    act: ({ client, limits }) => client.deleteRecursive("/a", limits),
    // A new child makes the call list the znodes again after it has deleted some.
    ownFaults: { "new-child": ({ observer }) => observer.create("/a/late").catch(() => {}) },
    mayChange: (path) => path === "/a/late",
    check: onSuccess((tree) => expect(named(tree, "/a")).toEqual([])),
  };
  survives("deleteRecursive", deleteRecursive);
  survives("deleteRecursive that fails in its second pass", { ...deleteRecursive, replay: "new-child@1 expiry@8" });

  survives("subtree", {
    async act({ client, limits }) {
      const paths: string[] = [];
      for await (const path of client.subtree("/a", limits)) paths.push(path);
      return paths;
    },
    rival: ({ client }) => client.delete("/a/b/c"),
    check: onSuccess((tree, paths) => expect(paths).toEqual([...tree.keys()])),
  });

  survives("the reads", {
    act: async ({ client, limits }) => [
      (await client.get("/a", limits)).stat.numChildren,
      (await client.exists("/a", limits))?.numChildren,
      (await client.getChildren("/a", limits)).children.length,
      (await client.getAcl("/a", limits)).acl.length,
      await client.getAllChildrenNumber("/a/b", limits),
      (await client.reads().get("/a").commit(limits)).length,
    ],
    check: onSuccess((_, counts) => expect(counts).toEqual([1, 1, 1, 1, 1, 1])),
  });

  survives("watch", {
    act: ({ client, limits }) => client.watch("/a", limits),
    async check({ observer }, { told }) {
      if (told.status === "rejected") return;
      await observer.set("/a", "1");
      expect((await told.value.next()).value).toEqual({ type: "changed", path: "/a" });
    },
  });
});

it("a call that a server refuses halfway does not report not-applied", async () => {
  await using zk = await connect(server.connectString);
  const acl = [{ perms: Permission.READ, scheme: "world", id: "anyone" }];
  const halfway = { code: "NO_AUTH", outcome: "unknown" };
  await expect(zk.ensurePath("/read-only/child", { acl })).rejects.toMatchObject(halfway);
  await expect(zk.ensurePath("/read-only/child", { acl })).rejects.toMatchObject({ outcome: "not-applied" });
  await zk.transaction().create("/t").create("/t/a").create("/t/b").create("/t/a/1").create("/t/b/1").commit();
  await zk.setAcl("/t/a", acl);
  await expect(zk.deleteRecursive("/t")).rejects.toMatchObject(halfway);
  expect(await zk.exists("/t/b/1")).toBeUndefined();
});
