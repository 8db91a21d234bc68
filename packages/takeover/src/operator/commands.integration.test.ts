import { CoordinationError, connect } from "@rookery/client";
import { startTestServer } from "@rookery/server/testing";
import { describe, expect, it, onTestFinished } from "vitest";
import { MARKED, StoppedHost } from "../../test/stopped-host.ts";
import type { Answer, Order, Status, View } from "../control-messages.ts";
import { ControlZnodes } from "../control-znodes.ts";
import { Watcher } from "./command-session.ts";
import { Commands, check } from "./commands.ts";
import { go } from "./go.ts";
import { giveBack } from "./return.ts";

const IDS = [1, 2, 3];
const GOES_ON = new AbortController().signal;
const addressOf = (id: number) => `127.0.0.1:${id}`;

/** What a played server says of itself when it sees the znodes. Undefined: it has no session. */
type Part = (id: number, view: View) => Partial<Status> | undefined;

const following: Part = () => ({ stage: "following" });
const serving: Part = () => ({ stage: "serving" });

/** One real server holds the znodes. The three servers of the takeover are played, and server 3 leads. */
async function played(first: Part, side: "ZooKeeper" | "Rookery" = "ZooKeeper") {
  const server = await startTestServer();
  const session = () => connect(server.connectString, { auth: [{ scheme: "digest", credentials: "a:b" }] });
  const control = new ControlZnodes(await session(), "a:b");
  await control.open();
  const said: string[] = [];
  const play = { part: first, sideOf: (_address: string): string | undefined => side, control, said };
  const host = Object.assign(await StoppedHost.with(MARKED, 1), {
    connect: session,
    say: (line: string) => void said.push(line),
    async ask(address: string) {
      const now = play.sideOf(address);
      if (now === undefined) throw new Error("nobody answers");
      return `Zookeeper version: 3.9.5${now === "Rookery" ? "-rookery-1" : ""}\nZxid: 0x1\nMode: follower\n`;
    },
  });
  const controls = await Promise.all(IDS.map(async () => new ControlZnodes(await session(), "a:b")));
  let acting = Promise.resolve();
  let isOver = false;
  const act = async () => {
    if (isOver) return;
    const view = await control.read(again);
    for (const id of view.mark === undefined ? [] : IDS) {
      const own = controls[id - 1] as ControlZnodes;
      const part = play.part(id, view);
      if (part === undefined) await own.client.delete(`/zookeeper/rookery/server-${id}`).catch(() => {});
      else {
        const isReady = view.question !== undefined && part.stage !== "importing";
        const answer = isReady ? answerOf(id, view.question as string) : undefined;
        await own.say({ id, address: addressOf(id), stage: "following", answer, ...part }, view);
      }
    }
  };
  const again = () => {
    acting = acting.then(act);
  };
  again();
  await acting;
  onTestFinished(async () => {
    isOver = true;
    await acting;
    await Promise.all([control, ...controls].map((one) => one.close()));
    await server.stop();
  });
  return Object.assign(play, {
    host,
    /** From now on the servers play this part. */
    async become(part: Part) {
      play.part = part;
      again();
      await acting;
    },
    async watcher(stillMs?: number, addresses = IDS.map(addressOf)) {
      const own = new ControlZnodes(await session(), "a:b");
      // The played addresses have no server.
      own.client.updateServers = () => {};
      onTestFinished(() => own.close());
      return new Watcher(host, GOES_ON, own, addresses, stillMs);
    },
    async give(order: Order) {
      expect(await control.give(order, await control.read())).toBe(true);
    },
    /** Runs `act` as the program does. `change` may give its session faults. */
    command<T>(act: (commands: Commands) => Promise<T>, change: (client: ControlZnodes["client"]) => void = () => {}) {
      const changed = async () => {
        const client = Object.assign(await session(), { updateServers() {} });
        change(client);
        return client;
      };
      return Commands.run(Object.assign(Object.create(host), { connect: changed }), GOES_ON, act);
    },
    hasSaid: (words: string, times = 1) =>
      expect.poll(() => said.filter((line) => line.includes(words)).length, { timeout: 60_000 }).toBe(times),
  });
}

