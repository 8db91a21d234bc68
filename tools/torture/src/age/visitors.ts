/** Clients that come and go. They bring new names and addresses, as pods do, and leave the tree as it was. */
import { readFileSync } from "node:fs";
import { connect as connectTcp, type Socket } from "node:net";
import { join } from "node:path";
import { connect as connectTls, createSecureContext, type SecureContext } from "node:tls";
import { type ConnectOptions, connect } from "@rookery/client";
import { RawClient } from "@rookery/testkit/client";
import { HOST } from "@rookery/testkit/ports";
import { fourLetterWord } from "@rookery/testkit/server";
import { digestOf, type Id, PASSWORD, type PortName, type Site, TIMEOUT_MS } from "./site.ts";

const WORDS = ["mntr", "srvr", "stat", "cons", "conf", "dirs", "wchs", "wchc", "wchp"];
const PAGES = ["/metrics", "/commands/monitor", "/commands/connections", "/console/api/state", "/console/api/top"];

export class Visitors {
  readonly #site: Site;
  readonly #withCertificate: SecureContext;
  readonly #withoutCertificate: SecureContext;
  #serial = 0;
  #turn = 0;

  constructor(site: Site) {
    this.#site = site;
    const ca = readFileSync(join(site.directory, "certs/ca.pem"));
    const own = readFileSync(join(site.directory, "certs/client.pem"));
    this.#withCertificate = createSecureContext({ ca, cert: own, key: own });
    this.#withoutCertificate = createSecureContext({ ca });
  }

  /**
   * A session that reconnects, and leaves a watch on each connection. On the leader a reconnection needs no other
   * server, so it takes a fraction of the CPU time of a new session.
   */
  async restlessSession(id: Id, connections: number): Promise<void> {
    let client: RawClient | undefined;
    for (let left = connections; left > 0; left--) {
      client?.drop();
      client = await RawClient.open(this.#route(id, "client"), { session: client?.session });
      if ((await client.exists(`/absent/${this.#serial++}`, true)) === undefined) throw await client.closed;
    }
    await client?.close();
  }

  /** A session with its own user, ACL and top-level znode. One in five is left to expire. */
  async fullSession(id: Id): Promise<void> {
    const serial = this.#serial++;
    const user = `user-${serial}`;
    const ways: ConnectOptions[] = [
      {},
      { tls: { secureContext: this.#withCertificate } },
      { sasl: { user: "app", password: PASSWORD } },
    ];
    const way = ways[serial % ways.length];
    const zk = await connect(`${HOST}:${this.#site.port(id, way?.tls ? "secure" : "client")}`, {
      ...way,
      auth: [{ scheme: "digest", credentials: `${user}:${PASSWORD}` }],
      sessionTimeoutMs: 10_000,
      connectTimeoutMs: TIMEOUT_MS,
    });
    const home = `/home-${serial}`;
    const acl = [{ perms: 31, scheme: "digest", id: digestOf(user) }];
    const watch = () => {};
    try {
      await Promise.all([
        zk.watch(home, { recursive: serial % 2 === 0, onEvent: watch }),
        zk
          .transaction()
          .create(home, "", { mode: "container" })
          .create(`${home}/owner`, user, { mode: "ephemeral", acl })
          .commit(),
        zk.getChildren(home, { watch }),
        zk.create(`${home}/result-`, user, { mode: "ttl", ttlMs: 500, sequential: true, acl }),
        zk.get(`${home}/owner`, { watch }),
        zk.set(`${home}/owner`, "done"),
        zk.getEphemerals(),
        zk.sync(),
      ]);
    } finally {
      if (serial % 5 === 0 && zk.state === "connected") zk.detach();
      else await zk.close();
    }
  }

  /** One of the ways in which a connection ends without a session, in turn. */
  async failedHandshake(id: Id): Promise<void> {
    const ports = ["client", "secure", "peer", "admin"] as const;
    const anonymous = (port: PortName) =>
      connectTls({ ...this.#route(id, port), secureContext: this.#withoutCertificate });
    const ways = [
      ...ports.map((port) => () => closed(connectTcp(this.#route(id, port)).end())),
      ...ports.map((port) => () => closed(connectTcp(this.#route(id, port)).end("another protocol\r\n\r\n"))),
      () => closed(anonymous("secure")),
      () => closed(anonymous("peer")),
      () => refused(RawClient.open(this.#route(id, "client"), { session: { id: 1n, password: Buffer.alloc(16) } })),
      () => refused(connect(this.#site.server(id).address, { sasl: { user: "app", password: "outdated" } })),
    ];
    const way = ways[this.#turn++ % ways.length];
    await way?.();
  }

  /** What monitoring and an open console ask for. */
  async scrape(id: Id): Promise<void> {
    for (const page of PAGES) await this.#site.admin(id, page);
    for (const word of WORDS) await fourLetterWord(this.#site.port(id, "client"), word);
  }

  /** From a loopback address that the server has not seen before. */
  #route(id: Id, port: PortName): { host: string; port: number; localAddress: string } {
    const serial = this.#serial++;
    const octets = [250 ** 2, 250, 1].map((unit) => 1 + (Math.floor(serial / unit) % 250));
    return { host: HOST, port: this.#site.port(id, port), localAddress: `127.${octets.join(".")}` };
  }
}

function closed(socket: Socket): Promise<unknown> {
  return new Promise((resolve, reject) => {
    socket.setTimeout(TIMEOUT_MS, () => {
      reject(new Error(`port ${socket.remotePort} kept the connection open`));
      socket.destroy();
    });
    // A reset or a TLS alert is as good as an orderly close.
    socket.on("error", () => {});
    socket.on("close", resolve).resume();
  });
}

async function refused(opening: Promise<{ close(): Promise<unknown> }>): Promise<void> {
  const client = await opening.catch(() => undefined);
  if (client === undefined) return;
  await client.close();
  throw new Error("the server granted a session");
}
