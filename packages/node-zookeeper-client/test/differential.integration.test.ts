/**
 * Each program runs on node-zookeeper-client and on this package, and must see the same results, events, errors and
 * Stat fields.
 */
import { once } from "node:events";
import { digestId } from "@rookery/client";
import fc from "fast-check";
import { expect, it } from "vitest";
import type { Client, Transaction } from "../src/index.ts";
import { call, LIBRARIES, Program, serve } from "./libraries.ts";

const bytes = (text: string) => Buffer.from(text);
const idOf = (client: Client) => client.getSessionId().readBigInt64BE();

async function compare(run: (program: Program) => Promise<void>): Promise<void> {
  const logs: unknown[][] = [];
  for (const zookeeper of [LIBRARIES.original, LIBRARIES.ours]) {
    const program = new Program(zookeeper, await serve());
    await run(program);
    logs.push([...program.log]);
  }
  expect(logs[0]?.length).toBeGreaterThan(3);
  expect(logs[1]).toStrictEqual(logs[0]);
}

function commit(program: Program, transaction: Transaction): Promise<void> {
  return new Promise((resolve) => transaction.commit((...results) => resolve(program.note("commit", ...results))));
}

async function untilClosed({ connectionManager }: Client): Promise<void> {
  while (connectionManager.state !== -2) await once(connectionManager, "state");
}

it("like the original, the package has the same exports, constants and methods", () =>
  compare(async (program) => {
    const { zookeeper } = program;
    program.note(Object.keys(zookeeper).sort());
    for (const name of ["ACL", "Id", "Permission", "CreateMode", "State", "Event", "Exception"] as const)
      program.note(
        name,
        Object.entries(zookeeper[name]).filter(([key]) => /^[A-Z_]+$/.test(key)),
      );
    program.note(zookeeper.Exception.create(-101, "/a"), new zookeeper.Exception(-4, "CONNECTION_LOSS", () => {}));
    program.note(`${zookeeper.Event.create({ type: 3, path: "/a" })}`, zookeeper.State.EXPIRED.getCode());
    const client = program.client({ retries: 2, other: "ignored" } as object);
    program.note(
      Object.keys(Object.getPrototypeOf(client))
        .filter((name) => name !== "onConnectionManagerState")
        .sort(),
    );
    program.note(Object.entries(client.options).sort(), `${client.getState()}`, client.connectionManager.state);
    program.note(client.getSessionId(), client.getSessionPassword(), client.getSessionTimeout());
  }));

it("like the original, the package creates, reads, changes and removes znodes", () =>
  compare(async (program) => {
    const { CreateMode, ACL } = program.zookeeper;
    const client = await program.connected({ sessionTimeout: 20_000 });
    program.note(
      program.numberOf(client.getSessionId()),
      client.getSessionPassword().length,
      client.getSessionTimeout(),
    );
    const steps: [keyof Client, ...unknown[]][] = [
      ["create", "/null"],
      ["create", "/empty", bytes("")],
      ["create", "/text", "a string is ignored"],
      ["create", "/a", bytes("1"), null, undefined],
      ["create", "/a"],
      ["create", "/"],
      ["create", "/no/parent"],
      ["create", "/a/e", CreateMode.EPHEMERAL, ACL.OPEN_ACL_UNSAFE, bytes("any order")],
      ["create", "/a/e/child"],
      ["create", "/a/s-", CreateMode.PERSISTENT_SEQUENTIAL],
      ["create", "/a/é-", CreateMode.EPHEMERAL_SEQUENTIAL],
      ["create", "/large", Buffer.alloc(1_000_000, 1)],
      ...["/null", "/empty", "/text", "/a", "/a/e", "/large", "/none"].flatMap((path) =>
        (["getData", "exists", "getChildren", "getACL"] as const).map((method): [keyof Client, string] => [
          method,
          path,
        ]),
      ),
      ["getData", "/a", null],
      ["setData", "/a", bytes("2")],
      ["setData", "/a", bytes("3"), 0],
      ["setData", "/a", bytes("3"), 1],
      ["setData", "/a", bytes("4"), -1],
      ["setData", "/none", bytes("")],
      ["remove", "/a"],
      ["remove", "/empty", 1],
      ["remove", "/empty", 0],
      ["remove", "/empty"],
      ["mkdirp", "/"],
      ["mkdirp", "/a/b/c/d", bytes("each")],
      ["mkdirp", "/a/b/c/d"],
      ["mkdirp", "/a/e/f/g"],
      ["getData", "/a/b"],
      ["listSubTreeBFS", "/a/b"],
      ["removeRecursive", "/a/b"],
      ["listSubTreeBFS", "/a"],
      ["listSubTreeBFS", "/none"],
      ["removeRecursive", "/a", 0],
      ["removeRecursive", "/a"],
      ["removeRecursive", "/a"],
    ];
    for (const [method, ...args] of steps) await program.call(client, method, ...args);
  }));

