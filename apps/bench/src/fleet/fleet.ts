/** The clients of a scenario, and what they can do together. No method has a deadline: the run has. */
import { join } from "node:path";
import { stream } from "@rookery/stage/chance";
import { CuratorCaches } from "./caches.ts";
import type { Client, Host } from "./client.ts";
import { Crowd, now, until } from "./crowd.ts";
import type { Ensemble } from "./ensemble.ts";
import { Feed } from "./feed.ts";
import type { Job } from "./job.ts";
import { Sender, trafficOf } from "./loads.ts";
import { creation, SYNC, single } from "./requests.ts";
import { REGISTRY, Watcher } from "./watcher.ts";
import { call, inParallel, range, writeAll } from "./writer.ts";

export const QUIET_PATH = "/quiet";
/**
 * A distant client needs several round trips to join, so more of those may join at a time, and each may take longer.
 */
const JOINING = { least: 12, most: 60, mostPerRoundTripMs: 2, promptMs: 500, promptRoundTrips: 8 };
const BALLAST_PER_PARENT = 1000;

export class Fleet {
  readonly crowd: Crowd;
  readonly feeds: Feed[] = [];
  caches: CuratorCaches | undefined;
  readonly #job: Job;
  readonly #ensemble: Ensemble;
  readonly #chance = stream(0, "hosts");
  readonly #writer: Client;
  readonly #watchers: Watcher[] = [];
  readonly #senders: { readonly sender: Sender; readonly depth: number }[] = [];
  #joined = 0;

  /** The ensemble must be serving. */
  constructor(job: Job, ensemble: Ensemble) {
    this.#job = job;
    this.#ensemble = ensemble;
    this.crowd = new Crowd(job.scenario.sessionTimeoutMs, job.certificates && join(job.certificates, "client.pem"));
    // A scenario kills the first follower, so the writer starts on the last.
    const voters = [...ensemble.withRole("leader"), ...ensemble.withRole("follower")].reverse();
    this.#writer = this.crowd.add(voters.map((id) => ensemble.direct(id)));
    this.#writer.isLocal = job.scenario.observers > 0;
  }

  get reads(): number {
    return this.#watchers.reduce((sum, { reads }) => sum + reads, 0);
  }

  get answered(): number {
    return this.#senders.reduce((sum, { sender }) => sum + sender.answered, 0);
  }

  /** Grows with each write of the fill, and with each client that has joined. */
  get setUpProgress(): bigint {
    return this.#writer.lastZxid + BigInt(this.#joined);
  }

  /** What has not converged, for people. */
  get backlog(): string {
    const behind = this.#watchers.filter(({ isCurrent }) => !isCurrent).length;
    const disconnected = this.crowd.clients.filter(({ isConnected }) => !isConnected).length;
    const silent = this.#ensemble.silent.join(", ") || "none";
    return `watchers behind: ${behind}, clients not connected: ${disconnected}, servers not serving: ${silent}`;
  }

  /** Creates the znodes and the clients. */
  async fill(): Promise<void> {
    const { watchers, loads, ballast } = this.#job.scenario;
    const writer = this.#writer;
    writer.start();
    await writeAll(writer, [creation(QUIET_PATH), creation(REGISTRY)]);
    await this.#createBallast(ballast);
    for (const [index, load] of loads.entries()) {
      const root = `/load-${index}`;
      const traffic = trafficOf(load, root);
      for (const level of [[creation(root)], ...traffic.levels]) await writeAll(writer, level);
      for (const _ of range(load.clients)) {
        this.#senders.push({ sender: new Sender(this.#addClient(false), traffic), depth: load.depth });
      }
    }
    for (const { clients, topics, registers } of watchers) {
      const feeds = topics.map((topic, index) => new Feed(`/topic-${this.feeds.length + index}`, topic));
      this.feeds.push(...feeds);
      for (const feed of feeds) await feed.create(writer);
      for (const _ of range(clients)) {
        this.#watchers.push(new Watcher(this.#addClient(registers), feeds, registers, writer.lastZxid));
      }
    }
  }

