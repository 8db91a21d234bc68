/** Who may use which route: every route of the admin port, with each kind of credentials, on each kind of server. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { type Acl, connect, digestId } from "@rookery/client";
import { createAuthority, issue, pemPair, toPem } from "@rookery/credentials";
import { type RunningServer, type ServerOptions, STATE_TABLES, startServer } from "@rookery/server";
import { SILENT } from "@rookery/server/internal";
import { openMemoryEngine } from "@rookery/storage";
import { afterAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { makeApp } from "../src/app.ts";
import { ROOKERY_COMMANDS } from "../src/commands/rookery.ts";
import { ZOOKEEPER_COMMANDS } from "../src/commands/zookeeper.ts";
import { CONSOLE_HEADER } from "../src/console/api.ts";
import { type AdminOptions, DEFAULT_ADMIN_OPTIONS } from "../src/options.ts";
import type { Attached } from "../src/route-context.ts";

// secure.test.ts covers how a connection gets its subject.
vi.mock("../src/http.ts", () => ({ subjectOf: (socket: { subject?: string }) => socket.subject }));

const API = "/console/api";
const SECRET = "locked-value";
const REMOTE = "192.0.2.1";
const TEXT = { form: "text", value: "x" };
const world = (perms: number): Acl => ({ perms, scheme: "world", id: "anyone" });
const user = (credentials: string): Acl => ({ perms: 31, scheme: "digest", id: digestId(credentials) });

interface Credentials {
  readonly authorization?: string;
  readonly address?: string;
  readonly subject?: string;
  readonly forwardedFor?: string;
}

const CALLERS = {
  none: {},
  invented: { authorization: "digest nobody:invented" },
  "wrong super": { authorization: "digest super:wrong" },
  super: { authorization: "digest super:real" },
  owner: { authorization: "digest app:own" },
  operator: { authorization: "digest ops:real" },
  "local address": { authorization: "ip", address: "127.0.0.1" },
  "remote address": { authorization: "ip" },
  certificate: { authorization: "x509", subject: "CN=ann" },
  "super certificate": { authorization: "x509", subject: "CN=boss" },
} satisfies Record<string, Credentials>;
type Caller = keyof typeof CALLERS;

type Scope = "maintenance" | "control" | "data";
/**
 * `open` routes need no credentials. `paths` routes need only what the client ports demand, and `acl` routes also
 * follow a znode's ACL. The others are for operators.
 */
type Kind = "open" | "paths" | "acl" | Scope;
type Route = readonly [kind: Kind, request?: { readonly query?: string; readonly body?: object }];

const LIMITS = { body: { target: "server", limits: { maxCnxns: 1000 } } };
const OPEN_COMMANDS =
  "configuration connections dirs environment get_trace_mask hash initial_configuration is_read_only last_snapshot leader monitor " +
  "observers ruok server_stats stats system_properties voting_view watch_summary zabstate " +
  "cluster connection_stat_reset observer_connection_stat_reset stat_reset set_trace_mask";
const PATH_COMMANDS = "dump watches watches_by_path sessions hot_paths slow_requests largest_znodes limits";
const OPEN_PATHS = "/ /metrics /livez /readyz /commands /commands/ /console/assets/:name";
const OPEN_VIEWS = "state load sessions capacity login";
const open = (method: string, prefix: string, names: string, kind: Kind = "open") =>
  Object.fromEntries(names.split(" ").map((name): [string, Route] => [`${method} ${prefix}${name}`, [kind]]));