it("like the original, the package throws on the same invalid arguments", () =>
  compare(async (program) => {
    const client = await program.connected();
    for (const path of [undefined, 7, "", "a", "/a/", "//a", "/a//b", "/.", "/a/..", "/./a", "/...", "/.a"]) {
      for (const method of [
        "create",
        "mkdirp",
        "remove",
        "removeRecursive",
        "exists",
        "getData",
        "getChildren",
        "getACL",
      ] as const)
        await program.call(client, method, path);
    }
    await program.call(client, "create", "/a", []);
    await program.call(client, "create", "/a", Buffer.alloc((1 << 20) + 1));
    await program.call(client, "mkdirp", "/a", Buffer.alloc((1 << 20) + 1));
    await program.call(client, "setData", "/a", "text");
    await program.call(client, "setData", "/a", bytes(""), "1");
    await program.call(client, "setACL", "/a", []);
    await program.call(client, "addAuthInfo", "digest", "text");
    const { createClient, ACL, Id } = program.zookeeper;
    for (const wrong of [
      () => createClient(""),
      () => createClient("host", 7 as never),
      () => client.exists("/a", undefined as never),
      () => client.transaction().setData("/a", "text" as never),
      () => client.transaction().check("a"),
      () => new ACL(0, Id.AUTH_IDS),
      () => new ACL(1, {} as never),
      () => new Id("", "a"),
    ])
      program.note(
        await Promise.resolve()
          .then<unknown>(wrong)
          .catch((error: Error) => error.name),
      );
  }));

it("like the original, the package applies ACLs, with credentials from before and after connecting", () =>
  compare(async (program) => {
    const { ACL, Id, Permission } = program.zookeeper;
    const ann = program.client();
    ann.addAuthInfo("digest", bytes("ann:secret"));
    ann.connect();
    await once(ann, "connected");
    const bob = await program.connected();
    await program.call(ann, "create", "/ann", ACL.CREATOR_ALL_ACL);
    await program.call(bob, "create", "/bob", ACL.CREATOR_ALL_ACL);
    for (const method of ["getData", "exists", "getChildren", "getACL"] as const)
      await program.call(bob, method, "/ann");
    await program.call(bob, "mkdirp", "/ann/x/y");
    const acl = [new ACL(Permission.READ, new Id("digest", digestId("bob:secret"))), ...ACL.CREATOR_ALL_ACL];
    for (const version of [1, 0]) await program.call(ann, "setACL", "/ann", acl, version);
    await program.call(ann, "setACL", "/ann", [new ACL(Permission.ALL, new Id("unknown", "x"))]);
    bob.addAuthInfo("digest", bytes("bob:secret"));
    for (const client of [ann, bob]) await program.call(client, "getACL", "/ann");
  }));

it("like the original, the package commits transactions, and reports each operation of a failed one", () =>
  compare(async (program) => {
    const client = await program.connected();
    const begin = () => client.transaction();
    await commit(program, begin().create("/a", bytes("1")).create("/a/s-", 2).setData("/a", bytes("2")).check("/a", 1));
    await commit(program, begin().create("/b").check("/a", 7).remove("/b"));
    await commit(program, begin().remove("/none").create("/c"));
    await commit(program, begin().check("/a", 0).setData("/a", null, 0).remove("/a/s-0000000000", 0));
    await commit(program, begin());
    await program.call(client, "getData", "/a");
  }));

