/**
 * The znodes through which the hosts of a takeover communicate, so that no new port is needed. ZooKeeper holds them at
 * first, and Rookery later. A command can stop servers. So an ACL restricts the znodes to the takeover's credentials,
 * and each command has an HMAC with them.
 */
import { createHmac, randomBytes } from "node:crypto";
import { type Client, CREATOR_ALL_ACL, isCoordinationError, OPEN_ACL, TransactionError } from "@rookery/client";
import type { Tree } from "@rookery/tree";
import { STAT } from "@rookery/tree/internal";
import type { Cutover } from "./agent/stage-file.ts";
import { CONTROL_PATH, type Command, type Status, type View } from "./control-messages.ts";
import { hex } from "./takeover-error.ts";

const SYSTEM = "/zookeeper";
/** Each write to this znode is a question: it asks all servers to publish their state. */
export const QUESTION: string = `${CONTROL_PATH}/question`;
const COMMAND = `${CONTROL_PATH}/order`;
/** A command writes this znode to test whether writes are acknowledged. */
const PROBE = `${CONTROL_PATH}/probe`;
/** The name prefix of a server's status ephemeral. The server's id follows. */
const SERVER = "server-";

/**
 * The path prefix of the ephemeral through which a server gets the entries that its copy lacks. The server's id
 * follows.
 */
const ENTRIES = `${CONTROL_PATH}/entries-`;

/** The path prefix of the ephemeral of an operator's command. */
const OPERATOR = `${CONTROL_PATH}/operator-`;

const CALL = { timeoutMs: 2000 };

interface Seen {
  readonly data: Buffer | null;
  readonly zxid: bigint;
  readonly timeMs: number;
  readonly version: number;
}

export function cutoverOf(data: Buffer | null, zxid: bigint, timeMs: number): Cutover | undefined {
  const [, secret, blank] = /^([0-9a-f]{32})(?: (\d{1,16}))?$/.exec(data?.toString() ?? "") ?? [];
  if (secret === undefined) return undefined;
  return { zxid: hex(zxid), timeMs, secret, ...(blank !== undefined && { blank: Number(blank) }) };
}

/** The znode data for a baseline zxid that the server with the id `blank` sets to become a blank voter. */
export function cutoverText(secret: string, blank: number): string {
  return `${secret} ${blank}`;
}

export function newSecret(): string {
  return randomBytes(16).toString("hex");
}

/** The znodes as a copy has them. */
export function viewOfTree(tree: Tree, credentials: string | undefined): View {
  const top = tree.find(CONTROL_PATH);
  const seen = new Map<string, Seen>();
  for (const path of top === undefined
    ? []
    : [CONTROL_PATH, ...[...tree.childrenOf(top)].map((name) => `${CONTROL_PATH}/${name}`)]) {
    const node = tree.find(path);
    if (node === undefined) continue;
    const zxid = node.wire.readBigInt64BE(node.stat + STAT.mzxid);
    seen.set(path, { data: node.data(), zxid, timeMs: node.mtimeMs, version: node.version });
  }
  return viewOf(seen, credentials);
}

export class ControlZnodes {
  readonly client: Client;
  readonly #credentials: string | undefined;
  /**
   * What this session last published, so that nothing is written twice. Undefined if the outcome of a write is unknown.
   */
  #published: string | undefined;

  constructor(client: Client, credentials: string | undefined) {
    this.client = client;
    this.#credentials = credentials;
  }

