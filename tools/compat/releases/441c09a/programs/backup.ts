/** @rookery/backup with an object store of one's own, and protected creation in @rookery/client. */
import {
  BackupFolder,
  backUp,
  type ObjectStore,
  restore,
  restoreFolder,
  takeFull,
  takeIncrement,
  verifyFolder,
} from "@rookery/backup";
import { connect, ownBytes } from "@rookery/client";
import { STATE_TABLES, startServer } from "@rookery/server";
import { openMemoryEngine } from "@rookery/storage";
import { check, done, equal, failure, has } from "../../support.js";

const objects = new Map<string, Buffer>();
const store: ObjectStore = {
  name: "own",
  list: async () => [...objects].map(([name, { length }]) => ({ name, bytes: length })),
  async *read(name, from = 0) {
    yield (objects.get(name) as Buffer).subarray(from);
  },
  async write(name, bytes) {
    const pieces: Buffer[] = [];
    for await (const piece of bytes) pieces.push(Buffer.from(piece));
    objects.set(name, Buffer.concat(pieces));
  },
  remove: async (name) => void objects.delete(name),
};
const open = () => openMemoryEngine({ tables: STATE_TABLES });
const engine = open();
const server = await startServer(engine, { clientPort: 0 });
const zk = await connect(`127.0.0.1:${server.address.port}`);

await check("create with protect", async () => {
  const { path } = await zk.create("/p-", ownBytes("x"), { protect: true, sequential: true });
  equal(path.replace(/[0-9a-f-]{36}/, "UUID").replace(/\d{10}$/, "NUMBER"), "/_c_UUID-p-NUMBER");
});

await check("backUp, verifyFolder and restoreFolder", async () => {
  const folder = new BackupFolder(store);
  for (const path of ["/full", "/increment"]) {
    await zk.create(path);
    await server.commit();
    await backUp(
      folder,
      async (after) => (after ? takeIncrement(engine, after, Date.now()) : takeFull(engine, Date.now())),
      { incremental: true, keep: 14 },
    );
  }
  let restored = 0;
  await restoreFolder(
    folder,
    (parts) => {
      restored = parts.length;
      return restore(open(), parts);
    },
    {},
  );
  equal([objects.size, restored, (await verifyFolder(folder)).unusable.length], [2, 2, 0]);
  const tooEarly = await failure(() => restoreFolder(folder, (parts) => restore(open(), parts), { timeMs: 1 }));
  has(tooEarly, { name: "BackupError", code: "OUT_OF_RANGE" });
});
await zk.close();
await server.stop();
done();