const ROUTES: Readonly<Record<string, Route>> = {
  ...open("GET", "", OPEN_PATHS),
  ...open("GET", "/commands/", OPEN_COMMANDS),
  ...open("GET", `${API}/`, OPEN_VIEWS),
  ...open("GET", "/commands/", PATH_COMMANDS, "paths"),
  ...open("GET", `${API}/`, "top session limits", "paths"),
  ...open("OPTIONS", "", "/ /metrics /livez /readyz /commands /commands/*"),
  // It is refused as soon as an ensemble exists, and with it any ACL.
  "POST /commands/bootstrap": ["open"],
  [`POST ${API}/login`]: ["open", { body: { user: "a", password: "b" } }],
  [`POST ${API}/logout`]: ["open"],

  "POST /commands/transfer_leadership": ["control"],
  "POST /commands/compact": ["maintenance"],
  [`POST ${API}/compact`]: ["maintenance"],
  "POST /commands/set_limits": ["control", LIMITS],
  "POST /commands/shed_connections": ["control", { body: { percentage: 0 } }],
  "POST /commands/end_session": ["control", { body: { session_id: "0x1" } }],
  "POST /commands/close_connection": ["control", { body: { remote_socket_address: "127.0.0.1:1" } }],
  [`POST ${API}/limits`]: ["control", LIMITS],
  [`POST ${API}/end-session`]: ["control", { body: { id: "1" } }],
  "GET /commands/snapshot": ["data", { query: "streaming=false" }],
  "GET /commands/snap": ["data", { query: "streaming=false" }],
  "POST /commands/restore": ["data"],
  "POST /commands/rest": ["data"],

  [`GET ${API}/znode`]: ["acl", { query: "path=/app/child" }],
  [`GET ${API}/children`]: ["acl", { query: "path=/app" }],
  [`GET ${API}/jobs`]: ["acl", { query: "path=/app" }],
  [`GET ${API}/live`]: ["acl", { query: "path=/app" }],
  // Each of these conflicts with what is there, so that an admitted request changes nothing.
  [`POST ${API}/set`]: ["acl", { body: { path: "/app", czxid: "1", version: 9, data: TEXT } }],
  [`POST ${API}/create`]: ["acl", { body: { path: "/app/child", kind: "persistent", data: TEXT } }],
  [`POST ${API}/delete`]: ["acl", { body: { path: "/app/child", czxid: "1", version: 9 } }],
  [`POST ${API}/jobs`]: ["acl", { body: { path: "/app", action: "retry", job: "nobody" } }],
  [`POST ${API}/acl`]: ["acl", { body: { path: "/app", czxid: "1", aversion: 9, acl: [world(31)] } }],
};

interface SetUp {
  readonly server?: Partial<ServerOptions>;
  readonly admin?: Partial<AdminOptions>;
  readonly root?: readonly Acl[];
  /** Who sets `root`, in turn. By default, the super user if there is one. */
  readonly rootBy?: readonly string[];
  /** The ACL of /app and its child. By default only their owner has permissions. */
  readonly app?: readonly Acl[];
  /** Who is admitted. Those for `data` are admitted for `control` too, and those for `control` for `maintenance`. */
  readonly admits: Partial<Record<Scope, readonly Caller[]>>;
}

const SUPER = { superDigest: digestId("super:real") };
const ANYBODY: readonly Caller[] = [
  "invented",
  "owner",
  "operator",
  "local address",
  "remote address",
  "certificate",
  "super certificate",
];
const LOCAL = { maintenance: ["local address"] } as const;
const PROVIDER = { scheme: "token", identify: () => undefined };

