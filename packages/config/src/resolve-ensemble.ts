/** Derives the members and this server's id from the settings. */
import { isIP } from "node:net";
import { join, resolve } from "node:path";
import { isUndecoded, NOT_TEXT } from "@rookery/credentials/internal";
import { type MemberEntry as AnyMemberEntry, DEFAULT_OPTIONS, membership } from "@rookery/server/internal/settings";
import {
  type Assignment,
  type ConfigurationInput,
  type Finding,
  ignoredSetting,
  problem,
  SOURCES,
  warning,
} from "./input.ts";
import { cleanValue, familyOf, highestPrecedence } from "./keys.ts";
import type { Selection } from "./selection.ts";
import { type EnsembleOptions, idOf } from "./server-line.ts";
import { ENSEMBLE_DEFAULTS } from "./settings/ensemble.ts";
import { DEFAULT_DATA_DIR } from "./settings/general.ts";
import { ENSEMBLE_KEYS, type NumberedKey, type SettingKey, toOptions } from "./settings.ts";
import { entriesOf } from "./sources/file.ts";

type MemberEntry = AnyMemberEntry<Assignment>;

/** The ensemble's options without `vouched`, which comes from the file `initialize` and not from a setting. */
export type Ensemble = Omit<EnsembleOptions, "vouched" | "rewritesLines">;

interface Settled {
  readonly ensemble: Ensemble | undefined;
  /** The effective lines. */
  readonly numbered: readonly Assignment[];
}

/**
 * Resolves the members and this server's id, and the settings that follow from its own line.
 * @param given - Every server.N, weight.N and group.N line, from all sources.
 */
export function* resolveEnsemble(
  { read, isOutsider, isMyidOptional }: ConfigurationInput,
  given: readonly Assignment[],
  chosen: Selection,
): Generator<Finding, Settled> {
  const lines = [...given, ...(yield* dynamicLines(read, given, chosen.origins.get("dynamicConfigFile")))];
  const of = (family: NumberedKey) => lines.filter(({ key }) => familyOf(key) === family);
  const server = highestPrecedence(of("server"));
  const weight = highestPrecedence(of("weight"));
  const group = highestPrecedence(of("group"));
  // Overridden lines are validated one by one, since together they need not form an ensemble.
  const ofHidden = of("server")
    .filter((line) => !server.includes(line))
    .flatMap((line) => membership({ server: [line], weight: [], group: [] }).problems);
  const { members, problems, warnings, withoutEffect } = membership({ server, weight, group });
  yield* [...ofHidden, ...problems].map((line) => problem(line, line.message));
  yield* warnings.map(({ code, text }) => warning(code, text));
  yield* withoutEffect.map((line) => ignoredSetting(line));
  const numbered = [...server, ...weight, ...group];
  const [only] = members;
  if (server.length > 1 || (chosen.values.standaloneEnabled === false && only?.member.role === "participant")) {
    if (isOutsider === true) chosen.drop("myid");
    else if (isMyidOptional !== true) yield* settleMyid(members, server, read, chosen);
    return { ensemble: yield* settleMember(members, chosen), numbered };
  }
  yield* [...weight, ...group].map(ignoredWhenStandalone);
  yield* settleStandalone(only, chosen);
  return { ensemble: undefined, numbered };
}

/** Reads the file that ZooKeeper writes when the ensemble changes. It holds the members and nothing else. */
function* dynamicLines(
  read: ConfigurationInput["read"],
  others: readonly Assignment[],
  origin: Assignment | undefined,
): Generator<Finding, readonly Assignment[]> {
  if (origin === undefined) return [];
  const path = origin.value;
  for (const line of others) {
    if (line.source !== "file") continue;
    yield problem(line, `belongs in dynamicConfigFile = ${path} (${origin.place})`);
  }
  const file = read(resolve(path));
  if (file.text === undefined) {
    yield problem(origin, `cannot be read: ${file.reason}`);
    return [];
  }
  const entries = yield* entriesOf({ path, ...file });
  if (!entries.some(({ key }) => familyOf(key) === "server")) {
    yield problem(origin, "names a file without server.N lines");
  }
  for (const entry of entries) {
    if (familyOf(entry.key) !== undefined) continue;
    if (entry.key !== "version") {
      yield problem(entry, "does not belong in the file that dynamicConfigFile names");
    } else if (!/^[\da-f]{1,16}$/i.test(entry.value)) {
      yield problem(entry, "must be a hexadecimal number, as ZooKeeper writes it");
    }
  }
  return entries.filter(({ key }) => familyOf(key) !== undefined);
}

