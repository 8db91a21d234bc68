/**
 * The agent of a database node: it makes the database a primary or a replica, as Patroni does for PostgreSQL.
 *
 * **Invariant**: the cluster state names only nodes that can be promoted without losing an acknowledged write: the
 * primary, and its synchronous standby if it has one. A standby is removed from the state before the database stops
 * waiting for it, and added after the database has begun to. So a deposed primary that does not know it acknowledges
 * nothing: its promoted standby no longer follows it.
 * **Invariant**: only the holder of the lock writes the state: each write checks the lock's znode in its transaction.
 */
import { setTimeout as pause } from "node:timers/promises";
import { type Client, formatZxid, isCoordinationError, isTransient } from "@rookery/client";
import { type Lease, Mutex, NodeCache, type ServiceCache, ServiceDiscovery, serviceInstance } from "@rookery/recipes";
import { messageOf } from "../support/program.ts";
import {
  type ClusterState,
  decodeState,
  isEligible,
  type Payload,
  pathsBelow,
  primaryOf,
  readState,
  SERVICE,
} from "./cluster.ts";
import type { Database } from "./database.ts";

export interface AgentOptions {
  readonly client: Client;
  readonly root: string;
  /** The node's permanent name, which identifies its database. */
  readonly id: string;
  readonly database: Database;
  readonly out: (line: string) => void;
  readonly signal: AbortSignal;
}

/** The interval between checks of the database, and before a retry, in milliseconds. */
const POLL_MS = 250;
/** Runs until the signal is aborted; then the database is stopped and the session closed. */
export async function runAgent(options: AgentOptions): Promise<void> {
  const { client, root, id, database, out, signal } = options;
  const agent = new Agent(options);
  const discovery = new ServiceDiscovery<Payload>(client, pathsBelow(root).discovery);
  try {
    // A database that a previous agent has left running must not continue in its old role.
    await database.stop();
    await agent.run(discovery);
  } catch (error) {
    if (!signal.aborted) throw error;
  } finally {
    // Stop the database before the session is closed, so that no node is promoted while this one still runs.
    await database.stop();
    await client.close();
    out(`${id}: ended`);
  }
}

class Agent {
  private readonly client: Client;
  private readonly root: string;
  private readonly id: string;
  private readonly database: Database;
  private readonly out: (line: string) => void;
  private readonly signal: AbortSignal;

  constructor({ client, root, id, database, out, signal }: AgentOptions) {
    this.client = client;
    this.root = root;
    this.id = id;
    this.database = database;
    this.out = (line) => out(`${id}: ${line}`);
    this.signal = signal;
  }

  async run(discovery: ServiceDiscovery<Payload>): Promise<void> {
    const { client, id, database, signal, out } = this;
    const paths = pathsBelow(this.root);
    const { host, port } = database.address;
    const instance = (payload: Payload) => serviceInstance({ name: SERVICE, id, address: host, port, payload });
    await discovery.register(instance({ role: "replica", epoch: 0 }), { signal });
    out(`${database.kind} at ${host}:${port}, agent's pid ${process.pid}`);
    await using state = new NodeCache(client, paths.state);
    const nodes = discovery.cache(SERVICE);
    await Promise.all([state.ready({ signal }), nodes.ready({ signal })]);
    for (;;) {
      const lease = await this.followUntilElected(state, nodes);
      try {
        await this.lead(lease, (epoch) =>
          discovery.update(instance({ role: "primary", epoch }), { signal: lease.signal }),
        );
      } catch (error) {
        if (signal.aborted) throw error;
        out(`no longer primary: ${messageOf(error)}`);
      }
      await database.stop();
      // The update waits for a connection. If the session expires meanwhile, the old registration is gone anyway.
      await discovery.update(instance({ role: "replica", epoch: 0 }), { signal });
      await lease.release();
      await pause(POLL_MS, undefined, { signal });
    }
  }

  // ── Replica ────────────────────────────────────────────────────────────────────────────────────────────────

  /** Resolves with the lock, when this node holds it and may lead. Until then the database follows whoever leads. */
  private async followUntilElected(state: NodeCache, nodes: ServiceCache<Payload>): Promise<Lease> {
    const elected = new AbortController();
    const following = this.follow(nodes, AbortSignal.any([this.signal, elected.signal]));
    // Following fails only when it is aborted.
    following.catch(() => {});
    try {
      return await this.standForElection(state);
    } finally {
      elected.abort(new Error("elected"));
      await following.catch(() => {});
    }
  }

