import { FORMAT } from "@rookery/protocol/internal/peer";
import { describe, it } from "vitest";
import { bootstraps, linesOf, SETTLE_MS, simulate, WATCH_MS, withSeeds } from "../../test/ensembles.ts";
import type { Story, World } from "./world.ts";

const OLD_FORMAT = 5;
/** A server commits its state within this time. */
const STATE_COMMIT_MS = 6000;
const CASES = withSeeds([3, 3, 3, 5, 5, 5].map((size) => ({ size })));

/** An ensemble of the previous release, and its operator. */
class Upgrade {
  readonly all: readonly number[];
  /** These had to connect to learn the format. */
  private readonly emptied = new Set<number>();
  /** Some server has applied the current format. One that restarts may then have it only in its log. */
  private isChanged = false;
  private readonly written: string[] = [];

  constructor(
    private readonly world: World,
    size: number,
  ) {
    this.all = Array.from({ length: size }, (_, at) => at + 1);
  }

  /** @param format - Below the current one, the ensemble is in its rollback window. */
  *begin(format: number): Story {
    const { world, all } = this;
    for (const sid of all) world.start(sid, { sid, lines: linesOf(all), autoJoin: false, isPreviousRelease: true });
    yield* bootstraps(world, all);
    yield* this.logFormat(format);
    yield* this.write();
    yield* world.wait(STATE_COMMIT_MS);
    world.invariants.set("I24", () => {
      this.isChanged ||= all.some((each) => this.formatOf(each) === FORMAT);
      const host = all.find((each) => this.isMixed(each) && (world.serves(each) || !this.emptied.has(each)));
      return host !== undefined && `host ${host} works with the previous release in format ${OLD_FORMAT}`;
    });
  }

  /** What the previous release does on `finish_upgrade`. */
  *logFormat(format: number): Story {
    const { world, all } = this;
    const leader = () => all.map((host) => world.member(host)).find((member) => member?.role.leading !== undefined);
    yield* world.until("L1", "there is a leader", SETTLE_MS, () => leader() !== undefined);
    const { base, role } = leader() as NonNullable<ReturnType<typeof leader>>;
    const change = { type: "format", format, fromMs: undefined } as const;
    base.turn.run(() => role.leading?.reserve("format", () => role.leading?.proposer.proposeOwn(change, 0)));
    world.touch();
    // A server may apply the change before its own disk has it. If it crashed then, it would refuse its old peers.
    const hasStored = (host: number) => {
      const log = world.member(host)?.base.engine.log;
      return this.formatOf(host) === format && log?.durableIndex === log?.last.index;
    };
    yield* world.until("L9", `all have stored format ${format}`, SETTLE_MS, () => all.every(hasStored));
  }

  /** Restarts one server after the other, and waits for each. */
  *roll(isPreviousRelease: boolean): Story {
    for (const host of this.world.chance.some(this.all, this.all.length)) {
      this.world.start(host, { isPreviousRelease });
      yield* this.allVote();
      yield* this.write();
    }
  }

  *allVote(): Story {
    const { world, all, written } = this;
    const isReady = (host: number) => world.votes(host) && world.has(host, written);
    yield* world.until("L2", "all vote, and have every write", SETTLE_MS, () => all.every(isReady));
  }

  /** Writes through any of these hosts that serves. */
  *write(hosts = this.all): Story {
    const { world, written } = this;
    const serving = () => hosts.filter((host) => world.serves(host));
    yield* world.until("L1", `one of hosts ${hosts} serves`, SETTLE_MS, () => serving().length > 0);
    const path = `/write-${written.length}`;
    yield* world.write(world.chance.one(serving()), path);
    written.push(path);
  }

  /** The server serves nothing for a while, and names the remedy. */
  *waits(host: number): Story {
    const { world } = this;
    yield* world.wait(WATCH_MS);
    world.check("I24", world.serves(host) && `host ${host} serves`);
    world.check("I24", this.isMixed(host) && `host ${host} is still connected to the previous release`);
    // An empty server first stays away if a peer still had a connection to its earlier process.
    const action = () => world.member(host)?.leaderless.diagnosis.remedies[0]?.action;
    yield* world.until("L9", `host ${host} advises the upgrade`, SETTLE_MS, () => action() === "finishUpgrade");
  }

