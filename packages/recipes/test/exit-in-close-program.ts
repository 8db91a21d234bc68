/** Holds a mutex and keeps a key, and exits before the close of its client has had any reply. */
import { connect } from "@rookery/client";
import { Locks, Mutex } from "../src/index.ts";

const zk = await connect(`${process.argv[2]}`, { sessionTimeoutMs: 600_000 });
await new Mutex(zk, "/held").acquire();
await new Locks(zk, "/keys").withLock("key", () => {});
void zk.close();
process.nextTick(() => process.exit());
