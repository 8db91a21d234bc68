import { type Client, CoordinationError, Transaction } from "@rookery/client";
import { afterEach, beforeEach, describe, expect, it, type Mock, onTestFinished, vi } from "vitest";
import { OPCODE, type RecipeServer, startWorld, type World } from "../../test/world.ts";
import { jsonCodec, textCodec } from "../support/codec.ts";
import { DelayQueue, IdQueue, PriorityQueue, Queue } from "./index.ts";
import { frameAll } from "./layout.ts";

let world: World;
let server: RecipeServer;

beforeEach(async () => {
  world = await startWorld();
  server = world.server;
});

afterEach(() => world[Symbol.asyncDispose]());

function newClient(): Promise<Client> {
  return world.client();
}

function textQueue(client: Client, options: { readonly maxItems?: number } = {}): Queue<string> {
  return new Queue(client, "/q", { codec: textCodec, ...options });
}

async function names(client: Client, path: string): Promise<string[]> {
  return (await client.exists(path)) === undefined ? [] : [...(await client.getChildren(path)).children].sort();
}

/** The names of the locks, without the marks of clients. */
async function locks(client: Client): Promise<string[]> {
  return (await names(client, "/q-locks")).filter((name) => !name.endsWith("-mark"));
}

describe("a queue", () => {
  it("a queue gives items in the order in which they were put", async () => {
    const queue = textQueue(await newClient());
    expect(await queue.poll()).toBeUndefined();
    expect(await queue.peek()).toBeUndefined();
    await Promise.all([queue.offer("a"), queue.offer("b")]);
    await queue.offerAll(["c", "d"]);
    expect(await queue.size()).toBe(4);
    expect(await queue.peek()).toBe("a");
    expect([
      await queue.poll(),
      await queue.take(),
      await queue.poll(),
      await queue.poll(),
      await queue.poll(),
    ]).toEqual(["a", "b", "c", "d", undefined]);
  });

  it("a queue accepts bytes and strings when it has no codec, and returns bytes", async () => {
    const queue = new Queue(await newClient(), "/q");
    await queue.offer("a");
    await queue.offer(Uint8Array.of(98));
    expect((await queue.take()).equals(Buffer.from("a"))).toBe(true);
    expect((await queue.take()).toString()).toBe("b");
  });

  it("a queue has the layout of ZooKeeper's own recipe, and ignores children that are no items", async () => {
    const client = await newClient();
    const queue = textQueue(client);
    await queue.offer("a");
    await client.create("/q/qn-", "b", { sequential: true });
    await client.create("/q/aaa", "foreign");
    expect(await names(client, "/q")).toEqual(["aaa", "qn-0000000000", "qn-0000000001"]);
    expect(await client.get("/q/qn-0000000000")).toMatchObject({ data: Buffer.from("a") });
    expect(await queue.size()).toBe(2);
    expect([await queue.poll(), await queue.poll(), await queue.poll()]).toEqual(["a", "b", undefined]);
  });

  it("a queue gives each item to exactly one taker", async () => {
    const a = await newClient();
    const b = await newClient();
    const c = await newClient();
    const items = Array.from({ length: 40 }, (_, index) => String(index));
    const taking = [a, a, b, b].map(async (client) => {
      const taken: string[] = [];
      const queue = textQueue(client);
      for (let count = 0; count < 10; count++) taken.push(await queue.take());
      return taken;
    });
    for (const item of items) await textQueue(c).offer(item);
    expect((await Promise.all(taking)).flat().sort()).toEqual([...items].sort());
  });

  it("take gets an item that another client had locked, as soon as it is free again", async () => {
    const a = await newClient();
    const b = await newClient();
    await textQueue(b).offer("a");
    const [name] = await names(b, "/q");
    const lock = `/q-locks/${name}`;
    const get = a.get.bind(a);
    vi.spyOn(a, "get").mockImplementationOnce(async (path, options) => {
      await b.create(lock, undefined, { mode: "ephemeral" });
      return get(path, options);
    });
    const childPages = vi.spyOn(a, "childPages");
    const taking = textQueue(a).take();
    await vi.waitFor(() =>
      expect(childPages).toHaveBeenCalledWith("/q-locks", expect.objectContaining({ watch: expect.any(Function) })),
    );
    await b.delete(lock);
    expect(await taking).toBe("a");
  });

  it("take waits for an item, also across an expired session", async () => {
    const a = await newClient();
    const b = await newClient();
    const taking = textQueue(a).take();
    await vi.waitFor(async () => expect(await b.exists("/q")).toBeDefined());
    await a.sync("/");
    await server.expireSession(a.sessionId);
    await textQueue(b).offer("a");
    expect(await taking).toBe("a");
  });

  it("a take that is given up leaves nothing behind", async () => {
    const client = await newClient();
    const queue = textQueue(client);
    const stop = new AbortController();
    const taking = queue.take({ signal: stop.signal });
    await vi.waitFor(async () => expect(await client.exists("/q")).toBeDefined());
    stop.abort(new Error("enough"));
    await expect(taking).rejects.toMatchObject({ code: "ABORTED", cause: new Error("enough"), outcome: "not-applied" });
    await expect(queue.take({ timeoutMs: 5 })).rejects.toMatchObject({ code: "TIMEOUT" });
    await client.sync("/");
    const { eventsReceived } = client.stats;
    await queue.offer("a");
    await client.sync("/");
    expect(client.stats.eventsReceived).toBe(eventsReceived);
    expect(client.events.listenerCount("state")).toBe(0);
    expect(await queue.poll()).toBe("a");
  });

  it("a queue can be iterated until the signal is aborted", async () => {
    const queue = textQueue(await newClient());
    await queue.offerAll(["a", "b"]);
    const stop = new AbortController();
    const seen: string[] = [];
    const loop = async () => {
      for await (const item of queue.items({ signal: stop.signal })) {
        seen.push(item);
        if (item === "b") stop.abort();
      }
    };
    await loop();
    expect(seen).toEqual(["a", "b"]);
    await queue.offer("c");
    for await (const item of queue) {
      seen.push(item);
      break;
    }
    expect(seen).toEqual(["a", "b", "c"]);
  });

  it("a queue stores an item once although the reply to its offer was lost", async () => {
    const client = await newClient();
    const queue = textQueue(client);
    for (const item of ["first", "second"]) {
      // The first item creates the mark of this client, and the second moves it.
      await queue.size();
      if (item === "first") await client.ensurePath("/q-locks");
      if (item === "first") await client.ensurePath("/q");
      const lost = server.loseNextReply({ opcode: OPCODE.multi });
      await queue.offer(item);
      expect(await lost).toMatchObject({ error: 0 });
    }
    expect(await queue.size()).toBe(2);
    expect([await queue.poll(), await queue.poll()]).toEqual(["first", "second"]);
  });

  it("a queue returns an item once although the reply to its take was lost", async () => {
    const queue = textQueue(await newClient());
    await queue.offerAll(["a", "b"]);
    void server.loseNextReply({ opcode: OPCODE.multi });
    expect(await queue.poll()).toBe("a");
    expect(await queue.size()).toBe(1);
    expect(await queue.poll()).toBe("b");
  });

  it("a queue reports an unknown outcome if the session expires before the reply comes", async () => {
    const client = await newClient();
    const queue = textQueue(client);
    await queue.offer("a");
    const lost = server.loseNextReply({ opcode: OPCODE.multi });
    server.delayReplies(0);
    const session = client.sessionId;
    client.events.once("state", () => server.refuseConnections(true));
    const offering = queue.offer("b");
    await lost;
    await server.expireSession(session);
    server.refuseConnections(false);
    await expect(offering).rejects.toMatchObject({ outcome: "unknown" });
    expect(await queue.size()).toBe(2);
    await queue.offer("c");
    expect([await queue.poll(), await queue.poll(), await queue.poll()]).toEqual(["a", "b", "c"]);
  });

  it("a queue times out with an unknown outcome when the server is silent, and stores the item at most once", async () => {
    const client = await newClient();
    const queue = textQueue(client);
    await queue.offer("a");
    server.pause();
    await expect(queue.offer("b", { timeoutMs: 0 })).rejects.toMatchObject({ code: "TIMEOUT", outcome: "unknown" });
    server.resume();
    await queue.offer("c");
    expect([await queue.poll(), await queue.poll(), await queue.poll(), await queue.poll()]).toEqual([
      "a",
      "b",
      "c",
      undefined,
    ]);
    await vi.waitFor(async () => expect(await names(client, "/q-locks")).toHaveLength(1));
  });

  it("a take that is given up still returns the item whose removal was in flight", async () => {
    const client = await newClient();
    const queue = textQueue(client);
    await queue.offerAll(["a", "b"]);
    const stop = new AbortController();
    const { commit } = Transaction.prototype;
    const deleting = vi.spyOn(Transaction.prototype, "commit").mockImplementationOnce(function (
      this: Transaction,
      options,
    ) {
      const reply = commit.call(this, options);
      // The abort starts the grace period. On a fake timer it never ends, however late the reply is.
      vi.useFakeTimers({ toFake: ["setTimeout"] });
      stop.abort();
      vi.useRealTimers();
      return reply;
    });
    onTestFinished(() => deleting.mockRestore());
    expect(await queue.take({ signal: stop.signal })).toBe("a");
    expect(stop.signal.aborted).toBe(true);
    expect(await queue.size()).toBe(1);
  });

  it("a queue makes producers wait while it is full", async () => {
    const a = await newClient();
    const b = await newClient();
    const queue = textQueue(a, { maxItems: 2 });
    await queue.offerAll(["a", "b"]);
    await expect(queue.offer("x", { timeoutMs: 10 })).rejects.toMatchObject({
      code: "TIMEOUT",
      outcome: "not-applied",
    });
    const offering = queue.offer("c");
    await a.sync("/");
    expect(await textQueue(b).poll()).toBe("a");
    await offering;
    expect([await queue.poll(), await queue.poll(), await queue.poll()]).toEqual(["b", "c", undefined]);
    await expect(queue.offerAll(["1", "2", "3"])).rejects.toMatchObject({ code: "BAD_ARGUMENTS" });
  });

  it("a queue keeps an item that cannot be decoded, and reports the error", async () => {
    const client = await newClient();
    await textQueue(client).offer("not JSON");
    const queue = new Queue(client, "/q", { codec: jsonCodec<number>() });
    await expect(queue.poll()).rejects.toMatchObject({ code: "DATA_INCONSISTENCY" });
    expect(await queue.size()).toBe(1);
  });

  it("a queue refuses invalid options", async () => {
    const client = await newClient();
    expect(() => new Queue(client, "/")).toThrow(/path of its own/);
    expect(() => new Queue(client, "/q", { maxItems: 0 })).toThrow(/positive integer/);
    const queue = textQueue(client);
    await expect(queue.take({ timeoutMs: -1 })).rejects.toMatchObject({ code: "BAD_ARGUMENTS" });
    await expect(queue.consume(() => {}, { concurrency: 0 })).rejects.toMatchObject({ code: "BAD_ARGUMENTS" });
  });

  it("a queue keeps its very first items in the order in which they were put", async () => {
    const queue = textQueue(await newClient());
    await Promise.all(["a", "b", "c", "d"].map((item) => queue.offer(item)));
    expect([await queue.take(), await queue.take(), await queue.take(), await queue.take()]).toEqual([
      "a",
      "b",
      "c",
      "d",
    ]);
  });

  it("a queue lets no item overtake one that waits for capacity, not even from another object", async () => {
    const client = await newClient();
    const queue = textQueue(client, { maxItems: 2 });
    await queue.offer("a");
    const stop = new AbortController();
    const given = queue.offerAll(["x", "y"], { signal: stop.signal });
    const waiting = queue.offerAll(["b", "c"]);
    const last = textQueue(client).offer("d");
    stop.abort();
    await expect(given).rejects.toMatchObject({ code: "ABORTED" });
    const taken: string[] = [];
    while (taken.length < 4) taken.push(await queue.take({ timeoutMs: 20_000 }));
    expect(taken).toEqual(["a", "b", "c", "d"]);
    await Promise.all([waiting, last]);
  });
});