const SET_UPS: Readonly<Record<string, SetUp>> = {
  "nothing protected": { app: [world(31)], admits: { data: ANYBODY } },
  "a read-only subtree": { app: [world(1)], admits: { data: ANYBODY } },
  "a locked subtree": { admits: { data: ["owner"], control: ANYBODY } },
  "a readable subtree whose ACL has a digest": {
    app: [world(1), user("app:own")],
    admits: { data: ["owner"], control: ANYBODY },
  },
  "a super user": { server: SUPER, admits: { data: ["super"], ...LOCAL } },
  "a super user and no ACLs": { server: SUPER, app: [world(31)], admits: { data: ["super"], ...LOCAL } },
  "a super user and skipACL": { server: { ...SUPER, skipAcl: true }, admits: { data: ["super"], ...LOCAL } },
  "a super certificate": { server: { x509SuperUser: "CN=boss" }, admits: { data: ["super certificate"], ...LOCAL } },
  SASL: { server: { sasl: { users: new Map([["ann", "secret"]]) } }, admits: LOCAL },
  "enforced authentication": { server: { enforceAuthSchemes: ["digest"] }, admits: LOCAL },
  "an authentication provider": { server: { authenticationProviders: [PROVIDER] }, admits: LOCAL },
  "a locked root": { root: [user("ops:real"), world(1)], admits: { data: ["operator"] } },
  "a locked root and a super user": {
    server: SUPER,
    root: [user("ops:real"), world(15), { perms: 31, scheme: "ip", id: "192.0.2.0/24" }],
    admits: { data: ["super", "operator", "remote address"] },
  },
  "a root that a stranger has claimed": {
    server: SUPER,
    root: [user("nobody:invented"), world(15)],
    rootBy: ["nobody:invented"],
    admits: { data: ["super"] },
  },
  "a root that a stranger has claimed and then confirmed": {
    server: { sasl: { users: new Map([["ann", "secret"]]) } },
    root: [user("nobody:invented"), world(15)],
    rootBy: ["nobody:invented", "nobody:invented"],
    admits: {},
  },
  "a root that a super user has confirmed and an operator has changed": {
    server: SUPER,
    root: [user("ops:real"), world(15)],
    rootBy: ["ops:real", "super:real", "ops:real"],
    admits: { data: ["super", "operator"] },
  },
  "a root that everyone may administer": {
    server: SUPER,
    root: [user("ops:real"), world(16)],
    admits: { data: ["super"] },
  },
  "a root for every address": {
    server: SUPER,
    root: [{ perms: 31, scheme: "ip", id: "0.0.0.0/0" }],
    admits: { data: ["super"], ...LOCAL },
  },
  "ZooKeeper's rule": { server: SUPER, admin: { trustOpenRoot: true }, admits: { data: ["super", ...ANYBODY] } },
};

async function start({ server: options, root, rootBy, app = [user("app:own")] }: Omit<SetUp, "admits">) {
  const engine = openMemoryEngine({ tables: STATE_TABLES });
  const server = await startServer(engine, { clientPort: 0, clientPortAddress: "0.0.0.0", ...options }, SILENT);
  onTestFinished(() => server.stop());
  const auth = [{ scheme: "digest", credentials: "app:own" }];
  const sasl = options?.enforceAuthSchemes?.includes("sasl") ? { sasl: { user: "ann", password: "secret" } } : {};
  const client = await connect(`127.0.0.1:${server.address.port}`, { auth, ...sasl });
  onTestFinished(() => client.close());
  await client.create("/app", SECRET);
  await client.create("/app/child", SECRET, { acl: app });
  await client.setAcl("/app", app);
  for (const credentials of rootBy ?? [options?.superDigest === undefined ? "app:own" : "super:real"]) {
    if (root === undefined) break;
    await using author = await connect(`127.0.0.1:${server.address.port}`, {
      auth: [{ scheme: "digest", credentials }],
    });
    await author.setAcl("/", root);
  }
  return { server, client };
}

/** An admin port of its own, which the caller reaches from its address. */
async function visit(
  server: RunningServer,
  caller: Credentials,
  options?: Partial<AdminOptions>,
  more?: Partial<Attached>,
) {
  const attached: Attached = {
    api: server.admin,
    stage: "",
    takeSnapshot: async () => ({ path: "", zxid: 1n, bytes: 0 }),
    restoreSnapshot: async () => 1n,
    ...more,
  };
  const { app, console } = makeApp({ ...DEFAULT_ADMIN_OPTIONS, rateLimitMs: 0, ...options }, attached, () => 0);
  onTestFinished(() => console.stop());
  const { authorization, address = REMOTE, subject } = caller;
  const headers: Record<string, string> = { [CONSOLE_HEADER]: "1", ...(authorization && { authorization }) };
  if (caller.forwardedFor !== undefined) headers["x-forwarded-for"] = caller.forwardedFor;
  async function send(route: string, { query = "", body = {} }: Route[1] = {}) {
    const [method = "", path] = route.split(" ");
    const socket = { remoteAddress: address, subject };
    const incoming = Object.assign(Readable.from([Buffer.from(JSON.stringify(body))]), { socket, complete: true });
    return app.request(
      `${path}?${query}`,
      { method, headers: { host: "localhost", origin: "http://localhost", ...headers } },
      { incoming },
    );
  }
  const [, name, password] = /^digest (\w+):(\w+)$/.exec(authorization ?? "") ?? [];
  if (name !== undefined) {
    const answer = await send(`POST ${API}/login`, { body: { user: name, password } });
    headers.cookie = answer.headers.get("set-cookie")?.split(";")[0] ?? "";
  }
  return { app, send };
}

