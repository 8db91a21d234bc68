/** @rookery/protocol: the README's example, every record of the client's wire byte for byte, transactions as logs hold them. */

import * as wire from "@rookery/protocol/client";
import {
  type Acl,
  AddWatchMode,
  baseName,
  type Codec,
  CREATOR_ALL_ACL,
  CreateFlag,
  counterOf,
  createMode,
  digestId,
  ErrorCode,
  EventType,
  epochOf,
  errorName,
  FRAME_BYTES_MAX,
  FrameSplitter,
  firstSessionId,
  formatSessionId,
  formatZxid,
  getDataRequest,
  ipMatches,
  isDigestAclId,
  isIpAclId,
  JuteReader,
  JuteWriter,
  joinPath,
  KeeperState,
  MULTI_HEADER_BYTES,
  type MultiOperation,
  type MultiResult,
  OPEN_ACL,
  OpCode,
  opName,
  Permission,
  ProtocolError,
  type ProtocolErrorCode,
  parentPath,
  pathProblem,
  READ_ACL,
  type RequestOf,
  type ResponseOf,
  redactDigests,
  requestCodec,
  type requestCodecs,
  requestHeader,
  responseCodec,
  type responseCodecs,
  type SessionId,
  STAT_BYTES,
  type Stat,
  sequenceSuffix,
  sessionId,
  sessionPassword,
  WatcherType,
  Xid,
  type Zxid,
  zxid,
  zxidOf,
} from "@rookery/protocol/client";
import {
  decodePeerMessage,
  decodeTransaction,
  describeTransaction,
  encodePeerMessage,
  encodeTransaction,
  isBulk,
  isConsensus,
  longOf,
  longOfNumber,
  longOfParts,
  NodeKind,
  numberOf,
  PEER_PROTO,
  PeerFrameSplitter,
  type PeerMessage,
  signedOf,
  type Transaction,
  unsignedOf,
  type WireMessage,
} from "@rookery/protocol/peer";
import { check, done, equal, failure, has, ok } from "../../support.js";

await check("the README's example", () => {
  const out = new JuteWriter();
  const mark = out.beginFrame();
  requestHeader.encode(out, { xid: 1, type: OpCode.getData });
  getDataRequest.encode(out, { path: "/jobs", watch: true });
  out.endFrame(mark);
  const seen: unknown[] = [];
  new FrameSplitter().push(out.take(), (buffer, start, end) => {
    const input = new JuteReader(buffer, start, end);
    seen.push(requestHeader.decode(input), getDataRequest.decode(input), input.remaining);
    return true;
  });
  equal(seen, [{ xid: 1, type: 4 }, { path: "/jobs", watch: true }, 0]);
});

const bytes = Buffer.from("data");
const acl: readonly Acl[] = [{ perms: 31, scheme: "world", id: "anyone" }];
const stat: Stat = {
  czxid: 1n,
  mzxid: 2n,
  ctime: 3n,
  mtime: 4n,
  version: 5,
  cversion: 6,
  aversion: 7,
  ephemeralOwner: 8n,
  dataLength: 9,
  numChildren: 10,
  pzxid: 11n,
};
const create = { path: "/a", data: bytes, acl, flags: CreateFlag.EPHEMERAL_SEQUENTIAL };
const operations: readonly MultiOperation[] = [
  { type: OpCode.create, request: create },
  { type: OpCode.create2, request: create },
  { type: OpCode.createContainer, request: create },
  { type: OpCode.createTTL, request: { ...create, ttl: 5n } },
  { type: OpCode.delete, request: { path: "/a", version: 1 } },
  { type: OpCode.setData, request: { path: "/a", data: null, version: 1 } },
  { type: OpCode.check, request: { path: "/a", version: 1 } },
];
const results: readonly MultiResult[] = [
  { type: OpCode.create, response: { path: "/a" } },
  { type: OpCode.create2, response: { path: "/a", stat } },
  { type: OpCode.delete },
  { type: OpCode.check },
  { type: OpCode.setData, response: { stat } },
  { type: OpCode.getData, response: { data: bytes, stat } },
  { type: OpCode.getChildren, response: { children: ["a"] } },
  { type: OpCode.error, err: -101 },
];
const watches = { relativeZxid: 5n, dataWatches: ["/a"], existWatches: [], childWatches: ["/b", "/c"] };
const watchable = { path: "/a", watch: true };