/**
 * A single server line describes this server, as in the files that ZooKeeper's container image writes. Its client
 * address counts. Settings of ensembles have no effect.
 */
function* settleStandalone(only: MemberEntry | undefined, chosen: Selection): Generator<Finding> {
  if (only !== undefined && only.member.role === "observer") {
    yield problem(only.given, "a standalone server cannot be an observer");
  } else if (only !== undefined) {
    if (only.member.clientPort === undefined && only.member.secureClientPort === undefined)
      yield ignoredWhenStandalone(only.given);
    else yield* adoptClientAddress(only, "standalone", chosen);
  }
  for (const key of ENSEMBLE_KEYS) {
    const given = chosen.origins.get(key);
    // readonlymode.enabled still opens the word isro.
    if (given === undefined || key === "dynamicConfigFile" || key === "readonlymode.enabled") continue;
    if (key === "peerType" && chosen.values[key] === "observer") {
      yield problem(given, "a standalone server cannot be an observer: add the server.N lines");
    } else if (key === "standaloneEnabled" && chosen.values[key] === false) {
      yield problem(given, "needs a server.N line that is a participant, for an ensemble of one");
    }
    chosen.drop(key);
    yield ignoredWhenStandalone(given);
  }
}

function ignoredWhenStandalone(given: Assignment): Finding {
  return ignoredSetting({ ...given, harmless: true }, "this server is standalone");
}

function* settleMember(members: readonly MemberEntry[], chosen: Selection): Generator<Finding, Ensemble> {
  const values = chosen.values;
  const own = members.find(({ member }) => idOf(member) === values.myid);
  if (own !== undefined) {
    yield* adoptClientAddress(own, "member", chosen);
    yield* checkOwnPorts(own, chosen);
    const { peerType } = values;
    if (peerType !== undefined && peerType !== own.member.role) {
      const place = chosen.origins.get("peerType")?.place;
      yield warning(
        "PEER_TYPE_IGNORED",
        `peerType=${peerType} (${place}) has no effect: ${own.given.key} says ${own.member.role} (${own.given.place})`,
      );
    }
  }
  if (values["readonlymode.enabled"] === true && values.localSessionsEnabled !== true) {
    const place = chosen.origins.get("readonlymode.enabled")?.place;
    yield warning(
      "READ_ONLY_WITHOUT_LOCAL_SESSIONS",
      `readonlymode.enabled=true (${place}) without localSessionsEnabled: no session can be created without a quorum, ` +
        "so new clients are rejected, as in ZooKeeper; set both",
    );
  }
  const sid = own?.member.sid ?? 0;
  return { ...ENSEMBLE_DEFAULTS, ...toOptions(values).ensemble, sid, members: members.map(({ member }) => member) };
}

/**
 * Takes this server's id from the file in the data directory, as ZooKeeper does, or from the setting. The two must not
 * disagree.
 */