describe("a consumer", () => {
  it("a consumer handles items in order, and deletes each when its handler has succeeded", async () => {
    const client = await newClient();
    const queue = textQueue(client);
    await queue.offerAll(["a", "b", "c"]);
    const stop = new AbortController();
    const seen: unknown[] = [];
    await queue.consume(
      async (item, { path, signal, token }) => {
        const held = (await locks(client)).filter((name) => !name.endsWith(".state"));
        seen.push(item, held.length, (await client.exists(path)) !== undefined, signal.aborted);
        expect(token).toBeGreaterThan(0n);
        if (item === "c") stop.abort();
      },
      { signal: stop.signal },
    );
    expect(seen).toEqual(["a", 1, true, false, "b", 1, true, false, "c", 1, true, false]);
    expect(await queue.size()).toBe(0);
    expect(await locks(client)).toEqual([]);
    expect(client.events.listenerCount("state")).toBe(0);
  });

  it("a consumer handles as many items at a time as its concurrency allows, including later ones", async () => {
    const a = await newClient();
    const b = await newClient();
    const stop = new AbortController();
    let active = 0;
    let most = 0;
    const seen: string[] = [];
    const done = textQueue(a).consume(
      async (item) => {
        most = Math.max(most, ++active);
        await vi.waitFor(() => expect(most).toBe(3));
        active--;
        seen.push(item);
      },
      { signal: stop.signal, concurrency: 3 },
    );
    for (let index = 0; index < 9; index++) await textQueue(b).offer(String(index));
    await vi.waitFor(() => expect(seen).toHaveLength(9));
    stop.abort();
    await done;
    expect(most).toBe(3);
    expect(await textQueue(b).size()).toBe(0);
  });

  it("a consumer aborts the handler when its session ends because the server refused a credential", async () => {
    const client = await newClient();
    await textQueue(client).offer("a");
    let lost: AbortSignal | undefined;
    const done = textQueue(client).consume((_item, { signal }) => {
      lost = signal;
      return new Promise((resolve) => signal.addEventListener("abort", resolve));
    });
    const ended = expect(done).rejects.toMatchObject({ code: "AUTH_FAILED" });
    await vi.waitFor(() => expect(lost).toBeDefined());
    await expect(client.addAuth("none", "x")).rejects.toMatchObject({ code: "AUTH_FAILED" });
    await vi.waitFor(() => expect(lost?.reason).toMatchObject({ code: "AUTH_FAILED" }));
    await ended;
  });

  it.each(["delete", "release"] as const)(
    "a consumer releases its lock although the client was overloaded when the handler ended: %s",
    async (decision) => {
      const a = await world.client({ waitingMax: 1 });
      const b = await newClient();
      await textQueue(b).offer("a");
      const stop = new AbortController();
      let tried: Mock | undefined;
      const done = textQueue(a).consume(
        async () => {
          stop.abort();
          server.refuseConnections(true);
          await server.dropConnections({ session: a.sessionId });
          await vi.waitFor(() => expect(a.state).toBe("suspended"));
          a.exists("/").catch(() => {});
          tried = vi.spyOn(a, "sync");
          throw new Error("bad");
        },
        { onFailure: () => decision, failurePauseMs: 0, signal: stop.signal },
      );
      const ended = expect(done).resolves.toBeUndefined();
      await vi.waitFor(() => expect(tried).toHaveBeenCalled());
      server.refuseConnections(false);
      await ended;
      expect(await locks(b)).toEqual([]);
      expect(await textQueue(b).size()).toBe(decision === "delete" ? 0 : 1);
    },
  );

  it("a consumer leaves its item to another consumer when it dies", async () => {
    const a = await newClient();
    const b = await newClient();
    await textQueue(b).offer("a");
    let lost: AbortSignal | undefined;
    const dying = textQueue(a).consume((_item, { signal }) => {
      lost = signal;
      return new Promise((_, reject) => signal.addEventListener("abort", () => reject(signal.reason)));
    });
    dying.catch(() => {});
    await vi.waitFor(() => expect(lost).toBeDefined());
    const stop = new AbortController();
    const seen: string[] = [];
    const taking = textQueue(b).consume(
      (item) => {
        seen.push(item);
        stop.abort();
      },
      { signal: stop.signal },
    );
    await b.sync("/");
    expect(seen).toEqual([]);
    await a.close();
    await taking;
    expect(seen).toEqual(["a"]);
    expect(lost?.reason).toMatchObject({ code: "CLOSED" });
    await expect(dying).rejects.toMatchObject({ code: "CLOSED" });
    expect(await textQueue(b).size()).toBe(0);
  });

  it("a consumer aborts the handler when the session has expired, and does not delete an item that another has taken over", async () => {
    const a = await newClient();
    const b = await newClient();
    await textQueue(b).offer("a");
    const stop = new AbortController();
    const seen: string[] = [];
    let begin = () => {};
    const begun = new Promise<void>((resolve) => {
      begin = resolve;
    });
    const first = textQueue(a).consume(
      async (_item, { signal }) => {
        begin();
        await new Promise((resolve) => signal.addEventListener("abort", resolve));
        // The other consumer has the item now, and this one finishes all the same.
        await vi.waitFor(() => expect(seen).toEqual(["b begins"]));
        seen.push("a ends");
        stop.abort();
      },
      { signal: stop.signal },
    );
    await begun;
    const second = textQueue(b).consume(
      async () => {
        seen.push("b begins");
        await first;
        expect(await textQueue(b).size()).toBe(1);
        seen.push("b ends");
      },
      { signal: stop.signal },
    );
    await server.expireSession(a.sessionId);
    await Promise.all([first, second]);
    expect(seen).toEqual(["b begins", "a ends", "b ends"]);
    expect(await textQueue(b).size()).toBe(0);
    expect(await locks(b)).toEqual([]);
  });

  it.each(["connection", "session"] as const)(
    "a consumer begins no item whose lock was lost before, and keeps the order: %s",
    async (lost) => {
      const a = await newClient();
      const b = await newClient();
      await textQueue(b).offerAll(["1", "2", "3"]);
      const read = server.loseNextReply({ opcode: OPCODE.getData, session: a.sessionId });
      if (lost === "session") server.refuseConnections(true);
      const stop = new AbortController();
      const begun: (string | boolean)[] = [];
      const consuming = textQueue(a).consume(
        (item, { signal }) => {
          begun.push(item, signal.aborted);
          if (item === "3") stop.abort();
        },
        { signal: stop.signal },
      );
      const { session } = await read;
      if (lost === "session") {
        await server.expireSession(session);
        server.refuseConnections(false);
      }
      await consuming;
      expect(begun).toEqual(["1", false, "2", false, "3", false]);
      expect(await textQueue(b).size()).toBe(0);
      expect(await locks(b)).toEqual([]);
    },
  );

  it("a consumer keeps an item whose handler returns at the signal of a lost lock", async () => {
    const client = await newClient();
    const queue = textQueue(client);
    await queue.offer("a");
    const stop = new AbortController();
    await queue.consume(
      async (_item, { signal }) => {
        stop.abort();
        await server.expireSession(client.sessionId);
        if (!signal.aborted) await new Promise((resolve) => signal.addEventListener("abort", resolve));
      },
      { signal: stop.signal },
    );
    expect(await queue.counts()).toMatchObject({ waiting: 1, active: 0, retrying: 0 });
  });

  it("a consumer deletes an item that was finished after an expiry by a handler that takes no signal", async () => {
    const client = await newClient();
    const queue = textQueue(client);
    await queue.offer("a");
    const stop = new AbortController();
    await queue.consume(
      async () => {
        stop.abort();
        const { sessions } = client.stats;
        await server.expireSession(client.sessionId);
        await vi.waitFor(() => expect(client.stats.sessions).toBe(sessions + 1));
      },
      { signal: stop.signal },
    );
    expect(await queue.size()).toBe(0);
    expect(await locks(client)).toEqual([]);
  });

  it("a consumer keeps its lock across a broken connection, which only the policy `connection` counts as a loss", async () => {
    const client = await newClient();
    const queue = textQueue(client);
    await queue.offer("a");
    const stop = new AbortController();
    let wasAborted: boolean | undefined;
    let runs = 0;
    await queue.consume(
      async (_item, { signal }) => {
        runs++;
        stop.abort();
        const { connections } = client.stats;
        await server.dropConnections();
        await vi.waitFor(() => expect(client.stats.connections).toBe(connections + 1));
        wasAborted = signal.aborted;
      },
      { signal: stop.signal },
    );
    expect([runs, wasAborted, await queue.size()]).toEqual([1, false, 0]);
  });

  it("a consumer requeues, releases or deletes a failed item, as `onFailure` decides", async () => {
    const client = await newClient();
    const queue = textQueue(client);
    const run = async (decision: "requeue" | "release" | "delete" | undefined) => {
      await queue.offerAll(["bad", "good"]);
      const stop = new AbortController();
      const seen: string[] = [];
      const errors: unknown[] = [];
      let fails = 1;
      await queue.consume(
        (item) => {
          seen.push(item);
          if (seen.length === (decision === "delete" ? 2 : 3)) stop.abort();
          if (item === "bad" && fails-- > 0) throw new Error("bad");
        },
        {
          signal: stop.signal,
          failurePauseMs: 0,
          onFailure:
            decision === undefined
              ? undefined
              : (error) => {
                  errors.push(error);
                  return decision;
                },
        },
      );
      expect(errors).toEqual(decision === undefined ? [] : [new Error("bad")]);
      expect(await queue.size()).toBe(0);
      expect(await locks(client)).toEqual([]);
      return seen;
    };
    expect(await run(undefined)).toEqual(["bad", "good", "bad"]);
    expect(await run("requeue")).toEqual(["bad", "good", "bad"]);
    expect((await run("release")).sort()).toEqual(["bad", "bad", "good"]);
    expect(await run("delete")).toEqual(["bad", "good"]);
  });

  it("a consumer ends with what `onFailure` throws, and leaves the item to others", async () => {
    const client = await newClient();
    const queue = textQueue(client);
    await queue.offer("a");
    const done = queue.consume(() => Promise.reject(new Error("handler")), {
      onFailure: () => {
        throw new Error("fatal");
      },
    });
    await expect(done).rejects.toThrow("fatal");
    expect(await locks(client)).toEqual([]);
    expect(await queue.poll()).toBe("a");
  });

  it("a consumer locks and finishes an item once although replies are lost", async () => {
    const client = await newClient();
    const queue = textQueue(client);
    await queue.offerAll(["a", "b"]);
    const stop = new AbortController();
    const seen: string[] = [];
    void server.loseNextReply({ opcode: OPCODE.multi }); // the lock
    await queue.consume(
      (item) => {
        seen.push(item);
        void server.loseNextReply({ opcode: OPCODE.multi }); // the end, and then the next lock
        if (item === "b") stop.abort();
      },
      { signal: stop.signal },
    );
    expect(seen).toEqual(["a", "b"]);
    expect(await queue.size()).toBe(0);
    await vi.waitFor(async () => expect(await locks(client)).toEqual([]));
  });

  it("a consumer leaves no lock on an item that it was about to begin when it was stopped", async () => {
    const client = await newClient();
    const queue = textQueue(client);
    await queue.offer("a");
    const stop = new AbortController();
    const lost = server.loseNextReply({ opcode: OPCODE.multi });
    const done = queue.consume(() => expect.fail("must not begin"), { signal: stop.signal });
    await lost;
    stop.abort();
    await done;
    await vi.waitFor(async () => expect(await locks(client)).toEqual([]));
    expect(await queue.poll()).toBe("a");
  });

  it("a consumer has its item to itself, and other takers get the next", async () => {
    const client = await newClient();
    const queue = textQueue(client);
    await queue.offerAll(["a", "b"]);
    const stop = new AbortController();
    await queue.consume(
      async (item) => {
        expect(item).toBe("a");
        expect([await queue.peek(), await queue.poll(), await queue.poll()]).toEqual(["b", "b", undefined]);
        stop.abort();
      },
      { signal: stop.signal },
    );
    expect(await queue.size()).toBe(0);
  });

  it("a consumer ends with an error that no new connection fixes", async () => {
    const client = await newClient();
    const done = textQueue(client).consume(() => {});
    const ended = expect(done).rejects.toBeInstanceOf(CoordinationError);
    await client.sync("/");
    await client.close();
    await ended;
  });
});

