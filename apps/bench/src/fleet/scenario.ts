/**
 * A workload as data: the servers, their links, the clients, and what happens to them. Both systems get the same one.
 */

export interface Scenario {
  readonly name: string;
  readonly about: string;
  /** The memory limit of each server. */
  readonly memoryMib: number;
  /** Between each server and the clients. */
  readonly link: Link;
  /** Whether the fleet uses mutual TLS. */
  readonly tls: boolean;
  /** Besides the three voters. If there are any, the fleet connects only to them, with local sessions. */
  readonly observers: number;
  /** Where the fleet connects first. A rolling restart gathers the clients on the server that was restarted first. */
  readonly placement: "spread" | "leader";
  readonly sessionTimeoutMs: number;
  readonly watchers: readonly Watchers[];
  readonly loads: readonly Load[];
  readonly caches?: Caches;
  /** Znodes of 100 bytes that no client reads. */
  readonly ballast: number;
  /**
   * For this long the loads run and the watched znodes change, before costs are measured. Incidents count from the
   * start.
   */
  readonly warmSeconds: number;
  /** After that, the steps are rehearsed until the JVM has little to compile, for at most this long. */
  readonly steadySeconds?: number;
  readonly steps: readonly Step[];
}

export interface Link {
  /** In each direction. 0 means no limit. */
  readonly megabits: number;
  readonly roundTripMs: number;
}

/** Clients that watch all of the topics, and read again after each watch event. */
export interface Watchers {
  readonly clients: number;
  readonly topics: readonly Topic[];
  /** Whether each session owns an ephemeral znode. */
  readonly registers: boolean;
}

/** A change writes `changed` of the znodes, or adds or removes that many children. */
export type Topic = DataTopic | ListTopic;

export interface DataTopic {
  readonly form: "data";
  readonly znodes: number;
  readonly bytes: number;
  readonly changed: number;
}

export interface ListTopic {
  readonly form: "list";
  readonly children: number;
  readonly nameBytes: number;
  readonly changed: number;
}

/** Clients that keep `depth` requests in flight each. */
export interface Load {
  readonly requests: "reads" | "writes" | "large" | "multis" | "lists" | "inserts" | "replicas" | "keeper-bench";
  readonly clients: number;
  readonly depth: number;
  /** The children of a listed znode, the bytes of a large write, or the writes of a multi. */
  readonly size?: number;
}

/** Instances of Apache Curator's CuratorCache, each with its own session. */
export interface Caches {
  readonly clients: number;
  readonly topic: DataTopic;
}

export type Role = "leader" | "follower" | "observer";

/** Each step ends when the fleet has converged. */
export type Step =
  /** Every topic changes. */
  | { readonly type: "change" }
  /** Only the loads run. */
  | { readonly type: "hold"; readonly seconds: number }
  /** Every watcher loses its connection, as when a load balancer restarts. */
  | { readonly type: "reconnect" }
  /** A third of the watchers close their sessions and start again. */
  | { readonly type: "deploy" }
  /** A server gets SIGKILL, and every topic changes. */
  | { readonly type: "kill"; readonly role: Role; readonly restarts: boolean }
  /** One topic after the other changes repeatedly, for the CPU time per reader. */
  | { readonly type: "cost"; readonly seconds: number };

export const VOTERS = 3;

export const DEFAULTS = {
  memoryMib: 512,
  link: { megabits: 1000, roundTripMs: 2 },
  tls: false,
  observers: 0,
  placement: "spread",
  sessionTimeoutMs: 30_000,
  watchers: [],
  loads: [],
  ballast: 0,
  warmSeconds: 8,
} as const satisfies Partial<Scenario>;

export function data(znodes: number, bytes: number, changed = 1): DataTopic {
  return { form: "data", znodes, bytes, changed };
}

export function list(children: number, nameBytes: number, changed = 1): ListTopic {
  return { form: "list", children, nameBytes, changed };
}

/** The same scenario with this percentage of its clients and ballast. */
export function scaled(scenario: Scenario, percent: number): Scenario {
  const scale = (amount: number) => Math.ceil((amount * percent) / 100);
  const group = <T extends { readonly clients: number }>(of: T): T => ({ ...of, clients: scale(of.clients) });
  return {
    ...scenario,
    watchers: scenario.watchers.map(group),
    loads: scenario.loads.map(group),
    ...(scenario.caches && { caches: group(scenario.caches) }),
    ballast: scale(scenario.ballast),
  };
}

export function describeTopic(topic: Topic): string {
  return topic.form === "data"
    ? `${topic.znodes} × ${topic.bytes} B of data`
    : `${topic.children} names of ${topic.nameBytes} B`;
}

export function describeStep(step: Step): string {
  return step.type === "kill" ? `${step.restarts ? "restart" : "kill"} ${step.role}` : step.type;
}

export function describeScenario(scenario: Scenario): string {
  const { memoryMib, link, tls, observers, placement, sessionTimeoutMs, watchers, loads, caches, ballast } = scenario;
  const setting = [
    `${memoryMib} MiB`,
    link.megabits === 0 ? "no bandwidth limit" : `${link.megabits} Mbit/s`,
    `round trip ${link.roundTripMs} ms`,
    `session timeout ${sessionTimeoutMs / 1000} s`,
    ...(tls ? ["TLS"] : []),
    ...(observers > 0 ? [`${observers} observers`] : []),
    ...(placement === "leader" ? ["clients on the leader"] : []),
    ...(ballast > 0 ? [`${ballast} other znodes`] : []),
  ];
  const clients = [
    ...watchers.map(({ clients, topics }) => `${clients} watch ${topics.map(describeTopic).join(", ") || "nothing"}`),
    ...loads.map(
      ({ clients, depth, requests, size }) => `${clients} × ${depth} ${requests}${size ? ` (${size})` : ""}`,
    ),
    ...(caches ? [`${caches.clients} Curator caches of ${describeTopic(caches.topic)}`] : []),
  ];
  return [setting.join(", "), ...clients, scenario.steps.map(describeStep).join(", ")].join("; ");
}
