// biome-ignore-all lint/suspicious/noTemplateCurlyInString: these strings are source code
/**
 * Mistakes in the members that tier 2 must find. `../mutations.ts` has the mistakes in the core. Any broken rule counts, if the same
 * seed breaks no rule with the members as they are.
 */
import type { Edit } from "../mutations.ts";

export interface MembersHunt {
  readonly name: string;
  /** Edits of files under packages/server/src/member. */
  readonly edits: readonly Edit[];
  /** The first seed, and the number of seeds from there on within which the mistake must be found. */
  readonly from: number;
  readonly seeds: number;
}

export const MEMBERS_MUTATIONS: readonly MembersHunt[] = [
  {
    name: "a sync is answered before everything the leader had is applied",
    from: 1,
    seeds: 10,
    edits: [
      edit(
        "clients/replies",
        "next !== undefined && !next.isWrite && next.ready; next",
        "next !== undefined && !next.isWrite; next",
      ),
    ],
  },
  {
    name: "the end of a state commit lets nothing go on",
    from: 1,
    seeds: 10,
    edits: [
      edit("state-commits", "    this.base.turn.end();\n    this.replication.resume();", "    this.base.turn.end();"),
    ],
  },
  {
    name: "clients that were not read for want of room are never read again",
    from: 1,
    seeds: 10,
    edits: [
      edit(
        "clients/connections",
        'if (client.state !== "closed" && this.hasRoom(client)) client.transport.resume();',
        "",
      ),
    ],
  },
  {
    name: "a clock that was set back gives ids of ended sessions again",
    from: 803,
    seeds: 1,
    edits: [edit("sessions", "if (number >=", "if (given >> 56n === this.nextId >> 56n && number >=")],
  },
  {
    name: "snapshots that were sent whole keep their places",
    from: 8120032,
    seeds: 1,
    edits: [edit("state/snapshots", " ?? all.find(({ finished }) => finished)", "")],
  },
  {
    name: "the end of one append confirms all that are under way",
    from: 1001,
    seeds: 10,
    edits: [edit("state/replication", "this.now(), next.sequence)", "this.now(), next.sequence + this.storing)")],
  },
];

function edit(file: string, find: string, replace: string): Edit {
  return { file: `${file}.ts`, find, replace };
}
