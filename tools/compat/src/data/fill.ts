import { CREATOR_ALL_ACL, CreateFlag, digestId, OPEN_ACL, OpCode } from "@rookery/protocol/client";
import type { RawClient } from "@rookery/testkit/client";
import type { Context } from "../context.ts";
import { create } from "./tree.ts";

const { PERSISTENT, PERSISTENT_SEQUENTIAL: SEQUENTIAL, EPHEMERAL, CONTAINER } = CreateFlag;
const READ_ONLY = { perms: 1, scheme: "world", id: "anyone" };

/** Name, data, flags and ACL. */
const ZNODES: readonly (Parameters<typeof create> extends [unknown, ...infer Rest] ? Rest : never)[] = [
  ["null", null],
  ["binary", Buffer.from(Array.from({ length: 256 }, (_, byte) => byte))],
  ["grüße, 世界, \u00a0 и так далее", "äöü 🐦"],
  ["n".repeat(2500), "a name longer than a key of the store"],
  ["changed"],
  ["queue"],
  ["queue/job-", "waiting", SEQUENTIAL],
  ["emptied"],
  ["container", "", CONTAINER],
  ["container/child"],
  ["container-unused", "", CONTAINER],
  ["ttl", "", CreateFlag.PERSISTENT_WITH_TTL],
  ["ttl-", "", CreateFlag.PERSISTENT_SEQUENTIAL_WITH_TTL],
  ["acl-auth", "", PERSISTENT, CREATOR_ALL_ACL],
  ["acl-digest", "only for bob", PERSISTENT, [{ perms: 31, scheme: "digest", id: digestId("bob:bobs") }]],
  ["acl-mixed", "", PERSISTENT, [READ_ONLY, { perms: 14, scheme: "ip", id: "10.0.0.0/8" }]],
  ["ephemeral-gone", "", EPHEMERAL],
  ["quota", "12345"],
];

/**
 * Makes every kind of znode and of change below `root`.
 * @param largeBytes - The size of the one large value.
 * @returns The session that owns the ephemerals.
 */
export async function fill(context: Context, port: number, root: string, largeBytes = 900_000): Promise<RawClient> {
  const client = await context.client(port);
  const at = (name: string) => `${root}/${name}`;
  await create(client, root);
  await create(client, at("large"), Buffer.alloc(largeBytes, "Every byte of a large znode must be there again. "));
  for (const [name, ...rest] of ZNODES) await create(client, at(name), ...rest);
  for (const name of ["queue", "emptied", "emptied"])
    await client.call(OpCode.delete, { path: await create(client, at(`${name}/job-`), "", SEQUENTIAL), version: -1 });
  await client.call(OpCode.setACL, { path: at("changed"), acl: [...OPEN_ACL, READ_ONLY], version: -1 });

  const quota = `/zookeeper/quota${at("quota")}`;
  for (const path of [`/zookeeper/quota${root}`, quota]) await create(client, path);
  await create(client, `${quota}/zookeeper_limits`, "count=10,bytes=1000=;byteHardLimit=2000;countHardLimit=20");
  await create(client, `${quota}/zookeeper_stats`, "count=0,bytes=0");
  await create(client, at("quota/child"), "678");

  // The second one fails, and is logged as an error.
  for (const name of ["multi", "multi-failed"])
    await client.request(OpCode.multi, {
      operations: [
        { type: OpCode.create, request: { path: at(name), data: null, acl: OPEN_ACL, flags: PERSISTENT } },
        { type: OpCode.setData, request: { path: at("changed"), data: Buffer.from(name), version: 0 } },
      ],
    });
  await client.close();

  const owner = await context.client(port, { auth: null, timeoutMs: 3_600_000 });
  await create(owner, at("ephemeral"), "mine", EPHEMERAL);
  await create(owner, at("queue/job-"), "mine too", CreateFlag.EPHEMERAL_SEQUENTIAL);
  return owner;
}