/** As a user writes them, typed by opcode. */
const requests: { readonly [O in keyof typeof requestCodecs]: RequestOf<O> } = {
  [-11]: undefined,
  1: create,
  2: { path: "/a", version: -1 },
  3: watchable,
  4: watchable,
  5: { path: "/a", data: bytes, version: 3 },
  6: { path: "/a" },
  7: { path: "/a", acl, version: 1 },
  8: watchable,
  9: { path: "/" },
  11: undefined,
  12: watchable,
  13: { path: "/a", version: 1 },
  14: { operations },
  15: create,
  16: { joiningServers: "a", leavingServers: null, newMembers: "", curConfigId: 7n },
  17: { path: "/a", type: WatcherType.Any },
  18: { path: "/a", type: WatcherType.Data },
  19: create,
  20: { path: bytes },
  21: { ...create, ttl: 1000n },
  22: {
    operations: [
      { type: OpCode.getData, request: watchable },
      { type: OpCode.getChildren, request: watchable },
    ],
  },
  100: { type: 0, scheme: "digest", auth: bytes },
  101: watches,
  102: { token: bytes },
  103: { prefixPath: "/" },
  104: { path: "/a" },
  105: { ...watches, persistentWatches: ["/p"], persistentRecursiveWatches: null },
  106: { path: "/a", mode: AddWatchMode.persistentRecursive },
  107: undefined,
};
const responses: { readonly [O in keyof typeof responseCodecs]: ResponseOf<O> } = {
  [-11]: undefined,
  1: { path: "/a" },
  2: undefined,
  3: { stat },
  4: { data: bytes, stat },
  5: { stat },
  6: { acl, stat },
  7: { stat },
  8: { children: ["a", "b"] },
  9: { path: "/" },
  11: undefined,
  12: { children: ["a"], stat },
  13: undefined,
  14: { results },
  15: { path: "/a", stat },
  16: { data: bytes, stat },
  17: undefined,
  18: undefined,
  19: { path: "/a", stat },
  20: undefined,
  21: { path: "/a", stat },
  22: { results: results.slice(5) },
  100: undefined,
  101: undefined,
  102: { token: null },
  103: { ephemerals: ["/e"] },
  104: { totalNumber: 3 },
  105: undefined,
  106: { err: 0 },
  107: { clientInfo: [{ authScheme: "digest", user: "ann" }] },
};
const others: Readonly<Record<string, unknown>> = {
  connectRequest: {
    protocolVersion: 0,
    lastZxidSeen: 5n,
    timeoutMs: 10_000,
    sessionId: 7n,
    password: Buffer.alloc(16, 1),
    readOnly: true,
  },
  connectResponse: {
    protocolVersion: 0,
    timeoutMs: 10_000,
    sessionId: 7n,
    password: Buffer.alloc(16, 1),
    readOnly: undefined,
  },
  requestHeader: { xid: 1, type: 2 },
  replyHeader: { xid: 1, zxid: 2n, err: -101 },
  watcherEvent: { type: 1, state: 3, path: "/a" },
  multiHeader: { type: 1, done: false, err: 0 },
  errorResponse: { err: -1 },
  stat,
  acl: acl[0],
  acls: acl,
  id: { scheme: null, id: "x" },
  requestedAcl: { perms: 1, scheme: null, id: null },
  requestedAcls: null,
  clientInfo: { authScheme: "a", user: null },
};

const PASSWORD = "51d0af4ab760fac5eaf29f8f5a96423a";
const TRANSACTIONS: readonly string[] = [
  "090700000000000000100618e8072a180a022f611204646174611a04646174612003280530043801",
  "090700000000000000100618e80732040a022f61",
  "090700000000000000100618e8073a060a022f611804",
  "090700000000000000100618e807420c0a022f611204646174611802",
  "090700000000000000100618e80720c901",
  "090700000000000000100618e8074a03088827",
  "090700000000000000100618e80752040a022f65",
  "090700000000000000100618e8075a240a1a0a180a022f611204646174611a046461746120032805300438010a0230010a022803",
];

/** Of all the above, in this order; ZooKeeper's bytes, which no release may change. */
const GOLDEN = "d267ac3e435c24475a2b066f8c197749";

