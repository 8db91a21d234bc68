/** Data whose counters have run for years. It is imported from a ZooKeeper snapshot, which can name any of them. */
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { JuteWriter, OpCode } from "@rookery/protocol/client";
import { outputOf } from "@rookery/testkit/process";
import { rookeryCommand, type Server } from "@rookery/testkit/server";
import { writeTree, ZkTree } from "@rookery/zookeeper-files";

/** Offsets in the Stat of a snapshot. */
const OFFSETS = { version: 32, creates: 36, aversion: 40 };

export interface OldZnode {
  readonly data?: string;
  /** Of the data and of the ACL. */
  readonly version?: number;
  /** How many children it has ever had. */
  readonly creates?: number;
  readonly isContainer?: boolean;
}

/** @param znodes - By their paths, parents first. @param zxid - Its counter becomes the log's index. */
export async function importOldData(server: Server, znodes: Record<string, OldZnode>, zxid = 1n): Promise<void> {
  const tree = new ZkTree();
  for (const [path, { data = "", version = 0, creates = 0, isContainer = false }] of Object.entries(znodes)) {
    const type = isContainer ? OpCode.createContainer : OpCode.create;
    const body = creationOf(path, data, isContainer);
    tree.apply({ session: 0n, cxid: 0, zxid, timeMs: BigInt(Date.now()), type, body });
    const stored = tree.find(path)?.stored;
    if (stored === undefined) throw new Error(`${path} has no parent`);
    stored.writeInt32BE(version | 0, OFFSETS.version);
    stored.writeInt32BE(version | 0, OFFSETS.aversion);
    stored.writeInt32BE(creates | 0, OFFSETS.creates);
  }
  const snapshot = join(server.directory, `snapshot.${zxid.toString(16)}`);
  await writeFile(snapshot, writeTree(tree));
  await outputOf(rookeryCommand(["import", snapshot, "--without-log", "--config", server.config]));
}

function creationOf(path: string, data: string, isContainer: boolean): Buffer {
  const out = new JuteWriter();
  out.string(path);
  out.string(data);
  out.int(-1); // The open ACL.
  if (!isContainer) out.bool(false); // Not ephemeral.
  out.int(-1); // The parent counts one more create.
  return out.take();
}