  /** Gives every client its session and its watches. */
  async join(): Promise<void> {
    const { caches, sessionTimeoutMs } = this.#job.scenario;
    await this.#startGently(this.#watchers, ({ isCurrent }) => isCurrent);
    const senders = this.#senders.map(({ sender }) => sender);
    await this.#startGently(senders, ({ client }) => client.isConnected);
    if (caches === undefined || this.#job.curator === undefined) return;
    const feed = new Feed("/cached", caches.topic);
    this.feeds.push(feed);
    await feed.create(this.#writer);
    this.caches = new CuratorCaches(this.#job.curator, this.#hosts(), caches.clients, sessionTimeoutMs, feed);
    await this.caches.untilCurrent();
  }

  runLoads(isOn: boolean): void {
    for (const { sender, depth } of this.#senders) sender.keepInFlight(isOn ? depth : 0);
  }

  async change(feeds: readonly Feed[] = this.feeds): Promise<void> {
    await Promise.all(feeds.map((feed) => feed.change(this.#writer)));
  }

  reconnect(): void {
    for (const { client } of this.#watchers) client.cut();
  }

  deploy(): void {
    const chosen = this.#chance.shuffled(this.#watchers).slice(0, Math.ceil(this.#watchers.length / 3));
    for (const watcher of chosen) watcher.restart();
  }

  /** Resolves when every client is connected and has seen the latest changes. */
  async converge(): Promise<void> {
    let behind = this.#watchers;
    await until(() => {
      behind = behind.filter(({ isCurrent }) => !isCurrent);
      return behind.length === 0 && this.crowd.clients.every(({ isConnected }) => isConnected);
    });
    await this.caches?.untilCurrent();
  }

  /** Every client completes a request through the leader, so that no lost session or connection stays unnoticed. */
  async rollCall(): Promise<void> {
    await inParallel(this.crowd.clients, 1000, (client) => call(client, SYNC));
  }

  /**
   * The set-up must be no storm, even for a cold JVM. The number that join at a time grows only while they join
   * promptly.
   */
  async #startGently<T extends { readonly client: Client }>(all: readonly T[], hasJoined: (one: T) => boolean) {
    const { roundTripMs } = this.#job.scenario.link;
    const most = JOINING.most + JOINING.mostPerRoundTripMs * roundTripMs;
    const promptMs = JOINING.promptMs + JOINING.promptRoundTrips * roundTripMs;
    let width = JOINING.least;
    let joining = 0;
    for (const one of all) {
      await until(() => joining < width);
      joining++;
      const startedAt = now();
      one.client.start();
      void until(() => hasJoined(one)).then(() => {
        joining--;
        this.#joined++;
        width = now() - startedAt < promptMs ? Math.min(most, width + 1) : Math.max(JOINING.least, width - 1);
      });
    }
    await until(() => joining === 0);
  }

  async #createBallast(znodes: number): Promise<void> {
    const value = Buffer.alloc(100);
    await inParallel(range(Math.ceil(znodes / BALLAST_PER_PARENT)), 2, async (n) => {
      const parent = `/ballast-${n}`;
      await call(this.#writer, single(creation(parent)));
      const children = range(Math.min(BALLAST_PER_PARENT, znodes - n * BALLAST_PER_PARENT));
      await writeAll(
        this.#writer,
        children.map((i) => creation(`${parent}/${i}`, value)),
      );
    });
  }

  /** An ephemeral znode makes a local session global. */
  #addClient(registers: boolean): Client {
    const client = this.crowd.add(this.#hosts());
    client.isLocal = this.#job.scenario.observers > 0 && !registers;
    return client;
  }

  /** Shuffled by role, so that each client is on the same kind of server in both systems. */
  #hosts(): readonly Host[] {
    const ensemble = this.#ensemble;
    const { observers, placement } = this.#job.scenario;
    const leader = ensemble.withRole("leader");
    const followers = ensemble.withRole("follower");
    const shuffled = (ids: readonly number[]) => this.#chance.shuffled(ids);
    const voters = placement === "leader" ? [...leader, ...shuffled(followers)] : shuffled([...leader, ...followers]);
    return (observers > 0 ? shuffled(ensemble.withRole("observer")) : voters).map((id) => ensemble.distant(id));
  }
}