await check("every record of the client's wire", async () => {
  const all: [string, Codec<unknown> | undefined, unknown][] = [
    ...Object.entries(requests).map(
      ([op, value]) =>
        [`request ${op}`, requestCodec(Number(op)), value] as [string, Codec<unknown> | undefined, unknown],
    ),
    ...Object.entries(responses).map(
      ([op, value]) =>
        [`response ${op}`, responseCodec(Number(op)), value] as [string, Codec<unknown> | undefined, unknown],
    ),
    ...Object.entries(others).map(
      ([name, value]) =>
        [name, (wire as unknown as Record<string, Codec<unknown>>)[name], value] as [
          string,
          Codec<unknown> | undefined,
          unknown,
        ],
    ),
  ];
  const { createHash } = await import("node:crypto");
  const hash = createHash("sha256");
  for (const [name, codec, value] of all) {
    ok(codec !== undefined, `there is a codec for ${name}`);
    const out = new JuteWriter();
    codec.encode(out, value);
    const encoded = Buffer.from(out.take());
    hash.update(`${name} ${encoded.toString("hex")}\n`);
    const input = new JuteReader(encoded);
    equal(codec.decode(input), value, name);
    equal(input.remaining, 0, `what is left of ${name}`);
  }
  equal(hash.digest("hex").slice(0, 32), GOLDEN, "the hash of all bytes");
});

await check("JuteReader, JuteWriter, FrameSplitter", async () => {
  const out = new JuteWriter(64);
  out.int(-1);
  out.uint(0xffff_ffff);
  out.long(-5n);
  out.longParts(1, 2);
  out.bool(true);
  out.byte(7);
  out.string("ä");
  out.string(null);
  out.buffer(null);
  out.buffer(bytes);
  out.raw(Buffer.from([9]));
  out.string("t");
  equal(out.position, out.memory.length === 0 ? 0 : out.position);
  const input = new JuteReader(out.take());
  equal(
    [
      input.int(),
      input.uint(),
      input.long(),
      input.long(),
      input.bool(),
      input.byte(),
      input.string(),
      input.string(),
      input.buffer(),
      `${input.buffer()}`,
    ],
    [-1, 0xffff_ffff, -5n, 0x1_0000_0002n, true, 7, "ä", null, null, "data"],
  );
  input.skip(1);
  equal([input.text(), input.remaining], ["t", 0]);
  has(await failure(() => input.int()), { name: "ProtocolError", code: "TRUNCATED" });
  const codes: readonly ProtocolErrorCode[] = [
    "TRUNCATED",
    "BAD_LENGTH",
    "BAD_COUNT",
    "NULL_VALUE",
    "BAD_TYPE",
    "BAD_FRAME_LENGTH",
    "BAD_CHECKSUM",
    "BAD_MESSAGE",
  ];
  for (const code of codes) has(new ProtocolError(code, "text", 5), { code, value: 5 });
  const splitter = new FrameSplitter(10);
  const frame = Buffer.from([0, 0, 0, 2, 1, 2]);
  const frames: number[] = [];
  const on = (_buffer: Buffer, start: number, end: number) => frames.push(end - start) % 2 === 0;
  equal(
    [
      splitter.push(frame.subarray(0, 5), on),
      splitter.heldBytes > 0,
      splitter.push(Buffer.concat([frame.subarray(5), frame]), on),
      splitter.stopped,
      splitter.resume(on),
      frames,
    ],
    [true, true, false, true, true, [2, 2]],
  );
  has(await failure(() => new FrameSplitter(10).push(Buffer.from([0, 0, 1, 0]), on)), { code: "BAD_FRAME_LENGTH" });
  equal(
    [new FrameSplitter().frameBytesMax, FRAME_BYTES_MAX, STAT_BYTES, MULTI_HEADER_BYTES],
    [1_048_575, 1_048_575, 68, 9],
  );
});

