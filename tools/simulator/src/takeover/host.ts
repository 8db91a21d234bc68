/** One machine: a ZooKeeper server, Rookery's data directory and process, and whatever starts the two again. */
import type { Settings } from "@rookery/takeover";
import type { TakeoverRecord } from "@rookery/takeover/internal";
import { type AgentState, serve, type Task } from "@rookery/takeover/internal";
import type { Host, Program, Replica, Server, Side, World, ZooKeeper } from "./parts.ts";
import type { Plan } from "./plan.ts";
import { SimulatedProgram } from "./program.ts";
import { SimulatedZooKeeper } from "./zookeeper.ts";

const CLIENT_PORT = 2181;

export class SimulatedHost implements Host {
  readonly world: World;
  readonly id: number;
  readonly address: string;
  readonly votes: boolean;
  readonly settings: Settings;
  readonly zooKeeper: ZooKeeper = new SimulatedZooKeeper(this);
  /** Hosts reach each other if this is the same. */
  partition = 0;
  record: TakeoverRecord | undefined;
  /** Undefined while Rookery has no data. */
  disk: Replica | undefined;
  program: Program | undefined;
  member: Server | undefined;
  /** Whether `rookery serve` is started again when it fails. */
  isServeEnabled = false;
  /** The process crashes before its next write when this reaches 0. */
  writesLeft = Number.POSITIVE_INFINITY;
  /** In a pod, only the program of its image runs. */
  image: "ZooKeeper" | "Rookery" | "both";
  lastLine = "";
  isReturnedByHand = false;
  #hasRunMember = false;
  readonly #restarts = new Set<() => void>();

  constructor(world: World, id: number) {
    const { plan } = world;
    this.world = world;
    this.id = id;
    this.address = `host-${id}:${CLIENT_PORT}`;
    this.votes = id <= plan.voters;
    this.image = plan.story === "pods" ? "ZooKeeper" : "both";
    const members = Array.from({ length: world.isStandalone ? 0 : plan.voters + plan.observers }, (_, at) => ({
      sid: at + 1,
      role: at < plan.voters ? ("participant" as const) : ("observer" as const),
      host: `host-${at + 1}`,
      peerPort: 2888,
      electionPort: 3888,
      clientHost: undefined,
      clientPort: CLIENT_PORT,
      weight: 1,
      group: 0,
    }));
    this.settings = {
      dataDir: "/data",
      dataLogDir: undefined,
      dynamicConfigFile: undefined,
      sid: id,
      members,
      clientPlace: { host: `host-${id}`, port: CLIENT_PORT },
      login: "a:b",
      schemes: [],
      frameBytesMax: 1 << 20,
      stopCommand: undefined,
      startCommand: undefined,
      comparesDigests: true,
      flushes: true,
      hasTtl: false,
      isQuorumSecure: false,
    };
  }

  /** The server that listens for clients: ZooKeeper or the member. */
  get server(): Server | undefined {
    return this.member ?? this.zooKeeper.server;
  }

  get cannotStartMember(): boolean {
    return this.hasFault("Rookery", "start-later") || (this.#hasRunMember && this.hasFault("Rookery", "restart"));
  }

  /** ZooKeeper's faults begin with a rollback. Only `restart` and `stop` are there from the start. */
  hasFault(side: Side, fault: Plan["rookeryFault" | "zooKeeperFault"]): boolean {
    const { plan, isZooKeeperRepaired } = this.world;
    if ((side === "Rookery" ? plan.rookeryFault : plan.zooKeeperFault) !== fault) return false;
    if (!plan.faultyHosts.includes(this.id)) return false;
    if (side === "Rookery") return true;
    return !isZooKeeperRepaired && (fault === "restart" || fault === "stop" || this.zooKeeper.areOldFilesAside);
  }

  reaches(other: Host): boolean {
    return this.partition === other.partition;
  }

  note(text: string): void {
    this.world.note(`host ${this.id}: ${text}`);
  }

  serve(): void {
    if (this.program !== undefined || !this.isServeEnabled || this.record?.stage === "returned") return;
    if (this.record !== undefined || this.disk?.belongs !== true) this.run(serve);
    // After `finish`, the member is an ordinary server.
    else if (this.member === undefined) this.startMember();
  }

  /** Runs `serve`, or a command for a stopped server. */
  run(task: (agent: AgentState) => Task<unknown>): void {
    this.program = new SimulatedProgram(this, task);
    this.program.start();
  }

  startMember(): void {
    this.member = this.world.members.add(this, this.disk as Replica);
    this.#hasRunMember = true;
    this.note("the member starts");
    this.world.checker.onMemberStart(this);
    this.world.checker.onVoting(this.member);
  }

  stopMember(): void {
    const { member } = this;
    this.member = undefined;
    if (member !== undefined) this.world.members.remove(member);
  }

  /** Rookery's process has ended, in whatever way. */
  endProgram(why: string): void {
    const { program } = this;
    this.program = undefined;
    program?.session?.end(false);
    this.stopMember();
    this.note(`Rookery ends: ${why}`);
    // A crash breaks the pipe of the barrier, which ZooKeeper reads as a corrupt log.
    if (this.zooKeeper.process?.isAtBarrier === true && program?.holdsBarrier === true)
      this.zooKeeper.kill("its log ends early");
    this.#soon(() => this.serve());
  }

  /** As an operator does when told to, or the system at its start. */
  startZooKeeperSoon(): void {
    this.#soon(() => {
      if (this.image !== "Rookery" && this.zooKeeper.process === undefined) this.zooKeeper.start();
    });
  }

  onZooKeeperExit(): void {
    if (this.world.plan.supervised.includes(this.id)) this.startZooKeeperSoon();
  }

  killZooKeeper(): void {
    if (this.zooKeeper.process === undefined) return;
    this.zooKeeper.kill("killed");
    this.startZooKeeperSoon();
  }

  cutPower(): void {
    this.endProgram("power cut");
    this.zooKeeper.kill("power cut");
    this.startZooKeeperSoon();
  }

  /** Carries out the restarts that are still to come. */
  flushRestarts(): void {
    for (const restart of Array.from(this.#restarts)) this.#restart(restart);
  }

  #soon(restart: () => void): void {
    this.#restarts.add(restart);
    this.world.after(this.world.restartDelay(), () => this.#restart(restart));
  }

  #restart(restart: () => void): void {
    if (this.#restarts.delete(restart)) restart();
  }
}
