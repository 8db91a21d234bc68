/** The znodes that rows begin with, and their removal. */
import { type Client, connect, type TransactionCreateOptions } from "@rookery/client";
import { HOST } from "@rookery/testkit/ports";
import { type Row, range, SMALL, type Stage, times } from "./row.ts";

/** So long that no session pings or expires while a row runs. */
export const SESSION_TIMEOUT_MS = 600_000;
/** The user whom every restricted ACL of a row admits. */
export const USER = { name: "ann", password: "secret", digest: "ann:7RJfAeIvrl4zdj6sS2fXrQHDvHM=" } as const;
const STEPS = 500;

export function open(port: number, options?: Parameters<typeof connect>[1]): Promise<Client> {
  return connect(`${HOST}:${port}`, { sessionTimeoutMs: SESSION_TIMEOUT_MS, ...options });
}

export function openSetup(port: number): Promise<Client> {
  return open(port, { auth: [{ scheme: "digest", credentials: `${USER.name}:${USER.password}` }] });
}

/** A measured client. */
export async function clientOf({ port, later }: Stage): Promise<Client> {
  return later(await open(port));
}

/** They connect in turn, since the relay serves connections in that order. */
export async function clientsOf(stage: Stage, count: number): Promise<Client[]> {
  const clients: Client[] = [];
  await times(count, async () => clients.push(await clientOf(stage)));
  return clients;
}

export function childOf(path: string, at: number): string {
  return `${path}/child-${at}`;
}

export async function createAll(
  zk: Client,
  count: number,
  pathOf: (at: number) => string,
  dataOf: (at: number) => Uint8Array | string = () => SMALL,
  options?: TransactionCreateOptions,
): Promise<void> {
  await inTransactions(zk, count, (steps, at) => steps.create(pathOf(at), dataOf(at), options));
}

export async function deleteAll(zk: Client, paths: readonly string[]): Promise<void> {
  await inTransactions(zk, paths.length, (steps, at) => steps.delete(paths[at] as string));
}

type Steps = ReturnType<Client["transaction"]>;

export function inTransactions(zk: Client, count: number, add: (steps: Steps, at: number) => unknown) {
  return times(Math.ceil(count / STEPS), (batch) => {
    const places = range(Math.min(STEPS, count - batch * STEPS));
    return places.reduce((steps, at) => add(steps, batch * STEPS + at) as Steps, zk.transaction()).commit();
  });
}

type Given = NonNullable<Row["given"]>;

/** The row's znode, with a small value. */
export const znode: Given = ({ setup, path }) => setup.create(path, SMALL);

/** The row's znode, with a value of the row's size. */
export const value: Given = ({ setup, path, size }) => setup.create(path, Buffer.alloc(size, "v"));

/** The row's znode, with as many children as the row's size. */
export const children: Given = async ({ setup, path, size }) => {
  await setup.create(path, SMALL);
  await createAll(setup, size, (at) => childOf(path, at));
};

/** Keeps the servers' trees small. `deleteRecursive` alone would list each of 100,000 leaves. */
export async function removeTree(zk: Client, path: string): Promise<void> {
  const paths = (await zk.getChildren(path)).children.map((name) => `${path}/${name}`);
  if ((await zk.getAllChildrenNumber(path)) === paths.length) {
    // A server may delete an empty container meanwhile.
    await deleteAll(zk, paths).catch(() => {});
  } else if (paths.length < 50) {
    for (const child of paths) await removeTree(zk, child).catch(() => {});
  }
  await zk.deleteRecursive(path);
}
