/** @rookery/client: every method and option, as its README has them. */
import diagnostics from "node:diagnostics_channel";
import { connect as connectSocket } from "node:net";
import { createServer } from "node:tls";
import {
  type Acl,
  type AclResult,
  type CallMessage,
  type CallOptions,
  type ChildrenResult,
  type Client,
  type ClientStats,
  type CloseOptions,
  type ConnectionMessage,
  type ConnectOptions,
  CoordinationError,
  type CoordinationErrorCode,
  type CoordinationErrorOptions,
  CREATOR_ALL_ACL,
  type CreateMode,
  type CreateOptions,
  type CreateResult,
  connect,
  type DigestMd5Credentials,
  digestId,
  type EnsureOptions,
  epochOf,
  formatSessionId,
  formatZxid,
  type GapEvent,
  type GetResult,
  type Identity,
  isCoordinationError,
  isTransient,
  type NodeEvent,
  OPEN_ACL,
  type Outcome,
  Permission,
  READ_ACL,
  ReadBatch,
  type ReconfigureOptions,
  type RetryOptions,
  retry,
  type Servers,
  type SessionCredentials,
  type SessionEvents,
  type SessionId,
  type SessionState,
  type Stat,
  type StateMessage,
  sessionId,
  Transaction,
  type TransactionCreateOptions,
  TransactionError,
  type TransactionVersionOptions,
  type VersionOptions,
  Watch,
  type WatchableOptions,
  type WatchEvent,
  type WatchListener,
  type WatchOptions,
  type Zxid,
  zxid,
} from "@rookery/client";
import { startTestServer } from "@rookery/server/testing";
import { check, done, equal, failure, has, ok, pause, until } from "./support.ts";

const server = await startTestServer({ tickTimeMs: 500, superPassword: "root" });
const servers = server.connectString;

await check("the README's first example", async () => {
  await using zk = await connect(servers);
  const made: CreateResult = await zk.create("/jobs/1", "queued", { parents: true });
  equal(made.path, "/jobs/1");
  const watch: Watch = await zk.watch("/jobs", { recursive: true });
  const { data, stat }: GetResult = await zk.get("/jobs/1");
  equal(
    await zk.set("/jobs/1", `${data}, then done`, { version: stat.version }).then((after: Stat) => after.version),
    1,
  );
  for await (const event of watch) {
    equal(`${event.type} ${event.path}`, "changed /jobs/1");
    if (event.type === "changed") break;
  }
  equal(`${(await zk.get("/jobs/1")).data}`, "queued, then done");
});

await check("every option of connect", async () => {
  const options: ConnectOptions = {
    sessionTimeoutMs: 10_000,
    connectTimeoutMs: 5000,
    callTimeoutMs: 5000,
    signal: new AbortController().signal,
    readOnly: true,
    renewSession: false,
    session: undefined,
    auth: [
      { scheme: "digest", credentials: "ann:secret" },
      { scheme: "digest", credentials: Buffer.from("bob:secret") },
    ],
    sasl: undefined,
    tls: undefined,
    acl: OPEN_ACL,
    inFlightMax: 10,
    waitingMax: 20,
    requestBytesMax: 100_000,
    replyBytesMax: 1_000_000,
  };
  const zk: Client = await connect(servers, options);
  const ids: readonly Identity[] = await zk.whoAmI();
  equal(
    ids.filter(({ scheme }) => scheme === "digest").map(({ id }) => id),
    ["ann", "bob"],
  );
  has(await failure(() => zk.create("/big", Buffer.alloc(200_000))), {
    code: "REQUEST_TOO_LARGE",
    outcome: "not-applied",
  });
  has(await failure(() => Promise.all(Array.from({ length: 100 }, () => zk.exists("/")))), { code: "OVERLOADED" });
  await zk.close();
  for (const [name, value] of Object.entries({
    sessionTimeoutMs: 0,
    nonsense: 1,
    auth: "x",
    session: {},
    tls: 1,
    sasl: {},
  }))
    has(
      await failure(() => connect(servers, { [name]: value } as never)),
      { name: "CoordinationError", code: "BAD_ARGUMENTS" },
      `the error for ${name}`,
    );
  const sasl: DigestMd5Credentials = { user: "u", password: "p" };
  ok(({ sasl } satisfies ConnectOptions).sasl.user, "sasl has user and password");
});

