/**
 * The tree as the page asks for it. Data is read, and every change is made, through the visitor's own session with the
 * server, so that ACLs and versions hold as for any client. Names and Stats are read from the member, one page at a
 * time, however many there are.
 */
import type { Acl, Client, Stat } from "@rookery/client";
import type { ConsolePort, Identities, ZnodeFacts } from "@rookery/server";
import { stepsInSlices } from "../time-slices.ts";
import {
  type ChangedAnswer,
  type ChildrenAnswer,
  type StatFacts,
  VERSIONS_MAX,
  type VersionsAnswer,
  WATCHERS_MAX,
  type Watcher,
  type ZnodeAnswer,
  type ZnodeData,
  type ZnodeRow,
} from "./api.ts";
import type { DemandOperator } from "./authorization.ts";
import { meaningOf } from "./recipe-contenders.ts";
import { Refused } from "./refusal.ts";
import { aclIn, bytesOf, dataIn, fieldsOf, oneOf, pathIn, versionIn, wholeIn } from "./request-fields.ts";

/** ZooKeeper's permissions. */
export const PERMISSION = { read: 1, write: 2, create: 4, delete: 8, admin: 16 } as const;
/** The identities of a visitor whose password and address no ACL names. */
const UNKNOWN_VISITOR: Identities = [
  { scheme: "digest", id: "" },
  { scheme: "ip", id: "0.0.0.0" },
  { scheme: "ip", id: "::" },
];
const PAGE_MAX = 500;
const TTL_MS_MAX = 0xff_ffff_ffff;

export interface TreeVisit {
  readonly port: ConsolePort;
  readonly client: () => Promise<Client>;
  /**
   * The visitor's identities, with the visitor's own address. The ACL must grant access to these, and not only to this
   * machine, from which the console's sessions come.
   */
  readonly identities: Identities;
  readonly nowMs: number;
  /** Whether the server requires clients to authenticate, which the console's own sessions bypass. */
  readonly bypassesAuthentication: boolean;
  readonly demandOperator: DemandOperator;
}

/** Whether the visitor may learn that a znode exists: from its parent's list of children, or from the znode itself. */
export function isVisible({ port, identities }: TreeVisit, path: string): boolean {
  return [path, parentOf(path)].some((each) => port.permits(each, PERMISSION.read, identities));
}

export async function children(
  { port, identities }: TreeVisit,
  path: string,
  start: { readonly after: string } | { readonly from: string },
  limit: number,
): Promise<ChildrenAnswer> {
  allow(port, path, "read", identities);
  const asked = Math.min(PAGE_MAX, Math.max(1, limit));
  if (port.fetching !== undefined) await stepsInSlices(port.fetching(path, start, asked, "children"));
  // The ACL may have changed meanwhile.
  allow(port, path, "read", identities);
  const facts = found(port.znode(path));
  const page = port.children(path, start, asked) ?? [];
  const last = page.at(-1)?.name;
  // The page may have been cut because of its size. Ask whether any name comes after the last one.
  const isMore = last !== undefined && (port.names(path, { after: last }, 1)?.length ?? 0) > 0;
  return {
    path,
    total: facts.children,
    cversion: facts.cversion,
    children: page.map(rowOf),
    next: isMore ? last : undefined,
  };
}

export function versions(visit: TreeVisit, body: unknown): VersionsAnswer {
  const { paths } = fieldsOf(body);
  if (!Array.isArray(paths) || paths.length > VERSIONS_MAX || !paths.every((path) => typeof path === "string"))
    throw new Refused("bad request", `paths must be a list of at most ${VERSIONS_MAX} texts.`);
  return {
    versions: paths.map((path: string) => {
      const facts = visit.port.znode(path);
      if (facts === undefined || !isVisible(visit, path)) return null;
      const { version, cversion, aversion, children } = facts;
      return { version, cversion, aversion, children };
    }),
  };
}

export async function znode(visit: TreeVisit, path: string): Promise<ZnodeAnswer> {
  const { port, identities, nowMs } = visit;
  const { kind, ttlMs, owner } = found(port.znode(path));
  const client = await visit.client();
  if (!isVisible(visit, path)) throw denied(path);
  const mayRead = port.permits(path, PERMISSION.read, identities);
  const mayAdminister = port.permits(path, PERMISSION.admin, identities);
  const [read, acl] = await Promise.all([
    mayRead ? client.get(path) : client.exists(path).then((stat) => ({ data: undefined, stat })),
    mayRead || mayAdminister
      ? client.getAcl(path).then(
          ({ acl }) => (mayAdminister ? acl : acl.map(withoutDigest)),
          () => undefined,
        )
      : undefined,
  ]);
  const watchers: Watcher[] = [];
  let watchersMore = false;
  for (const { session, address, kind, path: at } of port.watchers(path)) {
    watchersMore = watchers.length === WATCHERS_MAX;
    if (watchersMore) break;
    watchers.push({ session: session.toString(16), address, kind, path: at });
  }
  return {
    now: nowMs,
    path,
    kind,
    ttlMs: kind === "ttl" ? ttlMs : undefined,
    stat: statOf(found(read.stat)),
    data: read.data === undefined ? undefined : bytesOf(read.data),
    acl,
    meaning: await meaningOf({ port, client, identities, nowMs }, path),
    watchers,
    watchersMore,
    ownerAddress: owner === 0n ? undefined : port.addressOf(owner),
  };
}

