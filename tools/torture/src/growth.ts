/**
 * An ensemble that grows from one server to five and back under load, while it loses one disk after the other. No
 * operator intervenes: the servers join by themselves, and a server whose disk was wiped is only restarted.
 */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { OpCode } from "@rookery/protocol/client";
import { type Stream, stream } from "@rookery/stage/chance";
import { type CheckResults, runChecks } from "./checks/run-checks.ts";
import { Ensemble } from "./ensemble.ts";
import type { Evidence } from "./evidence.ts";
import { wipe } from "./faults/disk.ts";
import { gather, Incidents, makeDirectories, recovered, SESSION_TIMEOUT_MS } from "./final-state.ts";
import { Recorder } from "./recorder.ts";
import { progress } from "./report.ts";
import type { Endpoint, SessionClient } from "./session-client.ts";
import type { Target } from "./targets.ts";
import { Lost, must, Refused, withSession } from "./walk.ts";
import { Workload } from "./workload.ts";

const MOST = 5;
/** From this many servers on, the ensemble survives the loss of one disk. */
const SPARES_ONE = 3;
/** How long the ensemble may take for each step, in milliseconds. A healthy machine needs two seconds. */
const STEP_MS_MAX = 60_000;
const POLL_MS = 100;
/**
 * Servers join by themselves, and are removed ten seconds after they have gone. A restarted server must be back before
 * that.
 */
const SETTINGS = ["standaloneEnabled=false", "autoJoin=true", "autoLeave=10000", "reconfigEnabled=true", "skipACL=yes"];
const CONFIGURATION = "/zookeeper/config";
/** How many znodes are searched for a linearization. */
const SAMPLE = 100;

export interface GrowthOptions {
  readonly target: Target;
  readonly directory: string;
  readonly seed: number;
  readonly rate: number;
}

export interface Growth {
  readonly ensemble: Ensemble;
  readonly evidence: Evidence;
  readonly checkResults: CheckResults;
}

/** Resolves when the ensemble has one server again, and everything that it did is judged. */
export async function growAndShrink({ target, directory, seed, rate }: GrowthOptions): Promise<Growth> {
  const incidents = new Incidents();
  const recorder = new Recorder();
  const chance = stream(seed, "growing ensemble");
  const ensemble = await Ensemble.prepare({
    target,
    voters: MOST,
    observer: false,
    directory,
    settings: SETTINGS,
    isDirect: true,
    hostOf: () => "127.0.0.1",
    environment: () => ({}),
    onStart: (server) => recorder.started(server),
    onCrash: (server, how) => incidents.add(`server ${server} ended with ${how}`),
  });
  const workload = new Workload({
    endpoints: ensemble.allEndpoints,
    recorder,
    chance: (purpose) => stream(seed, `growing ensemble: ${purpose}`),
    rate,
    sessionTimeoutMs: SESSION_TIMEOUT_MS,
    onIncident: incidents.add,
    onRefusal: (server, error) => incidents.add(`server ${server} refused a request with ${error}`),
  });
  try {
    ensemble.setLines(1, [1]);
    writeFileSync(join(ensemble.members[0]?.dataDirectory ?? "", "initialize"), "");
    ensemble.start(1);
    await recovered(ensemble, seed);
    await makeDirectories(ensemble, seed);
    workload.start();
    await goThrough(ensemble, chance, incidents);
    await workload.stop();
    const remains = await gather({ ensemble, recorder, workload, kazoo: undefined, onIncident: incidents.add, seed });
    workload.end();
    const evidence = { ...remains, incidents: incidents.all };
    return { ensemble, evidence, checkResults: runChecks(evidence, { sample: SAMPLE, staleSyncs: undefined }) };
  } finally {
    await ensemble.close();
  }
}

async function goThrough(ensemble: Ensemble, chance: Stream, incidents: Incidents): Promise<void> {
  const votes = async (server: number) => ["leader", "follower"].includes((await ensemble.roles()).get(server) ?? "");
  const loseDisk = async (count: number) => {
    if (count < SPARES_ONE) return;
    const server = chance.one(Array.from({ length: count }, (_, at) => at + 1));
    await ensemble.kill(server);
    await wipe(ensemble.members.find((member) => member.server === server)?.dataDirectory ?? "");
    ensemble.start(server);
    progress(`${count} servers, and the disk of server ${server} is emptied`);
    await until(() => votes(server), `server ${server}, whose disk was emptied, has no vote`, incidents);
  };
  for (let server = 2; server <= MOST; server++) {
    ensemble.setLines(server, [1, server]);
    ensemble.start(server);
    await until(() => votes(server), `server ${server} does not join`, incidents);
    // With only its own line, a wiped server would bootstrap another ensemble.
    if (server === 2) ensemble.setLines(1, [1, 2]);
    await loseDisk(server);
  }
  for (let server = MOST; server > 2; server--) {
    await ensemble.retire(server);
    const isOut = async () => !(await membersOf(ensemble, chance)).includes(server);
    await until(isOut, `server ${server} has gone, and still belongs to the ensemble`, incidents);
    await loseDisk(server - 1);
  }
  // With two servers the quorum needs both, so the last one must be removed before it stops.
  await until(() => takeOut(ensemble, chance, 2), "server 2 cannot be taken out", incidents);
  await ensemble.retire(2);
  progress("one server again");
}

async function until(isDone: () => Promise<boolean>, complaint: string, incidents: Incidents): Promise<void> {
  const late = performance.now() + STEP_MS_MAX;
  while (!(await isDone())) {
    if (performance.now() > late) {
      incidents.add(`${complaint} after ${STEP_MS_MAX / 1000} s`);
      return;
    }
    await sleep(POLL_MS);
  }
}

/** The members that server 1 publishes to its clients. Everybody, as long as it publishes none. */
async function membersOf(ensemble: Ensemble, chance: Stream): Promise<readonly number[]> {
  const [endpoint] = ensemble.endpoints as [Endpoint];
  const read = async (client: SessionClient) => {
    const decode = ({ data }: { readonly data: Uint8Array | null }) => Buffer.from(data ?? []).toString();
    return must(await client.request(OpCode.getData, { path: CONFIGURATION, watch: false }, decode)).value;
  };
  const text = await asked(withSession(endpoint, chance, read));
  const all = ensemble.allEndpoints.map(({ server }) => server);
  return text === undefined ? all : all.filter((server) => new RegExp(`^server\\.${server}=`, "m").test(text));
}

/** @returns Whether the server does not belong to the ensemble any more. */
async function takeOut(ensemble: Ensemble, chance: Stream, server: number): Promise<boolean> {
  if (!(await membersOf(ensemble, chance)).includes(server)) return true;
  const [endpoint] = ensemble.endpoints as [Endpoint];
  const request = { joiningServers: null, leavingServers: `${server}`, newMembers: null, curConfigId: -1n };
  const ask = async (client: SessionClient) => must(await client.request(OpCode.reconfig, request, () => true)).value;
  return (await asked(withSession(endpoint, chance, ask))) === true;
}

/** The answer, or undefined if the server could not give one during an election or a reconfiguration. */
async function asked<T>(answer: Promise<T>): Promise<T | undefined> {
  try {
    return await answer;
  } catch (error) {
    if (error instanceof Lost || error instanceof Refused) return undefined;
    throw error;
  }
}