it("like the original, the package keeps paths below a chroot", () =>
  compare(async (program) => {
    await program.call(await program.connected({}, ",/"), "mkdirp", "/my/app");
    const client = await program.connected({}, "/my/app");
    await program.call(client, "getChildren", "/", program.watcher("root"));
    await program.call(client, "create", "/s-", 2);
    await commit(program, client.transaction().create("/t"));
    await program.call(client, "listSubTreeBFS", "/");
  }));

it("like the original, the package calls each watcher once for each kind of watch", () =>
  compare(async (program) => {
    const client = await program.connected();
    const one = program.watcher("one");
    const two = program.watcher("two");
    await program.call(client, "getData", "/a", two);
    for (const watcher of [one, one]) await program.call(client, "exists", "/a", watcher);
    await program.call(client, "create", "/a");
    for (const method of ["getData", "exists", "getChildren"] as const) await program.call(client, method, "/a", one);
    await program.call(client, "getData", "/a", two);
    for (const text of ["1", "2"]) await program.call(client, "setData", "/a", bytes(text));
    await program.call(client, "create", "/a/b");
    await program.call(client, "remove", "/a/b");
    for (const method of ["getChildren", "getData"] as const) await program.call(client, method, "/a", one);
    await program.call(client, "remove", "/a");
  }));

it("like the original, the package keeps the order of callbacks and events among pipelined calls", async () => {
  const path = fc.constantFrom("/a", "/b", "/a/c");
  const method = fc.constantFrom("create", "remove", "setData", "getData", "exists", "getChildren", "getACL", "commit");
  const steps = fc.sample(fc.tuple(method, path, fc.integer({ min: 0, max: 2 })), 1500);
  await compare(async (program) => {
    const client = await program.connected();
    const watchers = [undefined, program.watcher("one"), program.watcher("two")];
    await Promise.all(
      steps.map(([name, at, choice]) => {
        if (name === "commit") return commit(program, client.transaction().setData(at, bytes("t")));
        const isRead = name === "getData" || name === "exists" || name === "getChildren";
        return program.call(
          client,
          name,
          at,
          ...(isRead ? [watchers[choice]] : name === "setData" ? [bytes("x")] : []),
        );
      }),
    );
  });
});

it("like the original, the package queues calls before connect, answers those before close, and refuses later ones", () =>
  compare(async (program) => {
    const client = program.client();
    const data = bytes("first");
    const early = program.call(client, "create", "/a", data, 1);
    data.fill(0);
    client.connect();
    program.note(client.connectionManager.state);
    await early;
    const last = program.call(client, "getData", "/a");
    client.close();
    program.note(client.connectionManager.state);
    await Promise.all([last, untilClosed(client)]);
    await program.call(client, "exists", "/a");
    await program.call(await program.connected(), "exists", "/a");
  }));

it("like the original, the package fails a call whose reply is lost, reconnects, and keeps its watches", () =>
  compare(async (program) => {
    const client = await program.connected();
    await program.call(client, "exists", "/b", program.watcher("kept"));
    const lost = program.server.loseNextReply();
    const back = once(client, "connected");
    await Promise.all([program.call(client, "create", "/a"), lost, back]);
    await program.call(client, "create", "/b");
  }));

it("like the original, the package repeats a call whose reply is lost with the option retries", () =>
  compare(async (program) => {
    const client = await program.connected({ retries: 1 });
    // The gate cannot lose the reply to the original's first request, whose xid is 0.
    await program.call(client, "exists", "/a");
    const lost = program.server.loseNextReply();
    await Promise.all([program.call(client, "create", "/a"), lost]);
    await program.call(client, "exists", "/a");
  }));

it("like the original, the package reports an expired session, and refuses calls afterwards", () =>
  compare(async (program) => {
    const client = await program.connected();
    await program.call(client, "create", "/mine", 1);
    await program.call(client, "exists", "/mine", program.watcher("never"));
    const during = new Promise((resolve) => client.once("expired", () => resolve(call(client, "exists", "/"))));
    await Promise.all([program.server.expireSession(idOf(client)), untilClosed(client)]);
    program.note(await during);
    await program.call(client, "exists", "/");
    // Whether the server reports the deletion before it closes the connection is a race.
    program.log.splice(
      0,
      Number.POSITIVE_INFINITY,
      ...program.log.filter((line) => (line as unknown[])[0] !== "never"),
    );
  }));

