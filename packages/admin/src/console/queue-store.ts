/** A queue's znodes as a visitor of the console may read and change them. */
import { setTimeout as sleep } from "node:timers/promises";
import { CoordinationError, Permission, type Zxid } from "@rookery/client";
import { type QueueStore, queuePaths, type Steps, type StoredStat } from "@rookery/recipes/internal";
import type { ConsoleStep, ZnodeContent } from "@rookery/server";
import { stepsInSlices } from "../time-slices.ts";
import { codeOf } from "./refusal.ts";
import type { TreeVisit } from "./tree.ts";

const CONFLICTS = ["NONODE", "NODEEXISTS", "BADVERSION"];

export function visitorStore({ api, user }: TreeVisit, path: string): QueueStore {
  const paths = queuePaths(path);
  /** Undefined if there is no such znode. */
  const read = (at: string): ZnodeContent | undefined => {
    if (api.znode(at) !== undefined && !api.permits(at, Permission.READ, user.identities))
      throw new CoordinationError("NO_AUTH", `The ACL of ${at} does not allow this. Try other credentials.`);
    return api.content(at);
  };
  const get = async (at: string) => {
    const found = read(at);
    return found && { data: found.data, stat: statOf(found) };
  };
  return {
    ...paths,
    get,
    stat: async (at) => (await get(at))?.stat,
    async names(at, after, limit) {
      if (read(at) === undefined) return [];
      if (api.fetching !== undefined) await stepsInSlices(api.fetching(at, { after }, limit, "names"));
      // The ACL may have changed meanwhile.
      return (read(at) && api.names(at, { after }, limit)) ?? [];
    },
    aclFor: async (at) => read(at)?.acl,
    // The page shows this server's tree, and the leader checks each change against its own.
    current: (act) => act(),
    async commit(write) {
      const acl = read(path)?.acl;
      if (acl === undefined) return false;
      const steps: ConsoleStep[] = [];
      write(recorder(steps, acl));
      const parents = steps.flatMap(({ type, path: at }) =>
        type === "create" ? at.slice(0, at.lastIndexOf("/")) : [],
      );
      const missing = [...new Set(parents)].filter((parent) => api.znode(parent) === undefined);
      const first = missing.map((parent): ConsoleStep => {
        const kind = parent === paths.locksPath ? "container" : "persistent";
        return { type: "create", path: parent, data: Buffer.alloc(0), kind, acl };
      });
      try {
        await api.change(user, { type: "multi", path, steps: [...first, ...steps] });
        return true;
      } catch (error) {
        if (CONFLICTS.includes(codeOf(error))) return false;
        throw error;
      }
    },
    sleep: (ms) => sleep(ms, undefined, { ref: false }),
    nowMs: Date.now,
  };
}

/** @param queueAcl - For a znode that names no ACL of its own. */
function recorder(steps: ConsoleStep[], queueAcl: ZnodeContent["acl"]): Steps {
  return {
    create(path, data = "", { mode, sequential, acl = queueAcl } = {}) {
      steps.push({
        type: "create",
        path,
        data: Buffer.from(data),
        kind: sequential === true ? "sequential" : (mode ?? "persistent"),
        acl,
      });
    },
    set: (path, data, { version = -1 } = {}) => steps.push({ type: "set", path, data: Buffer.from(data), version }),
    delete: (path, { version = -1 } = {}) => steps.push({ type: "delete", path, version }),
    check: (path, { version = -1 } = {}) => steps.push({ type: "check", path, version }),
  };
}

function statOf({ stat }: ZnodeContent): StoredStat {
  const { czxid, version, ctime, mtime, dataLength } = stat;
  return { czxid: czxid as Zxid, version, ctimeMs: Number(ctime), mtimeMs: Number(mtime), dataLength };
}
