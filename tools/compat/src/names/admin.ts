/** The routes of a standalone server's admin port, and those behind the console's page. */
import { once } from "node:events";
import { connect } from "node:net";
import { OpCode } from "@rookery/protocol/client";
import { RawClient } from "@rookery/testkit/client";
import { until } from "@rookery/testkit/process";
import { fourLetterWord } from "@rookery/testkit/server";
import { type Context, SUPER } from "../context.ts";
import type { Names } from "./names.ts";
import { keysOf, type Routes } from "./shapes.ts";

export const AS_SUPER = { authorization: `digest ${SUPER}` };
const SLOW_OPERATIONS = 1000;
const ALIASES =
  "crst conf config cons env envi gtmk icfg isro lsnp lead mntr orst obsr srvr srst stat sysp wchc wchp wchs";

export async function adminCommands(context: Context, names: Names, admin: Routes, clientPort: number): Promise<void> {
  for (const path of ["/livez", "/readyz", "/livez?verbose", "/readyz?verbose"]) {
    for (const [line] of (await admin.record("GET", path)).text.matchAll(/.+/g))
      names.add("admin port", `GET ${path} says ${line}`);
  }
  // A snapshot commits the state, however long that takes. Without a commit, `largest_znodes` would list nothing.
  await (await admin.fetch("/commands/snapshot", { headers: AS_SUPER })).arrayBuffer();
  for (const [, path = ""] of (await admin.record("GET", "/commands")).text.matchAll(/href="(\/commands\/\w+)"/g)) {
    if (!/\/(restore|snapshot|shed_connections|end_session|close_connection|monitor)$/.test(path))
      await admin.record("GET", path);
  }
  for (const path of ALIASES.split(" ").map((alias) => `/commands/${alias}`))
    names.add("admin port", `GET ${path} is that of ${JSON.parse(await admin.text(path)).command}`);
  const monitored = JSON.parse(await admin.text("/commands/monitor"));
  const lacking = (await fourLetterWord(clientPort, "mntr"))
    .match(/(?<=^zk_)\S+/gm)
    ?.filter((key) => !(key in monitored));
  names.add("GET /commands/monitor", lacking?.length === 0 ? "has all that mntr has" : `lacks ${lacking}`);
  const traceMask = "/commands/set_trace_mask?traceMask=1";
  names.add("admin port", `GET ${traceMask} answers ${(await admin.fetch(traceMask)).status}`);

  const shed = { percentage: 0 };
  await admin.record("POST", "/commands/shed_connections", {
    body: shed,
    as: "/commands/shed_connections without credentials",
  });
  const socket = connect(clientPort, "127.0.0.1");
  context.defer(() => socket.destroy());
  await once(socket, "connect");
  await RawClient.open(socket);
  const bodies = {
    shed_connections: shed,
    shed,
    end_session: { session_id: `0x${(await context.client(clientPort)).id.toString(16)}` },
    close_connection: { remote_socket_address: `127.0.0.1:${socket.localPort}` },
  };
  for (const [name, body] of Object.entries(bodies))
    await admin.record("POST", `/commands/${name}`, { headers: AS_SUPER, body });
}

/** Fills the list of slow requests, which needs one of a millisecond. On a fast disk, a small write takes less. */
export async function makeSlowRequest(client: RawClient, admin: Routes): Promise<void> {
  const write = { type: OpCode.setData, request: { path: "/small", data: null, version: -1 } } as const;
  await until("a slow request", [], async () => {
    await client.request(OpCode.multi, { operations: Array.from({ length: SLOW_OPERATIONS }, () => write) });
    return JSON.parse(await admin.text("/commands/slow_requests")).requests.length > 0;
  });
}

export async function consoleApi(names: Names, routes: Routes, sessionId: bigint): Promise<void> {
  names.add("console", `GET / answers ${(await routes.fetch("/")).status}`);
  const headers = { "x-rookery-console": "1", cookie: "" };
  const [user, password] = SUPER.split(":");
  const login = await routes.record("POST", "/console/api/login", { headers, body: { user, password } });
  headers.cookie = login.headers.get("set-cookie")?.split(";")[0] ?? "";
  for (const query of [
    "state",
    "load",
    "top",
    "sessions",
    "children?path=/app",
    "znode?path=/app",
    `session?id=${sessionId.toString(16)}`,
  ])
    await routes.record("GET", `/console/api/${query}`, { headers, as: `/console/api/${query.split("?")[0]}` });
  const path = "/by-console";
  const data = { form: "text", value: "x" };
  const bodies = {
    create: { path, data, kind: "persistent", sequential: false },
    versions: { paths: [path] },
    set: { path, data, version: 0 },
    acl: { path, acl: [{ scheme: "world", id: "anyone", perms: 31 }], aversion: 0 },
    delete: { path, version: 1 },
    logout: {},
  };
  for (const [name, body] of Object.entries(bodies))
    await routes.record("POST", `/console/api/${name}`, { headers, body });
}

/** The server restarts within its process. */
export async function snapshotAndRestore(names: Names, admin: Routes): Promise<void> {
  const snapshot = await admin.fetch("/commands/snapshot", { headers: AS_SUPER });
  names.add("admin port", `GET /commands/snapshot answers ${snapshot.status}`);
  for (const name of ["last_zxid", "snapshot_size"]) {
    if (snapshot.headers.has(name)) names.add("admin port", `GET /commands/snapshot has the header ${name}`);
  }
  const headers = { ...AS_SUPER, "content-type": "application/octet-stream" };
  const restored = await admin.fetch("/commands/restore", {
    method: "POST",
    headers,
    body: await snapshot.arrayBuffer(),
  });
  const keys = keysOf(await restored.json()).map((key) => `has ${key}`);
  names.add("admin port", ...[`answers ${restored.status}`, ...keys].map((line) => `POST /commands/restore ${line}`));
}
