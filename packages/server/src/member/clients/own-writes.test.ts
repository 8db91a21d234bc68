import fc from "fast-check";
import { expect, it } from "vitest";
import { hashOfSession, MutableSession } from "../sessions/session.ts";
import { type Client, type Proposal, proposalOf } from "./client.ts";
import { OwnWrites } from "./own-writes.ts";

/** The first two share a hash. */
const SESSIONS = [1n, 1n + 2n ** 30n, -2n].map((id) => new MutableSession<Client>(id, "global", 1000, 0));

it("open writes keep their order in each session, also where sessions share a hash", () => {
  expect(new Set(SESSIONS.map(({ high, low }) => hashOfSession(high, low))).size).toBe(2);
  const steps = fc.array(fc.tuple(fc.constantFrom("add", "add", "remove"), fc.nat()), { maxLength: 40 });
  fc.assert(
    fc.property(steps, (some) => {
      const writes = new OwnWrites();
      const model: Proposal[] = [];
      for (const [xid, [action, pick]] of some.entries()) {
        if (action === "add") {
          model.push(proposalOf(undefined, SESSIONS[pick % SESSIONS.length], xid, 1, 0));
          writes.add(model.at(-1) as Proposal);
        } else {
          for (const write of model.splice(pick % Math.max(1, model.length), 1)) writes.remove(write);
        }
        for (const session of SESSIONS)
          expect(writes.oldestOf(session.high, session.low)?.xid).toBe(
            model.find((one) => one.session === session)?.xid,
          );
        const all = writes.all().map((one) => one.xid);
        expect([writes.size, all.sort((a, b) => a - b)]).toEqual([model.length, model.map((one) => one.xid)]);
      }
    }),
  );
});
