// Our client, which authenticates: logins.mjs SERVER DIGEST-MD5|GSSAPI.
import assert from "node:assert/strict";
import { connect } from "@rookery/client";

const [server, mechanism] = process.argv.slice(2);
const sasl =
  mechanism === "GSSAPI" ? { mechanism, principal: "alice@KAZOOTEST.ORG" } : { user: "alice", password: "alicesecret" };
const client = await connect(server, { sasl });
assert.equal(Buffer.from((await client.get("/java")).data).toString(), "x");
await client.create("/rookery", "x", { acl: [{ perms: 31, scheme: "sasl", id: "alice" }] });
await client.close();
