import { CoordinationError, connect } from "@rookery/client";
import { startTestServer } from "@rookery/server/testing";
import { describe, expect, it, onTestFinished } from "vitest";
import { at, StoppedHost, WITH_CUTOVER, written } from "../../test/stopped-host.ts";
import { writeRecord } from "../agent/stage-file.ts";
import type { Answer, Command, Status, View } from "../control-messages.ts";
import { ControlZnodes } from "../control-znodes.ts";
import type { TestClient } from "../host.ts";
import { CommandSession } from "./command-session.ts";
import { Commands, check } from "./commands.ts";
import { go } from "./go.ts";
import { giveBack } from "./return.ts";

const IDS = [1, 2, 3];
const NEVER_ABORTED = new AbortController().signal;
const addressOf = (id: number) => `127.0.0.1:${id}`;

/** The status that a scripted server publishes when it sees the znodes. Undefined: it has no session. */
type Script = (id: number, view: View) => Partial<Status> | undefined;

const following: Script = () => ({ stage: "following" });
const serving: Script = () => ({ stage: "serving" });

/** One real server holds the znodes. The test simulates the three servers of the takeover, and server 3 leads. */
async function simulated(first: Script, side: "ZooKeeper" | "Rookery" = "ZooKeeper") {
  const server = await startTestServer();
  const session = () => connect(server.connectString, { auth: [{ scheme: "digest", credentials: "a:b" }] });
  const control = new ControlZnodes(await session(), "a:b");
  await control.open();
  const printed: string[] = [];
  const play = { part: first, sideOf: (_address: string): string | undefined => side, control, printed };
  const host = Object.assign(await StoppedHost.with(WITH_CUTOVER, 1), {
    connect: session,
    say: (line: string) => void printed.push(line),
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
    for (const id of view.cutover === undefined ? [] : IDS) {
      const own = controls[id - 1] as ControlZnodes;
      const part = play.part(id, view);
      if (part === undefined) await own.client.delete(`/zookeeper/rookery/server-${id}`).catch(() => {});
      else {
        const isReady = view.question !== undefined && part.stage !== "importing";
        const answer = isReady ? answerOf(id, view.question as string) : undefined;
        await own.publish({ id, address: addressOf(id), stage: "following", answer, ...part }, view);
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
    /** From now on the simulated servers follow this script. */
    async become(part: Script) {
      play.part = part;
      again();
      await acting;
    },
    async session(stillMs?: number, addresses = IDS.map(addressOf)) {
      const own = new ControlZnodes(await session(), "a:b");
      // No server listens at the simulated servers' addresses.
      own.client.updateServers = () => {};
      onTestFinished(() => own.close());
      return new CommandSession(host, NEVER_ABORTED, own, addresses, stillMs);
    },
    async issue(command: Command) {
      expect(await control.issue(command, await control.read())).toBe(true);
    },
    /** Runs `act` as the program does. `change` may give its session faults. */
    command<T>(act: (commands: Commands) => Promise<T>, change: (client: ControlZnodes["client"]) => void = () => {}) {
      const changed = async () => {
        const client = Object.assign(await session(), { updateServers() {} });
        change(client);
        return client;
      };
      return Commands.run(Object.assign(Object.create(host), { connect: changed }), NEVER_ABORTED, act);
    },
    hasReported: (words: string, times = 1) =>
      expect.poll(() => printed.filter((line) => line.includes(words)).length, { timeout: 60_000 }).toBe(times),
  });
}

function answerOf(id: number, question: string): Answer {
  const sizes = { znodes: 10, stateBytes: 1000, connections: 0, sessions: { timeouts: [], shortest: [] } };
  const mode = id === 3 ? "leader" : "follower";
  return { question, mode, zxid: "0x1", clusterId: "c", text: "", findings: [], canStart: true, ...sizes };
}

/** Makes both operators issue their commands at the same time: neither does so before the other is about to. */
function together(...watchers: CommandSession[]): void {
  let meet = () => {};
  const met = new Promise<void>((resolve) => {
    meet = resolve;
  });
  let waiting = 0;
  for (const { control } of watchers) {
    const issue = control.issue.bind(control);
    control.issue = async (...all) => {
      if (++waiting === watchers.length) meet();
      await met;
      return issue(...all);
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
  const back = (more: Partial<Status>): Script => {
    return (id, { command }) => (id === 1 && command !== undefined ? { order: command.id, ...more } : {});
  };

  it("a dry run passes for two operators who start it at the same time", async () => {
    const play = await simulated(following);
    const watchers = [await play.session(), await play.session()];
    together(...watchers);
    const both = Promise.all(watchers.map((session) => go(session, { dryRun: true })));
    await Promise.race([both, play.hasReported("A cutover is already in progress")]);
    await play.become(back({ stage: "following" }));
    await both;
    await play.hasReported("The dry run has passed.", 2);
  });

  it("a dry run passes for an operator who polls only after another has ended it", async () => {
    const play = await simulated(following);
    await play.issue(DRY);
    const dry = go(await play.session(), { dryRun: true });
    await play.hasReported("A cutover is already in progress");
    await play.issue({ kind: "release", id: DRY.id, why: "the dry run is over" });
    await dry;
    expect(play.printed.at(-1)).toBe("The dry run has passed.");
  });

  it("a dry run reports that another command has replaced it", async () => {
    const play = await simulated(following);
    await play.issue(DRY);
    const dry = go(await play.session(30_000), { dryRun: true });
    await play.hasReported("A cutover is already in progress");
    await play.issue({ ...DRY, id: "real", isDry: false });
    await expect(dry).rejects.toThrow("Another command has replaced this one");
  });

  it("a dry run ends with the server's error if its import keeps failing", async () => {
    const play = await simulated(back({ stage: "importing", problem: "no space left on device" }));
    await expect(go(await play.session(1000), { dryRun: true })).rejects.toThrow(
      "The new copies are not ready:\n  server 1 is not ready: no space left on device",
    );
  });
});

describe("a takeover", () => {
  it("a takeover succeeds for two operators who issue it at the same time", async () => {
    const play = await simulated(following);
    const watchers = [await play.session(), await play.session()];
    together(...watchers);
    const both = Promise.all(watchers.map((session) => go(session, {})));
    await Promise.race([both, play.hasReported("A cutover is already in progress")]);
    play.sideOf = () => "Rookery";
    await play.become(serving);
    await both;
    await play.hasReported("The ensemble is Rookery's. To roll back", 2);
  });

  it("a takeover ends with the cause if a server cannot stop its ZooKeeper, and Rookery serves without it", async () => {
    const play = await simulated(
      (id) => (id === 3 ? { stage: "taking", problem: "not in sudoers" } : { stage: "serving" }),
      "Rookery",
    );
    await play.issue({ kind: "go", id: "go", first: [1], rest: [2], leader: 3, isDry: false });
    await expect(go(await play.session(), {})).rejects.toThrow(
      "not every server has joined it:\n  server 3: not in sudoers",
    );
  });

  it("a takeover ends with the cause if the servers have turned back", async () => {
    const play = await simulated(following);
    await play.issue({ kind: "go", id: "go", first: [1], rest: [2], leader: 3, isDry: false });
    const ended = go(await play.session(), {});
    await play.hasReported("A cutover is already in progress");
    await play.issue({ kind: "return", id: "go", servers: IDS, why: "server 2: no client can write" });
    await expect(ended).rejects.toThrow("aborted by server 2: no client can write\nThe ensemble is ZooKeeper's.");
  });

  it("an aborted takeover is not reported as done because a new command has replaced its own", async () => {
    const play = await simulated(following);
    const command = { kind: "go", id: "first", first: [1], rest: [2], leader: 3, isDry: false } as const;
    await play.issue(command);
    const session = await play.session();
    const measured = session.measured.bind(session);
    session.measured = async (act) => {
      session.measured = measured;
      await play.issue({ kind: "release", id: command.id, why: "" });
      const pauseMs = await measured(act);
      await play.issue({ ...command, id: "second" });
      await session.control.sync();
      return pauseMs;
    };
    await expect(go(session, {})).rejects.toThrow("Another command has replaced this one");
  });

  it("`status` reports a takeover correctly if its command arrives while `status` waits", async () => {
    const play = await simulated(() => ({ answer: undefined }));
    const status = play.command((commands) => commands.status());
    await expect.poll(async () => (await play.control.read()).question).toBeDefined();
    await play.issue({ kind: "go", id: "go", first: [1], rest: [2], leader: 3, isDry: false });
    expect([await status, play.printed]).toEqual([
      false,
      ["A command has just been issued. Ask again when it is complete."],
    ]);
  });

  it("a takeover is refused if a command of another kind arrives just before it", async () => {
    const play = await simulated(following);
    const session = await play.session();
    const issue = session.control.issue.bind(session.control);
    session.control.issue = (...all) => play.issue({ kind: "release", id: "r", why: "" }).then(() => issue(...all));
    await expect(go(session, {})).rejects.toThrow("Another command was issued meanwhile");
    expect((await play.control.read()).command?.kind).toBe("release");
  });
});

describe("the rollback", () => {
  const RETURN = { kind: "return", id: "back", servers: IDS } as const;

  it("two operators who issue a rollback at the same time both watch it", async () => {
    const play = await simulated(serving, "Rookery");
    const watchers = [await play.session(), await play.session()];
    together(...watchers);
    const both = Promise.all(watchers.map((session) => giveBack(session, {})));
    await play.become((_, { command }) => ({ stage: command === undefined ? "serving" : "prepared" }));
    await Promise.race([both, play.hasReported("server 3  is prepared", 2)]);
    await play.issue({ ...RETURN, id: (await play.control.read()).command?.id as string });
    play.sideOf = () => "ZooKeeper";
    await both;
    await play.hasReported("The ensemble is ZooKeeper's.", 2);
  });

  it("a rollback ends with the reason if it is aborted while a second command waits", async () => {
    const play = await simulated(() => undefined, "Rookery");
    await play.issue(RETURN);
    const second = giveBack(await play.session(), {});
    await play.hasReported("All members stop");
    await play.issue({ kind: "stay", id: RETURN.id, why: "server 2: its disk is full" });
    await expect(second).rejects.toThrow("aborted, and Rookery keeps serving: server 2: its disk is full");
  });

  // kills mutation: confirm-after-abort
  it("an aborted rollback does not claim that Rookery serves if no server does", async () => {
    const play = await simulated(() => ({ stage: "prepared" }), "Rookery");
    await play.issue({ kind: "prepare", id: "back", servers: IDS, early: [] });
    const ended = giveBack(await play.session(1000), {});
    await play.hasReported("is prepared", 3);
    play.sideOf = () => undefined;
    await play.issue({ kind: "stay", id: "back", why: "server 2: its disk is full" });
    await expect(ended).rejects.toThrow("aborted, and neither side serves: server 2: its disk is full");
  });

  // kills mutation: return-ends-with-write
  it("a rollback fails with this host's remedy while ZooKeeper answers `srvr` and admits no client", async () => {
    const play = await simulated(serving);
    const { files, settings } = play.host;
    await writeRecord(files, settings.dataDir, {
      stage: "returning",
      isAlone: false,
      problem: "the key store is gone",
    });
    await play.issue(RETURN);
    const session = await play.session(1000);
    session.control.probe = () => Promise.reject(new CoordinationError("CONNECTION_LOSS", "closed"));
    await expect(giveBack(session, {})).rejects.toThrow(
      /ZooKeeper has a quorum, but does not admit this client.*\n.*the key store is gone\n.*restart ZooKeeper/,
    );
  });

  it("a rollback counts a server with two addresses once", async () => {
    const play = await simulated((id) => (id === 1 ? { stage: "serving", address: "first:1" } : undefined));
    play.sideOf = (address) => (address === addressOf(3) ? undefined : "ZooKeeper");
    await play.issue(RETURN);
    const session = await play.session();
    await session.read();
    expect([session.addresses.length, await session.countZooKeepers()]).toEqual([4, 2]);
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

describe("`finish`", () => {
  it("`finish` is refused while a dead server's status still shows it as serving", async () => {
    const play = await simulated((id, { command }) => {
      if (command !== undefined) return undefined;
      return id === 3 ? { stage: "serving", answer: answerOf(3, "0x1") } : { stage: "serving" };
    }, "Rookery");
    await expect(play.command((commands) => commands.finish({}))).rejects.toThrow("Server 3 does not serve");
    expect((await play.control.read()).command).toBeUndefined();
  });
});

describe("a second `finish`", () => {
  const finish = (commands: Commands) => commands.finish({});

  it("a second `finish` succeeds if the first has just removed the znodes", async () => {
    const play = await simulated(serving, "Rookery");
    const first = () => play.become(() => undefined).then(() => play.control.remove());
    expect(await play.command(finish, before(first))).toBe(true);
  });

  it("a second `finish` succeeds if the first issues the command while it waits for a server", async () => {
    const play = await simulated((id) => (id === 2 ? undefined : { stage: "serving" }), "Rookery");
    const second = play.command(finish, (client) => {
      const exists = client.exists.bind(client);
      let reads = 0;
      client.exists = (async (...all: Parameters<typeof exists>) => {
        if (++reads === 2) await play.issue({ kind: "finish", id: "first" }).then(() => play.become(() => undefined));
        return exists(...all);
      }) as typeof exists;
    });
    expect(await second).toBe(true);
  });
});

describe("`release --start-over`", () => {
  it("`release --start-over` is refused, and claims no new copies, if another command arrives just before it", async () => {
    const play = await simulated(following);
    const late = before(() => play.issue({ kind: "release", id: "other", why: "" }));
    const release = play.command(
      (commands) => commands.release(true),
      (client) => before(async () => late(client))(client),
    );
    await expect(release).rejects.toThrow("The copies do not start over");
    expect((await play.control.read()).versions.cutover).toBe(0);
  });
});

describe("a command whose replies are lost", () => {
  it("`finish` completes although its replies are lost", async () => {
    const play = await simulated(
      (_, { command }) => (command === undefined ? { stage: "serving" } : undefined),
      "Rookery",
    );
    expect(await play.command((commands) => commands.finish({}), losingReplies)).toBe(true);
    expect((await play.control.read()).cutover).toBeUndefined();
  });

  it("`release --start-over` takes effect once although its replies are lost", async () => {
    const play = await simulated(following);
    await play.command((commands) => commands.release(true), losingReplies);
    expect((await play.control.read()).versions.cutover).toBe(1);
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
    const printed: string[] = [];
    const host = Object.assign(await StoppedHost.with(WITH_CUTOVER, 1), {
      connect: () => session(),
      say: (line: string) => void printed.push(line),
      ask: async () => "Zookeeper version: 3.9.5\nZxid: 0x100000002\nMode: follower\n",
    });
    return { host, session, lines: (word: string) => printed.filter((line) => line.includes(word)) };
  }

  it.each([
    { path: "/zookeeper", perms: 1, line: /^stop the ACL of \/zookeeper does not give Rookery the create permission/ },
    { path: "/zookeeper", perms: 5, line: /^note `finish` cannot remove .* the delete permission/ },
    { path: "/zookeeper/config", perms: 0, line: /^stop the ACL of \/zookeeper\/config .* the read permission/ },
  ])(
    "`check` reports a restrictive system ACL, and leaves nothing behind: $path with $perms",
    async ({ path, perms, line }) => {
      const { host, session, lines } = await hardened(path, perms);
      await check(host, NEVER_ABORTED);
      expect(lines("the ACL of")).toEqual([expect.stringMatching(line)]);
      await using client = await session();
      expect(await client.exists("/zookeeper/rookery")).toBeUndefined();
    },
  );

  it("`check` has no finding if the system ACLs grant enough", async () => {
    const { host, lines } = await hardened("/zookeeper", 13);
    await check(host, NEVER_ABORTED);
    expect(lines("the ACL of")).toEqual([]);
  });

  it("`status` reports a restrictive system ACL as a blocker", async () => {
    const { host, lines } = await hardened("/zookeeper", 1);
    expect(await Commands.run(host, NEVER_ABORTED, (commands) => commands.status())).toBe(false);
    expect(lines("the ACL of /zookeeper")).toHaveLength(1);
  });
});

describe("`check`", () => {
  const memberLimits = () => ({
    connectionsMax: 49,
    maxCnxns: 0,
    watchBytesMax: 25 << 20,
    longReplyBytesMax: 10,
    frameBytesMax: 2999,
  });

  async function checked(more: object, signal = NEVER_ABORTED) {
    const server = await startTestServer();
    onTestFinished(() => server.stop());
    const printed: string[] = [];
    const host = await StoppedHost.with([...WITH_CUTOVER, written(at(1, 3), "/large", "x".repeat(3000))], 1, {
      members: [],
    });
    Object.assign(host, {
      connect: ([address]: string[]) =>
        address === addressOf(1)
          ? connect(server.connectString, { auth: [{ scheme: "digest", credentials: "a:b" }] })
          : Promise.reject(new CoordinationError("CONNECTION_LOSS", "the certificate has expired")),
      say: (line: string) => void printed.push(line),
      ask: async (_: string, word: string) =>
        word === "mntr"
          ? "zk_watch_count\t2000000\nzk_max_client_response_size\t-1\n"
          : "Zookeeper version: 3.9.5\nZxid: 0x100000003\nMode: standalone\nConnections: 51\n",
      ...more,
    });
    await check(host, signal);
    return printed.filter((line) => !line.startsWith("ok"));
  }

  // kills mutation: test-client
  it("`check` fails if the test server does not admit the operator's client", async () => {
    expect(await checked({ tryStart: (client?: TestClient) => client?.write(9) })).toContainEqual(
      expect.stringMatching(/^stop Rookery would not serve: .* the certificate has expired/),
    );
  });

  it("`check` compares the connections, the watches and the tree with Rookery's limits", async () => {
    const findings = await checked({ memberLimits });
    for (const text of ["50 connections", "2,000,000 watches", "/large has 3,000 bytes", "the children of / has"])
      expect(findings).toContainEqual(expect.stringContaining(text));
  });

  it("`check` does not sort the tree on ZooKeeper's disk if that lacks the space", async () => {
    const ask = async () =>
      "Zookeeper version: 3.9.5\nZxid: 0x100000003\nMode: standalone\nNode count: 9000000000000000\n";
    const findings = await checked({ memberLimits, ask });
    expect(findings).toContainEqual(expect.stringMatching(/^stop .* of free disk space/));
    expect(findings).not.toContainEqual(expect.stringContaining("/large"));
  });

  it("an interrupt ends `check` while it reads the tree", async () => {
    const interrupted = new AbortController();
    const begun: string[] = [];
    const steps = (what: string) => {
      begun.push(what);
      return () => interrupted.abort();
    };
    await expect(checked({ memberLimits, steps }, interrupted.signal)).rejects.toMatchObject({ name: "AbortError" });
    expect(begun).not.toContain("building the tree");
  });
});

describe("a server that has missed a rollback", () => {
  it("`status` names a server that has missed a rollback, with the remedy", async () => {
    const play = await simulated((id) => (id === 2 ? { stage: "member" } : undefined));
    await play.issue({ kind: "prepare", id: "back", servers: IDS, early: [] });
    expect(await play.command((commands) => commands.status())).toBe(false);
    expect(play.printed.filter((line) => line.includes("return --here"))).toEqual([
      expect.stringContaining("Server 2"),
    ]);
  });
});

// kills mutation: see-uncommanded-return
it("`return` ends when the servers have returned by themselves, and the command is still `prepare`", async () => {
  const play = await simulated(() => ({ stage: "prepared", order: "back" }), "Rookery");
  await play.issue({ kind: "prepare", id: "back", servers: IDS, early: [] });
  const ended = giveBack(await play.session(), {}).catch((error: unknown) => error);
  await play.hasReported("is prepared", 3);
  play.sideOf = () => "ZooKeeper";
  await play.become(() => undefined);
  await expect.poll(() => play.printed.at(-1)).toContain("The ensemble is ZooKeeper's");
  expect(await ended).toBeUndefined();
});
