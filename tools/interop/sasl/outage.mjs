// Our client with the package `kerberos`, whose KDC is out of reach at the first attempt: outage.mjs SERVER DEAD_PORT.
import assert from "node:assert/strict";
import { subscribe } from "node:diagnostics_channel";
import { readFileSync, writeFileSync } from "node:fs";
import { connect } from "@rookery/client";

const [server, deadPort] = process.argv.slice(2);
const working = process.env.KRB5_CONFIG;
const broken = `${working}.outage`;
writeFileSync(broken, readFileSync(working, "utf8").replace(/kdc = 127.*/, `kdc = 127.0.0.1:${deadPort}`));
process.env.KRB5_CONFIG = broken;
const failures = [];
subscribe("rookery:client:connection", ({ error }) => {
  if (!/KDC/.test(error?.message)) return;
  failures.push(error.message);
  process.env.KRB5_CONFIG = working;
});
const client = await connect(server, { sasl: { mechanism: "GSSAPI" }, connectTimeoutMs: 120_000 });
assert.notDeepEqual(failures, []);
assert.ok((await client.whoAmI()).some(({ id }) => id === "alice"));
await client.close();
