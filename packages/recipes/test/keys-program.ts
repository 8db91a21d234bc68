/** Run by leak.soak.test.ts with --expose-gc: locks new keys. Prints the heap's growth in bytes, and what is left. */
import { connect } from "@rookery/client";
import { growth } from "@rookery/stage/heap";
import { Locks } from "../src/index.ts";
import { keysDropped, listeners } from "./listeners.ts";

const [servers = "", count = ""] = process.argv.slice(2);
const zk = await connect(servers);
const locks = new Locks(zk, "/keys");
const limits = { signal: new AbortController().signal, timeoutMs: 600_000 };
let key = 0;
const lockNext = () => locks.withLock(`order/${key++}`, () => {}, limits);
const grown = await growth(3000, Number(count), lockNext, { settle: () => keysDropped(zk, "/keys") });
const left = { listeners: listeners(zk), znodes: (await zk.exists("/keys"))?.numChildren ?? 0 };
await zk.close();
console.log(JSON.stringify({ grown, left }));
