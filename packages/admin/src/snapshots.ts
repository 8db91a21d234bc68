/**
 * ZooKeeper's commands `snapshot` and `restore`. Their bodies are whole states and not JSON. Source: Apache ZooKeeper
 * 3.9.5, asked over HTTP.
 */
import { createReadStream } from "node:fs";
import { Readable } from "node:stream";
import type { AdminScope } from "@rookery/server";
import type { Context, Hono } from "hono";
import type { Access, Rejection } from "./authentication.ts";
import { type JsonObject, writeJson } from "./json.ts";
import type { AdminOptions } from "./options.ts";
import { type AdminEnv, type Attached, BadSnapshotError, type TakenSnapshot } from "./route-context.ts";
import { textOf } from "./time-slices.ts";

const ENSEMBLE =
  "The servers of an ensemble hold the same log, so the data of one cannot be replaced while the others run. Stop all of them. Make a new " +
  "data directory for server 1: rookery restore BACKUP --replace --data-dir NEW --myid 1, or rookery import for a snapshot of ZooKeeper's. Give each " +
  "other server a new directory with its myid and an empty file named initialize. Then start all of them";

/**
 * @param rejectionOf - Returns undefined if the caller has the access.
 * @param nowMs - A monotonic clock.
 */
export function addSnapshots(
  app: Hono<AdminEnv>,
  { commandUrl, rateLimitMs, snapshotEnabled, restoreEnabled }: AdminOptions,
  attached: Attached,
  rejectionOf: (context: Context<AdminEnv>, access: Access) => Rejection | undefined,
  nowMs: () => number,
): void {
  const refusalOf = (command: string, context: Context<AdminEnv>, scope: AdminScope): Response | undefined => {
    const rejection = rejectionOf(context, { scope, usesTree: true });
    return rejection && answer(rejection[1], command, rejection[0]);
  };
  let lastMs = Number.NEGATIVE_INFINITY;
  const snapshot = async (context: Context<AdminEnv>): Promise<Response> => {
    const refusal = refusalOf("snapshot", context, "data");
    if (refusal !== undefined) return refusal;
    const { api, takeSnapshot } = attached;
    const aclGeneration = api?.aclGeneration();
    if (!snapshotEnabled || takeSnapshot === undefined) {
      return answer(
        503,
        "snapshot",
        snapshotEnabled ? "The server is not ready" : "Snapshots are disabled (admin.snapshot.enabled)",
      );
    }
    // ZooKeeper treats this interval as microseconds, despite its name. Scripts that ask every minute rely on that.
    if (nowMs() - lastMs < rateLimitMs / 1000) {
      attached.api?.count("snapshotsLimited");
      return answer(429, "snapshot", null);
    }
    lastMs = nowMs();
    let taken: TakenSnapshot;
    try {
      taken = await takeSnapshot();
    } catch (error) {
      attached.api?.count("snapshotErrors");
      return answer(500, "snapshot", (error as Error).message);
    }
    // The snapshot may hold a protected znode that a client has created meanwhile, and perhaps deleted again.
    const hasNewAcls = attached.api !== api || api?.aclGeneration() !== aclGeneration;
    const lateRefusal = refusalOf("snapshot", context, hasNewAcls ? "history" : "data");
    if (lateRefusal !== undefined) return lateRefusal;
    const facts = { last_zxid: `0x${taken.zxid.toString(16)}`, snapshot_size: `${taken.bytes}` };
    if (context.req.query("streaming")?.toLowerCase() === "false") return answer(200, "snapshot", null, facts);
    const headers = { ...facts, "Content-Type": "application/octet-stream", "Content-Length": `${taken.bytes}` };
    return new Response(Readable.toWeb(createReadStream(taken.path)) as ReadableStream, { headers });
  };
  let restoredMs = Number.NEGATIVE_INFINITY;
  let isRestoring = false;
  const restore = async (context: Context<AdminEnv>): Promise<Response> => {
    if (attached.api === undefined) return answer(503, "restore", `Not now: ${attached.stage}`);
    const refusal = refusalOf("restore", context, "data");
    if (refusal !== undefined) return refusal;
    if (context.req.method !== "POST")
      return answer(405, "restore", "restore is asked with POST; its body is a snapshot");
    const { restoreSnapshot } = attached;
    if (!restoreEnabled) return answer(503, "restore", "Restores are disabled (admin.restore.enabled)");
    if (restoreSnapshot === undefined) return answer(503, "restore", ENSEMBLE);
    if (isRestoring || nowMs() - restoredMs < rateLimitMs) {
      attached.api.count("restoresLimited");
      return answer(429, "restore", null);
    }
    isRestoring = true;
    const begunMs = nowMs();
    try {
      // Without this option, a refusal would close the connection before the caller could read it.
      const body = context.env.incoming.iterator({ destroyOnReturn: false });
      const zxid = await restoreSnapshot(body as AsyncIterable<Uint8Array>);
      restoredMs = nowMs();
      // The restore has restarted the member, so it is counted in the new member's metrics.
      attached.api?.countRestore(restoredMs - begunMs);
      return answer(200, "restore", null, {}, { last_zxid: zxid });
    } catch (error) {
      attached.api?.count("restoreErrors");
      return answer(error instanceof BadSnapshotError ? 400 : 500, "restore", (error as Error).message);
    } finally {
      isRestoring = false;
    }
  };
  for (const name of ["snapshot", "snap"]) app.get(`${commandUrl}/${name}`, snapshot);
  for (const name of ["restore", "rest"]) app.all(`${commandUrl}/${name}`, restore);
}

function answer(
  status: number,
  command: string,
  error: string | null,
  headers: Readonly<Record<string, string>> = {},
  fields: JsonObject = {},
): Response {
  return new Response(textOf(writeJson({ ...fields, command, error })), {
    status,
    headers: { ...headers, "Content-Type": "application/json" },
  });
}