function answerOf(id: number, question: string): Answer {
  const sizes = { znodes: 10, stateBytes: 1000, connections: 0, sessions: { timeouts: [], shortest: [] } };
  const mode = id === 3 ? "leader" : "follower";
  return { question, mode, zxid: "0x1", clusterId: "c", text: "", findings: [], canStart: true, ...sizes };
}

/** Lets both commands give their orders in the same moment: neither does so before the other is about to. */
function together(...watchers: Watcher[]): void {
  let meet = () => {};
  const met = new Promise<void>((resolve) => {
    meet = resolve;
  });
  let waiting = 0;
  for (const { control } of watchers) {
    const give = control.give.bind(control);
    control.give = async (...all) => {
      if (++waiting === watchers.length) meet();
      await met;
      return give(...all);
    };
  }
}

/** The replies to the first three transactions are lost, after the server has carried them out. */
function losingReplies(client: ControlZnodes["client"]): void {
  const transaction = client.transaction.bind(client);
  let count = 0;
  client.transaction = () => {
    const changes = transaction();
    const commit = changes.commit.bind(changes);
    return Object.assign(changes, {
      async commit(...all: Parameters<typeof commit>) {
        const results = await commit(...all);
        if (count++ < 3) throw new CoordinationError("CONNECTION_LOSS", "the reply is lost");
        return results;
      },
    });
  };
}

describe("a dry run", () => {
  const DRY = { kind: "go", id: "dry", first: [1], rest: [], leader: undefined, isDry: true } as const;
  const back = (more: Partial<Status>): Part => {
    return (id, { order }) => (id === 1 && order !== undefined ? { order: order.id, ...more } : {});
  };

  it("passes for both of two operators who ask for it in the same moment", async () => {
    const play = await played(following);
    const watchers = [await play.watcher(), await play.watcher()];
    together(...watchers);
    const both = Promise.all(watchers.map((watcher) => go(watcher, { dryRun: true })));
    await Promise.race([both, play.hasSaid("An order has been given before")]);
    await play.become(back({ stage: "following" }));
    await both;
    await play.hasSaid("The dry run has passed.", 2);
  });

  it("passes for an operator who looks only after another has ended it", async () => {
    const play = await played(following);
    await play.give(DRY);
    const dry = go(await play.watcher(), { dryRun: true });
    await play.hasSaid("An order has been given before");
    await play.give({ kind: "release", id: DRY.id, why: "the dry run is over" });
    await dry;
    expect(play.said.at(-1)).toBe("The dry run has passed.");
  });

  it("says so when another order has replaced it", async () => {
    const play = await played(following);
    await play.give(DRY);
    const dry = go(await play.watcher(30_000), { dryRun: true });
    await play.hasSaid("An order has been given before");
    await play.give({ ...DRY, id: "real", isDry: false });
    await expect(dry).rejects.toThrow("The order was replaced");
  });

  it("ends with the server's words when its import fails again and again", async () => {
    const play = await played(back({ stage: "importing", problem: "no space left on device" }));
    await expect(go(await play.watcher(1000), { dryRun: true })).rejects.toThrow(
      "The new copies are not ready:\n  server 1 is not ready: no space left on device",
    );
  });
});

