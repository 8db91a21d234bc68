/** The command line of a run. */
import { parseArgs } from "node:util";
import { FAULT_KINDS, type FaultKind, SURVIVABLE_KINDS } from "./schedule.ts";
import { SPOILS } from "./spoils.ts";

/** Thrown for a command line that is not allowed. `message` says what is allowed. */
export class UsageError extends Error {
  override readonly name = "UsageError";
}

export interface RunOptions {
  readonly target: "rookery" | "zookeeper";
  /** Package or file of the storage engine. Undefined stands for the default one. */
  readonly storageEngine: string | undefined;
  readonly servers: 3 | 5;
  readonly observer: boolean;
  readonly minutes: number;
  readonly seed: number;
  /** Operations per second. */
  readonly rate: number;
  readonly faults: readonly FaultKind[];
  readonly kazoo: boolean;
  /** Whether an ensemble also grows to five servers and back. */
  readonly growth: boolean;
  /** Name of the spoil to apply to the evidence, to see a run fail. */
  readonly spoil: string | undefined;
  /** An environment variable that gives each server the name of a file with disk faults. */
  readonly faultVariable: string | undefined;
  readonly keep: boolean;
}

export const HELP = `pnpm torture [flags]: an ensemble of real processes under load and faults, and whether it kept its promises

  --target <rookery|zookeeper>  whose servers (rookery)
  --storage-engine <package>    or a file: the engine that keeps Rookery's data, as @rookery/storage-sqlite, which needs Node 22.13
  --servers <3|5>               voters (3)
  --observer                    and an observer
  --minutes <n>                 of load, from 0.2 (10)
  --seed <n>                    of the faults and the load; printed, by default random
  --rate <n>                    operations a second, at most (600)
  --faults <kinds>              a comma-separated list of kinds, "none" for none; by default all but wipe-majority,
                                which no ensemble survives: it shows what a failed run looks like
  --growth                      first, an ensemble grows to five servers and back, and loses one disk after the other
  --no-kazoo                    without the clients of kazoo
  --fault-variable <name>       each server gets a file's name in it, which says "slow" or "fail" while its disk should
  --spoil <name>                spoils what was seen before it is judged, to see a run fail; "list" lists the names
  --keep                        keeps data and output even if all is well
`;

/**
 * @param words - The words behind the command. A first `--`, which pnpm passes on, is skipped.
 * @throws {@link UsageError}
 */
export function readArguments(words: readonly string[]): RunOptions {
  const values = parse(words[0] === "--" ? words.slice(1) : words);
  return {
    target: oneOf("target", values.target ?? "rookery", ["rookery", "zookeeper"]),
    storageEngine: values["storage-engine"],
    servers: Number(oneOf("servers", values.servers ?? "3", ["3", "5"])) as 3 | 5,
    observer: values.observer ?? false,
    minutes: number("minutes", values.minutes ?? "10", 0.2, 24 * 60),
    seed: Math.floor(number("seed", values.seed ?? String(Math.floor(Math.random() * 2 ** 32)), 0, 2 ** 32 - 1)),
    rate: number("rate", values.rate ?? "600", 1, 5000),
    faults: faultKinds(values.faults),
    kazoo: !values["no-kazoo"],
    growth: values.growth ?? false,
    faultVariable: values["fault-variable"],
    spoil:
      values.spoil === undefined
        ? undefined
        : oneOf(
            "spoil",
            values.spoil,
            SPOILS.map(({ name }) => name),
          ),
    keep: values.keep ?? false,
  };
}

function parse(words: readonly string[]) {
  const text = { type: "string" } as const;
  const whether = { type: "boolean" } as const;
  try {
    return parseArgs({
      args: [...words],
      options: {
        target: text,
        "storage-engine": text,
        servers: text,
        observer: whether,
        minutes: text,
        seed: text,
        rate: text,
        faults: text,
        "no-kazoo": whether,
        growth: whether,
        "fault-variable": text,
        spoil: text,
        keep: whether,
      },
    }).values;
  } catch (error) {
    throw new UsageError(error instanceof Error ? error.message : String(error), { cause: error });
  }
}

function faultKinds(given: string | undefined): readonly FaultKind[] {
  if (given === undefined) return SURVIVABLE_KINDS;
  if (given === "none") return [];
  const all = Object.keys(FAULT_KINDS) as FaultKind[];
  return given.split(",").map((kind) => oneOf("faults", kind, all));
}

function oneOf<const T extends string>(name: string, given: string, allowed: readonly T[]): T {
  const found = allowed.find((choice) => choice === given);
  if (found === undefined) throw new UsageError(`--${name} must be of ${allowed.join(", ")}; not '${given}'`);
  return found;
}

function number(name: string, given: string, least: number, most: number): number {
  const value = /^\d+(\.\d+)?$/.test(given) ? Number(given) : Number.NaN;
  if (!(value >= least && value <= most)) {
    throw new UsageError(`--${name} must be a number from ${least} to ${most}, not '${given}'`);
  }
  return value;
}