describe("a priority queue", () => {
  it("a priority queue returns the most urgent items first, and those of one priority in order", async () => {
    const client = await newClient();
    const queue = new PriorityQueue(client, "/q", { codec: textCodec });
    await queue.offerAll(["c", "d"]);
    await queue.offer("e", { priority: 999 });
    await queue.offer("b", { priority: 7 });
    expect(await queue.poll()).toBe("b");
    await queue.offer("a", { priority: 0 });
    expect([await queue.take(), await queue.take(), await queue.take(), await queue.take()]).toEqual([
      "a",
      "c",
      "d",
      "e",
    ]);
    await expect(queue.offer("x", { priority: 1000 })).rejects.toMatchObject({ code: "BAD_ARGUMENTS" });
  });

  it("a priority queue gives a consumer a new urgent item before those that have waited", async () => {
    const client = await newClient();
    const queue = new PriorityQueue(client, "/q", { codec: textCodec });
    await queue.offerAll(["b", "c"]);
    const stop = new AbortController();
    const seen: string[] = [];
    await queue.consume(
      async (item) => {
        seen.push(item);
        if (item === "b") await queue.offer("urgent", { priority: 1 });
        if (item === "c") stop.abort();
      },
      { signal: stop.signal },
    );
    expect(seen).toEqual(["b", "urgent", "c"]);
  });

  it("a priority queue shares its layout with kazoo's queues", async () => {
    const client = await newClient();
    await new PriorityQueue(client, "/p/entries", { locksPath: "/p/taken" }).offer("a", { priority: 5 });
    expect(await names(client, "/p/entries")).toEqual(["entry-005-0000000000"]);
    // This is how kazoo's LockingQueue locks an item.
    await client.create("/p/taken/entry-005-0000000000", "another", { mode: "ephemeral" });
    expect(await new PriorityQueue(client, "/p/entries", { locksPath: "/p/taken" }).poll()).toBeUndefined();
  });
});

