/** Makes a data directory with a million znodes, in the seconds that an import of ZooKeeper's data takes. */
import { importTree } from "@rookery/backup";
import { STATE_TABLES } from "@rookery/server";
import { openLmdbEngine } from "@rookery/storage-lmdb";

type Tree = Parameters<typeof importTree>[1];
type Znode = Tree["root"];

/** `world:anyone:cdrwa` as the client wire has it. */
const OPEN_ACL = Buffer.from("000000010000001f00000005776f726c6400000006616e796f6e65", "hex");
/** A Stat as ZooKeeper stores it, and the offset of its cversion. */
const STORED = { bytes: 60, cversion: 36 };

function znode(children?: ReadonlyMap<string, Znode>): Znode {
  const stored = Buffer.alloc(STORED.bytes);
  stored.writeInt32BE(children?.size ?? 0, STORED.cversion);
  return { data: Buffer.alloc(0), acl: OPEN_ACL, stored, children } as unknown as Znode;
}

/** @param shelves - How many children each znode below the root has, by its name. */
export async function writeTree(directory: string, shelves: Readonly<Record<string, number>>): Promise<void> {
  const leaf = znode();
  const top = Object.entries(shelves).map(([name, count]) => {
    const digits = String(count - 1).length;
    const names = Array.from({ length: count }, (_, at) => [`job-${String(at).padStart(digits, "0")}`, leaf] as const);
    return [name, znode(new Map(names))] as const;
  });
  const system = znode(new Map(["config", "quota"].map((name) => [name, leaf])));
  const root = znode(new Map([...top, ["zookeeper", system]]));
  const engine = await openLmdbEngine({ directory, tables: STATE_TABLES, sid: 1 });
  await importTree(engine, { root, sessions: new Map(), zxid: 1n << 32n } as Tree, 1);
  await engine.close();
}