await check("servers as text, list, function; a chroot; ensurePath", async () => {
  const forms: readonly Servers[] = [
    `${servers},${servers}/app`,
    [servers],
    () => servers,
    async () => `${servers}/app`,
  ];
  for (const form of forms) {
    const zk = await connect(form);
    const chrooted = zk.chroot !== "/" && zk.chroot !== "";
    await zk.ensurePath("/");
    await zk.ensurePath("/x/y", { acl: OPEN_ACL, container: true, timeoutMs: 5000 } satisfies EnsureOptions);
    equal(zk.server?.includes(`${server.port}`), true, "server");
    equal((await zk.create("/in", "")).path, "/in");
    equal(
      await zk.exists("/app/in").then((stat) => stat !== undefined),
      false,
      "a path is below the chroot, /app/in in it",
    );
    const outside = await connect(servers);
    equal((await outside.exists(chrooted ? "/app/in" : "/in")) !== undefined, true, "the znode's place");
    equal(await outside.deleteRecursive(chrooted ? "/app/in" : "/in"), 1, "the count of deleteRecursive");
    await Promise.all([zk.close(), outside.close()]);
  }
  has(await failure(() => connect("127.0.0.1:notaport")), { code: "BAD_ARGUMENTS" });
});

const zk = await connect(servers, { sessionTimeoutMs: 10_000 });

await check("create with every mode and option, exists, getChildren, Stat", async () => {
  const modes: Record<CreateMode, CreateOptions> = {
    persistent: {
      mode: "persistent",
      acl: [{ perms: Permission.ALL, scheme: "world", id: "anyone" }],
      timeoutMs: 5000,
      signal: new AbortController().signal,
    },
    ephemeral: { mode: "ephemeral" },
    container: { mode: "container" },
    ttl: { mode: "ttl", ttlMs: 100_000 },
  };
  await zk.create("/c");
  for (const [name, options] of Object.entries(modes)) {
    equal((await zk.create(`/c/${name}`, Buffer.from("1"), options)).path, `/c/${name}`);
    if (name !== "container")
      ok(
        /^\/c\/q-\d{10}$/.test((await zk.create("/c/q-", "", { ...options, sequential: true })).path),
        `${name}, sequential`,
      );
  }
  equal((await zk.create("/c/deep/er/x", "", { parents: "container" })).stat.dataLength, 0);
  const stat = (await zk.exists("/c/ephemeral")) as Stat;
  const { czxid, mzxid, pzxid, ephemeralOwner }: { czxid: Zxid; mzxid: Zxid; pzxid: Zxid; ephemeralOwner: SessionId } =
    stat;
  equal(
    [typeof czxid, mzxid === czxid, pzxid === czxid, ephemeralOwner === zk.sessionId],
    ["bigint", true, true, true],
  );
  has(stat, { version: 0, cversion: 0, aversion: 0, dataLength: 1, numChildren: 0 });
  ok(
    Math.abs(stat.ctimeMs - Date.now()) < 60_000 && stat.mtimeMs === stat.ctimeMs,
    "ctimeMs and mtimeMs are ms since 1970",
  );
  const { children, stat: parent }: ChildrenResult = await zk.getChildren("/c", { timeoutMs: 5000 });
  equal([children.length, parent.numChildren], [8, 8]);
  equal(await zk.exists("/nowhere"), undefined);
  equal(await zk.getAllChildrenNumber("/c", { timeoutMs: 5000 }), 10);
  equal([...(await zk.getEphemerals("/c", {}))].length, 2);
  equal((await zk.getEphemerals()).length, 2);
});

await check("set, delete with versions; subtree; deleteRecursive; sync", async () => {
  const options: VersionOptions = { version: 0, timeoutMs: 1000, signal: undefined };
  await zk.create("/v", "0");
  equal((await zk.set("/v", "1", options)).version, 1);
  has(await failure(() => zk.set("/v", "1", options)), { code: "BAD_VERSION", path: "/v", outcome: "not-applied" });
  await zk.sync();
  await zk.sync("/v", { timeoutMs: 5000 });
  await zk.delete("/v", { version: 1 });
  await zk.create("/s/a/b", "", { parents: true });
  const seen: string[] = [];
  for await (const path of zk.subtree("/s", { timeoutMs: 5000 })) seen.push(path);
  equal(seen.sort(), ["/s", "/s/a", "/s/a/b"]);
  equal(await zk.deleteRecursive("/s", { timeoutMs: 5000 }), 3);
});