describe("a delay queue", () => {
  it("a delay queue gives no item before its time, and then those that were due first", async () => {
    const client = await newClient();
    const queue = new DelayQueue(client, "/q", { codec: textCodec });
    vi.useFakeTimers({ toFake: ["Date"], now: 1_000_000 });
    try {
      await queue.offer("later", { delayMs: 60 });
      await queue.offer("sooner", { notBefore: new Date(1_000_030) });
      await queue.offer("now", { delayMs: 0 });
      expect(await queue.size()).toBe(3);
      expect(await queue.peek()).toBe("now");
      expect([await queue.poll(), await queue.poll()]).toEqual(["now", undefined]);
      vi.setSystemTime(1_000_029);
      expect(await queue.poll()).toBeUndefined();
      vi.setSystemTime(1_000_060);
      expect([await queue.take(), await queue.take(), await queue.poll()]).toEqual(["sooner", "later", undefined]);
    } finally {
      vi.useRealTimers();
    }
    const due = Date.now() + 30;
    await queue.offer("waited for", { notBefore: due });
    expect(await queue.take()).toBe("waited for");
    expect(Date.now()).toBeGreaterThanOrEqual(due);
    await expect(queue.offer("x", {} as { delayMs: number })).rejects.toMatchObject({ code: "BAD_ARGUMENTS" });
    await expect(queue.offer("x", { delayMs: Number.NaN })).rejects.toMatchObject({ code: "BAD_ARGUMENTS" });
  });

  it("a delay queue wakes a consumer when an item becomes due", async () => {
    const client = await newClient();
    const queue = new DelayQueue(client, "/q", { codec: textCodec });
    const stop = new AbortController();
    const due = Date.now() + 40;
    await queue.offer("a", { notBefore: due });
    await queue.consume(
      () => {
        expect(Date.now()).toBeGreaterThanOrEqual(due);
        stop.abort();
      },
      { signal: stop.signal },
    );
    expect(await queue.size()).toBe(0);
  });

  it("a delay queue has Curator's layout, and takes the items of a batch one by one", async () => {
    const client = await newClient();
    const queue = new DelayQueue(client, "/q", { codec: textCodec });
    await queue.offer("a", { notBefore: 0x1234 });
    expect(await names(client, "/q")).toEqual(["queue-|00001234|0000000000"]);
    expect((await client.get("/q/queue-|00001234|0000000000")).data.toString("hex")).toBe(
      "00010001010000000161" + "02",
    );
    await client.create("/q/queue-|00001235|", frameAll([Buffer.from("b"), Buffer.from("c")]), { sequential: true });
    expect([await queue.poll(), await queue.poll(), await queue.poll(), await queue.poll()]).toEqual([
      "a",
      "b",
      "c",
      undefined,
    ]);
  });
});

