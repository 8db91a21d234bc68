/** An in-memory server with its admin port, and HTTP requests to it. */
import { request } from "node:http";
import { type Client, connect } from "@rookery/client";
import { type AuditLog, type RunningServer, type ServerOptions, STATE_TABLES, startServer } from "@rookery/server";
import { SILENT } from "@rookery/server/internal";
import { openMemoryEngine, type StorageEngine } from "@rookery/storage";
import { afterEach } from "vitest";
import { type AdminOptions, type AdminServer, startAdminServer } from "../src/index.ts";

export interface Reply {
  readonly status: number;
  readonly headers: Readonly<Record<string, string | string[] | undefined>>;
  readonly text: string;
}

export interface Running {
  readonly server: RunningServer;
  readonly engine: StorageEngine;
  readonly admin: AdminServer;
  connect(): Promise<Client>;
  ask(path: string, asked?: Asked): Promise<Reply>;
  /** The answer of a command, parsed. */
  command(name: string, asked?: Asked): Promise<Record<string, unknown>>;
}

export interface Asked {
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
}

const open: (() => Promise<unknown>)[] = [];
afterEach(async () => {
  for (const close of open.splice(0).reverse()) await close();
});

export async function run(
  options: Partial<ServerOptions> = {},
  how: Partial<AdminOptions> = {},
  audit?: AuditLog,
): Promise<Running> {
  const admin = await startAdmin(how);
  const engine = openMemoryEngine({ tables: STATE_TABLES });
  const server = await startServer(engine, { clientPort: 0, ...options }, SILENT, { audit });
  open.push(() => server.stop());
  admin.attach(server.admin);
  return {
    server,
    engine,
    admin,
    async connect() {
      const client = await connect(`127.0.0.1:${server.address.port}`);
      open.push(() => client.close());
      return client;
    },
    ask: (path, asked) => ask(admin, path, asked),
    async command(name, asked) {
      return JSON.parse((await ask(admin, `/commands/${name}`, asked)).text);
    },
  };
}

export async function startAdmin(how: Partial<AdminOptions> = {}): Promise<AdminServer> {
  const admin = await startAdminServer({ port: 0, ...how });
  open.push(() => admin.stop());
  return admin;
}

export function ask(
  { address }: AdminServer,
  path: string,
  { method = "GET", headers = {}, body }: Asked = {},
): Promise<Reply> {
  return new Promise((resolve, reject) => {
    const call = request({ host: "127.0.0.1", port: address.port, path, method, headers, agent: false }, (response) => {
      let text = "";
      response.setEncoding("utf8");
      response.on("data", (chunk: string) => {
        text += chunk;
      });
      response.on("end", () => resolve({ status: response.statusCode ?? 0, headers: response.headers, text }));
    });
    call.on("error", reject);
    call.end(body);
  });
}
