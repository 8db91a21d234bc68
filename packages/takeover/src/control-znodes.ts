/**
 * The znodes through which the hosts of a takeover talk, so that no new port is needed. ZooKeeper holds them at first, and Rookery later.
 * Whoever can give an order can stop servers. So the znodes belong to the login, and an order proves that its writer knows the login.
 */
import { createHmac, randomBytes } from "node:crypto";
import { type Client, CREATOR_ALL_ACL, isCoordinationError, OPEN_ACL, TransactionError } from "@rookery/client";
import { STAT, type Tree } from "@rookery/tree";
import type { Mark } from "./agent/stage-file.ts";
import { MARK, type Order, type Status, type View } from "./control-messages.ts";
import { hex } from "./takeover-error.ts";

const SYSTEM = "/zookeeper";
/** Each change of it asks all servers how they do. */
export const QUESTION: string = `${MARK}/question`;
const ORDER = `${MARK}/order`;
/** A command writes it to see whether writes are acknowledged. */
const PROBE = `${MARK}/probe`;
/** Before the id of a server, in the name of its ephemeral. */
const SERVER = "server-";

/** Before the id of a server, in the name of the ephemeral through which it gets the entries that its copy lacks. */
const ENTRIES = `${MARK}/entries-`;

const CALL = { timeoutMs: 2000 };

interface Seen {
  readonly data: Buffer | null;
  readonly zxid: bigint;
  readonly timeMs: number;
  readonly version: number;
}

export function markOf(data: Buffer | null, zxid: bigint, timeMs: number): Mark | undefined {
  const [, secret, blank] = /^([0-9a-f]{32})(?: (\d{1,16}))?$/.exec(data?.toString() ?? "") ?? [];
  if (secret === undefined) return undefined;
  return { zxid: hex(zxid), timeMs, secret, ...(blank !== undefined && { blank: Number(blank) }) };
}

/** The data of a mark that the server with the id `blank` makes in order to be a blank voter. */
export function markText(secret: string, blank: number): string {
  return `${secret} ${blank}`;
}

export function newSecret(): string {
  return randomBytes(16).toString("hex");
}

/** The znodes as a copy has them. */
export function viewOfTree(tree: Tree, login: string | undefined): View {
  const top = tree.find(MARK);
  const seen = new Map<string, Seen>();
  for (const path of top === undefined ? [] : [MARK, ...[...tree.childrenOf(top)].map((name) => `${MARK}/${name}`)]) {
    const node = tree.find(path);
    if (node === undefined) continue;
    const zxid = node.wire.readBigInt64BE(node.stat + STAT.mzxid);
    seen.set(path, { data: node.data(), zxid, timeMs: node.mtimeMs, version: node.version });
  }
  return viewOf(seen, login);
}

export class ControlZnodes {
  readonly client: Client;
  readonly #login: string | undefined;
  /** What this session has last said, so that nothing is written twice. */
  #said: string | undefined;

  constructor(client: Client, login: string | undefined) {
    this.client = client;
    this.#login = login;
  }

