/** Apache ZooKeeper and Rookery as their operators would start them: from one and the same configuration. */
import { spawnSync } from "node:child_process";
import { ErrorCode, OpCode, requestHeader } from "@rookery/protocol/client";
import { existsRequest } from "@rookery/protocol/internal";
import { freePort, HOST } from "@rookery/testkit/ports";
import { type Process, until } from "@rookery/testkit/process";
import * as kit from "@rookery/testkit/server";
import { zookeeper as apache, ZOOKEEPER_VERSION } from "@rookery/testkit/zookeeper";
import type { Address } from "../commands/arguments.ts";
import { Connection, pipeline } from "../load/connection.ts";
import { clientSettings, dial } from "./secure.ts";

export interface Subject {
  readonly name: string;
  readonly program: kit.Program;
  readonly settings?: kit.Settings;
}

export interface Server {
  readonly address: Address;
  readonly process: Pick<Process, "pid" | "status" | "ended" | "error"> &
    Record<"stop" | "kill", () => Promise<unknown>>;
  /** By `performance.now()`. */
  readonly startedAt: number;
}

const READY_TIMEOUT_MS = 300_000;
/** How long one question may stay open. */
const ASK_TIMEOUT_MS = 5000;

/** @param main - The main.js of a build, else that of this work tree. */
export function rookery(main?: string, name = "Rookery"): Subject {
  return { name, program: kit.rookery(main) };
}

/** @param engine - Package or file of a storage engine. */
export function rookeryOn(engine: string): Subject {
  const settings = { storageEngine: kit.storageEngineFile(engine, import.meta.url) };
  return { name: `Rookery on ${engine}`, program: kit.rookery(), settings };
}

/** @param heap - As after -Xmx. */
export async function zookeeper(heap: string): Promise<Subject> {
  return { name: `ZooKeeper ${ZOOKEEPER_VERSION}`, program: await apache({ flags: [`-Xmx${heap}`] }) };
}

/** Does not wait for the server. Its directory may hold the data of an earlier start. */
export async function startStandalone(subject: Subject, directory: string, more?: kit.Settings): Promise<Server> {
  const settings = { ...subject.settings, ...more };
  return launch(new kit.Server(await freePort(), { program: subject.program, directory, settings }));
}

export function planEnsemble({ program, settings }: Subject, directory: string, size: number): Promise<kit.Server[]> {
  return kit.planEnsemble(size, { program, directory, settings: { initLimit: 10, syncLimit: 5, ...settings } });
}

export function launch(plan: kit.Server): Server {
  plan.configure(clientSettings(plan.port));
  return { address: { host: HOST, port: plan.port }, startedAt: performance.now(), process: plan.start().process };
}

/** One server, or an ensemble of so many, in a directory of its own. Resolves when all of it serves. */
export async function startServers(subject: Subject, directory: string, size: number): Promise<readonly Server[]> {
  const servers =
    size === 1
      ? [await startStandalone(subject, directory)]
      : (await planEnsemble(subject, directory, size)).map(launch);
  await Promise.all(servers.map((server) => untilAnswered(server, "/")));
  if (size > 1) await untilLed(servers);
  return servers;
}

/** What the results depend on, besides the two servers. */
export function javaVersion(): string {
  return spawnSync("java", ["-version"]).stderr.toString().split("\n")[0] ?? "";
}

/** Resolves when a request has been answered without an error. */
export async function untilAnswered(server: Server, path: string): Promise<void> {
  await poll(`an answer about ${path}`, [server], async () => {
    // A server refuses and drops connections while it starts.
    const err = await exists(server.address, path).catch(() => undefined);
    if (err === ErrorCode.NONODE) throw new Error(`${path} is gone`);
    return err === ErrorCode.OK;
  });
}

/** Resolves to the error code of the reply. */
async function exists(address: Address, path: string): Promise<number> {
  const connection = new Connection(address);
  try {
    await connection.open({ waitMs: ASK_TIMEOUT_MS });
    const errors = await pipeline(connection, { count: 1, depth: 1 }, (out) => {
      requestHeader.encode(out, { xid: 1, type: OpCode.exists });
      existsRequest.encode(out, { path, watch: false });
    });
    return errors.get(0) ?? ErrorCode.OK;
  } finally {
    void connection.close(); // How long that takes is not the question.
  }
}

/** What each says it is: "leader", "follower" …; undefined if it says nothing. */
export async function modesOf(servers: readonly Server[]): Promise<readonly (string | undefined)[]> {
  return Promise.all(servers.map(({ address }) => kit.modeOf(dial(address), ASK_TIMEOUT_MS)));
}

/** @param modes - Of the same servers, in the same order. */
export function followersFirst(servers: readonly Server[], modes: readonly (string | undefined)[]): readonly Server[] {
  return [...servers.filter((_, i) => modes[i] !== "leader"), ...servers.filter((_, i) => modes[i] === "leader")];
}

/** Resolves when one leads and all the others follow. */
export async function untilLed(servers: readonly Server[]): Promise<void> {
  await poll("a leader and its followers", servers, async () => {
    const modes = await modesOf(servers);
    const count = (wanted: string) => modes.filter((mode) => mode === wanted).length;
    return count("leader") === 1 && count("follower") === servers.length - 1;
  });
}

/**
 * Polls every 50 ms, whether or not the last probe has been answered. A starting ZooKeeper never answers some
 * connections, and waiting for those would count against it.
 */
export function poll(what: string, servers: readonly Server[], ready: () => Promise<boolean>): Promise<void> {
  const processes = servers.map((server) => server.process);
  return until(what, processes, ready, { timeoutMs: READY_TIMEOUT_MS, overlap: true });
}
