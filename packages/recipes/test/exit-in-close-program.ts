/** Holds a mutex and keeps a key. It then calls `close`, and ends in the same tick, by an exit or by a signal. */
import { connect } from "@rookery/client";
import { Locks, Mutex } from "../src/index.ts";

const [servers = "", ending] = process.argv.slice(2);
const zk = await connect(servers, { sessionTimeoutMs: 600_000 });
await new Mutex(zk, "/held").acquire();
await new Locks(zk, "/keys").withLock("key", () => {});
console.log("closing");
void zk.close();
if (ending === "exit") {
  process.exit();
}
process.kill(process.pid, "SIGKILL");
