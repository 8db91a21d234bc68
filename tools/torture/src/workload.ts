/**
 * The load: sessions that write and read what the checks can judge. Each value is written once. Each session waits for
 * its reply before it goes on. Only the sessions that append children have a few requests under way at a time.
 *
 * After some hundred operations, a fresh path takes the place of each path, so that no znode's history grows long.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { type Acl, CreateFlag, ErrorCode, errorName, OPEN_ACL, OpCode, type Stat } from "@rookery/protocol/client";
import type { Stream } from "@rookery/stage/chance";
import { pairPaths } from "./checks/pairs.ts";
import type { Call, Operation, Outcome, Seen, Session } from "./evidence.ts";
import type { Recorder } from "./recorder.ts";
import { type Answer, type Endpoint, SessionClient } from "./session-client.ts";
import { formatValue, parseValue } from "./values.ts";

export const ROOT = "/torture";
export const DIRECTORIES = ["registers", "pairs", "children", "live"].map((name) => `${ROOT}/${name}`);

/** How many operations use a path before another takes its place. */
const PATH_USES = 300;
const DIRECTORY_USES = 250;
const PIPELINE = 4;
const EPHEMERALS_MAX = 10;
const FILLING_CHARS_MAX = 200;
const DROP_PROBABILITY = 1 / 500;
const RETIRE_PROBABILITY = 1 / 60;
const VERSION_NEVER = 1_000_000_000;
const ACLS: readonly (readonly Acl[])[] = [
  OPEN_ACL,
  [
    { perms: 31, scheme: "world", id: "anyone" },
    { perms: 1, scheme: "ip", id: "127.0.0.1" },
  ],
];
/** Replies with these codes say that nothing was done. */
const REFUSALS = new Set<number>([ErrorCode.NONODE, ErrorCode.NODEEXISTS, ErrorCode.BADVERSION]);
/** Replies with these codes leave the outcome unknown. */
const OPEN_ENDED = new Set<number>([
  ErrorCode.CONNECTIONLOSS,
  ErrorCode.OPERATIONTIMEOUT,
  ErrorCode.SESSIONEXPIRED,
  ErrorCode.SESSIONMOVED,
]);

export interface WorkloadOptions {
  readonly endpoints: readonly Endpoint[];
  readonly recorder: Recorder;
  readonly chance: (purpose: string) => Stream;
  /** How many operations per second all sessions make together, at most. */
  readonly rate: number;
  readonly sessionTimeoutMs: number;
  /** Called when a server violates the protocol. */
  readonly onIncident: (message: string) => void;
  /**
   * Called when a server refuses a request for a reason other than the request itself. `invoked` is when it was sent.
   */
  readonly onRefusal: (server: number, error: string, invoked: number) => void;
}

type Role = (worker: Worker, paths: SharedPaths) => Promise<unknown>;

const ROLES: readonly { readonly name: string; readonly count: number; readonly role: Role }[] = [
  { name: "registers", count: 10, role: onRegister },
  { name: "children", count: 4, role: onChildren },
  { name: "pairs", count: 3, role: onPair },
  { name: "ephemerals", count: 5, role: onEphemerals },
];
const WORKERS = ROLES.reduce((sum, { count }) => sum + count, 0);

export class Workload {
  readonly #options: WorkloadOptions;
  readonly #workers: Worker[] = [];
  #loops: Promise<void>[] = [];
  /** What each worker did last, or is doing. */
  readonly #operations = new Map<Worker, Promise<unknown>>();
  #stopped = false;

  constructor(options: WorkloadOptions) {
    this.#options = options;
  }