describe("a takeover", () => {
  it("is carried out for both of two operators who order it in the same moment", async () => {
    const play = await played(following);
    const watchers = [await play.watcher(), await play.watcher()];
    together(...watchers);
    const both = Promise.all(watchers.map((watcher) => go(watcher, {})));
    await Promise.race([both, play.hasSaid("An order has been given before")]);
    await play.become(serving);
    await both;
    await play.hasSaid("The ensemble is Rookery's. To go back", 2);
  });

  it("is not called done because a new order stands where its own was called off", async () => {
    const play = await played(following);
    const order = { kind: "go", id: "first", first: [1], rest: [2], leader: 3, isDry: false } as const;
    await play.give(order);
    const watcher = await play.watcher();
    const measured = watcher.measured.bind(watcher);
    watcher.measured = async (act) => {
      watcher.measured = measured;
      await play.give({ kind: "release", id: order.id, why: "" });
      const pauseMs = await measured(act);
      await play.give({ ...order, id: "second" });
      await watcher.control.sync();
      return pauseMs;
    };
    await expect(go(watcher, {})).rejects.toThrow("The order was replaced");
  });

  it("is told by `status` as it is, when its order comes while `status` asks", async () => {
    const play = await played(() => ({ answer: undefined }));
    const status = play.command((commands) => commands.status());
    await expect.poll(async () => (await play.control.read()).question).toBeDefined();
    await play.give({ kind: "go", id: "go", first: [1], rest: [2], leader: 3, isDry: false });
    expect([await status, play.said]).toEqual([
      false,
      ["An order has just been given. Ask again when it is carried out."],
    ]);
  });

  it("is refused when an order of another kind comes in the last moment", async () => {
    const play = await played(following);
    const watcher = await play.watcher();
    const give = watcher.control.give.bind(watcher.control);
    watcher.control.give = (...all) => play.give({ kind: "release", id: "r", why: "" }).then(() => give(...all));
    await expect(go(watcher, {})).rejects.toThrow("Somebody else has given an order meanwhile");
    expect((await play.control.read()).order?.kind).toBe("release");
  });
});

describe("the way back", () => {
  const RETURN = { kind: "return", id: "back", servers: IDS } as const;

  it("is watched by both of two operators who order it in the same moment", async () => {
    const play = await played(serving, "Rookery");
    const watchers = [await play.watcher(), await play.watcher()];
    together(...watchers);
    const both = Promise.all(watchers.map((watcher) => giveBack(watcher, {})));
    await play.become((_, { order }) => ({ stage: order === undefined ? "serving" : "prepared" }));
    await Promise.race([both, play.hasSaid("server 3  is prepared", 2)]);
    await play.give({ ...RETURN, id: (await play.control.read()).order?.id as string });
    play.sideOf = () => "ZooKeeper";
    await both;
    await play.hasSaid("The ensemble is ZooKeeper's.", 2);
  });

  it("ends with the reason when it is called off while a second command waits", async () => {
    const play = await played(() => undefined, "Rookery");
    await play.give(RETURN);
    const second = giveBack(await play.watcher(), {});
    await play.hasSaid("All members stop");
    await play.give({ kind: "stay", id: RETURN.id, why: "server 2: its disk is full" });
    await expect(second).rejects.toThrow("called off, and Rookery goes on: server 2: its disk is full");
  });

  it("counts a server once, though it is known by two addresses", async () => {
    const play = await played((id) => (id === 1 ? { stage: "serving", address: "first:1" } : undefined));
    play.sideOf = (address) => (address === addressOf(3) ? undefined : "ZooKeeper");
    await play.give(RETURN);
    const watcher = await play.watcher();
    await watcher.read();
    expect([watcher.addresses.length, await watcher.countZooKeepers()]).toEqual([4, 2]);
  });
});

/** Runs `act` before the first transaction of a session is sent. */
function before(act: () => Promise<unknown>): (client: ControlZnodes["client"]) => void {
  return (client) => {
    const transaction = client.transaction.bind(client);
    client.transaction = () => {
      client.transaction = transaction;
      const changes = transaction();
      const commit = changes.commit.bind(changes);
      return Object.assign(changes, {
        commit: (...all: Parameters<typeof commit>) => act().then(() => commit(...all)),
      });
    };
  };
}

describe("a second `finish`", () => {
  const finish = (commands: Commands) => commands.finish({});

  it("succeeds when the first has removed the znodes just before its order", async () => {
    const play = await played(serving, "Rookery");
    const first = () => play.become(() => undefined).then(() => play.control.remove());
    expect(await play.command(finish, before(first))).toBe(true);
  });

  it("succeeds when the first gives the order while it waits for a server", async () => {
    const play = await played((id) => (id === 2 ? undefined : { stage: "serving" }), "Rookery");
    const second = play.command(finish, (client) => {
      const exists = client.exists.bind(client);
      let reads = 0;
      client.exists = (async (...all: Parameters<typeof exists>) => {
        if (++reads === 2) await play.give({ kind: "finish", id: "first" }).then(() => play.become(() => undefined));
        return exists(...all);
      }) as typeof exists;
    });
    expect(await second).toBe(true);
  });
});

