/**
 * The tree as the page asks for it. Znodes are read from the member, children one page at a time, however many there
 * are. The visitor's identities must have the permissions that a client would need.
 */
import { Permission } from "@rookery/client";
import type { ConsoleApi, ConsoleChange, ConsoleUser, Identities, ZnodeContent, ZnodeFacts } from "@rookery/server";
import { stepsInSlices } from "../time-slices.ts";
import { aclWarning } from "./acl-warning.ts";
import {
  type AclEntry,
  type ChangedAnswer,
  type ChildrenAnswer,
  type StatFacts,
  WATCHERS_MAX,
  type Watcher,
  type ZnodeAnswer,
  type ZnodeRow,
  type ZnodeState,
} from "./api.ts";
import type { DemandOperator } from "./authorization.ts";
import { looksLikeQueue, meaningOf } from "./recipe-contenders.ts";
import { codeOf, Refused } from "./refusal.ts";
import { aclIn, bytesOf, dataIn, fieldsOf, oneOf, pathIn, seenIn, wholeIn } from "./request-fields.ts";

/** The identities of a visitor whose password and address no ACL names. */
const UNKNOWN_VISITOR: Identities = [
  { scheme: "digest", id: "" },
  { scheme: "ip", id: "0.0.0.0" },
  { scheme: "ip", id: "::" },
];
const PAGE_MAX = 500;
const TTL_MS_MAX = 0xff_ffff_ffff;

/** A visitor whom the client ports would admit. */
export interface TreeVisit {
  readonly api: ConsoleApi;
  readonly user: ConsoleUser;
  readonly nowMs: number;
  readonly demandOperator: DemandOperator;
}

export async function children(
  visit: TreeVisit,
  path: string,
  start: { readonly after: string } | { readonly from: string },
  limit: number,
): Promise<ChildrenAnswer> {
  const { api } = visit;
  allow(visit, path, "READ");
  const asked = Math.min(PAGE_MAX, Math.max(1, limit));
  if (api.fetching !== undefined) await stepsInSlices(api.fetching(path, start, asked, "children"));
  // The ACL may have changed meanwhile.
  allow(visit, path, "READ");
  const facts = found(api.znode(path));
  const page = api.children(path, start, asked) ?? [];
  const last = page.at(-1)?.name;
  // The page may have been cut because of its size. Ask whether any name comes after the last one.
  const isMore = last !== undefined && (api.names(path, { after: last }, 1)?.length ?? 0) > 0;
  return {
    path,
    parent: rowOf(facts),
    children: page.map(rowOf),
    next: isMore ? last : undefined,
  };
}

export async function znode(visit: TreeVisit, path: string): Promise<ZnodeAnswer> {
  const { api, user, nowMs } = visit;
  const meaning = stateOf(visit, path) && (await meaningOf({ api, identities: user.identities, nowMs }, path));
  const isQueue = await looksLikeQueue({ api, identities: user.identities, nowMs }, path);
  const { kind, ttlMs, owner } = found(api.znode(path));
  const state = stateOf(visit, path);
  if (state === undefined) throw denied(path);
  const watchers: Watcher[] = [];
  let watchersMore = false;
  for (const { session, address, kind, path: at } of api.watchers(path)) {
    watchersMore = watchers.length === WATCHERS_MAX;
    if (watchersMore) break;
    watchers.push({ session: session.toString(16), address, kind, path: at });
  }
  return {
    now: nowMs,
    path,
    kind,
    ttlMs: kind === "ttl" ? ttlMs : undefined,
    ...state,
    meaning,
    isQueue,
    watchers,
    watchersMore,
    ownerAddress: owner === 0n ? undefined : api.addressOf(owner),
  };
}

/** Undefined if there is no such znode, or if the visitor may neither read nor administer it. */
function stateOf({ api, user }: TreeVisit, path: string): ZnodeState | undefined {
  const mayRead = api.permits(path, Permission.READ, user.identities);
  const mayAdminister = api.permits(path, Permission.ADMIN, user.identities);
  if (!mayRead && !mayAdminister) return undefined;
  const { stat, data, acl } = found(api.content(path));
  return {
    stat: statOf(stat),
    data: mayRead ? bytesOf(data) : undefined,
    acl: mayAdminister ? acl : acl.map(withoutDigest),
    mayAdminister,
  };
}

