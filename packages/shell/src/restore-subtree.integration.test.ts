import { Writable } from "node:stream";
import { connect, OPEN_ACL, Permission } from "@rookery/client";
import { digestId } from "@rookery/protocol/client";
import { startTestServer } from "@rookery/server/testing";
import { expect, it } from "vitest";
import { Output } from "./output.ts";
import { restoreSubtree, type StoredZnode } from "./restore-subtree.ts";

const APP_ACL = [{ scheme: "digest", id: digestId("app:password"), perms: Permission.ALL }];
/** More than one batch of writes. */
const CHILDREN = 400;

const as = (credentials: string) => ({ auth: [{ scheme: "digest", credentials }] });

/** `/app` belongs to its application alone. */
function* storedZnodes(root: string, onChild: (number: number) => void): Generator<StoredZnode> {
  if (root !== "/app") return;
  const znode = { data: Buffer.from("x"), mode: "persistent", ttlMs: 0, sequence: 0, mtimeMs: 1 } as const;
  yield { ...znode, path: root, acl: APP_ACL };
  for (let number = 0; number < CHILDREN; number++) {
    onChild(number);
    yield { ...znode, path: `${root}/${1000 + number}`, acl: OPEN_ACL };
  }
}

it("an operator whom the restored ACL does not name can complete an interrupted restore", async () => {
  await using server = await startTestServer();
  const sink = new Writable({ write: (_chunk, _encoding, done) => done() });
  const restore = (interruptAt?: number) => {
    const interrupted = new AbortController();
    const subtree = (root: string) => storedZnodes(root, (number) => number === interruptAt && interrupted.abort());
    return restoreSubtree({
      path: "/app",
      servers: server.connectString,
      connectOptions: as("operator:password"),
      flags: [],
      output: new Output({ out: sink, err: sink, outIsTerminal: false, errIsTerminal: false, colour: false }),
      signal: interrupted.signal,
      open: async () => ({ asOf: "then", subtree, [Symbol.asyncDispose]: async () => {} }),
    });
  };
  await using zk = await connect(server.connectString, as("app:password"));
  expect(await restore(300)).not.toBe(0);
  // The operator's address, which other clients share, has no permission.
  expect((await zk.getAcl("/app")).acl.map(({ id }) => id)).toEqual([
    digestId("app:password"),
    digestId("operator:password"),
  ]);
  expect(await restore()).toBe(0);
  expect(await zk.getAcl("/app")).toMatchObject({ acl: APP_ACL, stat: { numChildren: CHILDREN } });
});
