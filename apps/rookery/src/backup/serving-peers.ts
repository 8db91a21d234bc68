/** Finds out, before a recovery, whether the ensemble of a stopped server still serves. */
import { type ConfigurationInput, configure } from "@rookery/config";
import { type EnsembleOptions, idOf } from "@rookery/config/internal";
import { askPeers, publishedIn } from "@rookery/server/internal";
import type { StorageEngine } from "@rookery/storage";

/** How long the peers may take to answer. The servers of a lost site never answer. */
const ANSWER_MS = 4000;

/**
 * `ids` are the peers that serve, if they prove a quorum. `silent` are those that may be running but have not answered.
 * `failure` is why the peers cannot be asked.
 */
export type Serving =
  | { readonly ids: readonly number[]; readonly silent: readonly number[] }
  | { readonly failure: string };

/**
 * One serving server of the same ensemble proves that it has a quorum. Servers of another ensemble count only if they
 * are a majority of the voters, since the address of a lost server may have been reused.
 */
export async function servingPeers(engine: StorageEngine, sources: ConfigurationInput): Promise<Serving> {
  const ensemble = ensembleOf(engine, sources);
  if (typeof ensemble === "string") return { failure: ensemble };
  if (ensemble === undefined) return { ids: [], silent: [] };
  try {
    const { reports: all, silent } = await askPeers(engine, ensemble, ANSWER_MS);
    const reports = all.filter(({ isServing }) => isServing);
    const serving = ensemble.members.filter((member) => reports.some(({ sid }) => sid === member.sid));
    const votes = (members: EnsembleOptions["members"]) => members.filter(({ role }) => role === "participant").length;
    const isOwn = reports.some(({ clusterId }) => clusterId === engine.meta.clusterId);
    const hasQuorum = isOwn || 2 * votes(serving) > votes(ensemble.members);
    return { ids: hasQuorum ? serving.map(idOf) : [], silent: silent.map(idOf) };
  } catch (error) {
    return { failure: (error as Error).message };
  }
}

/**
 * The settings for peers, with the members of the server lines and those that only the data names. Undefined if there
 * is no other member, and a text if the settings are invalid.
 */
function ensembleOf(engine: StorageEngine, sources: ConfigurationInput): EnsembleOptions | string | undefined {
  const { sid } = engine.meta;
  const published = publishedIn(engine);
  const input = { ...sources, isMyidOptional: true };
  let outcome = configure(input);
  // The settings for peers, such as TLS, count only for an ensemble.
  if (outcome.ok && outcome.configuration.ensemble === undefined) {
    if (published.every((member) => member.sid === sid)) return undefined;
    const flags = { ...input.flags, standaloneEnabled: "false" };
    const numberedFlags = outcome.configuration.numbered.length > 0 ? {} : { server: [PLACEHOLDER_LINE] };
    outcome = configure({ ...input, flags, numberedFlags });
  }
  if (!outcome.ok) return 'the settings are invalid, as "rookery serve --show-config" reports';
  const { ensemble, logins } = outcome.configuration;
  if (ensemble === undefined) return undefined;
  const lines = ensemble.members.filter(({ host }) => host !== PLACEHOLDER_HOST);
  const members = [...lines, ...published.filter((member) => !lines.some((line) => line.sid === member.sid))];
  if (!members.some((member) => member.sid === sid)) return "no server.N line names this server";
  return members.length > 1 ? { ...ensemble, sid, members, vouched: false, sasl: logins.peers } : undefined;
}

/** The host of a placeholder server line, which makes settings without any line those of an ensemble. */
const PLACEHOLDER_HOST = "nowhere.invalid";
const PLACEHOLDER_LINE = `1=${PLACEHOLDER_HOST}:1:2`;
