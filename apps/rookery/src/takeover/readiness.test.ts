import { expect, it } from "vitest";
import { admissionNotes } from "./readiness.ts";

it.each([
  ["RULE:[1:$1](svc-.*)", [expect.stringContaining("append the rule DEFAULT")]],
  ["RULE:[1:$1](svc-.*) DEFAULT", []],
])("takeover check warns of the rules %s only if they reject principals", (authToLocal, notes) => {
  const sasl = { kerberos: { principal: "zookeeper/h@R", keytab: "/k" }, naming: { authToLocal } };
  expect(admissionNotes({ logins: { sasl, peers: undefined, providers: [] } })).toEqual(notes);
});