await check("numbers and rules", () => {
  equal(
    [
      OpCode.create2,
      ErrorCode.NONODE,
      errorName(-101),
      opName(4),
      Xid.ping,
      EventType.NodeDeleted,
      KeeperState.SyncConnected,
      Permission.ALL,
      WatcherType.Any,
      CreateFlag.CONTAINER,
    ],
    [15, -101, "NONODE", "getData", -2, 2, 3, 31, 3, 4],
  );
  equal(
    [
      createMode(3),
      createMode(99),
      sequenceSuffix(7),
      sequenceSuffix(-2147483648),
      baseName("/a/b"),
      parentPath("/a/b"),
      joinPath("/", "a"),
    ],
    [{ kind: "ephemeral", sequential: true }, undefined, "0000000007", "-2147483648", "b", "/a", "/a"],
  );
  equal([pathProblem("/a"), typeof pathProblem("a"), typeof pathProblem(null)], [undefined, "string", "string"]);
  equal(
    [
      ipMatches("10.1.2.3", "10.0.0.0/8"),
      isIpAclId("10.0.0.1"),
      isDigestAclId("a:b"),
      digestId("a:b"),
      redactDigests([{ perms: 1, scheme: "digest", id: "a:secret" }])[0]?.id,
    ],
    [true, true, true, "a:3OptnM09ILoVSfbZtd3mB0IViII=", "a:x"],
  );
  const [id, at]: [SessionId, Zxid] = [sessionId(5n), zxid(1, 2)];
  equal(
    [
      formatSessionId(id),
      formatZxid(at),
      zxidOf(at),
      epochOf(at),
      counterOf(at),
      Buffer.from(sessionPassword(5n)).toString("hex"),
      firstSessionId(1, 0) >> 56n,
    ],
    ["0x0000000000000005", "0x100000002", at, 1, 2, PASSWORD, 1n],
  );
  equal([OPEN_ACL[0]?.perms, READ_ACL[0]?.perms, CREATOR_ALL_ACL[0]?.scheme], [31, 1, "auth"]);
});

await check("transactions, as logs hold them", () => {
  const head = { session: longOf(7n), xid: 3, timeMs: longOfNumber(1000) };
  const made = {
    path: "/a",
    data: bytes,
    acl: bytes,
    kind: NodeKind.TTL,
    ttlMs: longOfParts(0, 5),
    parentCversion: 2,
    withStat: true,
  };
  const changes: readonly Transaction[] = [
    { ...head, create: made },
    { ...head, delete: { path: "/a" } },
    { ...head, setData: { path: "/a", data: null, version: 2 } },
    { ...head, setAcl: { path: "/a", acl: bytes, aversion: 1 } },
    { ...head, failure: -101 },
    { ...head, createSession: { timeoutMs: 5000 } },
    { ...head, closeSession: { paths: ["/e"] } },
    { ...head, multi: { operations: [{ create: made }, { check: true }, { failure: -2 }] } },
  ];
  const old = TRANSACTIONS.map((hex) => describeTransaction(decodeTransaction(Buffer.from(hex, "hex"))));
  equal(
    old,
    changes.map((change) => describeTransaction(decodeTransaction(encodeTransaction(change)))),
    "what the old bytes say",
  );
  has(describeTransaction(decodeTransaction(Buffer.from(TRANSACTIONS[0] as string, "hex"))), {
    session: "7",
    xid: 3,
    timeMs: "1000",
    create: {
      path: "/a",
      data: "ZGF0YQ==",
      acl: "ZGF0YQ==",
      kind: "TTL",
      ttlMs: "5",
      parentCversion: 2,
      withStat: true,
    },
  });
  equal(
    [unsignedOf(longOf(2n ** 63n)), signedOf(longOf(2n ** 64n - 1n)), numberOf(longOfNumber(5))],
    [2n ** 63n, -1n, 5],
  );
});

await check("messages between members", () => {
  const messages: readonly WireMessage[] = [
    { type: "ping" },
    { type: "readIndex", id: 5 },
    { type: "followMe", epoch: 3 },
    { type: "append", epoch: 1, prev: { index: 0, epoch: 0, counter: 0, chain: 0 }, entries: [], commit: 0, sentAt: 5 },
  ];
  const seen: WireMessage[] = [];
  const splitter = new PeerFrameSplitter(1 << 20);
  for (const message of messages)
    splitter.push(encodePeerMessage(message), (each) => {
      seen.push(each);
      return true;
    });
  equal(seen, messages);
  equal(
    [
      isConsensus(messages[1] as PeerMessage),
      isBulk(messages[1] as PeerMessage),
      typeof PEER_PROTO.min,
      typeof decodePeerMessage,
    ],
    [true, false, "number", "function"],
  );
});
done();