  /** @param watch - Is called on the next change. */
  async read(watch?: () => void): Promise<View> {
    const { client } = this;
    const options = { ...CALL, watch };
    const seen = new Map<string, Seen>();
    if ((await client.exists(CONTROL_PATH, options)) === undefined) return viewOf(seen, this.#credentials);
    const names = (await unlessGone(client.getChildren(CONTROL_PATH, options)))?.children ?? [];
    const paths = [CONTROL_PATH, ...names.map((name) => `${CONTROL_PATH}/${name}`)].filter(
      (path) => path !== PROBE && !path.startsWith(ENTRIES),
    );
    const read = async (path: string) => {
      const got = await unlessGone(client.get(path, options));
      if (got === undefined) return;
      const { mzxid: zxid, mtimeMs: timeMs, version } = got.stat;
      seen.set(path, { data: got.data, zxid, timeMs, version });
    };
    await Promise.all(paths.map(read));
    return viewOf(seen, this.#credentials);
  }

  /** Creates the znodes, unless they exist. With credentials, restricts their ACLs. */
  async open(cutover = newSecret()): Promise<void> {
    const acl = this.#acl;
    const paths = [QUESTION, COMMAND, PROBE];
    const making = this.client.transaction().create(CONTROL_PATH, cutover, { acl });
    for (const path of paths) making.create(path, "", { acl });
    try {
      await making.commit(CALL);
    } catch (error) {
      if (!isCoordinationError(error, "NODE_EXISTS")) throw error;
      const { children } = await this.client.getChildren(CONTROL_PATH, CALL);
      for (const path of paths.filter((one) => !children.includes(one.slice(CONTROL_PATH.length + 1))))
        await this.client.create(path, "", { ...CALL, acl });
      const { acl: found } = await this.client.getAcl(CONTROL_PATH, CALL);
      if (this.#credentials === undefined || !found.some(({ scheme }) => scheme === "world")) return;
      for (const path of [...paths, CONTROL_PATH]) await this.client.setAcl(path, acl, CALL);
    }
  }

  /**
   * Tests the permissions that a takeover needs, with a multi that always fails and so changes nothing. Resolves to the
   * first that is missing, and the znode whose ACL lacks it.
   */
  async missingRight(): Promise<{ readonly right: "create" | "delete"; readonly path: string } | undefined> {
    const parent = (await this.client.exists(CONTROL_PATH, CALL)) === undefined ? SYSTEM : CONTROL_PATH;
    const changes = this.client.transaction();
    changes.create(parent === SYSTEM ? CONTROL_PATH : `${CONTROL_PATH}/rights`, "", { acl: this.#acl });
    // The ACL is checked before the version.
    changes.delete(CONTROL_PATH, { version: 2 ** 31 - 1 });
    const error: unknown = await changes.commit(CALL).catch((failure) => failure);
    if (!(error instanceof TransactionError)) throw error;
    if (error.code !== "NO_AUTH") return undefined;
    return error.index === 0 ? { right: "create", path: parent } : { right: "delete", path: SYSTEM };
  }

  /** Sets a new baseline zxid and clears the command, unless one of them has changed. All servers start over. */
  async renew({ versions }: View, cutover = newSecret()): Promise<boolean> {
    const changes = this.client.transaction();
    changes.set(COMMAND, "", { version: versions.command });
    changes.set(CONTROL_PATH, cutover, { version: versions.cutover });
    return unlessChanged(changes.commit(CALL));
  }

  /** Sets this baseline, unless another was set since the view was read. */
  async replace(view: View, cutover: string): Promise<void> {
    await this.open(cutover);
    const now = await this.read();
    if (now.cutover?.zxid === view.cutover?.zxid) await this.renew(now, cutover);
  }

  /** Issues a command, unless the baseline zxid or the command has changed. */
  async issue(command: Command, { cutover, versions }: View): Promise<boolean> {
    const text = JSON.stringify(command);
    const changes = this.client.transaction();
    changes.check(CONTROL_PATH, { version: versions.cutover });
    changes.set(COMMAND, `${proofOf(text, cutover, this.#credentials)}\n${text}`, { version: versions.command });
    return unlessChanged(changes.commit(CALL));
  }

  /** Asks all servers to publish their state. Resolves to the zxid of this question. */
  async ask(): Promise<string> {
    return hex((await this.client.set(QUESTION, "", CALL)).mzxid);
  }

  /** Marks this session as one of the takeover's own, as a status does that of a server. */
  async markSession(): Promise<void> {
    await this.client.create(OPERATOR, "", { ...CALL, mode: "ephemeral", sequential: true, acl: this.#acl });
  }

  async sync(): Promise<void> {
    await this.client.sync("/", CALL);
  }

  /** A write that changes nothing. Without the znodes it fails, but only after a quorum has logged it. */
  async probe(timeoutMs = CALL.timeoutMs): Promise<void> {
    await unlessGone(this.client.set(PROBE, "", { timeoutMs }));
  }

  /** Publishes this server's status, unless it is unchanged. The znode of an earlier session is replaced. */
  async publish(status: Status, view: View, timeoutMs = CALL.timeoutMs): Promise<void> {
    const { client } = this;
    const path = `${CONTROL_PATH}/${SERVER}${status.id}`;
    const text = JSON.stringify(status);
    const published = `${client.sessionId} ${text}`;
    const isUnchanged = published === this.#published;
    if (isUnchanged && view.statuses.has(status.id)) return;
    // A write that fails may still be applied.
    // mutation: forget-status-before-write
    this.#published = undefined;
    const stat = await client.exists(path, { timeoutMs });
    if (stat?.ephemeralOwner !== client.sessionId) {
      const changes = client.transaction();
      if (stat !== undefined) changes.delete(path);
      changes.create(path, text, { mode: "ephemeral", acl: this.#acl });
      await changes.commit({ timeoutMs });
    } else if (!isUnchanged) await client.set(path, text, { timeoutMs });
    this.#published = published;
  }

  /**
   * Stores a chunk of entries for the server `id`.
   * @param key - Identifies the request that it answers.
   */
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
    const names = (await unlessGone(this.client.getChildren(CONTROL_PATH, CALL)))?.children ?? [];
    for (const name of names) changes.delete(`${CONTROL_PATH}/${name}`);
    await unlessGone(changes.delete(CONTROL_PATH).commit(CALL));
  }

  close(): Promise<void> {
    return this.client.close({ timeoutMs: 500 });
  }

  get #acl() {
    return this.#credentials === undefined ? OPEN_ACL : CREATOR_ALL_ACL;
  }
}

function viewOf(seen: ReadonlyMap<string, Seen>, credentials: string | undefined): View {
  const top = seen.get(CONTROL_PATH);
  const command = seen.get(COMMAND);
  const question = seen.get(QUESTION);
  const cutover = top && cutoverOf(top.data, top.zxid, top.timeMs);
  const [proof, text = ""] = command?.data?.toString().split("\n", 2) ?? [];
  const statuses = new Map<number, Status>();
  for (const [path, { data }] of seen) {
    const status = path.startsWith(`${CONTROL_PATH}/${SERVER}`) ? parsed<Status>(data?.toString()) : undefined;
    if (typeof status?.id === "number" && typeof status.address === "string") statuses.set(status.id, status);
  }
  return {
    cutover,
    command: proof === proofOf(text, cutover, credentials) ? parsed<Command>(text) : undefined,
    commandZxid: command?.zxid ?? 0n,
    commandMs: command?.timeMs ?? 0,
    question: question === undefined || question.version === 0 ? undefined : hex(question.zxid),
    statuses,
    versions: { cutover: top?.version ?? 0, command: command?.version ?? 0 },
  };
}

function proofOf(text: string, cutover: Cutover | undefined, credentials = ""): string {
  return createHmac("sha256", credentials).update(`${cutover?.secret}\n${text}`).digest("hex");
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