async function textOf(response: Response): Promise<string> {
  if (response.headers.get("content-type") !== "text/event-stream") return response.text();
  await response.body?.cancel();
  return "";
}

/** A request that changes /app. */
function setOf({ admin }: RunningServer): Route[1] {
  return {
    body: { path: "/app", czxid: admin.console.content("/app")?.stat.czxid.toString(16), version: 0, data: TEXT },
  };
}

const isRefused = ({ status }: Response) => status === 401 || status === 403;
const routesOf = (...kinds: Kind[]) => Object.entries(ROUTES).filter(([, [kind]]) => kinds.includes(kind));

it("the table has every route of the admin port", async () => {
  const { app } = await visit((await start({})).server, {});
  const routes = app.routes
    .filter(({ path }) => path !== "/*" && path !== "/commands/:name")
    .map(({ method, path }) => `${method === "ALL" ? "POST" : method} ${path}`);
  const commands = [...ZOOKEEPER_COMMANDS, ...ROOKERY_COMMANDS].map(
    ({ method, names }) => `${method} /commands/${names[0]}`,
  );
  expect([...routes, ...commands].sort()).toEqual(Object.keys(ROUTES).sort());
});

describe.each(Object.entries(SET_UPS))("a server with %s", (_, setUp) => {
  it("admits only its operators to the restricted routes", async () => {
    const { server } = await start(setUp);
    const { data = [], control = [], maintenance = [] } = setUp.admits;
    const admitted = { data, control: [...data, ...control], maintenance: [...data, ...control, ...maintenance] };
    const wrong: string[] = [];
    for (const [caller, credentials] of Object.entries<Credentials>(CALLERS)) {
      const { send } = await visit(server, credentials, setUp.admin);
      for (const [route, [scope, request]] of routesOf("maintenance", "control", "data")) {
        // The console knows only passwords.
        const isUnderstood = !route.includes(API) || credentials.authorization?.startsWith("digest") === true;
        const response = await send(route, request);
        const isAdmitted = isUnderstood && admitted[scope as Scope].includes(caller as Caller);
        if (isRefused(response) === isAdmitted || response.status === 429)
          wrong.push(`${caller}: ${route}: ${response.status}`);
      }
    }
    expect(wrong).toEqual([]);
  });

  it.runIf(setUp.app === undefined && !setUp.server?.skipAcl)("applies a znode's ACL in the console", async () => {
    const { server } = await start(setUp);
    const wrong: string[] = [];
    for (const [caller, credentials] of Object.entries<Credentials>(CALLERS)) {
      const { send } = await visit(server, credentials, setUp.admin);
      const hasPassword = caller === "owner" || (caller === "super" && setUp.server?.superDigest !== undefined);
      const hasCertificate = caller === "super certificate" && setUp.server?.x509SuperUser !== undefined;
      for (const [route, [, request]] of routesOf("acl")) {
        // A change needs a login too.
        const isAdmitted = hasPassword || (hasCertificate && route.startsWith("GET"));
        const response = await send(route, request);
        const text = await textOf(response);
        const isHidden = isRefused(response);
        if (isHidden === isAdmitted || (!isAdmitted && text.includes(SECRET)))
          wrong.push(`${caller}: ${route}: ${text}`);
      }
    }
    expect(wrong).toEqual([]);
  });
});

it("the open routes need no credentials, and show neither data nor digests", async () => {
  const { server } = await start({ server: SUPER });
  const { send } = await visit(server, {});
  for (const [route, [, request]] of routesOf("open", "paths")) {
    const response = await send(route, request);
    const text = await textOf(response);
    const leaked = [SECRET, SUPER.superDigest, digestId("app:own")].filter((secret) => text.includes(secret));
    expect({ route, isRefused: isRefused(response), leaked }).toEqual({ route, isRefused: false, leaked: [] });
  }
});

