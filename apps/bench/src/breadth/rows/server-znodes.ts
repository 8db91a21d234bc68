/** The server's operations on znodes: values, names, children, multis, ACLs and quotas. */
import { type Acl, ErrorCode, OPEN_ACL, OpCode } from "@rookery/protocol/client";
import { inserts } from "../../instructions/loads.ts";
import { exchange } from "../../load/connection.ts";
import { childOf, children, clientOf, createAll, removeTree, USER, value, znode } from "../fixtures.ts";
import { inTurn, type Row, range, SMALL, type Stage } from "../row.ts";
import {
  AUTH,
  create,
  FLAGS,
  get,
  load,
  multi,
  type Request,
  remove,
  request,
  send,
  sessionOf,
  set,
} from "./requests.ts";

const VALUES = [100, 1_000_000] as const;
const SIBLINGS = [10, 10_000] as const;
const CHILDREN = [10, 100_000] as const;
const ALL = 31;

/** A new child of the row's znode. */
function newChild({ path, fresh }: Stage): string {
  return `${path}/${fresh().slice(-8)}`;
}

/** A row of pipelined requests beside many znodes. */
function among(name: string, make: (stage: Stage, at: number) => Request, error?: number): Row {
  return {
    name: `${name}, among # znodes`,
    sizes: SIBLINGS,
    given: children,
    prepare: (stage) => load(stage, (at) => make(stage, at), error === undefined ? {} : { error }),
  };
}

function anyChild({ path, size }: Stage, at: number): string {
  return childOf(path, at % size);
}

function creation(stage: Stage, flags: number) {
  return { path: newChild(stage), data: SMALL, acl: OPEN_ACL, flags };
}

const VALUE_ROWS: readonly Row[] = [
  {
    name: "getData of # B",
    sizes: VALUES,
    isLinear: true,
    given: value,
    prepare: (stage) => load(stage, () => get(stage.path), depthFor(stage.size)),
  },
  {
    name: "setData of # B",
    sizes: VALUES,
    isLinear: true,
    given: znode,
    prepare(stage) {
      const write = set(stage.path, Buffer.alloc(stage.size, "v"));
      return load(stage, () => write, depthFor(stage.size));
    },
  },
  {
    name: "create of # B",
    buys: "values that are kept on disk, and not on the heap",
    sizes: [100, 100_000],
    isLinear: true,
    given: znode,
    prepare(stage) {
      const data = Buffer.alloc(stage.size, "v");
      return load(stage, () => create(newChild(stage), 0, OPEN_ACL, data), depthFor(stage.size));
    },
  },
  among("exists", (stage, at) => request(OpCode.exists, { path: anyChild(stage, at), watch: false })),
  among(
    "exists that finds nothing",
    ({ path }, at) => request(OpCode.exists, { path: `${path}/no-${at}`, watch: false }),
    ErrorCode.NONODE,
  ),
  among("create that fails", (stage, at) => create(anyChild(stage, at)), ErrorCode.NODEEXISTS),
  among("create2, ephemeral and sequential", (stage) =>
    request(OpCode.create2, creation(stage, FLAGS.ephemeral | FLAGS.sequential)),
  ),
  among("createContainer", (stage) => request(OpCode.createContainer, creation(stage, FLAGS.container))),
  among("createTTL", (stage) => request(OpCode.createTTL, { ...creation(stage, FLAGS.ttl), ttl: 3_600_000n })),
  among("sync", ({ path }) => request(OpCode.sync, { path })),
  {
    name: "delete, among # znodes",
    sizes: SIBLINGS,
    given: children,
    async prepare(stage) {
      const session = await sessionOf(stage);
      const pathOf = (at: number) => `${stage.path}/doomed-${at}`;
      return {
        before: (repeats) => createAll(stage.setup, repeats, pathOf),
        run: (repeats) => send(session, repeats, (at) => remove(pathOf(at))),
      };
    },
  },
];

