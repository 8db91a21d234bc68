/** What must hold for every archive once servers have opened it. */
import { isDeepStrictEqual } from "node:util";
import { CreateFlag, ErrorCode, OpCode } from "@rookery/protocol/client";
import type { Context } from "../context.ts";
import { resumes, type Session, withZooKeepersPassword } from "../session-passwords.ts";
import type { Archive, Kind } from "./archive.ts";
import { create, differences, dump, type Znode } from "./tree.ts";

interface Serving {
  readonly port: number;
}

/**
 * For these, the znodes that servers maintain themselves are compared too. Elsewhere they change with the members or
 * with a takeover.
 */
const EXACT: readonly Kind[] = ["folders", "backups", "zookeeper"];

export class Opened {
  readonly context: Context;
  readonly archive: Archive;
  /** The znodes that the servers must have. A write updates it. */
  znodes: readonly Znode[];

  constructor(context: Context, archive: Archive) {
    this.context = context;
    this.archive = archive;
    this.znodes = archive.znodes;
  }

  compared(znodes: readonly Znode[]): readonly Znode[] {
    if (EXACT.includes(this.archive.kind)) return znodes;
    return znodes.filter(({ path }) => !/^\/zookeeper($|\/config$|\/rookery($|\/))/.test(path));
  }

  async expectTree(servers: readonly Serving[], expected = this.znodes): Promise<void> {
    for (const { port } of servers) {
      for (const line of differences(this.compared(expected), this.compared(await this.#dump(port))))
        this.context.report(servers.length > 1 ? `port ${port}: ${line}` : line);
    }
  }

  /** Restores `backups/` as a clone, since other checks may use its servers' ports, and serves that. */
  async expectRestored(name: string, flags: readonly string[], expected = this.znodes): Promise<void> {
    await this.context.output(["restore", "backups/", "--clone", "--data-dir", name, ...flags]);
    const server = await this.context.standalone(name);
    await this.expectTree([server], expected);
    await server.kill();
  }

  async write({ port }: Serving): Promise<void> {
    const client = await this.context.client(port);
    await create(client, "/by-this-release", "new");
    await client.close();
    this.znodes = await this.#dump(port);
  }

  /**
   * ACLs are enforced. Sessions resume, and their ephemerals end with them. Sequential znodes continue with the next
   * number.
   */
  async expectContinuity({ port }: Serving): Promise<void> {
    const { context, archive } = this;
    const guarded = this.znodes.find(({ path }) => path.endsWith("/acl-digest"))?.path;
    for (const [auth, expected] of [
      [null, ErrorCode.NOAUTH],
      ["bob:bobs", 0],
    ] as const) {
      if (guarded === undefined) break;
      const reply = await (await context.client(port, { auth })).request(OpCode.getData, {
        path: guarded,
        watch: false,
      });
      if (reply?.error !== expected)
        context.report(`reading ${guarded} as ${auth} gives ${reply?.error}, not ${expected}`);
    }
    for (const { id, password, timeoutMs } of archive.sessions ?? []) {
      const session = await this.#storedSession(port, { id: BigInt(id), password: Buffer.from(password, "hex") });
      const owner = await context.client(port, { auth: null, session, timeoutMs });
      if (owner.timeoutMs !== timeoutMs)
        context.report(`session ${id} has a timeout of ${owner.timeoutMs} ms, had ${timeoutMs}`);
      await owner.close();
    }
    const client = await context.client(port);
    await client.call(OpCode.sync, { path: "/" });
    for (const { path, owner } of this.compared(this.znodes)) {
      if (owner !== "0" && (await client.exists(path))?.error !== ErrorCode.NONODE)
        context.report(`${path} outlived its session`);
    }
    for (const [prefix, next] of archive.next ?? []) {
      const created = await create(client, prefix, "", CreateFlag.PERSISTENT_SEQUENTIAL);
      if (created !== next) context.report(`the next sequential znode is ${created}, not ${next}`);
    }
  }

  /** ZooKeeper's files have no place for a secret password, so an exported session has ZooKeeper's password alone. */
  async #storedSession(port: number, session: Session): Promise<Session> {
    if (this.archive.kind !== "zookeeper") return session;
    const exported = withZooKeepersPassword(session);
    if (!isDeepStrictEqual(exported, session) && (await resumes(port, session)))
      this.context.report(`session ${session.id} has kept its secret password through an export`);
    return exported;
  }

  async #dump(port: number): Promise<Znode[]> {
    const client = await this.context.client(port);
    await client.call(OpCode.sync, { path: "/" });
    return dump(client).finally(() => client.close());
  }
}
