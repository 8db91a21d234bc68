/**
 * Validates `server.N`, `weight.N` and `group.N` lines together, and returns the members and any problems. The lines
 * come from an operator's settings, or from a client that changes the ensemble.
 */
import type { EnsembleMember } from "../options.ts";
import { addressesOf, isLoopback, isWildcard } from "./addresses.ts";
import { parseServerLine, type ServerLine } from "./server-line.ts";

/** One line. Its key is complete, such as `server.1`. */
export interface Line {
  readonly key: string;
  readonly value: string;
  /** The line's source, for messages. */
  readonly place: string;
}

export type LineFamily = "server" | "weight" | "group";

/** The lines by their kind. */
export type Lines<L extends Line = Line> = Readonly<Record<LineFamily, readonly L[]>>;

/** A member and its line. */
export interface MemberEntry<L extends Line = Line> {
  readonly member: EnsembleMember;
  readonly given: L;
}

/** A line that is wrong. The message completes a sentence that begins with the line's key. */
export type LineProblem<L extends Line = Line> = L & { readonly message: string };

/** A line to log, with its log code. */
interface Warning {
  readonly code: string;
  readonly text: string;
}

export interface Membership<L extends Line = Line> {
  /** In the order of ids. If a line cannot be read, its member is missing and there is a problem. */
  readonly members: readonly MemberEntry<L>[];
  readonly problems: readonly LineProblem<L>[];
  readonly warnings: readonly Warning[];
  /** Lines that change nothing. */
  readonly withoutEffect: readonly L[];
}

const ID_MAX = 2 ** 31 - 1;
/** Internally a server's id is a byte that is not 0. */
const SID_MAX = 255;
const WEIGHT_MAX = 1_000_000;
const GROUP_MAX = 2 ** 31 - 1;

export function membership<L extends Line>(lines: Lines<L>): Membership<L> {
  const problems: LineProblem<L>[] = [];
  const warnings: Warning[] = [];
  const withoutEffect: L[] = [];
  const servers = numbered(lines.server, 0, ID_MAX, problems);
  const parsed = new Map<number, { readonly line: ServerLine; readonly given: L }>();
  for (const [sid, given] of servers) {
    const line = parseServerLine(given.value);
    if (typeof line === "string") problems.push({ ...given, message: line });
    else parsed.set(sid, { line, given });
  }
  // The votes are only counted if all lines can be read.
  const isParsed = problems.length === 0;
  const weights = weightsOf();
  const groups = groupsOf();
  const members = [...parsed]
    .sort(([a], [b]) => a - b)
    .map(([id, { line, given }]): MemberEntry<L> => {
      const sid = sidOf(id);
      const own = sid === id ? { sid } : { sid, id };
      return { member: { ...own, ...line, weight: weights.get(id) ?? 1, group: groups.get(id) ?? 0 }, given };
    });
  // A single line belongs to a standalone server. It has no addresses to share and no vote to lose.
  if (members.length > 1) {
    checkIds(members, problems, warnings);
    checkAddresses(members, problems);
    if (isParsed) checkVotes();
  }
  return { members, problems, warnings, withoutEffect };

  function weightsOf(): ReadonlyMap<number, number> {
    const found = new Map<number, number>();
    for (const [sid, given] of numbered(lines.weight, 0, ID_MAX, problems)) {
      const weight = wholeNumber(given.value, 0, WEIGHT_MAX);
      if (weight === undefined) {
        problems.push({ ...given, message: `must be a whole number from 0 to ${WEIGHT_MAX}` });
      } else if (!servers.has(sid)) {
        problems.push({ ...given, message: `is the weight of no server: there is no server.${sid}` });
      } else if (parsed.get(sid)?.line.role === "observer") {
        withoutEffect.push(given);
      } else {
        found.set(sid, weight);
      }
    }
    return found;
  }

  function groupsOf(): ReadonlyMap<number, number> {
    const found = new Map<number, number>();
    const given = numbered(lines.group, 1, GROUP_MAX, problems);
    const before = problems.length;
    for (const [group, entry] of given) {
      for (const text of entry.value.split(":")) {
        const sid = wholeNumber(text.trim(), 0, ID_MAX);
        const obstacle =
          sid === undefined
            ? `must be ids of servers with colons between them, as 1:2:3, not ${JSON.stringify(text)}`
            : !servers.has(sid)
              ? `names server ${sid}, and there is no server.${sid}`
              : parsed.get(sid)?.line.role === "observer"
                ? `names server ${sid}, which is an observer: groups are of those that vote`
                : found.has(sid)
                  ? `names server ${sid}, which is in group.${found.get(sid)} already: a server is in one group`
                  : undefined;
        if (obstacle !== undefined) problems.push({ ...entry, message: obstacle });
        else if (sid !== undefined) found.set(sid, group);
      }
    }
    if (given.size > 0 && problems.length === before) {
      for (const [sid, { line, given: server }] of parsed) {
        if (line.role === "observer" || found.has(sid)) continue;
        problems.push({ ...server, message: `is in no group: with group.N lines each server that votes is in one` });
      }
    }
    return found;
  }

  function checkVotes(): void {
    const voters = members.filter(({ member }) => member.role === "participant").map(({ member }) => member);
    if (voters.length === 0) {
      const [first] = members;
      if (first === undefined) return;
      problems.push({
        ...first.given,
        message: "is an observer, as all the others: at least one must be a participant",
      });
    } else if (voters.every(({ weight }) => weight === 0)) {
      const [first] = lines.weight;
      if (first === undefined) return;
      problems.push({
        ...first,
        message: "leaves no vote to anybody: at least one participant needs a weight above 0",
      });
    } else if (lines.weight.length === 0 && lines.group.length === 0) {
      if (voters.length <= 2) {
        const who = voters.length === 1 ? "one server votes" : "two servers vote";
        warnings.push(warning("TOO_FEW_VOTERS", `${who}, so the ensemble tolerates no failure: use three`));
      } else if (voters.length % 2 === 0) {
        warnings.push(
          warning(
            "EVEN_VOTER_COUNT",
            `${voters.length} voters tolerate no more failures than ${voters.length - 1}: use an odd number`,
          ),
        );
      }
    }
  }
}