/** Clients send large values one at a time. */
export function depthFor(bytes: number) {
  return bytes >= 10_000 ? { depth: 1 } : {};
}

const NAME_ROWS = [
  { what: "# levels deep", sizes: [2, 50], below: (size: number) => "/level".repeat(size) },
  { what: "a name of # bytes", sizes: [20, 1000], below: (size: number) => `/${"n".repeat(size)}` },
  { what: "a name of # Chinese letters", sizes: [5, 300], below: (size: number) => `/${"服".repeat(size)}` },
].flatMap(({ what, sizes, below }): Row[] => {
  const shared: Omit<Row, "name" | "prepare"> = {
    sizes: sizes as [number, number],
    isLinear: true,
    given: ({ setup, path, size }) => setup.ensurePath(path + below(size)),
  };
  return [
    { ...shared, name: `getData, ${what}`, prepare: (stage) => load(stage, () => get(stage.path + below(stage.size))) },
    {
      ...shared,
      name: `create and delete, ${what}`,
      prepare(stage) {
        const path = `${stage.path}${below(stage.size)}-new`;
        return load(stage, (at) => (at % 2 === 0 ? create(path, FLAGS.ephemeral) : remove(path)));
      },
    },
  ];
});

function listing(name: string, prepare: Row["prepare"], more?: Partial<Row>): Row {
  return { name, sizes: CHILDREN, isLinear: true, given: children, prepare, ...more };
}

const CHILD_ROWS: readonly Row[] = [
  listing("getChildren of #", (stage) =>
    load(stage, () => request(OpCode.getChildren, { path: stage.path, watch: false }), depthFor(10 * stage.size)),
  ),
  listing("getChildren2 of #, after a create and a delete", async (stage) => {
    const session = await sessionOf(stage);
    const path = `${stage.path}/new`;
    const steps = [create(path), remove(path), request(OpCode.getChildren2, { path: stage.path, watch: false })];
    return inTurn(() => send(session, steps.length, (at) => steps[at] as Request));
  }),
  {
    ...listing("listChildren of #, in pages where the server has them", async (stage) => {
      const zk = await clientOf(stage);
      return inTurn(async () => {
        for await (const _page of zk.childPages(stage.path));
      });
    }),
    buys: "sorted names, in replies of a bounded size",
  },
  listing(
    "getChildrenPaginated, the first page of #",
    (stage) => {
      const page = { path: stage.path, watch: false, maxReturned: 1000, minCzxid: -1n, czxidOffset: 0 };
      return load(stage, () => request(OpCode.getChildrenPaginated, page), { depth: 1 });
    },
    { sizes: SIBLINGS, alone: "only LinkedIn's ZooKeeper has it" },
  ),
  listing(
    "getAllChildrenNumber of #",
    (stage) => load(stage, () => request(OpCode.getAllChildrenNumber, { path: stage.path }), { depth: 1 }),
    { sizes: SIBLINGS },
  ),
  {
    name: "getChildren2 of 10, among # parents",
    sizes: [10, 2000],
    async given(stage) {
      await children(stage);
      await createAll(stage.setup, 10 * stage.size, (at) => `${childOf(stage.path, at % stage.size)}/${at}`);
    },
    prepare: (stage) => load(stage, (at) => request(OpCode.getChildren2, { path: anyChild(stage, at), watch: false })),
  },
];

function batch(name: string, make: (paths: readonly string[]) => Request, large = 2000): Row {
  return {
    name,
    sizes: [10, large],
    isLinear: true,
    given: children,
    prepare(stage) {
      const all = make(range(stage.size).map((at) => childOf(stage.path, at)));
      return load(stage, () => all, depthFor(100 * stage.size));
    },
  };
}

