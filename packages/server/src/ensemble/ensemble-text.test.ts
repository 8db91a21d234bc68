import { describe, expect, it } from "vitest";
import type { EnsembleMember } from "../options.ts";
import { configText, linesOf, membersIn } from "./ensemble-text.ts";

describe("the ensemble as clients read it", () => {
  it("the configuration text has the numbers of the configuration's own lines", () => {
    const member: EnsembleMember = {
      sid: 3,
      role: "participant",
      host: "::1",
      peerPort: 2888,
      electionPort: 3888,
      clientHost: undefined,
      clientPort: undefined,
      weight: 1,
      group: 0,
    };
    const members = [member, { ...member, sid: 254, id: 0 }];
    expect(configText(members)).toBe(
      "server.3=[::1]:2888:3888:participant\nserver.0=[::1]:2888:3888:participant\nversion=0",
    );
  });

  it("the configuration text is read back as it was written, with addresses, groups and weights", () => {
    const lines = [
      "server.1=a:2888:3888:participant;0.0.0.0:2181;0.0.0.0:2281",
      "server.2=[::1]:2888:3888:participant;[::1]:2181",
      "server.3=c:2888:3888:participant",
      "server.300=d:2888:3888:observer;;0.0.0.0:2281",
      "group.1=1:2:3",
      "weight.2=3",
    ].join("\n");
    expect(linesOf(membersIn(lines))).toBe(lines);
  });
});