describe("`release --anew`", () => {
  it("is refused, and claims no new copies, when another order comes in the last moment", async () => {
    const play = await played(following);
    const late = before(() => play.give({ kind: "release", id: "other", why: "" }));
    const release = play.command(
      (commands) => commands.release(true),
      (client) => before(async () => late(client))(client),
    );
    await expect(release).rejects.toThrow("No new copies are made");
    expect((await play.control.read()).versions.mark).toBe(0);
  });
});

describe("a command whose replies are lost", () => {
  it("finishes the takeover", async () => {
    const play = await played((_, { order }) => (order === undefined ? { stage: "serving" } : undefined), "Rookery");
    expect(await play.command((commands) => commands.finish({}), losingReplies)).toBe(true);
    expect((await play.control.read()).mark).toBeUndefined();
  });

  it("lets the servers begin anew, once", async () => {
    const play = await played(following);
    await play.command((commands) => commands.release(true), losingReplies);
    expect((await play.control.read()).versions.mark).toBe(1);
  });
});

// kills mutation: check-system-acl
describe("an ensemble whose system znodes have ACLs", () => {
  const ADMIN = { perms: 31, scheme: "digest", id: "admin:fB4mZgh1+rdp1T881JRURARPoXI=" };
  const anyone = (perms: number) => ({ perms, scheme: "world", id: "anyone" });

  async function hardened(path: string, perms: number) {
    // The digest of super:secret.
    const server = await startTestServer({ superDigest: "super:lK75jTNcA+U9vtVEw5vB51mj/w4=" });
    onTestFinished(() => server.stop());
    const session = (credentials = "a:b") =>
      connect(server.connectString, { auth: [{ scheme: "digest", credentials }] });
    await using admin = await session("super:secret");
    await admin.setAcl(path, [ADMIN, anyone(perms)]);
    const said: string[] = [];
    const host = Object.assign(await StoppedHost.with(MARKED, 1), {
      connect: () => session(),
      say: (line: string) => void said.push(line),
      ask: async () => "Zookeeper version: 3.9.5\nZxid: 0x100000002\nMode: follower\n",
    });
    return { host, session, lines: (word: string) => said.filter((line) => line.includes(word)) };
  }

  it.each([
    { path: "/zookeeper", perms: 1, line: /^stop the ACL of \/zookeeper does not give Rookery the create permission/ },
    { path: "/zookeeper", perms: 5, line: /^note `finish` cannot remove .* the delete permission/ },
    { path: "/zookeeper/config", perms: 0, line: /^stop the ACL of \/zookeeper\/config .* the read permission/ },
  ])("is reported by `check`, which leaves nothing behind: $path with $perms", async ({ path, perms, line }) => {
    const { host, session, lines } = await hardened(path, perms);
    await check(host, GOES_ON);
    expect(lines("the ACL of")).toEqual([expect.stringMatching(line)]);
    await using client = await session();
    expect(await client.exists("/zookeeper/rookery")).toBeUndefined();
  });

  it("has no finding where the permissions suffice", async () => {
    const { host, lines } = await hardened("/zookeeper", 13);
    await check(host, GOES_ON);
    expect(lines("the ACL of")).toEqual([]);
  });

  it("is not ready for `status`, which names the ACL", async () => {
    const { host, lines } = await hardened("/zookeeper", 1);
    expect(await Commands.run(host, GOES_ON, (commands) => commands.status())).toBe(false);
    expect(lines("the ACL of /zookeeper")).toHaveLength(1);
  });
});

describe("a server that has missed a rollback", () => {
  it("is named by `status`, with the command that helps", async () => {
    const play = await played((id) => (id === 2 ? { stage: "member" } : undefined));
    await play.give({ kind: "prepare", id: "back", servers: IDS, early: [] });
    expect(await play.command((commands) => commands.status())).toBe(false);
    expect(play.said.filter((line) => line.includes("return --here"))).toEqual([expect.stringContaining("Server 2")]);
  });
});