  start(): void {
    const paths = new SharedPaths();
    for (const { name, count, role } of ROLES) {
      for (let i = 0; i < count; i++) {
        const worker = new Worker(`${name} ${i}`, this.#options);
        this.#workers.push(worker);
        this.#loops.push(this.#loop(worker, role, paths));
      }
    }
  }

  /** How many sessions are connected. */
  get connected(): number {
    return this.#workers.filter(({ client }) => client.server !== undefined).length;
  }

  /** Sends no more requests. Resolves when every request is answered or lost. The sessions stay. */
  async stop(): Promise<void> {
    this.#stopped = true;
    const loops = this.#loops;
    this.#loops = [];
    await this.#demand(loops);
  }

  /** Resolves when the requests that are now in flight are answered or lost. No fault may be on. */
  async answered(): Promise<void> {
    await this.#demand([...this.#operations.values()]);
  }

  async #demand(work: readonly Promise<unknown>[]): Promise<void> {
    // Pings overtake a request that the server has forgotten, so its client would wait for ever.
    const timer = setTimeout(() => {
      this.#options.onIncident(`a request is unanswered ${ANSWERED_MS / 1000} s after the faults ended`);
      for (const { client } of this.#workers) client.drop();
    }, ANSWERED_MS);
    await Promise.all(work).finally(() => clearTimeout(timer));
  }

  /** Resolves when every session is connected. */
  async allConnected(): Promise<void> {
    await Promise.all(this.#workers.map(({ client }) => client.ready()));
  }

  end(): void {
    for (const { client } of this.#workers) client.abandon();
  }

  async #loop(worker: Worker, role: Role, paths: SharedPaths): Promise<void> {
    const intervalMs = (1000 * WORKERS) / this.#options.rate;
    let due = performance.now() + worker.chance.uniform(0, intervalMs);
    while (!this.#stopped) {
      const wait = due - performance.now();
      if (wait > 0) await sleep(wait);
      // Operations that could not be sent in time are left out, so that no flood follows an outage.
      due = Math.max(due, performance.now() - intervalMs) + intervalMs;
      await Promise.race([worker.client.ready(), sleep(1000)]);
      if (worker.client.server === undefined) continue;
      if (worker.chance.happens(DROP_PROBABILITY)) {
        worker.client.drop();
        continue;
      }
      const operation = role(worker, paths);
      this.#operations.set(worker, operation);
      if ((await operation) === PIPELINED) due += (PIPELINE - 1) * intervalMs;
    }
  }
}

/** How long a request may take once nothing is wrong, in milliseconds. */
const ANSWERED_MS = 30_000;
const PIPELINED = "pipelined";

/** The paths in use. All workers share them, so that several sessions use the same znodes. */
class SharedPaths {
  readonly #uses = new Map<string, { generation: number; left: number }>();

  /** The path of this slot. After `uses` operations, another path takes its place. */
  at(slot: string, uses: number): string {
    let entry = this.#uses.get(slot);
    if (entry === undefined || entry.left === 0) {
      entry = { generation: (entry?.generation ?? 0) + 1, left: uses };
      this.#uses.set(slot, entry);
    }
    entry.left -= 1;
    return `${slot}-${entry.generation}`;
  }
}

/** One client, which has one session after another. */
class Worker {
  readonly name: string;
  readonly chance: Stream;
  readonly recorder: Recorder;
  readonly #options: WorkloadOptions;
  client: SessionClient;
  #session: Session | undefined;
  /** The versions that the client saw last, by path. Conditional writes use them. */
  readonly versions = new Map<string, number>();
  /** The ephemerals of the present session. */
  ephemerals: string[] = [];

  constructor(name: string, options: WorkloadOptions) {
    this.name = name;
    this.#options = options;
    this.recorder = options.recorder;
    this.chance = options.chance(name);
    this.client = this.#connect();
  }

  /** Closes or abandons the session, and begins a new one. */
  async retire(): Promise<void> {
    const session = this.#session;
    const { client } = this;
    if (session === undefined || client.server === undefined) return;
    if (this.chance.happens(0.5)) {
      session.end = "abandoned";
      client.abandon();
    } else {
      session.end = "closing";
      if (await client.close()) session.end = "closed";
    }
    this.client = this.#connect();
  }

  /** Sends a request. Records what was asked and what came of it. */
  async perform<T>(
    call: Call,
    send: (client: SessionClient) => Promise<Answer<T> | "lost">,
    outcomeOf: (value: T, answer: Answer<T>) => Outcome,
  ): Promise<Operation | undefined> {
    const { client, recorder } = this;
    const session = this.#session;
    const { server } = client;
    if (session === undefined || server === undefined) return undefined;
    const operation = recorder.invoke(session, server, call);
    const answer = await send(client);
    if (answer === "lost") recorder.complete(operation, undefined, { type: "unknown" });
    else if (answer.err === 0) recorder.complete(operation, answer, outcomeOf(answer.value as T, answer));
    else recorder.complete(operation, answer, this.#refusal(operation, answer.err));
    return operation;
  }

  #refusal({ server, invoked }: Operation, err: number): Outcome {
    const error = errorName(err) ?? String(err);
    if (REFUSALS.has(err)) return { type: "refused", error };
    if (!OPEN_ENDED.has(err)) this.#options.onRefusal(server, error, invoked);
    return { type: "unknown" };
  }

  #connect(): SessionClient {
    this.#session = undefined;
    this.ephemerals = [];
    const client: SessionClient = new SessionClient({
      endpoints: this.#options.endpoints,
      timeoutMs: this.#options.sessionTimeoutMs,
      chance: this.chance,
      onSession: (granted) => {
        this.#session = this.recorder.open(this.name, granted);
      },
      onExpired: () => {
        if (this.#session !== undefined) this.#session.end = "expired";
        this.#session = undefined;
        this.ephemerals = [];
      },
      onProtocolViolation: this.#options.onIncident,
    });
    client.start();
    return client;
  }
}

async function onRegister(worker: Worker, paths: SharedPaths): Promise<void> {
  const { chance, versions } = worker;
  const path = paths.at(`${ROOT}/registers/${chance.below(8)}`, PATH_USES);
  const version = versions.get(path);
  const draw = chance.below(100);
  if (version === undefined || draw < 5) await createRegister(worker, path);
  else if (draw < 35) await setRegister(worker, path, -1);
  else if (draw < 52) await setRegister(worker, path, version);
  else if (draw < 55) await deleteRegister(worker, path, chance.happens(0.5) ? -1 : version);
  else await readRegister(worker, path, draw < 80);
}

async function createRegister(worker: Worker, path: string): Promise<void> {
  const value = worker.recorder.nextId;
  const data = Buffer.from(formatValue(value, worker.chance.below(FILLING_CHARS_MAX)));
  const acl = worker.chance.one(ACLS);
  await worker.perform(
    { type: "create", path, value },
    (client) =>
      client.request(OpCode.create2, { path, data, acl, flags: CreateFlag.PERSISTENT }, ({ stat }) =>
        Number(stat.czxid),
      ),
    (czxid) => ({ type: "created", name: path, czxid }),
  );
  worker.versions.set(path, 0);
}

async function setRegister(worker: Worker, path: string, version: number): Promise<void> {
  const value = worker.recorder.nextId;
  const data = Buffer.from(formatValue(value, worker.chance.below(FILLING_CHARS_MAX)));
  const operation = await worker.perform(
    { type: "set", path, value, version },
    (client) => client.request(OpCode.setData, { path, data, version }, ({ stat }) => changeOf(stat)),
    (change) => ({ type: "set", ...change }),
  );
  if (operation?.outcome.type === "set") worker.versions.set(path, operation.outcome.version);
}

async function deleteRegister(worker: Worker, path: string, version: number): Promise<void> {
  await worker.perform(
    { type: "delete", path, version },
    (client) => client.request(OpCode.delete, { path, version }, () => undefined),
    () => ({ type: "done" }),
  );
}

async function readRegister(worker: Worker, path: string, synced: boolean): Promise<void> {
  const operation = await worker.perform(
    { type: "read", path, synced },
    (client) => orAbsent(afterSync(client, path, synced, () => readZnode(client, path))),
    (znode) => ({ type: "seen", znode }),
  );
  const { outcome } = operation ?? {};
  if (outcome?.type === "seen" && outcome.znode !== undefined) worker.versions.set(path, outcome.znode.version);
}

async function onChildren(worker: Worker, paths: SharedPaths): Promise<unknown> {
  const { chance } = worker;
  const directory = paths.at(`${ROOT}/children/${chance.below(2)}`, DIRECTORY_USES);
  if (!worker.versions.has(directory)) {
    // It does not matter whether the directory is there already.
    const { client } = worker;
    const request = { path: directory, data: null, acl: OPEN_ACL, flags: CreateFlag.PERSISTENT };
    const made = await client.request(OpCode.create, request, () => undefined);
    if (made !== "lost" && (made.err === 0 || made.err === ErrorCode.NODEEXISTS)) worker.versions.set(directory, 0);
    return undefined;
  }
  if (chance.happens(0.25)) {
    const synced = chance.happens(0.5);
    return worker.perform(
      { type: "list", directory, synced },
      (client) =>
        afterSync(client, directory, synced, () =>
          client.request(OpCode.getChildren2, { path: directory, watch: false }, ({ children }) => children),
        ),
      (names) => ({ type: "listed", names }),
    );
  }
  await Promise.all(Array.from({ length: PIPELINE }, () => append(worker, directory)));
  return PIPELINED;
}

async function append(worker: Worker, directory: string): Promise<void> {
  const sequential = worker.chance.happens(0.5);
  const value = worker.recorder.nextId;
  const name = `${sequential ? "s" : "n"}${value}${sequential ? "-" : ""}`;
  const flags = sequential ? CreateFlag.PERSISTENT_SEQUENTIAL : CreateFlag.PERSISTENT;
  const data = Buffer.from(formatValue(value, 0));
  const path = `${directory}/${name}`;
  await worker.perform(
    { type: "append", directory, name, sequential },
    (client) =>
      client.request(OpCode.create2, { path, data, acl: OPEN_ACL, flags }, (response) => ({
        name: response.path.slice(directory.length + 1),
        czxid: Number(response.stat.czxid),
      })),
    (created) => ({ type: "created", ...created }),
  );
}

async function onPair(worker: Worker, paths: SharedPaths): Promise<void> {
  const { chance, versions } = worker;
  const pair = `${paths.at(`${ROOT}/pairs/${chance.below(2)}`, PATH_USES)}{a,b}`;
  const draw = chance.below(100);
  if (!versions.has(pair) || draw < 3) await createPair(worker, pair);
  else if (draw < 50) await setPair(worker, pair, draw < 10);
  else await readPair(worker, pair, draw < 75);
}

async function createPair(worker: Worker, pair: string): Promise<void> {
  const value = worker.recorder.nextId;
  const data = Buffer.from(formatValue(value, 10));
  const operations = pairPaths(pair).map((path) => ({
    type: OpCode.create2,
    request: { path, data, acl: OPEN_ACL, flags: CreateFlag.PERSISTENT },
  }));
  await worker.perform(
    { type: "create", path: pair, value },
    (client) =>
      orFirstError(
        client.request(OpCode.multi, { operations }, ({ results }) => {
          const error = firstError(results);
          if (error !== undefined) return { error };
          return {
            value: results.map((result) => (result.type === OpCode.create2 ? Number(result.response.stat.czxid) : -1)),
          };
        }),
      ),
    ([czxid, other]) => ({ type: "created", name: pair, czxid: czxid === other && czxid !== undefined ? czxid : -1 }),
  );
  worker.versions.set(pair, 0);
}

async function setPair(worker: Worker, pair: string, refused: boolean): Promise<void> {
  const value = worker.recorder.nextId;
  const data = Buffer.from(formatValue(value, 10));
  const [first, second] = pairPaths(pair);
  const sets = [first, second].map((path) => ({ type: OpCode.setData, request: { path, data, version: -1 } }));
  const check = { type: OpCode.check, request: { path: first, version: VERSION_NEVER } };
  const operations = refused ? [...sets, check] : sets;
  await worker.perform(
    { type: "setPair", pair, value, refused },
    (client) =>
      orFirstError(
        client.request(OpCode.multi, { operations }, ({ results }) => {
          const error = firstError(results);
          if (error !== undefined) return { error };
          return {
            value: results.flatMap((result) =>
              result.type === OpCode.setData ? [changeOf(result.response.stat)] : [],
            ),
          };
        }),
      ),
    (stats) => ({ type: "pairSet", stats }),
  );
}

const ABSENT: Seen = { value: -1, version: -1, czxid: -1, mzxid: -1 };

async function readPair(worker: Worker, pair: string, synced: boolean): Promise<void> {
  const paths = pairPaths(pair);
  const operations = paths.map((path) => ({ type: OpCode.getData, request: { path, watch: false } }));
  await worker.perform(
    { type: "readPair", pair, synced },
    (client) =>
      afterSync(client, paths[0], synced, () =>
        client.request(OpCode.multiRead, { operations }, ({ results }) =>
          results.map((result) => (result.type === OpCode.getData ? seenOf(result.response) : ABSENT)),
        ),
      ),
    (znodes) =>
      znodes.every((znode) => znode === ABSENT) ? { type: "seen", znode: undefined } : { type: "pairSeen", znodes },
  );
}

async function onEphemerals(worker: Worker): Promise<void> {
  const { chance, recorder } = worker;
  if (chance.happens(RETIRE_PROBABILITY)) {
    await worker.retire();
  } else if (worker.ephemerals.length >= EPHEMERALS_MAX) {
    const path = worker.ephemerals.shift() as string;
    await worker.perform(
      { type: "deleteEphemeral", path },
      (client) => client.request(OpCode.delete, { path, version: -1 }, () => undefined),
      () => ({ type: "done" }),
    );
  } else {
    const value = recorder.nextId;
    const path = `${ROOT}/live/${worker.name.replace(" ", "-")}-${value}`;
    const data = Buffer.from(formatValue(value, 0));
    const operation = await worker.perform(
      { type: "createEphemeral", path, value },
      (client) =>
        client.request(OpCode.create2, { path, data, acl: OPEN_ACL, flags: CreateFlag.EPHEMERAL }, ({ stat }) =>
          Number(stat.czxid),
        ),
      (czxid) => ({ type: "created", name: path, czxid }),
    );
    if (operation?.outcome.type === "created") worker.ephemerals.push(path);
  }
}

/** Sends a sync and the request that follows it on one connection. The second is sent before the first is answered. */
async function afterSync<T>(
  client: SessionClient,
  path: string,
  synced: boolean,
  send: () => Promise<Answer<T> | "lost">,
): Promise<Answer<T> | "lost"> {
  if (!synced) return send();
  const [sync, answer] = await Promise.all([client.request(OpCode.sync, { path }, () => undefined), send()]);
  // Without its sync, a read proves less than it claims. So it counts as lost.
  return sync === "lost" || sync.err !== 0 ? "lost" : answer;
}

function readZnode(client: SessionClient, path: string): Promise<Answer<Seen | undefined> | "lost"> {
  return client.request(OpCode.getData, { path, watch: false }, seenOf);
}

/** Turns NONODE into an answer: the read has found that there is no znode. */
async function orAbsent<T>(asked: Promise<Answer<T | undefined> | "lost">): Promise<Answer<T | undefined> | "lost"> {
  const answer = await asked;
  if (answer === "lost" || answer.err !== ErrorCode.NONODE) return answer;
  return { ...answer, err: 0, value: undefined };
}

/** The reply to a failed multi is a success that contains the error. Turns such a reply into that error. */
async function orFirstError<T>(
  asked: Promise<Answer<{ readonly error: number } | { readonly value: T }> | "lost">,
): Promise<Answer<T> | "lost"> {
  const answer = await asked;
  if (answer === "lost") return answer;
  const { value } = answer;
  if (value === undefined) return { ...answer, value: undefined };
  return "error" in value ? { ...answer, err: value.error, value: undefined } : { ...answer, value: value.value };
}

function firstError(results: readonly { readonly type: number; readonly err?: number }[]): number | undefined {
  const errors = results.flatMap(({ type, err }) => (type === OpCode.error && err !== undefined ? [err] : []));
  if (errors.length === 0) return undefined;
  return errors.find((err) => err !== 0 && err !== ErrorCode.RUNTIMEINCONSISTENCY) ?? ErrorCode.SYSTEMERROR;
}

function changeOf(stat: Stat): { readonly version: number; readonly mzxid: number } {
  return { version: stat.version, mzxid: Number(stat.mzxid) };
}

function seenOf({ data, stat }: { readonly data: Uint8Array | null; readonly stat: Stat }): Seen {
  return {
    value: parseValue(data === null ? null : Buffer.from(data).toString("latin1")),
    version: stat.version,
    czxid: Number(stat.czxid),
    mzxid: Number(stat.mzxid),
  };
}