  /** @param watch - Is told of the next change. */
  async read(watch?: () => void): Promise<View> {
    const { client } = this;
    const options = { ...CALL, watch };
    const seen = new Map<string, Seen>();
    if ((await client.exists(MARK, options)) === undefined) return viewOf(seen, this.#login);
    const names = (await unlessGone(client.getChildren(MARK, options)))?.children ?? [];
    const paths = [MARK, ...names.map((name) => `${MARK}/${name}`)].filter(
      (path) => path !== PROBE && !path.startsWith(ENTRIES),
    );
    const read = async (path: string) => {
      const got = await unlessGone(client.get(path, options));
      if (got === undefined) return;
      const { mzxid: zxid, mtimeMs: timeMs, version } = got.stat;
      seen.set(path, { data: got.data, zxid, timeMs, version });
    };
    await Promise.all(paths.map(read));
    return viewOf(seen, this.#login);
  }

  /** Makes the znodes, unless they are there. With a login, shuts out those who have none. */
  async open(mark = newSecret()): Promise<void> {
    const acl = this.#acl;
    const paths = [QUESTION, ORDER, PROBE];
    const making = this.client.transaction().create(MARK, mark, { acl });
    for (const path of paths) making.create(path, "", { acl });
    try {
      await making.commit(CALL);
    } catch (error) {
      if (!isCoordinationError(error, "NODE_EXISTS")) throw error;
      const { children } = await this.client.getChildren(MARK, CALL);
      for (const path of paths.filter((one) => !children.includes(one.slice(MARK.length + 1))))
        await this.client.create(path, "", { ...CALL, acl });
      const { acl: found } = await this.client.getAcl(MARK, CALL);
      if (this.#login === undefined || !found.some(({ scheme }) => scheme === "world")) return;
      for (const path of [...paths, MARK]) await this.client.setAcl(path, acl, CALL);
    }
  }

  /**
   * Asks the server for the rights that a takeover needs, with a multi that always fails and so changes nothing. Resolves to the first that
   * is missing, and the znode whose ACL lacks it.
   */
  async missingRight(): Promise<{ readonly right: "create" | "delete"; readonly path: string } | undefined> {
    const parent = (await this.client.exists(MARK, CALL)) === undefined ? SYSTEM : MARK;
    const changes = this.client.transaction();
    changes.create(parent === SYSTEM ? MARK : `${MARK}/rights`, "", { acl: this.#acl });
    // The ACL is checked before the version.
    changes.delete(MARK, { version: 2 ** 31 - 1 });
    const error: unknown = await changes.commit(CALL).catch((failure) => failure);
    if (!(error instanceof TransactionError)) throw error;
    if (error.code !== "NO_AUTH") return undefined;
    return error.index === 0 ? { right: "create", path: parent } : { right: "delete", path: SYSTEM };
  }

  /** Sets a new mark and takes the order away, unless one of them has changed. All servers begin anew. */
  async renew({ versions }: View, mark = newSecret()): Promise<boolean> {
    const changes = this.client.transaction();
    changes.set(ORDER, "", { version: versions.order });
    changes.set(MARK, mark, { version: versions.mark });
    return unlessChanged(changes.commit(CALL));
  }

  /** Sets this mark, unless another has come since the view. */
  async replace(view: View, mark: string): Promise<void> {
    await this.open(mark);
    const now = await this.read();
    if (now.mark?.zxid === view.mark?.zxid) await this.renew(now, mark);
  }

  /** Gives an order, unless the mark or the order has changed. */
  async give(order: Order, { mark, versions }: View): Promise<boolean> {
    const text = JSON.stringify(order);
    const changes = this.client.transaction();
    changes.check(MARK, { version: versions.mark });
    changes.set(ORDER, `${proofOf(text, mark, this.#login)}\n${text}`, { version: versions.order });
    return unlessChanged(changes.commit(CALL));
  }

  /** Resolves to the zxid of the question. */
  async ask(): Promise<string> {
    return hex((await this.client.set(QUESTION, "", CALL)).mzxid);
  }

  async sync(): Promise<void> {
    await this.client.sync("/", CALL);
  }

  async probe(): Promise<void> {
    await this.client.set(PROBE, "", CALL);
  }

  /** Says how this server does, unless the znode has it. The znode of an earlier session is replaced. */
  async say(status: Status, view: View, timeoutMs = CALL.timeoutMs): Promise<void> {
    const { client } = this;
    const path = `${MARK}/${SERVER}${status.id}`;
    const text = JSON.stringify(status);
    const said = `${client.sessionId} ${text}`;
    if (said === this.#said && view.statuses.has(status.id)) return;
    const stat = await client.exists(path, { timeoutMs });
    if (stat?.ephemeralOwner !== client.sessionId) {
      const changes = client.transaction();
      if (stat !== undefined) changes.delete(path);
      changes.create(path, text, { mode: "ephemeral", acl: this.#acl });
      await changes.commit({ timeoutMs });
    } else if (said !== this.#said) await client.set(path, text, { timeoutMs });
    this.#said = said;
  }

  /** Leaves bytes for the server `id`. @param key - Says which request they answer. */
  async putChunk(id: number, key: string, bytes: Buffer): Promise<void> {
    await unlessGone(this.client.delete(`${ENTRIES}${id}`, CALL));
    const data = Buffer.concat([Buffer.from(`${key}\n`), bytes]);
    await this.client.create(`${ENTRIES}${id}`, data, { ...CALL, mode: "ephemeral", acl: this.#acl });
  }

  /** Undefined unless the answer to this request is there. */
  async takeChunk(id: number, key: string): Promise<Buffer | undefined> {
    const data = (await unlessGone(this.client.get(`${ENTRIES}${id}`, CALL)))?.data;
    if (data?.toString("latin1", 0, key.length + 1) !== `${key}\n`) return undefined;
    await unlessGone(this.client.delete(`${ENTRIES}${id}`, CALL));
    return data.subarray(key.length + 1);
  }

  async remove(): Promise<void> {
    const changes = this.client.transaction();
    const names = (await unlessGone(this.client.getChildren(MARK, CALL)))?.children ?? [];
    for (const name of names) changes.delete(`${MARK}/${name}`);
    await unlessGone(changes.delete(MARK).commit(CALL));
  }

  close(): Promise<void> {
    return this.client.close({ timeoutMs: 500 });
  }

  get #acl() {
    return this.#login === undefined ? OPEN_ACL : CREATOR_ALL_ACL;
  }
}

function viewOf(seen: ReadonlyMap<string, Seen>, login: string | undefined): View {
  const [top, order, question] = [seen.get(MARK), seen.get(ORDER), seen.get(QUESTION)];
  const mark = top && markOf(top.data, top.zxid, top.timeMs);
  const [proof, text = ""] = order?.data?.toString().split("\n", 2) ?? [];
  const statuses = new Map<number, Status>();
  for (const [path, { data }] of seen) {
    const status = path.startsWith(`${MARK}/${SERVER}`) ? parsed<Status>(data?.toString()) : undefined;
    if (typeof status?.id === "number" && typeof status.address === "string") statuses.set(status.id, status);
  }
  return {
    mark,
    order: proof === proofOf(text, mark, login) ? parsed<Order>(text) : undefined,
    orderZxid: order?.zxid ?? 0n,
    orderMs: order?.timeMs ?? 0,
    question: question === undefined || question.version === 0 ? undefined : hex(question.zxid),
    statuses,
    versions: { mark: top?.version ?? 0, order: order?.version ?? 0 },
  };
}

function proofOf(text: string, mark: Mark | undefined, login = ""): string {
  return createHmac("sha256", login).update(`${mark?.secret}\n${text}`).digest("hex");
}

function parsed<T>(text = ""): T | undefined {
  try {
    return (JSON.parse(text) as T | null) ?? undefined;
  } catch {
    return undefined;
  }
}

function unlessGone<T>(call: Promise<T>): Promise<T | undefined> {
  return call.catch((error) => {
    if (!isCoordinationError(error, "NO_NODE")) throw error;
    return undefined;
  });
}

function unlessChanged(call: Promise<unknown>): Promise<boolean> {
  return call.then(
    () => true,
    (error) => {
      if (!isCoordinationError(error, "BAD_VERSION")) throw error;
      return false;
    },
  );
}
