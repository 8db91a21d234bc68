/** The four places at which a server verifies a certificate, on real sockets and behind one interface. */
import { once } from "node:events";
import { type AddressInfo, connect as connectPlain, createServer, type Server, type Socket } from "node:net";
import { type ConnectionOptions, connect, createServer as createTlsServer, type TLSSocket } from "node:tls";
import { type Credential, pemPair, toPem } from "@rookery/credentials";
import { openMemoryEngine } from "@rookery/storage";
import { onTestFinished } from "vitest";
import { type Logger, STATE_TABLES, startServer, type TlsOptions } from "../src/index.ts";
import { SILENT } from "../src/logger.ts";
import { PeerSecurity } from "../src/peer/peer-security.ts";
import { RUNTIME } from "../src/runtime.ts";
import { openSecurePort } from "../src/secure/admin-port-tls.ts";
import { TlsIdentity } from "../src/secure/key-store-reloader.ts";

const HOST = "127.0.0.1";
export const SERVED = "served";

export type Chain = readonly [Credential, ...Credential[]];

interface Visit {
  /** {@link SERVED}, or the reasons that the server has given so far. */
  readonly verdict: string;
  readonly session?: Buffer | undefined;
  readonly resumed?: boolean;
}

type Knock = (chain: Chain, more?: ConnectionOptions) => Promise<Visit>;

interface Door {
  readonly name: string;
  /** What the visitor is in the handshake. */
  readonly side: "client" | "server";
  /** The door closes with the test. */
  readonly open: (tls: TlsOptions) => Promise<Knock>;
}

export const CLIENT_PORT = entrance("the port for clients", async (tls, logger) => {
  const options = { clientPort: -1, secureClientPort: 0, fourLetterWords: "*", tls } as const;
  const server = await startServer(openMemoryEngine({ tables: STATE_TABLES }), options, logger);
  onTestFinished(() => server.stop());
  return server.address.port;
});

export const DOORS: readonly Door[] = [
  CLIENT_PORT,
  entrance("the admin port", async (tls, logger) => {
    const port = await openSecurePort({ name: "the admin port", tls, plain: false }, logger);
    onTestFinished(() => port.close());
    return listen(createServer((socket) => port.accept(socket, greet)));
  }),
  entrance("a server that is called", async (tls, logger) => {
    const security = await peerSecurity(tls);
    const take = async (plain: Socket) => {
      const { socket, proof } = await security.secure(plain, undefined);
      const reason = proof && security.rejectionReason(proof);
      if (reason === undefined) return greet(socket);
      socket.destroy();
      throw new Error(reason);
    };
    return listen(createServer((plain) => take(plain).catch(({ message }) => logger.warn({ reason: message }, ""))));
  }),
  {
    name: "a server that calls",
    side: "server",
    async open(tls) {
      const security = await peerSecurity(tls);
      return async (chain) => {
        const port = await listen(createTlsServer(showing(chain), (socket) => socket.on("error", () => {}).resume()));
        const socket = connectPlain(port, HOST);
        await once(socket, "connect");
        const verdict = await security.secure(socket, { sid: 2, host: HOST }).then(() => SERVED, String);
        socket.destroy();
        return { verdict };
      };
    },
  },
];

/** The server closes with the test. */
export async function listen(server: Server): Promise<number> {
  await once(server.listen(0, HOST), "listening");
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

function entrance(name: string, start: (tls: TlsOptions, logger: Logger) => Promise<number>): Door {
  const open: Door["open"] = async (tls) => {
    const reasons: string[] = [];
    const warn = (fields: object) => void ("reason" in fields && reasons.push(`${fields.reason}`));
    const port = await start(tls, { ...SILENT, warn });
    return async (chain, more) => {
      const socket = connect({ port, host: HOST, rejectUnauthorized: false, ...showing(chain), ...more });
      const seen: { session?: Buffer; resumed?: boolean; verdict?: string } = {};
      socket.on("session", (session) => Object.assign(seen, { session }));
      socket.on("secureConnect", () => Object.assign(seen, { resumed: socket.isSessionReused() }));
      socket.on("data", () => Object.assign(seen, { verdict: SERVED }));
      socket.on("error", () => {}).write("ruok");
      await new Promise((resolve) => socket.once("close", resolve));
      return { verdict: `refused: ${reasons.join("\n")}`, ...seen };
    };
  };
  return { name, side: "client", open };
}

function showing(chain: Chain) {
  const cert = chain.map(({ certificate }) => toPem(certificate)).join("");
  // The visitor's own OpenSSL must not mind a weak certificate.
  return { key: pemPair(chain[0]).key, cert, ca: [], ciphers: "ALL:!aNULL:@SECLEVEL=0" };
}

function greet(socket: Socket): void {
  socket.once("data", () => socket.end((socket as TLSSocket).authorized ? "imok" : ""));
}

async function peerSecurity(tls: TlsOptions): Promise<PeerSecurity> {
  const identity = await TlsIdentity.open("other servers", { ...tls, checkHostNames: false }, RUNTIME, SILENT);
  const security = new PeerSecurity(identity, true, false, RUNTIME);
  onTestFinished(() => security.close());
  return security;
}