  *finished(): Story {
    yield* this.allVote();
    const isCurrent = (host: number) => this.formatOf(host) === FORMAT;
    yield* this.world.until("L9", "all have the current format", SETTLE_MS, () => this.all.every(isCurrent));
  }

  /** Starts this release on an empty disk. */
  replaceDisk(host: number): void {
    this.emptied.add(host);
    const process = this.world.install(host, { isPreviousRelease: false });
    process.renew();
    process.start();
  }

  private formatOf(host: number): number | undefined {
    return this.world.member(host)?.base.tree.format;
  }

  private isMixed(host: number): boolean {
    const { world } = this;
    const peers = [...(world.meshes.get(host)?.connected.keys() ?? [])];
    return (
      !world.isPreviousRelease(host) &&
      this.formatOf(host) === OLD_FORMAT &&
      (world.serves(host) || !this.isChanged) &&
      peers.some((peer) => world.isPreviousRelease(peer) && world.member(peer) !== undefined)
    );
  }
}

describe("an ensemble of the previous release", () => {
  it.each(CASES)("rolls to this release and back, and takes writes at each step: %j", ({ seed, size }) =>
    simulate(seed, function* (world) {
      const upgrade = new Upgrade(world, size);
      yield* upgrade.begin(FORMAT);
      yield* upgrade.roll(false);
      yield* upgrade.roll(true);
    }),
  );

  it.each(CASES)("gives an empty disk of this release its vote: %j", ({ seed, size }) =>
    simulate(seed, function* (world) {
      const upgrade = new Upgrade(world, size);
      yield* upgrade.begin(FORMAT);
      upgrade.replaceDisk(world.chance.one(upgrade.all));
      yield* upgrade.finished();
    }),
  );
});

describe("an ensemble of the previous release in its rollback window", () => {
  // kills mutation: old-format-at-start, old-format-after-catch-up, close-older-peers, format-in-log
  it.each(withSeeds([3, 5, 3, 5].flatMap((size) => [false, true].map((isEmpty) => ({ size, isEmpty })))))(
    "goes on without an upgraded server, whose remedy lets the roll succeed: %j",
    ({ seed, size, isEmpty }) =>
      simulate(seed, function* (world) {
        const upgrade = new Upgrade(world, size);
        yield* upgrade.begin(OLD_FORMAT);
        const host = world.chance.one(upgrade.all);
        if (isEmpty) upgrade.replaceDisk(host);
        else world.start(host, { isPreviousRelease: false });
        yield* upgrade.write(upgrade.all.filter((other) => other !== host));
        yield* upgrade.waits(host);
        world.start(host, { isPreviousRelease: true });
        yield* upgrade.allVote();
        yield* upgrade.logFormat(FORMAT);
        yield* upgrade.roll(false);
      }),
  );

  // kills mutation: leader-logs-format, format-lifts-restriction
  it.each(CASES)("loses nothing if the operator ignores the refusal and rolls on: %j", ({ seed, size }) =>
    simulate(seed, function* (world) {
      const { chance } = world;
      const upgrade = new Upgrade(world, size);
      yield* upgrade.begin(OLD_FORMAT);
      const order = chance.some(upgrade.all, size);
      for (const [at, host] of order.entries()) {
        world.start(host, { isPreviousRelease: false });
        yield* world.wait(chance.one([0, 100, 2000]));
        if (chance.happens(0.3)) world.start(chance.one(order));
        // The side with the majority serves. Once that is the upgraded one, the others can join it.
        const hasMajority = 2 * (at + 1) > size;
        yield* upgrade.write(hasMajority ? order.slice(0, at + 1) : order.slice(at + 1));
        if (!hasMajority) continue;
        yield* upgrade.finished();
      }
      yield* upgrade.roll(true);
    }),
  );

  it.each(CASES)(
    "changes its format when all servers are stopped and started with this release: %j",
    ({ seed, size }) =>
      simulate(seed, function* (world) {
        const upgrade = new Upgrade(world, size);
        yield* upgrade.begin(OLD_FORMAT);
        for (const host of upgrade.all) world.start(host, { isPreviousRelease: false });
        yield* upgrade.finished();
        yield* upgrade.write();
      }),
  );
});