await check("ACLs and identities", async () => {
  const acl: readonly Acl[] = [
    { perms: Permission.READ | Permission.ADMIN, scheme: "digest", id: digestId("ann:secret") },
  ];
  await zk.create("/acl", "secret", { acl });
  has(await failure(() => zk.get("/acl")), { code: "NO_AUTH" });
  const ann = await connect(servers);
  await ann.addAuth("digest", "ann:secret");
  equal(`${(await ann.get("/acl")).data}`, "secret");
  const was: AclResult = await ann.getAcl("/acl", { timeoutMs: 5000 });
  equal([was.acl.length, was.acl[0]?.scheme, was.stat.aversion], [1, "digest", 0]);
  equal((await ann.setAcl("/acl", OPEN_ACL, { version: 0 })).aversion, 1);
  await ann.create("/mine", "", { acl: CREATOR_ALL_ACL });
  has(await failure(() => zk.get("/mine")), { code: "NO_AUTH" });
  await ann.create("/all-read", "", { acl: READ_ACL });
  has(await failure(() => zk.set("/all-read", "")), { code: "NO_AUTH" });
  await ann.close();
  equal(digestId("a:b"), "a:3OptnM09ILoVSfbZtd3mB0IViII=");
  equal(OPEN_ACL, [{ perms: 31, scheme: "world", id: "anyone" }]);
});

await check("a watch that stays: its iterator, onEvent, close, options", async () => {
  const options: WatchOptions = { recursive: false, bufferMax: 2, timeoutMs: 5000 };
  const watch = await zk.watch("/w", options);
  equal([watch.path, watch.recursive, watch instanceof Watch], ["/w", false, true]);
  await zk.create("/w", "");
  const first: IteratorResult<WatchEvent> = await watch.next();
  equal(first.value, { type: "created", path: "/w" } satisfies NodeEvent);
  await zk.create("/w/child", "");
  equal((await watch.next()).value, { type: "childrenChanged", path: "/w" });
  for (let i = 0; i < 5; i++) await zk.set("/w", `${i}`);
  const events: WatchEvent[] = [];
  for (let i = 0; i < 1; i++) events.push((await watch.next()).value);
  await watch.close();
  for await (const event of watch) events.push(event);
  ok(
    events.some((event) => event.type === "gap" && (event satisfies GapEvent).reason === "overflow"),
    "what lags gets a gap of reason overflow",
  );
  const heard: WatchEvent[] = [];
  await using listened = await zk.watch("/w", { recursive: true, onEvent: (event) => heard.push(event) });
  await zk.set("/w/child", "x");
  await zk.delete("/w/child");
  equal(heard, [
    { type: "changed", path: "/w/child" },
    { type: "deleted", path: "/w/child" },
  ]);
  equal(listened.recursive, true);
});

await check("one-shot watches and unwatch", async () => {
  const heard: string[] = [];
  const listener: WatchListener = (event) => heard.push(`${event.type} ${event.path}`);
  const options: WatchableOptions = { watch: listener, timeoutMs: 5000 };
  await zk.exists("/one", options);
  await zk.create("/one", "");
  await zk.get("/one", options);
  await zk.set("/one", "1");
  await zk.getChildren("/one", options);
  await zk.create("/one/a", "");
  await zk.get("/one", options);
  await zk.unwatch("/one", listener);
  await zk.set("/one", "2");
  equal(heard, ["created /one", "changed /one", "childrenChanged /one"]);
  const gone = await connect(servers);
  await gone.get("/one", { watch: listener });
  await gone.close();
  equal(heard.at(-1), "gap /one");
});