describe("the admin port admits nobody to the tree whom the client ports would refuse", () => {
  const directory = mkdtempSync(join(tmpdir(), "rookery-access-"));
  afterAll(() => rmSync(directory, { recursive: true }));
  const validity = { from: new Date(Date.now() - 86_400_000), to: new Date(Date.now() + 86_400_000) };
  const authority = createAuthority({ commonName: "CA", ...validity });
  const { cert, key } = pemPair(issue(authority, { commonName: "server", ...validity }));
  const tls = { keyStore: join(directory, "server.pem"), trustStore: join(directory, "ca.pem") };
  writeFileSync(tls.keyStore, cert + key);
  writeFileSync(tls.trustStore, toPem(authority.certificate));
  const LOOPBACK = { clientPortAddress: "127.0.0.1" };
  const CHART = { ...LOOPBACK, secureClientPort: 0, secureClientPortAddress: "0.0.0.0", tls };
  const SASL = { sasl: { users: new Map([["ann", "secret"]]) }, enforceAuthSchemes: ["sasl"] };
  const VISITORS = {
    stranger: CALLERS.invented,
    local: { ...CALLERS.invented, address: "127.0.0.1" },
    "through a local proxy": { ...CALLERS.invented, address: "127.0.0.1", forwardedFor: "127.0.0.1" },
    certificate: { ...CALLERS.invented, subject: "CN=ann" },
    sasl: { authorization: "digest ann:secret" },
    "wrong sasl": { authorization: "digest ann:wrong" },
    super: CALLERS.super,
  };
  const EVERYBODY = Object.keys(VISITORS);
  const TREE_ROUTES = [
    ...routesOf("paths", "acl", "data"),
    ...routesOf("control").filter(([route]) => /limits|end.session/.test(route)),
  ];

  it.each<[string, Partial<ServerOptions>, readonly string[]]>([
    ["the chart's settings for TLS", CHART, ["local", "certificate", "super"]],
    ["a client port on the loopback address", LOOPBACK, ["local", "super"]],
    ["both ports on the loopback address", { ...LOOPBACK, secureClientPort: 0, tls }, ["local", "super"]],
    ["a secure port that stays closed", { ...CHART, tls: {} }, ["local", "super"]],
    ["certificates for addresses", { ...CHART, tls: { ...tls, checkClientHostNames: true } }, ["local", "super"]],
    ["optional certificates", { ...CHART, tls: { ...tls, clientAuth: "want" } }, EVERYBODY],
    ["an open plaintext port beside TLS", { secureClientPort: 0, tls }, EVERYBODY],
    ["port unification", { clientPortUnification: true, tls }, EVERYBODY],
    ["required SASL", SASL, ["sasl", "super"]],
    ["required SASL and certificates", { ...CHART, ...SASL }, ["super"]],
    [
      "port unification and required SASL or x509",
      { ...SASL, clientPortUnification: true, tls, enforceAuthSchemes: ["sasl", "x509"] },
      ["certificate", "sasl", "super"],
    ],
  ])("with %s", async (_, options, admitted) => {
    const { server } = await start({ server: { ...SUPER, ...options }, app: [world(31)] });
    const wrong: string[] = [];
    for (const [name, credentials] of Object.entries<Credentials>(VISITORS)) {
      // With this option, only the client ports keep anybody out.
      const { send } = await visit(server, credentials, { trustOpenRoot: true });
      for (const [route, [, request]] of TREE_ROUTES) {
        const response = await send(route, request);
        const text = await textOf(response);
        if (admitted.includes(name) ? isRefused(response) : !(isRefused(response) && text.includes("To get in")))
          wrong.push(`${name}: ${route}: ${response.status}`);
      }
    }
    const { send } = await visit(server, {});
    for (const [route, [, request]] of routesOf("open")) {
      const response = await send(route, request);
      if (isRefused(response) || (!route.endsWith("/metrics") && (await textOf(response)).includes("/app")))
        wrong.push(route);
    }
    expect(wrong).toEqual([]);
  });

  it("takes a SASL password with a space", async () => {
    const users = new Map([...SASL.sasl.users, ["bob", "two words"]]);
    const { server } = await start({ server: { ...SASL, sasl: { users } } });
    const { send } = await visit(server, { authorization: "digest bob:two words" });
    expect((await send("GET /commands/dump")).status).toBe(200);
  });

  it("counts wrong SASL passwords among the guesses", async () => {
    const { server } = await start({ server: SASL });
    const { send } = await visit(server, VISITORS["wrong sasl"]);
    const statuses = new Set<number>();
    for (let n = 0; n < 61; n++) statuses.add((await send("GET /commands/dump")).status);
    expect([...statuses]).toEqual([403, 429]);
  });
});

