/** The limits that hold on all servers and change at run time. */
import { isCoordinationError, READ_ACL } from "@rookery/client";
import type { LimitsDocument } from "@rookery/server";
import type { Command, Run } from "../command.ts";
import { Failure, RefusedLine } from "../failure.ts";

/** How often a change is tried when it conflicts with a concurrent one. */
const ATTEMPTS = 10;

export const limits: Command = {
  name: "limits",
  usage: "[set target name=value... | remove target [name...]]",
  summary: "show or change the limits of clients, and the log level",
  options: {},
  examples: {
    limits: "",
    "limits set chroot:/app requestsPerSecond=500 watches=10000": "",
    "limits set server logLevel=debug": "",
    "limits remove chroot:/app": "",
  },
  notes: [
    "Targets: server, address:IP[/BITS], address:*, identity:SCHEME:USER, identity:*, chroot:/PATH.",
    "Limits of clients: requestsPerSecond, bytesPerSecond, watches, ephemerals, connections. Each server counts its own clients.",
    "A change needs the credentials of super. ZooKeeper and earlier releases store the limits, but do not enforce them.",
  ],
  words: ["set", "remove"],
  argumentsMax: Number.POSITIVE_INFINITY,
  async run(run) {
    const found = await changed(run, changeOf(run.words));
    const lines = Object.entries(found).map(([target, values]) =>
      [run.output.part(target), ...Object.entries(values).map((pair) => pair.join("="))].join(" "),
    );
    for (const text of lines.length === 0 ? ["No limits are set."] : lines) run.line(text);
    return { limits: found };
  },
};

interface Change {
  readonly target: string;
  readonly values: Readonly<Record<string, string | null>> | null;
}

function changeOf([verb, target, ...rest]: readonly string[]): Change | undefined {
  if (verb === undefined) return undefined;
  if (verb === "remove" && target !== undefined)
    return { target, values: rest.length === 0 ? null : Object.fromEntries(rest.map((name) => [name, null])) };
  const pairs = rest.map((word) => word.split("="));
  if (verb === "set" && new Set(pairs.map(([name]) => name)).size < new Set(rest).size)
    throw new RefusedLine("A limit has two values: give it once");
  if (verb === "set" && target !== undefined && pairs.length > 0 && pairs.every(({ length }) => length === 2))
    return { target, values: Object.fromEntries(pairs) };
  throw new Failure(`limits ${limits.usage}`, {
    hint: "`limits set address:10.0.0.7 requestsPerSecond=500`, for example.",
  });
}

async function changed({ zk, signal, note }: Run, change: Change | undefined): Promise<LimitsDocument> {
  const { changeLimits, LIMITS_PATH: path, LimitsError, readLimits } = await import("@rookery/server/internal");
  if (zk.chroot !== "") throw new Failure("limits needs a connection without a chroot");
  for (let attempt = 1; ; attempt++) {
    await zk.sync("/", { signal });
    const found = await zk.get(path, { signal }).catch((error: unknown) => {
      if (!isCoordinationError(error, "NO_NODE")) throw error;
    });
    const { limits: before, problems } = readLimits(found?.data ?? null);
    if (attempt === 1) {
      for (const problem of problems) note(`Ignored in ${path}: ${problem}`);
    }
    if (change === undefined) return before;
    try {
      const after = changeLimits(before, change.target, change.values);
      if (found === undefined) await zk.create(path, JSON.stringify(after), { acl: READ_ACL, signal });
      else await zk.set(path, JSON.stringify(after), { version: found.stat.version, signal });
      return after;
    } catch (error) {
      if (error instanceof LimitsError) throw new Failure(error.message);
      if (isCoordinationError(error, "NO_AUTH"))
        throw new Failure(`Insufficient permission : ${path}`, {
          code: "NO_AUTH",
          path,
          hint: "Use `addauth digest super:PASSWORD`, or the admin port's set_limits.",
        });
      if (attempt === ATTEMPTS || !isCoordinationError(error, "BAD_VERSION", "NODE_EXISTS", "NO_NODE")) throw error;
    }
  }
}