await check("transactions and batches of reads", async () => {
  await zk.create("/count", "1");
  await zk.set("/count", "1");
  const creates: TransactionCreateOptions = { mode: "persistent", sequential: true, ttlMs: undefined, acl: OPEN_ACL };
  const versions: TransactionVersionOptions = { version: 1 };
  const transaction = zk
    .transaction()
    .create("/t-", "x", creates)
    .set("/count", "2", versions)
    .check("/count")
    .create("/gone")
    .delete("/gone");
  equal([transaction.length, transaction instanceof Transaction], [5, true]);
  const [job, stat, checked]: [CreateResult, Stat, undefined, CreateResult, undefined] = await transaction.commit({
    timeoutMs: 5000,
  });
  equal([/^\/t-\d{10}$/.test(job.path), stat.version, checked], [true, 2, undefined]);
  const error = await failure(() => zk.transaction().create("/never").check("/nowhere").commit());
  ok(
    error instanceof TransactionError && error instanceof CoordinationError,
    "a failed transaction is a TransactionError",
  );
  has(error, { code: "NO_NODE", index: 1, path: "/nowhere", outcome: "not-applied" });
  const reads = zk.reads().get("/count").getChildren("/").get("/nowhere");
  ok(reads instanceof ReadBatch, "reads() is a ReadBatch");
  const [one, two, three] = await reads.commit({ timeoutMs: 5000 });
  equal(isCoordinationError(one) ? "" : `${one.data}`, "2");
  equal(isCoordinationError(two) ? false : two.includes("count"), true);
  equal(isCoordinationError(three, "NO_NODE"), true);
});

await check("errors: codes, outcome, limits of calls, retry", async () => {
  const codes: readonly CoordinationErrorCode[] = [
    "CONNECTION_LOSS",
    "TIMEOUT",
    "ABORTED",
    "SESSION_EXPIRED",
    "CLOSED",
    "OVERLOADED",
    "REQUEST_TOO_LARGE",
    "REPLY_TOO_LARGE",
    "BAD_ARGUMENTS",
    "PROTOCOL_ERROR",
    "AUTH_FAILED",
    "AUTH_REQUIRED",
    "NO_AUTH",
    "INVALID_ACL",
    "NO_NODE",
    "NODE_EXISTS",
    "NOT_EMPTY",
    "BAD_VERSION",
    "NO_CHILDREN_FOR_EPHEMERALS",
    "NOT_READ_ONLY",
    "THROTTLED",
    "QUOTA_EXCEEDED",
    "UNIMPLEMENTED",
    "RECONFIG_DISABLED",
    "RECONFIG_IN_PROGRESS",
    "NEW_CONFIG_NO_QUORUM",
    "EPHEMERAL_ON_LOCAL_SESSION",
    "SESSION_MOVED",
    "NO_WATCHER",
    "SYSTEM_ERROR",
    "RUNTIME_INCONSISTENCY",
    "DATA_INCONSISTENCY",
    "API_ERROR",
    "MARSHALLING_ERROR",
    "UNKNOWN",
  ];
  const options: CoordinationErrorOptions = { operation: "get", outcome: "unknown", path: "/a", cause: 1 };
  for (const code of codes)
    has(new CoordinationError(code, "text", options), {
      name: code === "ABORTED" ? "AbortError" : "CoordinationError",
      code,
      message: "text",
      path: "/a",
      operation: "get",
      outcome: "unknown" satisfies Outcome,
      cause: 1,
    });
  await zk.create("/e/x", "", { parents: true });
  has(await failure(() => zk.get("/nowhere")), { code: "NO_NODE", path: "/nowhere" });
  has(await failure(() => zk.create("/e")), { code: "NODE_EXISTS" });
  has(await failure(() => zk.delete("/e")), { code: "NOT_EMPTY" });
  has(await failure(() => zk.create("/c/ephemeral/x")), { code: "NO_CHILDREN_FOR_EPHEMERALS" });
  has(await failure(() => zk.create("/acl2", "", { acl: [{ perms: 1, scheme: "nonsense", id: "x" }] })), {
    code: "INVALID_ACL",
  });
  for (const path of ["relative", "/a//b", "/a/"]) has(await failure(() => zk.get(path)), { code: "BAD_ARGUMENTS" });
  has(await failure(() => zk.get("/", { signal: AbortSignal.abort() } satisfies CallOptions)), {
    code: "ABORTED",
    name: "AbortError",
  });
  server.pause();
  const late = failure(() => zk.set("/e", "", { timeoutMs: 50 }));
  has(await late, { code: "TIMEOUT", outcome: "unknown" });
  server.resume();
  const lost = server.loseNextReply();
  const error = await failure(() => zk.set("/e", "1"));
  await lost;
  has(error, { code: "CONNECTION_LOSS", outcome: "unknown" });
  equal(
    [
      isTransient(error),
      isTransient(new Error("x")),
      isCoordinationError(error, "CONNECTION_LOSS", "TIMEOUT"),
      isCoordinationError(error, "NO_NODE"),
    ],
    [true, false, true, false],
  );
  const tries: number[] = [];
  const retries: RetryOptions = {
    retries: 3,
    pauseMs: 1,
    pauseMsMax: 2,
    signal: new AbortController().signal,
    when: (thrown) => thrown instanceof Error,
  };
  equal(
    await retry(async (attempt) => {
      tries.push(attempt);
      if (attempt < 2) throw new Error("again");
      return "done";
    }, retries),
    "done",
  );
  equal(tries, [0, 1, 2]);
});

