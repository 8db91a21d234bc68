/**
 * A model of Zab, once for ZooKeeper's servers and once for Rookery's members. Each promise, synchronisation, append
 * and commit is a step of its own, so a vote can move between any two. Tiers 1 and 2 test the real consensus.
 */
import { type Change, contains, firstZxid, removeStatus, type Transaction } from "./history.ts";
import type { Ensemble, Host, Replica, Script, Server, Side, Term, World } from "./parts.ts";

/** One life of a server's process. */
class SimulatedServer implements Server {
  readonly host: Host;
  readonly side: Side;
  readonly disk: Replica;
  isAlive = true;
  takesClients = true;
  /** Undefined unless it is synchronised with an established leader. */
  term: Term | undefined;

  constructor(host: Host, side: Side, disk: Replica) {
    this.host = host;
    this.side = side;
    this.disk = disk;
  }

  get mode(): string | undefined {
    if (this.term === undefined || !this.isAlive) return undefined;
    if (this.host.world.isStandalone) return "standalone";
    return this.term.leader === this ? "leader" : "follower";
  }

  get admitsClients(): boolean {
    return this.takesClients && !this.host.hasFault(this.side, "clients-later");
  }

  /** The zxid that its replies show. */
  get zxid(): bigint {
    const { zxid } = this.disk.applied;
    return this.term !== undefined && this.term.firstZxid > zxid ? this.term.firstZxid : zxid;
  }
}

export class SimulatedEnsemble implements Ensemble {
  readonly side: Side;
  term: Term | undefined;
  readonly #world: World;
  #servers: readonly Server[] = [];

  constructor(world: World, side: Side) {
    this.#world = world;
    this.side = side;
  }

  add(host: Host, disk: Replica): Server {
    const server = new SimulatedServer(host, this.side, disk);
    this.#servers = [...this.#servers, server];
    return server;
  }

  remove(server: Server): void {
    server.isAlive = false;
    this.#servers = this.#servers.filter((one) => one !== server);
    this.dropUnreachable();
  }

  *run(): Script<never> {
    const { dice } = this.#world;
    for (;;) {
      yield dice.between(100, this.term === undefined ? 400 : 900);
      if (this.term === undefined) yield* this.#elect();
      else this.#maintain(this.term);
    }
  }