export async function set(visit: TreeVisit, body: unknown): Promise<ChangedAnswer> {
  const fields = fieldsOf(body);
  const path = pathIn(fields);
  const version = versionIn(fields, "version");
  const data = dataIn(fields);
  allowChange(visit, path, "write");
  const client = await visit.client();
  const stat = await orConflict(visit, client, path, () => client.set(path, data, { version }));
  return { path, stat: statOf(stat) };
}

export async function create(visit: TreeVisit, body: unknown): Promise<ChangedAnswer> {
  const fields = fieldsOf(body);
  const path = pathIn(fields);
  const mode = oneOf(fields, "kind", ["persistent", "container", "ttl"]);
  const sequential = fields.sequential === true;
  const ttl = mode === "ttl" ? { ttlMs: wholeIn(fields, "ttlMs", 1, TTL_MS_MAX) } : {};
  const data = dataIn(fields);
  allowChange(visit, parentOf(path), "create");
  const client = await visit.client();
  const created = await client.create(path, data, { mode, sequential, ...ttl });
  return { path: created.path, stat: statOf(created.stat) };
}

export async function remove(visit: TreeVisit, body: unknown): Promise<ChangedAnswer> {
  const fields = fieldsOf(body);
  const path = pathIn(fields);
  const version = versionIn(fields, "version");
  allowChange(visit, parentOf(path), "delete");
  const client = await visit.client();
  await orConflict(visit, client, path, () => client.delete(path, { version }));
  return { path, stat: undefined };
}

export async function setAcl(visit: TreeVisit, body: unknown): Promise<ChangedAnswer> {
  const fields = fieldsOf(body);
  const path = pathIn(fields);
  const version = versionIn(fields, "aversion");
  const acl = aclIn(fields);
  allowChange(visit, path, "admin");
  // The root's ACL defines who is an operator, so an unverified visitor must not become one by changing it.
  if (path === "/" && visit.port.permits(path, PERMISSION.admin, UNKNOWN_VISITOR)) visit.demandOperator("data");
  const client = await visit.client();
  const stat = await orConflict(visit, client, path, () => client.setAcl(path, acl, { version }));
  return { path, stat: statOf(stat) };
}

/** If the znode has changed since the visitor saw it, the refusal holds its present state. */
async function orConflict<T>(
  { port, identities }: TreeVisit,
  client: Client,
  path: string,
  act: () => Promise<T>,
): Promise<T> {
  try {
    return await act();
  } catch (error) {
    if ((error as { code?: unknown }).code !== "BAD_VERSION") throw error;
    const current: ZnodeData | undefined = port.permits(path, PERMISSION.read, identities)
      ? await client.get(path).then(
          ({ data, stat }) => ({ data: bytesOf(data), stat: statOf(stat) }),
          () => undefined,
        )
      : undefined;
    throw new Refused("conflict", "Somebody has changed this znode meanwhile.", { current });
  }
}

function allow(port: ConsolePort, path: string, what: keyof typeof PERMISSION, identities: Identities): void {
  found(port.znode(path));
  if (!port.permits(path, PERMISSION[what], identities)) throw denied(path);
}

/**
 * Where clients must authenticate to connect at all, `world:anyone` means those clients, and not any visitor with a
 * password.
 */
function allowChange(visit: TreeVisit, path: string, what: keyof typeof PERMISSION): void {
  const { port, identities } = visit;
  allow(port, path, what, identities);
  if (visit.bypassesAuthentication && port.permits(path, PERMISSION[what], UNKNOWN_VISITOR))
    visit.demandOperator("control");
}

function denied(path: string): Refused {
  return new Refused("denied", `The ACL of ${path} does not allow this. Try other credentials.`);
}

function parentOf(path: string): string {
  return path.slice(0, path.lastIndexOf("/")) || "/";
}

/** The server shows digests to the console's session if the ACL lets this machine administer the znode. */
function withoutDigest(entry: Acl): Acl {
  return entry.scheme === "digest" ? { ...entry, id: entry.id.replace(/:.*/s, ":x") } : entry;
}

function found<T>(value: T | undefined): T {
  if (value === undefined) throw new Refused("missing", "There is no such znode.");
  return value;
}

function rowOf({ name, kind, bytes, children, version, cversion }: ZnodeFacts): ZnodeRow {
  return { name, kind, bytes, children, version, cversion };
}

function statOf(stat: Stat): StatFacts {
  return {
    czxid: hex(stat.czxid),
    mzxid: hex(stat.mzxid),
    pzxid: hex(stat.pzxid),
    createdAt: stat.ctimeMs,
    changedAt: stat.mtimeMs,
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