await check("states, expiry, watches after it, session credentials, detach, close", async () => {
  const client = await connect(servers, { sessionTimeoutMs: 10_000 });
  const states: SessionState[] = [];
  const onState = (...[state, previous]: SessionEvents["state"]) => {
    states.push(previous, state);
  };
  client.events.on("state", onState);
  equal(client.state, "connected");
  const watch = await client.watch("/quiet");
  await client.create("/life", "", { mode: "ephemeral" });
  await server.dropConnections({ session: client.sessionId });
  equal((await watch.next()).value, { type: "gap", path: "/quiet", reason: "reconnected" });
  equal(states, ["connected", "suspended", "suspended", "connected"]);
  const before = client.sessionId;
  await server.expireSession(before);
  await until(() => client.state === "connected" && client.sessionId !== before, "the next session begins by itself");
  const reasons: string[] = [];
  while (!reasons.includes("expired")) {
    const { value } = await watch.next();
    if (value.type === "gap") reasons.push(value.reason);
  }
  ok(states.includes("expired"), "the state is expired in between");
  await client.create("/life", "", { mode: "ephemeral" });
  const credentials: SessionCredentials = client.credentials;
  equal([credentials.id === client.sessionId, credentials.password.length], [true, 16]);
  equal(client.detach().id, credentials.id);
  equal(client.state, "closed");
  has(await failure(() => client.get("/")), { code: "CLOSED" });
  const heir = await connect(servers, { session: credentials, sessionTimeoutMs: 10_000 });
  equal([heir.sessionId, (await heir.exists("/life"))?.ephemeralOwner], [credentials.id, credentials.id]);
  ok(heir.sessionTimeoutMs === 10_000 && heir.lastZxid > 0n, "sessionTimeoutMs and lastZxid");
  await heir.close({ timeoutMs: 5000 } satisfies CloseOptions);
  equal(await zk.exists("/life"), undefined, "an ephemeral of a closed session");
});

await check("namespace, updateServers, getConfig, reconfigure, stats", async () => {
  await zk.ensurePath("/space");
  const below: Client = zk.namespace("/space");
  equal(
    [(await below.create("/in", "")).path, (await zk.exists("/space/in")) !== undefined, below.chroot],
    ["/in", true, "/space"],
  );
  zk.updateServers([servers]);
  zk.updateServers(servers);
  ok((await zk.getConfig({ timeoutMs: 5000 })).data instanceof Buffer, "getConfig gives data");
  const change: ReconfigureOptions = {
    joining: "server.9=127.0.0.1:1:2;3",
    leaving: "1",
    members: undefined,
    fromConfig: zxid(0, 1),
    timeoutMs: 5000,
  };
  ok(isCoordinationError(await failure(() => zk.reconfigure(change))), "a server alone refuses reconfigure");
  const stats: ClientStats = zk.stats;
  for (const name of [
    "bytesReceived",
    "bytesSent",
    "callsSent",
    "connections",
    "eventsReceived",
    "repliesReceived",
    "sessions",
  ] as const)
    ok(stats[name] > 0, `stats.${name} counts`);
  equal([stats.inFlight, stats.waiting], [0, 0]);
});

await check("zxids and session ids as text", () => {
  equal(
    [formatZxid(zxid(1, 2)), epochOf(zxid(3, 2)), formatSessionId(sessionId(255n))],
    ["0x100000002", 3, "0x00000000000000ff"],
  );
});