  /** Ends the term if its leader has no quorum any more. */
  dropUnreachable(): void {
    const { term } = this;
    if (term === undefined) return;
    for (const server of this.#servers) {
      if (!this.#talk(term.leader, server)) server.term = undefined;
    }
    if (!term.leader.isAlive || !this.#isQuorum(this.#servers.filter((one) => one.term === term))) this.#endTerm();
  }

  /** Returns undefined without a leader. */
  propose(change: Change): { readonly transaction: Transaction; readonly isDone: boolean } | undefined {
    const { term } = this;
    if (term === undefined) return undefined;
    const world = this.#world;
    const { disk } = term.leader;
    const previous = disk.last;
    const zxid = (previous.epoch === term.epoch ? previous.zxid : term.firstZxid) + 1n;
    const changed = change(previous, zxid, world.dateMs);
    const { view, owners } = changed ?? previous;
    const transaction = { previous, index: previous.index + 1, epoch: term.epoch, zxid, view, owners };
    disk.last = transaction;
    for (const server of this.#servers) {
      if (server.term === term) world.after(world.latency(), () => this.#append(term, server, transaction));
    }
    return { transaction, isDone: changed !== undefined };
  }

  #append(term: Term, server: Server, transaction: Transaction): void {
    if (server.term !== term || !server.isAlive) return;
    if (transaction.index > server.disk.last.index) server.disk.last = transaction;
    const followers = this.#servers.filter((one) => one.term === term);
    const holders = followers.filter(({ disk }) => disk.last.index >= transaction.index);
    if (transaction.index <= term.committed.index || !this.#isQuorum(holders)) return;
    term.committed = transaction;
    this.#world.checker.onCommit(this.side, transaction);
    for (const one of followers) this.#world.after(this.#world.latency(), () => this.#apply(term, one, transaction));
  }

  #apply(term: Term, server: Server, transaction: Transaction): void {
    const { disk } = server;
    if (server.term !== term || !server.isAlive || transaction.index <= disk.applied.index) return;
    const hasChanged = transaction.view !== disk.applied.view;
    if (transaction.index > disk.last.index) disk.last = transaction;
    disk.applied = transaction;
    if (hasChanged) {
      for (const host of this.#world.hosts) host.program?.session?.onChange(server);
    }
  }

  *#elect(): Script<void> {
    const world = this.#world;
    const group = this.#servers
      .map((one) => this.#servers.filter((other) => this.#talk(one, other) && other.disk.belongs))
      .find((servers) => this.#isQuorum(servers) && new Set(servers.map(({ disk }) => disk.clusterId)).size === 1);
    if (group === undefined) return;
    const leader = group.filter(({ host }) => host.votes).reduce((best, one) => (isAhead(one, best) ? one : best));
    const hasEpochs = this.side === "Rookery" || !world.isStandalone;
    const epoch = hasEpochs ? Math.max(...group.map(({ disk }) => disk.acceptedEpoch)) + 1 : leader.disk.last.epoch;
    let followers = [leader, ...group.filter((one) => one !== leader)];
    for (const advance of [
      (one: Server) => this.#promise(one, epoch),
      (one: Server) => this.#sync(one, leader, epoch),
    ]) {
      for (const server of followers) {
        yield world.latency();
        if (this.#talk(leader, server)) advance(server);
        else followers = followers.filter((one) => one !== server);
      }
      followers = followers.filter((one) => this.#talk(leader, one));
      if (!this.#isQuorum(followers)) return;
    }
    const term = { leader, epoch, firstZxid: firstZxid(epoch), sinceMs: world.now, committed: leader.disk.last };
    world.note(`${this.side} serves in epoch ${epoch}, led by server ${leader.host.id}`);
    world.checker.onLeader(this.side, term.committed);
    this.term = term;
    for (const server of followers) [server.term, server.disk.applied] = [term, term.committed];
  }

  /** Lets one server take one step towards the leader, and expires sessions. */
  #maintain(term: Term): void {
    const { leader, epoch } = term;
    for (const server of this.#servers) {
      const { disk } = server;
      if (!this.#talk(leader, server)) continue;
      if (server.term === term) [disk.belongs, disk.clusterId] = [true, leader.disk.clusterId];
      else if (disk.acceptedEpoch < epoch) this.#promise(server, epoch);
      else if (disk.acceptedEpoch === epoch) {
        this.#promise(server, epoch);
        this.#sync(server, leader, epoch);
        [server.term, disk.applied] = [term, term.committed];
        // Rookery's leader opens a higher epoch. ZooKeeper's leader does not admit such a server.
      } else if (this.side === "Rookery") return void this.#endTerm();
    }
    for (const [id, owner] of leader.disk.last.owners) {
      if (owner.isExpired(term.sinceMs)) this.propose(removeStatus(id));
    }
  }

  #promise(server: Server, epoch: number): void {
    [server.disk.acceptedEpoch, server.disk.hasPromised] = [epoch, true];
    this.#world.checker.onPromise(server, epoch);
  }

  #sync({ disk }: Server, leader: Server, epoch: number): void {
    const { last } = leader.disk;
    const isFarBehind = last.index > disk.last.index && this.#world.dice.happens(this.#world.plan.snapshotChance);
    if (this.side === "ZooKeeper" && isFarBehind)
      disk.gap = { from: disk.gap?.from ?? disk.applied.index, to: last.index };
    if (this.side === "Rookery" && !contains(last, disk.applied))
      this.#world.checker.fail("T3", "a member has applied a transaction that its leader lacks");
    [disk.last, disk.currentEpoch] = [last, epoch];
  }

  #endTerm(): void {
    this.#world.note(`${this.side} has no leader`);
    this.term = undefined;
    for (const server of this.#servers) server.term = undefined;
  }

  #talk(a: Server, b: Server): boolean {
    if (!a.isAlive || !b.isAlive) return false;
    if (a === b) return true;
    if (!this.#world.canConnect(this.side, a.host, b.host)) return false;
    return a.host.reaches(b.host) && (a.disk.clusterId === b.disk.clusterId || b.disk.clusterId === "");
  }

  #isQuorum(servers: readonly Server[]): boolean {
    return 2 * servers.filter(({ host, disk }) => host.votes && disk.belongs).length > this.#world.plan.voters;
  }
}

function isAhead({ disk: a }: Server, { disk: b }: Server): boolean {
  return a.currentEpoch === b.currentEpoch ? a.last.zxid >= b.last.zxid : a.currentEpoch > b.currentEpoch;
}