export function set(visit: TreeVisit, body: unknown): Promise<ChangedAnswer> {
  const fields = fieldsOf(body);
  const path = pathIn(fields);
  allow(visit, path, "WRITE");
  return change(visit, { type: "set", path, seen: seenIn(fields, "version"), data: dataIn(fields) });
}

export function create(visit: TreeVisit, body: unknown): Promise<ChangedAnswer> {
  const fields = fieldsOf(body);
  const sequential = fields.sequential === true;
  const path = pathIn(fields, sequential ? "0000000000" : "");
  const kind = oneOf(fields, "kind", ["persistent", "container", "ttl"]);
  if (kind === "container" && sequential) throw new Refused("bad request", "A container cannot be sequential.");
  const ttlMs = kind === "ttl" ? wholeIn(fields, "ttlMs", 1, TTL_MS_MAX) : 0;
  allow(visit, parentOf(path), "CREATE");
  return change(visit, { type: "create", path, kind, sequential, ttlMs, data: dataIn(fields) });
}

export function remove(visit: TreeVisit, body: unknown): Promise<ChangedAnswer> {
  const fields = fieldsOf(body);
  const path = pathIn(fields);
  allow(visit, parentOf(path), "DELETE");
  return change(visit, { type: "delete", path, seen: seenIn(fields, "version") });
}

export function setAcl(visit: TreeVisit, body: unknown): Promise<ChangedAnswer> {
  const { api, user } = visit;
  const fields = fieldsOf(body);
  const path = pathIn(fields);
  const acl = aclIn(fields);
  allow(visit, path, "ADMIN");
  // The root's ACL defines who is an operator, so an unverified visitor must not become one by changing it.
  if (path === "/" && api.permits(path, Permission.ADMIN, UNKNOWN_VISITOR)) visit.demandOperator("data");
  const seen = seenIn(fields, "aversion");
  const warning = fields.isConfirmed === true ? undefined : aclWarning(api, user.identities, path, acl);
  if (warning !== undefined) throw new Refused("unconfirmed", warning);
  return change(visit, { type: "setAcl", path, seen, acl });
}

/** If the znode is not the one that the visitor saw, the refusal holds its present state. */
async function change(visit: TreeVisit, asked: ConsoleChange): Promise<ChangedAnswer> {
  try {
    return { path: await visit.api.change(visit.user, asked) };
  } catch (error) {
    if (codeOf(error) !== "BADVERSION") throw error;
    throw new Refused("conflict", "Somebody has changed this znode meanwhile.", {
      current: stateOf(visit, asked.path),
    });
  }
}

/** @throws {@link Refused} unless the znode exists, and the visitor has the permission there. */
export function allow({ api, user }: TreeVisit, path: string, what: keyof typeof Permission): void {
  found(api.znode(path));
  if (!api.permits(path, Permission[what], user.identities)) throw denied(path);
}

function denied(path: string): Refused {
  return new Refused("denied", `The ACL of ${path} does not allow this. Try other credentials.`);
}

function parentOf(path: string): string {
  return path.slice(0, path.lastIndexOf("/")) || "/";
}

function withoutDigest(entry: AclEntry): AclEntry {
  return entry.scheme === "digest" ? { ...entry, id: entry.id.replace(/:.*/s, ":x") } : entry;
}

function found<T>(value: T | undefined): T {
  if (value === undefined) throw new Refused("missing", "There is no such znode.");
  return value;
}

function rowOf({ name, kind, bytes, children, version }: ZnodeFacts): ZnodeRow {
  return { name, kind, bytes, children, version };
}

function statOf(stat: ZnodeContent["stat"]): StatFacts {
  return {
    czxid: hex(stat.czxid),
    mzxid: hex(stat.mzxid),
    pzxid: hex(stat.pzxid),
    createdAt: Number(stat.ctime),
    changedAt: Number(stat.mtime),
    version: stat.version,
    cversion: stat.cversion,
    aversion: stat.aversion,
    owner: stat.ephemeralOwner === 0n ? undefined : hex(stat.ephemeralOwner),
    bytes: stat.dataLength,
    children: stat.numChildren,
  };
}

function hex(value: bigint): string {
  return BigInt.asUintN(64, value).toString(16);
}