const MULTI_ROWS: readonly Row[] = [
  batch("multi of # sets", (paths) => multi(paths.map((path) => set(path)))),
  batch("multi of # times check, create and delete", (paths) =>
    multi(
      paths.flatMap((path) => [request(OpCode.check, { path, version: -1 }), create(`${path}/a`), remove(`${path}/a`)]),
    ),
  ),
  batch(
    "multiRead of #",
    (paths) =>
      multi(
        paths.map((path) => get(path)),
        OpCode.multiRead,
      ),
    1000,
  ),
  {
    name: "multi of ClickHouse's inserts, # in flight",
    sizes: [1, 60],
    async prepare(stage) {
      const session = await sessionOf(stage);
      const { setup, take, onApplied } = inserts(stage.fresh());
      for (const level of setup) await exchange(session, Buffer.concat(level), level.length);
      const batch = inTurn(() => exchange(session, take(stage.size), stage.size).then(onApplied));
      return async (repeats) => stage.size * (await batch(repeats));
    },
  },
];

function digestOf(user: number | string): Acl {
  return { perms: ALL, scheme: "digest", id: `user${user}:${"A".repeat(27)}=` };
}

/** Only the last entry admits the session. */
const ACLS = {
  digest: (size: number) => [...range(size - 1).map(digestOf), { perms: ALL, scheme: "digest", id: USER.digest }],
  ip: (size: number) =>
    range(size).map((at) => {
      const id = at === size - 1 ? "127.0.0.0/8" : `10.${at >> 8}.${at & 255}.0/24`;
      return { perms: ALL, scheme: "ip", id };
    }),
};

function guarded(
  name: string,
  scheme: keyof typeof ACLS,
  make: (stage: Stage, acl: Acl[], at: number) => Request,
): Row {
  return {
    name: `${name}, with # ${scheme} entries in the ACL`,
    sizes: [1, 200],
    isLinear: true,
    given: ({ setup, path, size }) => setup.create(path, SMALL, { acl: ACLS[scheme](size) }),
    prepare(stage) {
      const acl = ACLS[scheme](stage.size);
      return load(stage, (at) => make(stage, acl, at), { first: [AUTH] });
    },
  };
}

const ACL_ROWS: readonly Row[] = [
  ...(["digest", "ip"] as const).flatMap((scheme) => [
    guarded("getData", scheme, ({ path }) => get(path)),
    guarded("create", scheme, (stage, acl) => create(newChild(stage), 0, acl)),
  ]),
  guarded("getACL", "digest", ({ path }) => request(OpCode.getACL, { path })),
  guarded("setACL", "digest", ({ path }, acl, at) =>
    request(OpCode.setACL, { path, acl: [digestOf(`x${at % 2}`), ...acl], version: -1 }),
  ),
  among("create with an ACL of its own", (stage) => {
    const path = newChild(stage);
    return create(path, 0, [digestOf(path.slice(-8)), ...OPEN_ACL]);
  }),
  {
    name: "create under one of # quotas",
    sizes: [1, 1000],
    given: children,
    async prepare(stage) {
      const { setup, path, size, later } = stage;
      const quotas = `/zookeeper/quota${path}`;
      later({ close: () => removeTree(setup, quotas.slice(0, quotas.lastIndexOf("/"))) });
      await setup.ensurePath(quotas);
      const files = {
        "": "",
        "/zookeeper_limits": "count=-1,bytes=-1=;byteHardLimit=1000000000;countHardLimit=1000000",
        "/zookeeper_stats": "count=0,bytes=0",
      };
      for (const [name, data] of Object.entries(files)) {
        await createAll(
          setup,
          size,
          (at) => childOf(quotas, at) + name,
          () => data,
        );
      }
      return load(stage, (at) => create(`${anyChild(stage, at)}/n-`, FLAGS.sequential));
    },
  },
];

export const ZNODE_ROWS: readonly Row[] = [...VALUE_ROWS, ...NAME_ROWS, ...CHILD_ROWS, ...MULTI_ROWS, ...ACL_ROWS];