describe("an invented password", () => {
  const SNAPSHOT = ["GET /commands/snapshot", { query: "streaming=false" }] as const;

  it("is refused with the setting that restores ZooKeeper's rule", async () => {
    const { send } = await visit((await start({ server: SUPER })).server, CALLERS.invented);
    for (const route of ["GET /commands/snapshot", "POST /commands/set_limits", `POST ${API}/limits`])
      expect(await (await send(route)).text()).toContain("admin.trustOpenRoot=true");
  });

  it("gets snapshots only while no znode is protected, whether its ACL is in memory or stored", async () => {
    const { server, client } = await start({ server: { cacheBytesMax: 1 } });
    const { send } = await visit(server, CALLERS.invented);
    expect((await send(...SNAPSHOT)).status).toBe(403);
    await server.admin.console.commit?.();
    for (let n = 0; n < 50; n++) await client.create(`/other-${n}`);
    await server.admin.console.commit?.();
    await client.exists("/other-0");
    expect((await send(...SNAPSHOT)).status).toBe(403);
    await client.delete("/app/child");
    await client.delete("/app");
    expect((await send(...SNAPSHOT)).status).toBe(200);
  });

  it("gets no snapshot if a znode was protected while it was taken", async () => {
    const { server, client } = await start({ app: [world(31)] });
    const takeSnapshot = async () => {
      await client.setAcl("/app", [user("app:own")]);
      return { path: "", zxid: 1n, bytes: 0 };
    };
    const { send } = await visit(server, CALLERS.invented, {}, { takeSnapshot });
    expect((await send(...SNAPSHOT)).status).toBe(403);
  });

  it.each([
    ["invented", 403, {}],
    ["super", 200, SUPER],
  ] as const)("if a protected znode came and went during a snapshot, %s gets %i", async (who, status, options) => {
    const { server, client } = await start({ server: options, app: [world(31)] });
    const takeSnapshot = async () => {
      await client.create("/token", SECRET, { acl: [user("app:own")] });
      await client.delete("/token");
      return { path: "", zxid: 1n, bytes: 0 };
    };
    const { send } = await visit(server, CALLERS[who], {}, { takeSnapshot });
    expect((await send(...SNAPSHOT)).status).toBe(status);
  });

  it.each([
    [403, [user("app:own")]],
    [200, [world(31)]],
  ])("gets %i when it claims the root in the console, and /app has %j", async (status, app) => {
    const { send } = await visit((await start({ app })).server, CALLERS.invented);
    const body = { path: "/", czxid: "0", aversion: 0, acl: [user("nobody:invented")] };
    expect((await send(`POST ${API}/acl`, { body })).status).toBe(status);
  });

  it.each([
    ["0.0.0.0", REMOTE, 200],
    ["127.0.0.1", "127.0.0.1", 200],
    ["127.0.0.1", REMOTE, 403],
  ])("changes an open znode as on a client port at %s, from %s: %i", async (clientPortAddress, address, status) => {
    const { server } = await start({ server: { ...SUPER, clientPortAddress }, app: [world(31)] });
    const { send } = await visit(server, { ...CALLERS.invented, address });
    expect((await send(`POST ${API}/set`, setOf(server))).status).toBe(status);
  });
});

describe.each([
  ["127.0.0.1", true],
  ["::ffff:127.0.0.1", true],
  ["::1", true],
  ["0:0:0:0:0:0:0:1", true],
  // Istio's sidecar connects from these three.
  ["127.0.0.6", false],
  ["::ffff:127.0.0.6", false],
  ["::6", false],
  ["127.0.0.11", false],
  ["127.0.1.1", false],
  ["localhost", false],
  ["", false],
])("a visitor from %j is local: %s", (address, isLocal) => {
  it.each([
    ["the connection", { address }, {}],
    ["a trusted proxy", { address: "127.0.0.1", forwardedFor: address }, { behindProxy: true }],
  ])("for compaction and for open znodes, when %s gives the address", async (_, from, options) => {
    const { server } = await start({ server: { ...SUPER, clientPortAddress: "127.0.0.1" }, app: [world(31)] });
    const command = await visit(server, { ...from, authorization: "ip" }, options);
    const console = await visit(server, { ...CALLERS.invented, ...from }, options);
    const compacted = await command.send("POST /commands/compact");
    const changed = await console.send(`POST ${API}/set`, setOf(server));
    expect([isRefused(compacted), isRefused(changed)]).toEqual([!isLocal, !isLocal]);
  });
});

