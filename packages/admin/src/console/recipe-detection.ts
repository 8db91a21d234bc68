/**
 * Infers from the names of a znode's children whether it is a lock, an election or a queue. The layouts are those that
 * `@rookery/recipes`, Curator, kazoo and go-zookeeper share.
 */

export interface Recipe {
  /** The kind, such as "lock". */
  readonly what: string;
  /** The names of the contenders' znodes, in queue order. */
  readonly line: readonly string[];
  /** How many contenders at the front are holders. */
  readonly holders: number;
  /** The words before the holder: "held by" for a lock. */
  readonly holding: string;
  /** The words after the number of waiters, in singular and plural. */
  readonly waits: readonly [one: string, several: string];
}

/** A contender's name ends in a ten-digit sequence number, which gives its order. */
const DIGITS = /[0-9]{10}$/;

interface Layout {
  readonly what: string;
  readonly is: RegExp;
  readonly holding: string;
  readonly waits: readonly [string, string];
  readonly holders: (line: readonly string[]) => number;
}

const firstHolds = () => 1;
const nobodyHolds = () => 0;
const WAIT = ["client is waiting", "clients are waiting"] as const;
const ITEMS = ["item is waiting", "items are waiting"] as const;

const LAYOUTS: readonly Layout[] = [
  {
    what: "lock for readers and writers",
    is: /__(READ|WRIT|rlock)__/,
    holding: "held by",
    waits: WAIT,
    holders: untilWriter,
  },
  { what: "lock", is: /-lock-\d{10}$|__lock__/, holding: "held by", waits: WAIT, holders: firstHolds },
  {
    what: "election",
    is: /latch-\d{10}$|__election__/i,
    holding: "led by",
    waits: ["candidate is waiting", "candidates are waiting"],
    holders: firstHolds,
  },
  { what: "semaphore", is: /-lease-\d{10}$/, holding: "held by", waits: WAIT, holders: (line) => line.length },
  { what: "queue", is: /^(qn-|queue-)|^entry-\d{3}-\d{10}$/, holding: "next is", waits: ITEMS, holders: nobodyHolds },
];

/**
 * Undefined if the names fit no known layout. At least half of them must fit, since others may have left something
 * there.
 */
export function recipeOf(names: readonly string[]): Recipe | undefined {
  for (const { what, is, holding, waits, holders } of LAYOUTS) {
    const fitting = names.filter((name) => is.test(name) && DIGITS.test(name));
    if (fitting.length === 0 || fitting.length * 2 < names.length) continue;
    const line = fitting.sort((a, b) => order(a) - order(b));
    return { what, line, holding, waits, holders: Math.min(line.length, holders(line)) };
  }
  return undefined;
}

/** Sequence numbers would become negative beyond 2^31. That case is not handled. */
function order(name: string): number {
  return Number(name.slice(-10));
}

/** Either all readers before the first writer hold the lock, or one writer does. */
function untilWriter(line: readonly string[]): number {
  const writer = line.findIndex((name) => !/__(READ|rlock)__/.test(name));
  return writer === 0 ? 1 : writer < 0 ? line.length : writer;
}

/** A length of time in words, such as "12 s" or "3 min". */
export function spanOf(ms: number): string {
  const seconds = Math.max(0, Math.round(ms / 1000));
  if (seconds < 120) return `${seconds} s`;
  if (seconds < 7200) return `${Math.round(seconds / 60)} min`;
  if (seconds < 172_800) return `${Math.round(seconds / 3600)} h`;
  return `${Math.round(seconds / 86_400)} days`;
}
