/** @rookery/tree: the README's example, reads, watches, sessions, commits. */
import {
  CreateFlag,
  createRequest,
  getDataResponse,
  JuteReader,
  JuteWriter,
  OPEN_ACL,
  OpCode,
  Permission,
} from "@rookery/protocol/client";
import { openMemoryEngine } from "@rookery/storage";
import {
  type AuthConfig,
  addIdentities,
  answerRead,
  applyTransaction,
  authenticate,
  decodeTransaction,
  encodeTransaction,
  type Identity,
  KIND,
  type OperationResult,
  type PrepareConfig,
  Preparer,
  permits,
  type Reader,
  type Requester,
  STATE_TABLES,
  sessionIdOf,
  type Transaction,
  Tree,
  type TreeOptions,
  WatchManager,
  type Znode,
} from "@rookery/tree";
import { check, done, equal, has, ok } from "../../support.js";

const auth: AuthConfig = { skipAcl: false, digestEnabled: true, digestAlgorithm: "sha1", superDigest: undefined };
const config: PrepareConfig = { ...auth, extendedTypes: true, enforceQuota: false, reconfigEnabled: false };
const options: TreeOptions = { cacheBytesMax: 64 << 20, childrenHeldMax: 100 };

await check("the README's example", () => {
  const engine = openMemoryEngine({ tables: STATE_TABLES });
  const tree = new Tree(engine.state, { cacheBytesMax: 64 << 20 });
  const preparer = new Preparer(tree, config, () => {});
  const request = new JuteWriter();
  createRequest.encode(request, {
    path: "/job-",
    data: Buffer.from("queued"),
    acl: OPEN_ACL,
    flags: CreateFlag.PERSISTENT_SEQUENTIAL,
  });
  const who = { sessionHigh: 0, sessionLow: 1, identities: [] };
  const transaction = preparer.prepare(OpCode.create, new JuteReader(request.take()), who, 1, 1, Date.now());
  applyTransaction(tree, { index: 1, epoch: 1, counter: 1, chain: 0 }, transaction);
  equal(tree.find("/job-0000000000")?.data()?.toString(), "queued");
});

await check("sessions, ephemerals, watches, reads, a commit and a tree opened again", async () => {
  const engine = openMemoryEngine({ tables: STATE_TABLES });
  const tree = new Tree(engine.state, options);
  const preparer = new Preparer(tree, config, () => {});
  const who: Requester = { sessionHigh: 0, sessionLow: 9, identities: [] };
  let index = 0;
  const apply = (made: Transaction): OperationResult[] => {
    const results: OperationResult[] = [];
    index++;
    applyTransaction(
      tree,
      { index, epoch: 1, counter: index, chain: 0 },
      decodeTransaction(encodeTransaction(made)),
      results,
    );
    return results;
  };
  const opened = preparer.prepareSession(9n, who, 5000, 0, 1, 1000);
  equal(sessionIdOf(opened), 9n);
  apply(opened);
  equal(tree.sessions.get(9n)?.timeoutMs, 5000);
  const heard: string[] = [];
  const reader: Reader = {
    identities: [],
    treeSession: tree.sessions.get(9n),
    notify: (type, path) => heard.push(`${type} ${path}`),
    notifyNow: () => {},
  };
  tree.watches.addPersistentRecursive("/", reader);
  const request = new JuteWriter();
  createRequest.encode(request, { path: "/e", data: Buffer.from("mine"), acl: OPEN_ACL, flags: CreateFlag.EPHEMERAL });
  equal(apply(preparer.prepare(OpCode.create, new JuteReader(request.take()), who, 1, 2, 1000)), []);
  const node = tree.find("/e") as Znode;
  has(
    node,
    {
      path: "/e",
      name: "e",
      kind: KIND.ephemeral,
      owner: 9n,
      version: 0,
      numChildren: 0,
      dataLength: 4,
      mtimeMs: 1000,
    },
    "znode",
  );
  equal(
    [heard, tree.nodeCount, tree.ephemeralCount, tree.watches instanceof WatchManager, tree.watches.count],
    [["1 /e"], 5, 1, true, 1],
  );
  const ask = new JuteWriter();
  ask.string("/e");
  ask.bool(false);
  const out = new JuteWriter();
  equal(answerRead(OpCode.getData, new JuteReader(ask.take()), out, tree, reader, auth), 0);
  equal(`${getDataResponse.decode(new JuteReader(out.take())).data}`, "mine");
  ok(typeof tree.digest === "number" && tree.digestOf(index) === tree.digest, "a digest of every index");
  const entries = engine.log;
  ok(entries.last.index === 0, "a log nobody appended to");
  const { changes } = tree.takeCommit();
  await engine.state.commit(changes, { index: 0, epoch: 0, counter: 0, chain: 0 });
  tree.commitDone();
  const again = new Tree(engine.state, options);
  equal([`${again.find("/e")?.data()}`, again.sessions.size, again.digest], ["mine", 1, tree.digest]);
  apply(preparer.prepareClose(9n, who, [], 2, 3, 1000));
  equal([tree.find("/e"), tree.sessions.size, heard], [undefined, 0, ["1 /e", "2 /e"]]);
});

await check("identities and permissions", () => {
  const held = authenticate("digest", Buffer.from("ann:secret"), "127.0.0.1", auth) as readonly Identity[];
  equal([held[0]?.scheme, authenticate("nonsense", null, "127.0.0.1", auth)], ["digest", undefined]);
  equal(addIdentities(held, held).length, 1);
  const tree = new Tree(openMemoryEngine({ tables: STATE_TABLES }).state, options);
  equal(
    [permits(tree.openAcl, Permission.READ, [], auth), STATE_TABLES.slice(0, 6)],
    [true, ["meta", "node", "acl", "session", "ephemeral", "due"]],
  );
});
done();
