import { describe, expect, it } from "vitest";
import { configure } from "../configuration.ts";

const LINES = "1=a:1:2;5 2=b:1:2;5 3=c:1:2;5";

/** The hosts of the members and the settings without effect, or the problems. */
function resolved(variables: Record<string, string>) {
  const read = () => ({ text: undefined, missing: true, reason: "it does not exist" });
  const outcome = configure({ flags: {}, variables: { ROOKERY_MYID: "1", ...variables }, file: undefined, read });
  if (!outcome.ok) return outcome.problems.map(({ message }) => message).join("\n");
  const { ensemble, withoutEffect, warnings } = outcome.configuration;
  const ignored = withoutEffect.filter(({ key }) => key !== "myid").map(({ why }) => why);
  return { hosts: ensemble?.members.map(({ host }) => host), ignored: [...ignored, ...warnings] };
}

describe("the members in the environment", () => {
  it.each(["", " ", "\n", '""', ","])(
    "members are read from the deprecated variable while ROOKERY_MEMBERS is blank: %j",
    (blank) => {
      expect(resolved({ ROOKERY_SERVERS: LINES, ROOKERY_MEMBERS: blank })).toEqual(
        resolved({ ROOKERY_SERVERS: LINES }),
      );
    },
  );

  it.each(["ROOKERY_MEMBERS", "ROOKERY_SERVERS"])("members are read from %s", (name) => {
    expect(resolved({ [name]: LINES })).toEqual({ hosts: ["a", "b", "c"], ignored: [] });
  });

  it("ROOKERY_MEMBERS overrides the deprecated variable", () => {
    expect(resolved({ ROOKERY_SERVERS: "1=x:1:2;5 2=y:1:2;5", ROOKERY_MEMBERS: LINES })).toEqual({
      hosts: ["a", "b", "c"],
      ignored: ["ROOKERY_MEMBERS takes precedence"],
    });
  });

  it("the shell's connect string is not mistaken for members", () => {
    expect(resolved({ ROOKERY_CONNECT_STRING: "a:5,b:5/app" })).toEqual({ hosts: undefined, ignored: [] });
    const ignored = [expect.stringContaining("Rename it to ROOKERY_CONNECT_STRING")];
    for (const value of ["127.0.0.1:2181", "zk", "[::1]:2181/app"])
      expect(resolved({ ROOKERY_SERVERS: value })).toEqual({ hosts: undefined, ignored });
    expect(resolved({ ROOKERY_SERVERS: "a:5,b:5", ROOKERY_MEMBERS: LINES })).toEqual({
      hosts: ["a", "b", "c"],
      ignored,
    });
  });

  it("members without ids never result in a standalone server", () => {
    expect(resolved({ ROOKERY_SERVERS: "a:2888,b:2888,c:2888" })).toContain("For an ensemble, set ROOKERY_MEMBERS=");
    expect(resolved({ ROOKERY_SERVERS: "a:2888:3888" })).toContain("N=");
    expect(resolved({ ROOKERY_MEMBERS: "a:2181" })).toContain("N=");
  });
});
