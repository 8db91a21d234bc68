/** Asks the other servers of an ensemble whether they have writes that a copy would lack or discard. */
import { once } from "node:events";
import { connect } from "node:net";
import { isSuccessor, zxidText } from "@rookery/backup/internal";
import { type ConfigurationInput, configure } from "@rookery/config";
import { type EnsembleOptions, idOf } from "@rookery/config/internal";
import { askPeers, publishedIn } from "@rookery/server/internal";
import type { StorageEngine } from "@rookery/storage";
import { lineageIn } from "@rookery/tree/internal";
import { sourcesOf } from "../read-settings.ts";
import type { Loss } from "./losses.ts";

/** How long the peers may take to answer. The servers of a lost site never answer. */
const ANSWER_MS = 4000;

type Member = EnsembleOptions["members"][number];
type Writes = Pick<StorageEngine["log"]["last"], "epoch" | "counter">;

/** The other servers, by their ids. Those that answer and have nothing newer are in no list. */
export interface Answers {
  /** They serve, and prove a quorum. */
  readonly serving: readonly number[];
  /** They serve the ensemble that was asked about, or a successor, and so may acknowledge more writes. */
  readonly acknowledging: readonly number[];
  /** Their logs end later than this one. */
  readonly newer: readonly { readonly id: number; readonly zxid: string }[];
  /** They accept connections and do not answer, as when TLS fails or the process is frozen. */
  readonly mute: readonly number[];
  /** Why handshakes with those were refused. */
  readonly refusals: readonly { readonly id: number; readonly reason: string }[];
  /** Their hosts do not respond at all, as after the loss of a site. */
  readonly unreachable: readonly number[];
  /** The voters that are stopped, unreachable, or without this ensemble's data. Nobody knows what they had. */
  readonly absentVoters: readonly number[];
  /** Why nobody was asked. */
  readonly failure?: string;
}

const NOBODY: Answers = {
  serving: [],
  acknowledging: [],
  newer: [],
  mute: [],
  refusals: [],
  unreachable: [],
  absentVoters: [],
};

/**
 * One serving server of the same ensemble, or of a successor, proves that it has a quorum. Servers of another ensemble
 * count only if they are a majority of the voters, since the address of a lost server may have been reused.
 * @param clusterId - The ensemble whose writes count, with those of its successors.
 */
export async function askOthers(
  engine: StorageEngine,
  configPath: string | undefined,
  clusterId = engine.meta.clusterId,
): Promise<Answers> {
  const sources = await sourcesOf({ flags: {}, numberedFlags: {}, configPath });
  const ensemble = sources ? ensembleOf(engine, sources) : "the configuration file cannot be read";
  if (typeof ensemble === "string") return { ...NOBODY, failure: ensemble };
  if (ensemble === undefined) return NOBODY;
  const { members } = ensemble;
  const over = new AbortController();
  const isSelf = ({ sid }: Member) => sid === ensemble.sid;
  // A line may name a new machine, while the old one still runs at the address that the data has.
  const isListed = ({ sid, host, peerPort }: Member) =>
    members.some((line) => line.sid === sid && line.host === host && line.peerPort === peerPort);
  const former = publishedIn(engine).filter((member) => !isSelf(member) && !isListed(member));
  const groups = former.length === 0 ? [members] : [members, [...members.filter(isSelf), ...former]];
  const listening = new Set<Member>();
  for (const member of groups.flat().filter((one) => !isSelf(one)))
    void listens(member, over.signal).then((does) => does && listening.add(member));
  try {
    const asked = await Promise.all(
      groups.map((group) => askPeers(engine, { ...ensemble, members: group }, ANSWER_MS)),
    );
    const reports = asked.flatMap((one) => one.reports);
    const silent = asked.flatMap((one) => one.silent);
    const source = { clusterId, lineage: clusterId === engine.meta.clusterId ? lineageIn(engine.state) : undefined };
    const own = reports.filter((report) => report.clusterId === clusterId || isSuccessor(report, source));
    const serving = members.filter(({ sid }) => reports.some((report) => report.sid === sid && report.isServing));
    const votes = (some: readonly Member[]) => some.filter(({ role }) => role === "participant").length;
    const hasQuorum = own.some(({ isServing }) => isServing) || 2 * votes(serving) > votes(members);
    const { last } = engine.log;
    const newer = members.flatMap((member) => {
      // mutation: newer-survivor-counts
      const isNewer = ({ epoch, counter }: Writes) => (epoch - last.epoch || counter - last.counter) > 0;
      const writes = own.find((one) => one.sid === member.sid && one.writes && isNewer(one.writes))?.writes;
      return writes === undefined ? [] : [{ id: idOf(member), zxid: zxidText({ ...last, ...writes }) }];
    });
    const mute = [...new Set(silent.filter((one) => listening.has(one)).map(idOf))];
    const isAbsent = (member: Member) =>
      !own.some(({ sid, writes }) => sid === member.sid && writes !== undefined) && !mute.includes(idOf(member));
    return {
      serving: hasQuorum ? serving.map(idOf) : [],
      acknowledging: members.filter(({ sid }) => own.some((one) => one.sid === sid && one.isServing)).map(idOf),
      newer,
      mute,
      absentVoters: members.filter((one) => one.role === "participant" && !isSelf(one) && isAbsent(one)).map(idOf),
      refusals: asked.flatMap((one) =>
        one.silent.flatMap((member) => {
          const reason = one.refusals.get(member.sid);
          return reason === undefined ? [] : [{ id: idOf(member), reason }];
        }),
      ),
      unreachable: [...new Set(silent.filter((one) => !listening.has(one)).map(idOf))],
    };
  } catch (error) {
    return { ...NOBODY, failure: (error as Error).message };
  } finally {
    over.abort();
  }
}