  private async standForElection(cache: NodeCache): Promise<Lease> {
    const { client, id, signal, out } = this;
    const paths = pathsBelow(this.root);
    const mutex = new Mutex(client, paths.lock, { id });
    const known = () => (cache.node?.data === undefined ? undefined : decodeState(cache.node.data));
    for (;;) {
      signal.throwIfAborted();
      if (!isEligible(known(), id)) {
        await pause(POLL_MS, undefined, { signal });
        continue;
      }
      const ineligible = new AbortController();
      const onChange = () => {
        if (!isEligible(known(), id)) ineligible.abort(new Error("it may lack writes"));
      };
      cache.events.on("change", onChange);
      try {
        const lease = await mutex.acquire({ signal: AbortSignal.any([signal, ineligible.signal]) });
        const { state } = await readState(client, paths.state, signal);
        if (isEligible(state, id)) return lease;
        await lease.release();
        await pause(POLL_MS, undefined, { signal });
      } catch (error) {
        if (signal.aborted) throw error;
        if (!ineligible.signal.aborted && !isTransient(error)) throw error;
        if (ineligible.signal.aborted) out("not eligible for promotion: it may lack writes");
      } finally {
        cache.events.off("change", onChange);
      }
    }
  }

  /** Keeps the database a replica of whoever is primary, until the signal is aborted. */
  private async follow(nodes: ServiceCache<Payload>, signal: AbortSignal): Promise<never> {
    const { id, database, out } = this;
    let followed: string | undefined;
    for (;;) {
      signal.throwIfAborted();
      const primary = primaryOf(nodes);
      if (primary !== undefined && primary.id !== id) {
        const name = `${primary.id}, epoch ${primary.epoch}`;
        if (name !== followed || !(await database.isRunning())) {
          followed = undefined;
          try {
            await database.follow(primary, signal);
            followed = name;
            out(`follows ${name}`);
          } catch (error) {
            if (!signal.aborted) out(`cannot follow ${name} yet: ${messageOf(error)}`);
          }
        }
      }
      await pause(POLL_MS, undefined, { signal });
    }
  }

  // ── Primary ────────────────────────────────────────────────────────────────────────────────────────────────

  /** Runs as the primary until the lease is lost or the database fails. @throws The reason. */
  private async lead(lease: Lease, register: (epoch: number) => Promise<void>): Promise<never> {
    const { client, id, database, out } = this;
    const signal = AbortSignal.any([lease.signal, this.signal]);
    let { state, version } = await readState(client, pathsBelow(this.root).state, signal);
    const write = async (next: ClusterState) => {
      version = await this.writeState(lease, next, version, signal);
      state = next;
    };
    if (state === undefined) await database.initialize();
    // After this write only this node may be promoted, and the previous leader cannot change that.
    const epoch = (state?.epoch ?? 0) + 1;
    await write({ epoch, primary: id, standby: null });
    await database.setSynchronous(undefined);
    await database.promote(epoch, signal);
    await register(epoch);
    out(`primary of epoch ${epoch}, token ${formatZxid(lease.token)}`);
    for (;;) {
      signal.throwIfAborted();
      if (!(await database.isRunning())) throw new Error("the database has exited");
      const replicas = await database.replicas();
      const { standby } = state as ClusterState;
      const present = replicas.find((replica) => replica.id === standby);
      if (standby !== null && present === undefined) {
        // First the state, then the database: the standby must not be promoted once the primary acknowledges writes
        // without it.
        await write({ epoch, primary: id, standby: null });
        await database.setSynchronous(undefined);
        out(`${standby} disconnected: acknowledging without a standby`);
      } else if (standby === null) {
        // First the database, then the state: the standby must not be promoted while it lacks acknowledged writes.
        const synchronous = replicas.find(({ isSynchronous }) => isSynchronous);
        if (synchronous !== undefined) {
          await write({ epoch, primary: id, standby: synchronous.id });
          out(`${synchronous.id} is the synchronous standby`);
        } else await database.setSynchronous(replicas[0]?.id);
      }
      await pause(POLL_MS, undefined, { signal });
    }
  }

  /** Resolves with the state's new version. Fails if this node no longer holds the lock. */
  private async writeState(lease: Lease, next: ClusterState, version: number, signal: AbortSignal): Promise<number> {
    const path = pathsBelow(this.root).state;
    const transaction = this.client.transaction().check(lease.path);
    const data = JSON.stringify(next);
    if (version === -1) {
      await transaction.create(path, data).commit({ signal });
      return 0;
    }
    try {
      const [, stat] = await transaction.set(path, data, { version }).commit({ signal });
      return stat.version;
    } catch (error) {
      if (!isCoordinationError(error, "CONNECTION_LOSS")) throw error;
      // The write may have been applied. Reading shows that, since only the holder of the lock writes.
      const found = await readState(this.client, path, signal);
      if (JSON.stringify(found.state) === data) return found.version;
      return this.writeState(lease, next, found.version, signal);
    }
  }
}
