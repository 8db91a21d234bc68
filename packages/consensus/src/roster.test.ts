import { describe, expect, it } from "vitest";
import { encodeConfigurations } from "./configuration.ts";
import { Roster } from "./roster.ts";
import { Translation } from "./translation.ts";
import { type Configuration, type ConfigurationRow, ENTRY } from "./types.ts";

function configuration(counter: number, ...sids: number[]): Configuration {
  const members = sids.map((sid) => ({ sid, role: "participant" as const, weight: 1, group: 0 }));
  return { version: { epoch: counter === 0 ? 0 : 1, counter }, members };
}

const given = configuration(0, 1);
const second = configuration(2, 2);
const third = configuration(5, 3);

function row(index: number, ...configurations: Configuration[]): ConfigurationRow {
  const kind = configurations.length === 1 ? ENTRY.reconfigDone : ENTRY.reconfig;
  return { index, epoch: 1, counter: index, kind, payload: encodeConfigurations(configurations) };
}

const ROWS = [row(2, given, second), row(3, second), row(5, second, third), row(6, third)];

function rosterOf(configurations: readonly ConfigurationRow[], commit: number): Roster {
  const promises = { nonce: 1, founders: [], belongs: true };
  const rows = { sid: 1, promises, epochs: [], configurations, commit, lastIndex: commit };
  return new Roster(new Translation(given, rows).entries, commit);
}

/** In force, to be connected to, and with a say in elections, after the first rows. */
function after(rows: number, commit: number): readonly (readonly number[])[] {
  const { membership, configurations, electors } = rosterOf(ROWS.slice(0, rows), commit);
  return [membership.voters, configurations.map(({ version }) => version.counter), electors];
}

describe("D9, E5: the servers that take part in a reconfig", () => {
  it.each([
    ["nobody but the first members before any change", 0, 0, [[1], [0], [1]]],
    [
      "old and new while it goes on",
      1,
      1,
      [
        [1, 2],
        [0, 2],
        [1, 2],
      ],
    ],
    ["the removed ones until its end is committed", 2, 2, [[2], [0, 2], [1, 2]]],
    ["the new ones alone from then on", 2, 3, [[2], [2], [2]]],
    ["nobody from before the last change, even if nothing is known to be committed", 4, 0, [[3], [2, 5], [2, 3]]],
  ] as const)("%s", (_, rows, commit, expected) => {
    expect(after(rows, commit)).toEqual(expected);
  });
});

it("§13.4: a disk that is replaced behind an earlier change has its vote as soon as the entry is there", () => {
  const disks = [{ sid: 1, nonce: 12 }];
  const rows = [row(3, second), row(4, given, given), row(5, given)];
  const next = row(7, given, { ...given, disks });
  // The newest names are those of the newest entry, whatever the rows in front of it said.
  const roster = rosterOf([...rows, next], 5);
  expect(roster.diskOf(1)).toBe(12);
  expect(roster.votesOf({ sid: 1, nonce: 12, isGuest: true })).toEqual([false, true]);
});
