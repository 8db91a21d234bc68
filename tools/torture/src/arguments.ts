/** The command line of a run. */
import { randomInt } from "node:crypto";
import {
  decimal,
  describeFlags,
  type Flag,
  oneOf,
  readFlags,
  someOf,
  text,
  UsageError,
  whether,
  wholeNumber,
} from "@rookery/testkit/flags";
import { SPOILS } from "./falsifications.ts";
import { FAULT_KINDS, type FaultKind, SURVIVABLE_KINDS } from "./schedule.ts";

const KINDS = someOf("", Object.keys(FAULT_KINDS));

const faults: Flag<readonly FaultKind[]> = {
  placeholder: "kinds",
  help: 'comma-separated, or "none"; by default all but wipe-majority, which no ensemble survives: it shows a failed run',
  fallback: SURVIVABLE_KINDS,
  read: (given) => (given === "none" ? [] : (KINDS.read(given) as FaultKind[])),
};

const FLAGS = {
  target: oneOf("whose servers", ["rookery", "zookeeper"], "rookery"),
  "storage-engine": text("or a file: Rookery's engine, as @rookery/storage-sqlite, which needs Node 22.13", "package"),
  servers: oneOf("voters; 1 is a standalone server", ["1", "3", "5"], "3"),
  observer: whether("and an observer"),
  minutes: decimal("of load, from 0.2", 10, 0.2, 24 * 60),
  seed: {
    ...wholeNumber("", randomInt(2 ** 32), 0, 2 ** 32 - 1),
    help: "of the faults and the load; printed, by default random",
  },
  rate: decimal("operations a second, at most", 600, 1, 5000),
  faults,
  growth: whether("first, an ensemble grows to five servers and back, and loses one disk after the other"),
  "no-kazoo": whether("without the clients of kazoo"),
  "fault-variable": text(
    'each server gets a file\'s name in it, which says "slow" or "fail" while its disk should',
    "name",
  ),
  spoil: {
    ...text('spoils what was seen before it is judged, to see a run fail; "list" lists the names', "name"),
    read: oneOf(
      "",
      SPOILS.map(({ name }) => name),
      "",
    ).read,
  } as Flag<string | undefined>,
  keep: whether("keeps data and output even if all is well"),
};

export type RunOptions = Readonly<ReturnType<typeof readArguments>>;

export const HELP = `pnpm torture [flags]: an ensemble of real processes under load and faults, and whether it kept its promises

${describeFlags(FLAGS)}`;

/** @throws UsageError */
export function readArguments(words: readonly string[]) {
  const {
    "storage-engine": storageEngine,
    "fault-variable": faultVariable,
    "no-kazoo": noKazoo,
    ...values
  } = readFlags(words, FLAGS);
  if (values.servers === "1" && values.observer) throw new UsageError("--observer needs --servers 3 or 5");
  return { ...values, storageEngine, faultVariable, kazoo: !noKazoo, servers: Number(values.servers) as 1 | 3 | 5 };
}
