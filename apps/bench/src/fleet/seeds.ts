/**
 * Scenarios that a seed draws. The budgets keep one within about 20 s, and within what its links can carry before a
 * client times out.
 */
import { type Stream, stream } from "@rookery/stage/chance";
import { UsageError } from "@rookery/testkit/flags";
import { DEFAULTS, data, type Load, list, type Scenario, type Step, VOTERS, type Watchers } from "./scenario.ts";

/** The bytes that a herd reads after one change: in all, and in seconds of the links that it uses. */
const HERD_BYTES_MAX = 400e6;
const HERD_SECONDS_MAX = 3;
const CLIENTS_MAX = { plain: 3000, tls: 1000 };
const WATCHES_PER_MIB = 1000;
const SEED_MAX = 2 ** 32 - 1;
const SEEDS_MAX = 10_000;

export function drawScenario(seed: number): Scenario {
  const chance = stream(seed, "fleet");
  const memoryMib = chance.one([256, 512, 512, 1024]);
  const link = { megabits: chance.one([100, 1000, 1000, 10_000]), roundTripMs: chance.one([1, 2, 10, 30, 70]) };
  const tls = chance.happens(0.25);
  const placement = chance.happens(0.3) ? "leader" : "spread";
  const linkBytes = (link.megabits / 8) * 1e6 * HERD_SECONDS_MAX * (placement === "leader" ? 1 : VOTERS - 1);
  // Encryption costs both ends more than copying does.
  const herdBytes = Math.min(linkBytes, tls ? HERD_BYTES_MAX / 4 : HERD_BYTES_MAX);
  return {
    ...DEFAULTS,
    name: `seed-${seed}`,
    about: `drawn from seed ${seed}`,
    memoryMib,
    link,
    tls,
    placement,
    sessionTimeoutMs: chance.one([15_000, 18_000, 30_000, 40_000]),
    watchers: [
      drawHerd(chance, herdBytes, tls ? CLIENTS_MAX.tls : CLIENTS_MAX.plain),
      ...(chance.happens(0.4) ? [drawSpectators(chance, memoryMib)] : []),
    ],
    loads: chance.happens(0.5) ? [drawLoad(chance)] : [],
    warmSeconds: 0,
    steps: [{ type: "change" }, ...drawFailure(chance)],
  };
}

/** `7`, `1..30`, or several of those with commas between them. @throws UsageError */
export function readSeeds(text: string): readonly number[] {
  return text.split(",").flatMap((part) => {
    const [, from, to = from] = /^(\d+)(?:\.\.(\d+))?$/.exec(part) ?? [];
    const first = Number(from);
    const last = Number(to);
    if (!(first <= last && last <= SEED_MAX && last - first < SEEDS_MAX)) {
      throw new UsageError(`seeds from 0 to ${SEED_MAX}, as 7 or 1..30 or 3,8, and at most ${SEEDS_MAX} in a range`);
    }
    return Array.from({ length: last - first + 1 }, (_, i) => first + i);
  });
}

function drawHerd(chance: Stream, herdBytes: number, clientsMax: number): Watchers {
  const clients = spread(chance, clientsMax / 6, clientsMax);
  const bytesMax = Math.min(900_000, herdBytes / clients);
  const bytes = spread(chance, bytesMax / 8, bytesMax);
  const nameBytes = chance.one([24, 24, 100, 600]);
  const children = Math.min(10_000, Math.ceil(bytes / (nameBytes + 4)));
  const topic = chance.happens(0.5) ? data(1, bytes) : list(children, nameBytes);
  return { clients, topics: [topic], registers: chance.happens(0.7) };
}

function drawSpectators(chance: Stream, memoryMib: number): Watchers {
  const watches = Math.min(memoryMib, 512) * WATCHES_PER_MIB * chance.uniform(0.3, 1);
  const znodes = spread(chance, 1000, 5000);
  return { clients: Math.ceil(watches / znodes), topics: [data(znodes, 200, 10)], registers: true };
}

function drawLoad(chance: Stream): Load {
  return chance.one<Load>([
    { requests: "lists", clients: spread(chance, 50, 500), depth: 1, size: 1000 },
    { requests: "reads", clients: spread(chance, 10, 500), depth: chance.one([1, 16]) },
    { requests: "writes", clients: spread(chance, 4, 100), depth: chance.one([1, 16]) },
    { requests: "inserts", clients: spread(chance, 4, 30), depth: 8 },
    { requests: "large", clients: spread(chance, 1, 8), depth: 2, size: spread(chance, 50_000, 900_000) },
  ]);
}

function drawFailure(chance: Stream): readonly Step[] {
  const restarts = chance.happens(0.4);
  return chance.one<readonly Step[]>([
    [{ type: "kill", role: "leader", restarts }],
    [{ type: "kill", role: "leader", restarts }],
    [{ type: "kill", role: "follower", restarts }],
    [{ type: "kill", role: "follower", restarts }],
    [{ type: "reconnect" }, { type: "change" }],
    [{ type: "deploy" }, { type: "change" }],
  ]);
}

/** A whole number whose logarithm is uniform. */
function spread(chance: Stream, least: number, most: number): number {
  return Math.round(least * (most / least) ** chance.unit());
}