/**
 * The internal id of a server. ZooKeeper also accepts 0 and ids above 255. These are mapped into 1 to 254,
 * independently of the other servers.
 */
export function sidOf(id: number): number {
  return id >= 1 && id <= SID_MAX ? id : ((id + SID_MAX - 2) % (SID_MAX - 1)) + 1;
}

function warning(code: string, text: string): Warning {
  return { code, text };
}

function checkIds<L extends Line>(
  members: readonly MemberEntry<L>[],
  problems: LineProblem<L>[],
  warnings: Warning[],
): void {
  const seen = new Map<number, MemberEntry<L>>();
  for (const entry of members) {
    const { member, given } = entry;
    const other = seen.get(member.sid);
    if (other !== undefined) {
      const message = `cannot stand beside ${other.given.key} (${other.given.place}): both count as ${member.sid}. Choose an id from 1 to ${SID_MAX}`;
      problems.push({ ...given, message });
    } else if ((member.id ?? member.sid) !== member.sid) {
      warnings.push(
        warning(
          "SERVER_ID_MAPPED",
          `${given.key} is called server ${member.sid} in log lines and in its data (${given.place})`,
        ),
      );
    }
    seen.set(member.sid, entry);
  }
}

/** The lines by their number. Equal lines count once. Two different lines with the same number are a problem. */
function numbered<L extends Line>(
  lines: readonly L[],
  min: number,
  max: number,
  problems: LineProblem<L>[],
): ReadonlyMap<number, L> {
  const found = new Map<number, L>();
  for (const given of lines) {
    const [family = "", text = ""] = given.key.split(/\.(.*)/s);
    const number = wholeNumber(text, min, max);
    if (number === undefined) {
      problems.push({ ...given, message: `must be ${family}.N, N a whole number from ${min} to ${max}` });
      continue;
    }
    const other = found.get(number);
    if (other === undefined) found.set(number, given);
    else if (other.value !== given.value) {
      problems.push({
        ...given,
        message: `contradicts ${other.key} = ${other.value} (${other.place}): leave one of them`,
      });
    }
  }
  return found;
}

/** No two servers may have the same address. Host names are compared as written, since DNS may change. */
function checkAddresses<L extends Line>(members: readonly MemberEntry<L>[], problems: LineProblem<L>[]): void {
  const uses: readonly (readonly [string, (member: EnsembleMember) => string | undefined])[] = [
    ["first port", ({ host, peerPort }) => hostAndPort(host, peerPort)],
    ["second port", ({ host, electionPort }) => hostAndPort(host, electionPort)],
    [
      "client port",
      ({ host, clientHost, clientPort }) => {
        if (clientPort === undefined) return undefined;
        // Each machine has a loopback interface of its own.
        if (clientHost !== undefined && isLoopback(clientHost) && !isLoopback(host))
          return `${hostAndPort(clientHost, clientPort)} on ${host}`;
        return hostAndPort(clientHost === undefined || isWildcard(clientHost) ? host : clientHost, clientPort);
      },
    ],
  ];
  const all = members.flatMap(({ member, given }) =>
    addressesOf(member).map((address) => ({ member: { ...member, ...address }, given })),
  );
  for (const [what, addressOf] of uses) {
    const seen = new Map<string, L>();
    for (const { member, given } of all) {
      const address = addressOf(member)?.toLowerCase();
      if (address === undefined) continue;
      const other = seen.get(address);
      if (other === undefined || other === given) seen.set(address, given);
      else
        problems.push({
          ...given,
          message: `has the ${what} of ${other.key} (${other.place}), ${address}: each server needs its own`,
        });
    }
  }
}

/** `host:port`, with the brackets that an IPv6 address needs. */
function hostAndPort(host: string, port: number): string {
  return `${host.includes(":") ? `[${host}]` : host}:${port}`;
}

function wholeNumber(text: string, min: number, max: number): number | undefined {
  const value = Number(text);
  return /^\d+$/.test(text) && value >= min && value <= max ? value : undefined;
}
