import { ErrorCode, OpCode } from "@rookery/protocol/client";
import type { Change } from "@rookery/tree";
import { MOVE } from "@rookery/tree/internal";
import { describe, expect, it } from "vitest";
import {
  type Continuity,
  type Event,
  mayReclaim,
  mayWrite,
  needsMoveEntry,
  type OpenWrite,
  recognise,
  step,
} from "./failover-rules.ts";

describe("a connection's next state and effect", () => {
  const STATES: readonly Continuity[] = ["unlogged", "open", "held", "reclaiming", "resuming"];
  /** One cell for each of STATES: `-` changes nothing, and `close` ends the connection. */
  const TABLE: Record<Event, readonly string[]> = {
    moved: ["-", "unlogged none", "close", "close", "close"],
    leaderLost: ["close", "held hold", "-", "held none", "held none"],
    leaderLostInDoubt: ["close", "close", "close", "close", "close"],
    leaderFound: ["-", "-", "reclaiming reclaim", "-", "-"],
    leaderFoundForLocal: ["-", "-", "open resend", "-", "-"],
    granted: ["-", "-", "-", "resuming awaitIndex", "-"],
    refused: ["-", "-", "-", "close", "-"],
    applied: ["-", "-", "-", "-", "open resend"],
    giveUp: ["-", "-", "close", "close", "close"],
  };

  it.each(Object.entries(TABLE))(
    "a connection's next state and effect follow the table for the event %s",
    (event, row) => {
      const cells = STATES.map((state) => {
        const [next, effect] = step(state, event as Event);
        if (effect === "close") return effect;
        return next === state && effect === "none" ? "-" : `${next} ${effect}`;
      });
      expect(cells).toEqual(row);
    },
  );
});

describe("K3: an entry at index 10 of a write's session", () => {
  const CHANGES = {
    write: { type: "delete", path: "/a" },
    failure: { type: "failure", code: ErrorCode.NONODE },
    move: MOVE,
    creation: { type: "createSession", timeoutMs: 1000 },
    close: { type: "closeSession", paths: [] },
  } as const satisfies Record<string, Change>;
  const logged = { state: "open", continuity: "open", grantIndex: 5 } as const;
  const verdict = (write: Partial<OpenWrite>, change: keyof typeof CHANGES, xid = 7) =>
    recognise({ opcode: OpCode.delete, xid: 7, index: 0, client: logged, ...write }, 10, {
      sessionHigh: 1,
      sessionLow: 1,
      xid,
      timeMs: 0,
      change: CHANGES[change],
    });

  describe.each(["open", "held", "reclaiming", "resuming"] as const)(
    "K3: an entry is matched to the write of a connection that is %s",
    (continuity) => {
      const client = { ...logged, continuity };

      it.each([0, 9, 10, 11])(
        "K3: an entry is judged by the log alone, although the leader has named index %i",
        (index) => {
          const kinds = ["write", "failure", "move", "creation", "close"] as const;
          const of = (opcode: number) => kinds.map((kind) => verdict({ client, index, opcode }, kind));
          expect(of(OpCode.delete)).toEqual(["own", "own", "other", "other", "other"]);
          expect(of(OpCode.closeSession)).toEqual(["missed", "missed", "other", "other", "own"]);
        },
      );

      it("K3: an entry with another xid closes the connection", () => {
        expect(verdict({ client }, "write", 8)).toBe("missed");
      });

      it("K3: an entry belongs to an earlier connection if the session was granted behind it", () => {
        expect(verdict({ client: { ...client, grantIndex: 10 } }, "write")).toBe("other");
      });
    },
  );

  it.each([
    ["whose session may move unseen", { ...logged, continuity: "unlogged" }],
    ["that waits for its session", { ...logged, state: "opening" }],
    ["that is closed", { ...logged, state: "closed" }],
  ] as const)("K3: matching an entry needs the leader's answer for a connection %s", (_, client) => {
    const verdicts = [0, 9, 10, 11].map((index) => verdict({ client, index }, "write"));
    expect(verdicts).toEqual(["other", "missed", "own", "other"]);
  });

  it("K3: an entry answers a reconfig from the index on that the leader has named", () => {
    const verdicts = [0, 9, 10, 11].map((index) => verdict({ opcode: OpCode.reconfig, index }, "write"));
    expect(verdicts).toEqual(["other", "own", "own", "other"]);
  });
});

describe("the leader's answers to server 1", () => {
  it.each([
    { owner: 0, generation: 0, reclaim: true, write: false },
    { owner: 1, generation: 0, reclaim: true, write: false },
    { owner: 2, generation: 0, reclaim: true, write: false },
    { owner: 0, generation: 1, reclaim: false, write: false },
    { owner: 1, generation: 1, reclaim: true, write: true },
    { owner: 2, generation: 1, reclaim: false, write: false },
  ])(
    "K4: the leader's answers follow the table for owner $owner in generation $generation",
    ({ owner, generation, reclaim, write }) => {
      const owned = { owner, generation, loggedOwner: owner };
      const answers = [mayReclaim(owned, 1, true), mayReclaim(owned, 1, false), mayWrite(owned, 1)];
      expect(answers).toEqual([reclaim, false, write]);
    },
  );

  it("K1: the leader logs a resumption unless the log already shows that server", () => {
    const needs = [0, 1, 2].map((loggedOwner) => needsMoveEntry({ owner: 1, generation: 1, loggedOwner }, 1));
    expect(needs).toEqual([true, false, true]);
  });
});