function* settleMyid(
  members: readonly MemberEntry[],
  lines: readonly Assignment[],
  read: ConfigurationInput["read"],
  chosen: Selection,
): Generator<Finding> {
  const { dataDir, myid } = chosen.values;
  const path = join(resolve(dataDir ?? DEFAULT_DATA_DIR), "myid");
  const file = read(path);
  const input = chosen.origins.get("myid");
  const ids = members.map(({ member }) => `${idOf(member)}`);
  if (file.text !== undefined) {
    const [first = "", ...more] = file.text.split(/[\r\n]/);
    const given: Assignment = { key: "myid", ...cleanValue(first), place: path, source: "file" };
    if (isUndecoded(first)) yield problem(given, NOT_TEXT);
    // ZooKeeper reads only the first line, and so misses another id that was appended.
    else if (more.some((line) => /^\s*[^\s#]/.test(line) && line.trim() !== first.trim()))
      yield problem(given, "must be the only line of its file");
    else if (input === undefined) yield* chosen.offer("myid", given);
    else if (Number(given.value) !== myid) {
      const message = `contradicts ${JSON.stringify(given.value)} in ${path}: remove one of them`;
      yield problem(input, message);
    }
  } else if (!file.missing || input === undefined) {
    const message = file.missing
      ? `is missing: it holds this server's id. Create it, here for server ${ids[0] ?? 1} of ${ids.join(", ")}: ` +
        `mkdir -p ${quoted(join(path, ".."))} && echo ${ids[0] ?? 1} > ${quoted(path)}`
      : `cannot be read: ${file.reason}`;
    yield problem({ key: "", value: "", place: path, source: "file" }, message);
  }
  const settled = chosen.values.myid;
  const origin = chosen.origins.get("myid");
  if (settled === undefined || origin === undefined) return;
  // A line that could not be read has a problem of its own already.
  if (lines.some(({ key }) => Number(key.slice("server.".length)) === settled)) return;
  yield problem(origin, `is not the id of any of the servers: there are ${ids.join(", ")}`);
}

/** The path with the quotes that a shell needs. */
function quoted(path: string): string {
  return /^[\w./-]+$/.test(path) ? path : `'${path.replaceAll("'", "'\\''")}'`;
}

/**
 * Takes the client port of the server's own line as this server's port. In an ensemble, a setting that contradicts the
 * line is refused, since clients get the line's address. For a standalone server, a flag may win over a line of the
 * file.
 */
function* adoptClientAddress(
  { member, given: line }: MemberEntry,
  as: "standalone" | "member",
  chosen: Selection,
): Generator<Finding> {
  const { clientHost, clientPort, secureClientHost, secureClientPort } = member;
  if (clientPort !== undefined) yield* adopt("clientPort", `${clientPort}`);
  if (clientHost !== undefined) yield* adopt("clientPortAddress", clientHost);
  if (secureClientPort !== undefined) yield* adopt("secureClientPort", `${secureClientPort}`);
  if (secureClientHost !== undefined) yield* adopt("secureClientPortAddress", secureClientHost);

  function* adopt(key: SettingKey & `${"c" | "secureC"}lientPort${"" | "Address"}`, value: string): Generator<Finding> {
    const own = chosen.origins.get(key);
    const differs = own !== undefined && `${chosen.values[key]}` !== value;
    const everyAddress = key.endsWith("Address") && !isOneHost(`${chosen.values[key]}`);
    if (differs && !everyAddress && (as === "member" || own.source === line.source)) {
      // A reconfig writes a line without a client host as one for every address. That must not widen the setting.
      if (key.endsWith("Address") && !isOneHost(value)) return;
      const message = `contradicts ${line.key} = ${line.value} (${line.place}): remove one of them`;
      yield problem(own, message);
    } else if (!differs || everyAddress || SOURCES.indexOf(own.source) < SOURCES.indexOf(line.source)) {
      yield* chosen.offer(key, { key, value, place: line.place, source: line.source });
    }
  }
}

/** Clients and the other servers cannot use the same port, unless each has an address of its own. */
function* checkOwnPorts({ member, given: line }: MemberEntry, chosen: Selection): Generator<Finding> {
  const { clientPort = DEFAULT_OPTIONS.clientPort, clientPortAddress, quorumListenOnAllIPs } = chosen.values;
  if (clientPort !== member.peerPort) return;
  const apart = isOneAddress(clientPortAddress) && isOneAddress(member.host) && clientPortAddress !== member.host;
  if (apart && quorumListenOnAllIPs !== true) return;
  const input = chosen.origins.get("clientPort");
  const both = "the client port and the peer port must differ: change one of them";
  yield input === undefined || input.place === line.place
    ? problem(line, `makes ${clientPort} its first port and this server's port for clients; ${both}`)
    : problem(input, `is the first port of ${line.key} = ${line.value} (${line.place}), this server; ${both}`);
}

/**
 * Whether `host` is one IP address. It is not if it stands for all addresses, or is a name, which may stand for any.
 */
function isOneAddress(host: string | undefined): boolean {
  return host !== undefined && isIP(host) !== 0 && isOneHost(host);
}

export function isOneHost(host: string): boolean {
  return host !== "0.0.0.0" && host !== "::" && host !== "*";
}