it("like the original, the package reports credentials that the server refuses", () =>
  compare(async (program) => {
    const client = await program.connected();
    client.addAuthInfo("unknown", bytes("x"));
    await untilClosed(client);
    await program.call(client, "exists", "/");
  }));

it("like the original, the package resumes another client's session, and reports a wrong password as an expiry", () =>
  compare(async (program) => {
    const first = await program.connected();
    const sessionId = first.getSessionId();
    const sessionPassword = first.getSessionPassword();
    const stranger = program.client({ sessionId: Buffer.alloc(8, 1), sessionPassword });
    stranger.connect();
    await untilClosed(stranger);
    // The first client loses its connection, and must not take the session back.
    first.once("disconnected", () => program.server.refuseConnections(true)).removeAllListeners("state");
    const second = program.zookeeper.createClient(program.server.connectString, { sessionId, sessionPassword });
    const before = program.log.length;
    second.connect();
    await once(second, "connected");
    second.close();
    await untilClosed(second);
    program.log.length = before;
    program.note(second.getSessionId().equals(sessionId));
  }));

it.for(["connected", "state"])("like the original, the package lets a listener of %s close the client", (event) =>
  compare(async (program) => {
    const client = program.client();
    client.once(event, () => client.close());
    client.connect();
    await untilClosed(client);
    await program.call(client, "exists", "/");
  }),
);

it("like the original, the package reports an expiry when a listener connects the closed client again", () =>
  compare(async (program) => {
    const client = await program.connected({ spinDelay: 1 });
    client.once("disconnected", () => setImmediate(() => client.connect()));
    client.close();
    await once(client, "expired");
    await untilClosed(client);
  }));

it("like the original, the package lets a listener of expired close the client and connect another", () =>
  compare(async (program) => {
    const client = await program.connected();
    const next = new Promise<Client>((resolve) =>
      client.once("expired", () => {
        client.close();
        resolve(program.connected());
      }),
    );
    await Promise.all([program.server.expireSession(idOf(client)), untilClosed(client)]);
    await program.call(await next, "create", "/a");
  }));

const DELAYS = { "at once": (act: () => void) => act(), "in a microtask": queueMicrotask, later: setImmediate };

it.for(
  (["disconnected", "state"] as const).flatMap((event) =>
    (Object.keys(DELAYS) as (keyof typeof DELAYS)[]).map((when) => [event, when] as const),
  ),
)(
  "like the original, the package ends up connected when a listener of %s replaces the client %s, during an outage",
  ([event, when]) =>
    compare(async (program) => {
      const { zookeeper, server } = program;
      const clients: Client[] = [];
      let isReplacing = true;
      const open = (): void => {
        const client = zookeeper.createClient(server.connectString, { spinDelay: 10 });
        clients.push(client);
        client.on(event, (state = zookeeper.State.DISCONNECTED) => {
          if (state !== zookeeper.State.DISCONNECTED || !isReplacing || clients.length > 10) return;
          DELAYS[when](() => {
            clients.at(-1)?.close();
            open();
          });
        });
        client.connect();
      };
      open();
      const first = clients[0] as Client;
      await once(first, "connected");
      server.refuseConnections(true);
      await Promise.all([once(first, "disconnected"), server.dropConnections()]);
      // Enough iterations of the event loop for a closed client to end, and for a chain of replacements to show.
      for (let iteration = 0; iteration < 100; iteration++) await new Promise(setImmediate);
      // The original reconnects a client that was closed in the listener, and then reports one more disconnection.
      isReplacing = false;
      server.refuseConnections(false);
      const last = clients.at(-1) as Client;
      program.note(clients.length);
      for (const method of ["create", "exists", "remove"] as const) {
        const [error] = await call(last, method, "/a");
        program.note(method, error, `${last.getState()}`);
      }
      last.close();
      await untilClosed(last);
      // The original may go on reconnecting.
      first.connectionManager.on("state", (state) => state === 1 && setImmediate(() => first.close()));
    }),
);