it.each([
  ["a local proxy that is not trusted", "127.0.0.1", REMOTE, false],
  ["a local proxy that is not trusted, whatever it reports", "127.0.0.1", "127.0.0.1", false],
  ["a trusted proxy on another machine, and from that machine", REMOTE, "127.0.0.1", true],
])("a visitor is not local through %s", async (_, address, forwardedFor, behindProxy) => {
  const { server } = await start({ server: { ...SUPER, clientPortAddress: "127.0.0.1" }, app: [world(31)] });
  const command = await visit(server, { address, forwardedFor, authorization: "ip" }, { behindProxy });
  const console = await visit(server, { ...CALLERS.invented, address, forwardedFor }, { behindProxy });
  const compacted = await command.send("POST /commands/compact");
  const changed = await console.send(`POST ${API}/set`, setOf(server));
  expect([compacted.status, changed.status]).toEqual([403, 403]);
});

describe("the console", () => {
  const ONLY_LOCAL: Acl = { perms: 31, scheme: "ip", id: "127.0.0.1" };

  it("lists no children for a visitor who lacks the enforced authentication", async () => {
    const { server } = await start({ server: { enforceAuthSchemes: ["digest"] }, app: [world(31)] });
    const statuses: number[] = [];
    for (const caller of [CALLERS.none, CALLERS.invented])
      statuses.push((await (await visit(server, caller)).send(`GET ${API}/children`, { query: "path=/app" })).status);
    expect(statuses).toEqual([403, 200]);
  });

  it("hides the digests that only the server's own address may see", async () => {
    const { server } = await start({ app: [world(1), ONLY_LOCAL, user("app:own")] });
    const { send } = await visit(server, {});
    const { acl } = (await (await send(`GET ${API}/znode`, { query: "path=/app" })).json()) as { acl: Acl[] };
    expect(acl.at(-1)?.id).toBe("app:x");
  });

  it("reports no changes below a znode that only the server's own address may read", async () => {
    const { server, client } = await start({ app: [ONLY_LOCAL] });
    const { body } = await (await visit(server, {})).send(`GET ${API}/live`, { query: "path=/" });
    await client.create("/app/hidden", "", { acl: [ONLY_LOCAL] });
    await client.create("/shown");
    let text = "";
    for await (const chunk of body ?? []) {
      text += Buffer.from(chunk).toString();
      if (text.includes("/shown")) break;
    }
    expect(text).not.toContain("hidden");
  });

  it.each([
    [REMOTE, 403],
    ["127.0.0.1", 200],
  ])("takes a visitor from %s behind a trusted proxy for that address: %i", async (forwardedFor, status) => {
    const { server } = await start({ server: { ...SUPER, clientPortAddress: "127.0.0.1" }, app: [ONLY_LOCAL] });
    const { send } = await visit(
      server,
      { ...CALLERS.invented, address: "127.0.0.1", forwardedFor },
      { behindProxy: true },
    );
    const read = await send(`GET ${API}/znode`, { query: "path=/app/child" });
    const written = await send(`POST ${API}/create`, { body: { path: "/new", kind: "persistent", data: TEXT } });
    expect([read.status, written.status]).toEqual([status, status]);
  });

  it("stops checking super's password after 60 wrong ones", async () => {
    const { send } = await visit((await start({ server: SUPER })).server, {});
    const logIn = async (password: string) =>
      (await send(`POST ${API}/login`, { body: { user: "super", password } })).status;
    for (let n = 0; n < 60; n++) expect(await logIn(`guess-${n}`)).toBe(403);
    expect([await logIn("another"), await logIn("real")]).toEqual([429, 429]);
  });
});
