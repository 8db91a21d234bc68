import { type Client, CoordinationError, connect, type SessionId } from "@rookery/client";
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { type RecipeServer, startServer } from "../../test/world.ts";
import { Counter, IdGenerator } from "../index.ts";
import { OnceWriter } from "./exactly-once-write.ts";

let server: RecipeServer;
let client: Client;

beforeEach(async () => {
  server = await startServer();
  client = await connect(server.connectString, { sessionTimeoutMs: 10_000 });
  await client.ensurePath("/list");
});

afterEach(async () => {
  server.heal();
  await client.close({ timeoutMs: 100 });
  await server.stop();
});

/** A client that loses the first reply to a transaction, and has another session from then on. */
function inAnotherSessionAfterLoss(): Client {
  let session: SessionId | undefined;
  let isLost = false;
  return new Proxy(client, {
    get(target, name) {
      if (name === "sessionId") return session ?? target.sessionId;
      if (name !== "transaction") return Reflect.get(target, name, target);
      return () => {
        const transaction = target.transaction();
        const commit = transaction.commit.bind(transaction);
        transaction.commit = async (options) => {
          const results = await commit(options);
          if (isLost) return results;
          isLost = true;
          // As with a real client, the calls fail first, and the session expires later.
          process.nextTick(() => {
            session = 77n as SessionId;
          });
          throw new CoordinationError("CONNECTION_LOSS", "lost", { outcome: "unknown" });
        };
        return transaction;
      };
    },
  });
}

it("an exactly-once write that may have been applied is not resent in another session", async () => {
  const writer = new OnceWriter(inAnotherSessionAfterLoss(), "/marks", undefined);
  await client.ensurePath("/marks");
  const add = () => writer.commit((all) => all.create("/list/item-", "", { sequential: true }), undefined);
  await expect(add()).rejects.toMatchObject({ code: "SESSION_EXPIRED", outcome: "unknown" });
  expect((await client.getChildren("/list")).children).toHaveLength(1);
  await add();
  expect((await client.getChildren("/list")).children).toHaveLength(2);
});

describe.each(["first", "second"])("the %s exactly-once write that is answered with SYSTEM_ERROR", (nth) => {
  /** @param onServer - What happens before that answer. */
  async function answered(onServer: (commit: () => Promise<unknown>) => Promise<unknown>): Promise<void> {
    await client.ensurePath("/marks");
    const writer = new OnceWriter(client, "/marks", undefined);
    if (nth === "second") await writer.commit((all) => all.check("/list"), undefined);
    await writer.commit((all) => {
      const commit = all.commit.bind(all);
      all.commit = async () => {
        await onServer(commit);
        throw new CoordinationError("SYSTEM_ERROR", "multi: SYSTEMERROR", { outcome: "unknown" });
      };
      return all.create("/list/item");
    }, undefined);
  }

  it("is not applied if the server has refused it, as with a full disk", async () => {
    await expect(answered(async () => {})).rejects.toMatchObject({ code: "SYSTEM_ERROR", outcome: "not-applied" });
  });

  it("is not applied either if the connection breaks while its marker znode is read", async () => {
    const lost = new CoordinationError("CONNECTION_LOSS", "lost");
    const answer = answered(async () => vi.spyOn(client, "exists").mockRejectedValueOnce(lost));
    await expect(answer).rejects.toMatchObject({ code: "SYSTEM_ERROR", outcome: "not-applied" });
  });

  it("succeeds if the server has applied it", async () => {
    await answered((commit) => commit());
    expect((await client.getChildren("/list")).children).toEqual(["item"]);
  });

  it("stays in doubt if the session ends before its marker znode is read", async () => {
    const answer = answered(async (commit) => {
      await commit();
      vi.spyOn(client, "exists").mockImplementationOnce(async () => {
        vi.spyOn(client, "sessionId", "get").mockReturnValue(77n as SessionId);
        return undefined;
      });
    });
    await expect(answer).rejects.toMatchObject({ code: "SYSTEM_ERROR", outcome: "unknown" });
  });
});

it("an id generator waits until a full disk takes its write, and skips no id", async () => {
  const warning = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  onTestFinished(() => warning.mockRestore());
  const refused = client.transaction();
  refused.commit = () => Promise.reject(new CoordinationError("SYSTEM_ERROR", "full", { outcome: "unknown" }));
  vi.spyOn(client, "transaction").mockReturnValueOnce(refused);
  expect(await new IdGenerator(client, "/ids").next()).toBe(1n);
  expect(warning).toHaveBeenCalledOnce();
});

it("exactly-once writes keep the order of their calls, and share one marker znode", async () => {
  const writer = new OnceWriter(client, "/marks", undefined);
  const add = (data: string) =>
    writer.commit((all) => all.create("/list/item-", data, { sequential: true }), undefined);
  await Promise.all(["a", "b", "c"].map(add));
  const names = [...(await client.getChildren("/list")).children].sort();
  const data = await Promise.all(names.map(async (name) => (await client.get(`/list/${name}`)).data.toString()));
  expect(data).toEqual(["a", "b", "c"]);
  expect((await client.getChildren("/marks")).children).toHaveLength(1);
});

it("an exactly-once write succeeds after its marker znode or the marker's directory was deleted", async () => {
  const writer = new OnceWriter(client, "/marks", undefined);
  const add = () => writer.commit((all) => all.create("/list/item-", "", { sequential: true }), undefined);
  await add();
  await client.deleteRecursive("/marks");
  await add();
  expect((await client.getChildren("/list")).children).toHaveLength(2);
});

it("an exactly-once write that is given up while it waits its turn writes nothing", async () => {
  const writer = new OnceWriter(client, "/marks", undefined);
  const stop = new AbortController();
  const add = (signal?: AbortSignal) =>
    writer.commit((all) => all.create("/list/item-", "", { sequential: true }), signal);
  const first = add();
  const second = add(stop.signal);
  stop.abort(new Error("enough"));
  await expect(second).rejects.toThrow("enough");
  await first;
  await add();
  expect((await client.getChildren("/list")).children).toHaveLength(2);
});

it("an exactly-once write stays in its namespace, although another has used the same marks", async () => {
  await new Counter(client, "/app/n").add(1);
  await new Counter(client, "/n").add(10);
  await new Counter(client.namespace("/app"), "/n").set(5);
  expect([await new Counter(client, "/app/n").get(), await new Counter(client, "/n").get()]).toEqual([5, 10]);
});
