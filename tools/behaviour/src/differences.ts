/** A test that meets a difference between Rookery and Apache ZooKeeper states both sides, so both are checked. */

import { TARGET } from "./server.ts";

/** What to expect of the server under test. @param _id - That of a row in DIFFERENCES.md. */
export function differs<Z, R>(_id: string, expected: { readonly zookeeper: Z; readonly rookery: R }): Z | R {
  return expected[TARGET];
}