/** The writes that other servers have or may have. A server that cannot be asked has not denied having any. */
export function newerWrites({ newer, mute, refusals, failure }: Answers, remedy: string): readonly Loss[] {
  const texts = newer.map(({ id, zxid }) => `Server ${id} has newer writes, up to zxid ${zxid}. ${remedy}`);
  if (mute.length > 0)
    texts.push(
      `Server ${mute.join(", ")} did not answer, but is running, and may have newer writes. ` +
        refusals.map(({ id, reason }) => `The handshake with server ${id} was refused: ${reason}. `).join("") +
        "A release before 1.5 cannot be asked. If the servers use TLS or SASL between them, pass --config. " +
        'Otherwise stop it, and compare the zxids that "rookery verify" shows.',
    );
  if (failure !== undefined) texts.push(`The other servers cannot be asked for newer writes: ${failure}.`);
  return texts.map((text) => ({ text, acceptedBy: "withoutNewerWrites" }));
}

/**
 * For the commands that give up the servers which are gone. A lost host never refuses a connection, so silence counts
 * as a refused connection does. Undefined if every host has responded.
 */
export function lostHostsText({ unreachable }: Answers): string | undefined {
  if (unreachable.length === 0) return undefined;
  return `The host of server ${unreachable.join(", ")} does not respond, so it counts as lost. If it is only cut off, do not start this data.`;
}

/**
 * The writes of the server whose id restored data takes. It has another directory, so it may still run. It cannot be
 * asked, since a server answers only the other members.
 */
export async function writesOfPredecessor(engine: StorageEngine, remedy: string): Promise<readonly Loss[]> {
  const own = publishedIn(engine).find(({ sid }) => sid === engine.meta.sid);
  // mutation: restore-finds-predecessor
  if (own === undefined || !(await listens(own, AbortSignal.timeout(ANSWER_MS)))) return [];
  const text = `Server ${idOf(own)} is still running at ${own.host}:${own.peerPort}, and may have newer writes. ${remedy}`;
  return [{ text, acceptedBy: "withoutNewerWrites" }];
}

async function listens({ host, peerPort }: Member, signal: AbortSignal): Promise<boolean> {
  const socket = connect({ host, port: peerPort }).on("error", () => {});
  try {
    await once(socket, "connect", { signal });
    return true;
  } catch {
    return false;
  } finally {
    socket.destroy();
  }
}

/**
 * The settings for peers, with the members of the server lines and those that only the data names. Undefined if there
 * is no other member, and a text if the settings are invalid.
 */
function ensembleOf(engine: StorageEngine, sources: ConfigurationInput): EnsembleOptions | string | undefined {
  const { sid } = engine.meta;
  const published = publishedIn(engine);
  const hasPeers = published.some((member) => member.sid !== sid);
  const input = { ...sources, isMyidOptional: true };
  let outcome = configure(input);
  if (!hasPeers && !outcome.ok && sources.file === undefined) return undefined;
  // The settings for peers, such as TLS, count only for an ensemble.
  if (outcome.ok && outcome.configuration.ensemble === undefined) {
    if (!hasPeers) return undefined;
    const flags = { ...input.flags, standaloneEnabled: "false" };
    const numberedFlags = outcome.configuration.numbered.length > 0 ? {} : { server: [PLACEHOLDER_LINE] };
    outcome = configure({ ...input, flags, numberedFlags });
  }
  if (!outcome.ok) return 'the settings are invalid, as "rookery serve --show-config" reports';
  const { ensemble, logins } = outcome.configuration;
  if (ensemble === undefined) return undefined;
  const lines = ensemble.members.filter(({ host }) => host !== PLACEHOLDER_HOST);
  const members = [...lines, ...published.filter((member) => !lines.some((line) => line.sid === member.sid))];
  // The question needs no address of this server's own, and restored data may have no line.
  if (!members.some((member) => member.sid === sid))
    members.push({
      sid,
      host: PLACEHOLDER_HOST,
      peerPort: 1,
      electionPort: 2,
      role: "observer",
      weight: 0,
      group: 0,
      clientHost: undefined,
      clientPort: undefined,
    });
  return members.length > 1 ? { ...ensemble, sid, members, vouched: false, sasl: logins.peers } : undefined;
}

/** The host of a placeholder server line, which makes settings without any line those of an ensemble. */
const PLACEHOLDER_HOST = "nowhere.invalid";
const PLACEHOLDER_LINE = `1=${PLACEHOLDER_HOST}:1:2`;