describe("a queue by ids", () => {
  it("an id queue returns the next item of a Curator batch when another client took the first", async () => {
    const a = await newClient();
    const b = await newClient();
    await b.ensurePath("/q");
    await b.create("/q/queue-", frameAll([Buffer.from("1"), Buffer.from("2")]), { sequential: true });
    const faster: (string | undefined)[] = [];
    const get = a.get.bind(a);
    vi.spyOn(a, "get").mockImplementationOnce(async (path, options) => {
      const found = await get(path, options);
      faster.push(await new IdQueue(b, "/q", { codec: textCodec }).poll());
      return found;
    });
    expect(await new IdQueue(a, "/q", { codec: textCodec }).take({ timeoutMs: 20_000 })).toBe("2");
    expect(faster).toEqual(["1"]);
  });

  it("an id queue returns all items of a Curator batch before later items", async () => {
    const client = await newClient();
    const queue = new IdQueue(client, "/q", { codec: textCodec });
    await queue.offer("1", "one");
    await client.create("/q/queue-", frameAll([Buffer.from("2"), Buffer.from("3"), Buffer.from("4")]), {
      sequential: true,
    });
    await queue.offer("5", "two");
    const polled: (string | undefined)[] = [];
    for (let count = 0; count < 6; count++) polled.push(await queue.poll());
    expect(polled).toEqual(["1", "2", "3", "4", "5", undefined]);
  });

  it("an id queue removes the items of an id, except those that are being handled", async () => {
    const client = await newClient();
    const queue = new IdQueue(client, "/q", { codec: textCodec });
    await queue.offer("a", "one");
    await queue.offer("b", "two");
    await queue.offerAll(["c", "d"], "one");
    expect(await names(client, "/q")).toContain("queue-|two|0000000001");
    const stop = new AbortController();
    await queue.consume(
      async (item) => {
        stop.abort();
        expect(item).toBe("a");
        expect([await queue.hasId("one"), await queue.removeId("one"), await queue.hasId("one")]).toEqual([
          true,
          2,
          true,
        ]);
      },
      { signal: stop.signal },
    );
    expect([await queue.hasId("one"), await queue.removeId("one")]).toEqual([false, 0]);
    expect([await queue.poll(), await queue.poll()]).toEqual(["b", undefined]);
    await expect(queue.offer("x", "a|b")).rejects.toMatchObject({ code: "BAD_ARGUMENTS" });
  });
});