await check("diagnostics channels", async () => {
  const seen: string[] = [];
  const calls = new Set<object>();
  const on = <T>(name: string, act: (message: T) => void) =>
    diagnostics.subscribe(`rookery:client:${name}`, (message) => act(message as T));
  on<CallMessage>("call:start", ({ call, operation, path }) => {
    calls.add(call);
    seen.push(`start ${operation} ${path}`);
  });
  on<CallMessage>("call:end", ({ call, operation, durationMs, error }) => {
    seen.push(`end ${operation} ${typeof durationMs} ${error?.code} ${calls.has(call)}`);
  });
  on<StateMessage>("state", ({ sessionId, state, previous }) => {
    seen.push(`${typeof sessionId} ${previous} ${state}`);
  });
  on<ConnectionMessage>("connection", ({ event, server }) => {
    seen.push(`${event} ${typeof server}`);
  });
  const client = await connect(servers);
  await client.get("/nowhere").catch(() => {});
  await client.close();
  for (const line of [
    "connected string",
    "bigint connecting connected",
    "start getData /nowhere",
    "end getData number NO_NODE true",
  ])
    ok(seen.includes(line), `${line} among ${seen.join(", ")}`);
});

await check("TLS, as options and as a function", async () => {
  // For this test alone; it stands for nothing.
  const key = `-----BEGIN PRIVATE KEY-----
MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgQ9eo5GA7QXTnqujg
jlZ7Q4ELtkr0+8xYrY7gfaZXozKhRANCAATkIDCzBfJ4Y89jyTBKBKYzixDYEnke
a9XKcmqAIowefe22puB0GKHcRlMcMB8Jb2ZeRzMwmZV0NMXXNdFIupN0
-----END PRIVATE KEY-----`;
  const cert = `-----BEGIN CERTIFICATE-----
MIIBmzCCAUGgAwIBAgIUJezomcDm1ySbijtLXCFuCNVZIp4wCgYIKoZIzj0EAwIw
FDESMBAGA1UEAwwJbG9jYWxob3N0MCAXDTI2MTIxNzE5MTEwNVoYDzIxMjYxMTIz
MTkxMTA1WjAUMRIwEAYDVQQDDAlsb2NhbGhvc3QwWTATBgcqhkjOPQIBBggqhkjO
PQMBBwNCAATkIDCzBfJ4Y89jyTBKBKYzixDYEnkea9XKcmqAIowefe22puB0GKHc
RlMcMB8Jb2ZeRzMwmZV0NMXXNdFIupN0o28wbTAdBgNVHQ4EFgQUCvMXYJJA90nZ
6EBGT2G3H+LjEcgwHwYDVR0jBBgwFoAUCvMXYJJA90nZ6EBGT2G3H+LjEcgwDwYD
VR0TAQH/BAUwAwEB/zAaBgNVHREEEzARgglsb2NhbGhvc3SHBH8AAAEwCgYIKoZI
zj0EAwIDSAAwRQIgKlrNv8fJLrYk5IrHbcyTQfgCCmAL92SxdF7hoj3NO4QCIQDa
H7AhhmSckWAYaM4b6+rV4wZXvc9Jeq5FT06qzdpJeQ==
-----END CERTIFICATE-----`;
  const proxy = createServer({ key, cert }, (socket) => {
    const to = connectSocket(server.port, "127.0.0.1");
    socket.pipe(to).pipe(socket);
    for (const each of [socket, to])
      each.on("error", () => {
        socket.destroy();
        to.destroy();
      });
  }).listen(0, "127.0.0.1");
  await until(() => proxy.listening, "listening");
  const { port } = proxy.address() as { port: number };
  for (const tls of [{ ca: cert }, async () => ({ ca: cert })]) {
    const client = await connect(`127.0.0.1:${port}`, { tls });
    equal((await client.exists("/"))?.czxid, 0n);
    await client.close();
  }
  has(await failure(() => connect(`127.0.0.1:${port}`, { tls: {}, connectTimeoutMs: 500 })), {
    code: "CONNECTION_LOSS",
  });
  proxy.close();
});

await check("closing leaves nothing", async () => {
  await zk.close();
  equal(zk.state, "closed");
  await server.stop();
  await pause(0);
});
done();
