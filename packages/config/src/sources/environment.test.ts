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
  it("members are read from ROOKERY_MEMBERS", () => {
    expect(resolved({ ROOKERY_MEMBERS: LINES })).toEqual({ hosts: ["a", "b", "c"], ignored: [] });
  });

  it("the shell's connect string is not mistaken for members", () => {
    expect(resolved({ ROOKERY_CONNECT_STRING: "a:5,b:5/app" })).toEqual({ hosts: undefined, ignored: [] });
  });

  it.each(["a:2888,b:2888,c:2888", "a:2888:3888", "a:2181"])(
    "members without ids never result in a standalone server: %s",
    (value) => {
      expect(resolved({ ROOKERY_MEMBERS: value })).toContain("N=");
    },
  );
});
