/**
 * Commands that ZooKeeper 3.9 does not have. They show where the load comes from, and let an operator do something
 * about it.
 */
import type { AdminApi } from "@rookery/server";
import { LimitsError } from "@rookery/server/internal";
import { type JsonObject, List } from "../json.ts";
import { stepsInSlices } from "../time-slices.ts";
import { addressText } from "./addresses.ts";
import { type Answer, type Asked, type Command, queryCommand, Refusal, treeQuery } from "./command.ts";

export const ROOKERY_COMMANDS: readonly Command[] = [
  treeQuery(["sessions"], sessions),
  treeQuery(["hot_paths"], hotPaths),
  treeQuery(["slow_requests"], slowRequests),
  treeQuery(["largest_znodes"], largestZnodes),
  treeQuery(["limits"], ({ api }) => ({ limits: api.limits() })),
  { ...changing(["set_limits"], setLimits), usesTree: true },
  // ZooKeeper 3.10 has the same names.
  changing(["shed_connections", "shed"], shedConnections),
  { ...changing(["end_session"], endSession), usesTree: true },
  changing(["close_connection"], closeConnection),
  changing(["transfer_leadership"], transferLeadership),
  { ...changing(["compact"], compact), scope: "maintenance" },
  { ...queryCommand(["cluster"], cluster), whileServing: false },
  // No scope is needed: an empty server has no ACL to check, and any other server refuses the command.
  { ...changing(["bootstrap"], bootstrap), whileServing: false, scope: undefined },
];

/** A command for operators only. */
function changing(names: Command["names"], run: Command["run"]): Command {
  return { names, method: "POST", whileServing: true, scope: "control", usesTree: false, changes: true, run };
}

/**
 * The sessions of the whole ensemble. A session whose client is connected to another server has no client address here.
 */
function sessions({ api }: Asked): Answer {
  return { sessions: new List(each()) };

  function* each(): Generator<JsonObject> {
    for (const { id, timeoutMs, local, client, server, ephemerals, watches } of api.sessions())
      yield {
        session_id: `0x${id.toString(16)}`,
        session_timeout: timeoutMs,
        local,
        remote_socket_address: client === undefined ? null : addressText(client.address, client.port),
        server_id: server ?? null,
        watches,
        ephemerals: new List(ephemerals),
      };
  }
}

/** The busiest paths of about the last ten minutes. Under heavy load the counts are estimates. */
function hotPaths({ api }: Asked): Answer {
  const [paths = [], parents = []] = [api.hotPaths(), api.hotParents()].map((loads) =>
    loads.map(({ path, reads, writes }) => ({ path, reads, writes })),
  );
  return { paths, parents };
}

function slowRequests({ api }: Asked): Answer {
  return {
    requests: api.slowRequests().map(({ atMs, latencyMs, operation, path, session }) => ({
      time: new Date(atMs).toISOString(),
      latency_ms: Math.round(latencyMs * 10) / 10,
      operation,
      path: path ?? null,
      session_id: `0x${session.toString(16)}`,
    })),
  };
}

/**
 * The znodes with the most data. The server walks over all znodes for this, at most once a minute. Whoever asks within
 * that minute gets the same answer.
 */
async function largestZnodes({ api }: Asked): Promise<Answer> {
  let walk = walks.get(api);
  if (walk === undefined || performance.now() - walk.begunMs > WALK_MS) {
    walk = { begunMs: performance.now(), found: measured(api) };
    walks.set(api, walk);
  }
  return walk.found;
}

async function measured(api: AdminApi): Promise<Answer> {
  const atMs = Date.now();
  try {
    await api.console.commit?.();
    const znodes = await stepsInSlices(api.console.largest(LARGEST_SHOWN));
    return { time: new Date(atMs).toISOString(), znodes: znodes.map(({ path, bytes }) => ({ path, bytes })) };
  } catch {
    // The server has stopped, or its state has been replaced.
    walks.delete(api);
    return new Refusal("the state was replaced while it was read: ask again", 503);
  }
}

const LARGEST_SHOWN = 50;
const WALK_MS = 60_000;
/** The last walk of each member. */
const walks = new WeakMap<AdminApi, { readonly begunMs: number; readonly found: Promise<Answer> }>();

function shedConnections({ api, body }: Asked): Answer {
  const percentage = fieldOf(body, "percentage");
  if (typeof percentage !== "number" || !(percentage >= 0 && percentage <= 100))
    return new Refusal('the body must be {"percentage": N} with a number from 0 to 100', 400);
  return { connections_shed: api.shedConnections(percentage), percentage_requested: percentage };
}

function endSession({ api, body }: Asked): Answer {
  const session = fieldOf(body, "session_id");
  if (typeof session !== "string" || !/^(0x[0-9a-f]{1,16}|\d{1,20})$/i.test(session))
    return new Refusal('the body must be {"session_id": "0x…"}, an id as cons and sessions list it', 400);
  const ended = api.endSession(BigInt(session));
  if (ended === "ended") return { session_id: session };
  return ended === "elsewhere"
    ? new Refusal("another server has this session's connection: ask that server, or the leader", 409)
    : new Refusal(
        ended === "unknown"
          ? "there is no such session"
          : "this server is not connected to a leader, so it cannot end a session",
        404,
      );
}

async function setLimits({ api, body }: Asked): Promise<Answer> {
  const target = fieldOf(body, "target");
  const limits = fieldOf(body, "limits");
  if (target === undefined || limits === undefined)
    return new Refusal(
      'the body must be {"target": "address:10.0.0.7", "limits": {"requestsPerSecond": 500}}; null removes',
      400,
    );
  try {
    return { limits: await api.setLimits(target, limits) };
  } catch (error) {
    return new Refusal((error as Error).message, error instanceof LimitsError ? 400 : 503);
  }
}

/** Answers when the next leader serves. */
async function transferLeadership({ api, body }: Asked): Promise<Answer> {
  const to = fieldOf(body, "server_id");
  if (to !== undefined && (typeof to !== "number" || !Number.isSafeInteger(to) || to < 0))
    return new Refusal('the body must be empty, or {"server_id": 2}', 400);
  const leader = await api.transferLeadership(to);
  return typeof leader === "string" ? new Refusal(leader, 409) : { leader_id: leader };
}

/** Answers when the compaction has ended. */
async function compact({ api }: Asked): Promise<Answer> {
  const before = api.server().stateBytes;
  const rejection = await api.compact();
  if (rejection !== undefined) return new Refusal(rejection, 409);
  return { state_file_bytes_before: before, state_file_bytes: api.server().stateBytes };
}

function cluster({ api }: Asked): Answer {
  return { cluster_id: api.cluster.id() ?? null, exists: api.cluster.exists() };
}

function bootstrap({ api }: Asked): Answer {
  return api.cluster.permitBootstrap() ? {} : new Refusal("an ensemble exists already", 409);
}

function closeConnection({ api, body }: Asked): Answer {
  const address = fieldOf(body, "remote_socket_address");
  const [, host = "", number = ""] = typeof address === "string" ? (/^\[?([^\]]+)\]?:(\d+)$/.exec(address) ?? []) : [];
  if (host === "") return new Refusal('the body must be {"remote_socket_address": "host:port"}, as cons tells it', 400);
  return api.closeConnection(host, Number(number)) ? {} : new Refusal("there is no such connection", 404);
}

function fieldOf(body: unknown, name: string): unknown {
  return typeof body === "object" && body !== null ? (body as Record<string, unknown>)[name] : undefined;
}
