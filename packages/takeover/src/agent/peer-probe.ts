/**
 * Connects Rookery servers to each other with a member's TLS and SASL code and settings, before any of them is a
 * member. No message of the consensus is sent, so a test connection never counts as a vote.
 */
import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";
import { PEER_PROTO } from "@rookery/protocol/internal/peer";
import { encodePeerMessage, PeerFrameSplitter, type WireMessage } from "@rookery/protocol/peer";
import type { EnsembleMember, EnsembleOptions } from "@rookery/server";
import { addressesOf, PeerLogin, peerTls, SILENT } from "@rookery/server/internal";
import type { PeerProbe, Reach } from "../host.ts";
import { formatHostPort, type HostPort, isEveryAddress } from "../settings.ts";
import { messageOf } from "../takeover-error.ts";
import { type Failure, moreInformative } from "./reach.ts";

const TIMEOUT_MS = 4000;
const TIMEOUT_MS_MAX = 600_000;
const CONNECTIONS_MAX = 64;
const HELLO_BYTES_MAX = 16_384;

export type PeerProbeOptions = Pick<
  EnsembleOptions,
  "sid" | "members" | "listenOnAllIps" | "secure" | "secureAndPlain" | "tls" | "sasl"
> & {
  /** How long one call may take, up to ten minutes. The default is 4000. */
  readonly timeoutMs?: number;
};

class ProbeTimeout extends Error {}

/** Rejects if a key store, a trust store or a keytab cannot be used. */
export async function openPeerProbe(options: PeerProbeOptions): Promise<PeerProbe> {
  const { timeoutMs } = options;
  if (timeoutMs !== undefined && !(timeoutMs >= 1 && timeoutMs <= TIMEOUT_MS_MAX))
    throw new RangeError(`timeoutMs must be from 1 to ${TIMEOUT_MS_MAX}, not ${timeoutMs}`);
  const hosts = options.members.flatMap(addressesOf).map(({ host }) => host);
  const sasl = options.sasl && (await PeerLogin.open(options.sasl, hosts));
  return new Probe(options, await peerTls(options, SILENT), sasl);
}

class Probe implements PeerProbe {
  readonly #options: PeerProbeOptions;
  readonly #security: Awaited<ReturnType<typeof peerTls>>;
  readonly #sasl: PeerLogin | undefined;
  readonly #timeoutMs: number;
  readonly #servers: Server[] = [];
  readonly #sockets = new Set<Socket>();
  #isClosed = false;

  constructor(options: PeerProbeOptions, security: Awaited<ReturnType<typeof peerTls>>, sasl: PeerLogin | undefined) {
    this.#options = options;
    this.#security = security;
    this.#sasl = sasl;
    this.#timeoutMs = options.timeoutMs ?? TIMEOUT_MS;
  }

  async listen(): Promise<void> {
    const { sid, listenOnAllIps } = this.#options;
    const attempts = addressesOf(this.#lineOf(sid)).map(({ host, peerPort }) =>
      this.#listen(listenOnAllIps || isEveryAddress(host) ? undefined : host, peerPort),
    );
    // Like a member, the probe starts if it can bind one of its addresses.
    const outcomes = await Promise.allSettled(attempts);
    if (!outcomes.some(({ status }) => status === "fulfilled")) await attempts[0];
  }

  async call(sid: number, isMember: boolean): Promise<Reach> {
    const failures: Failure[] = [];
    for (const { host, peerPort: port } of addressesOf(this.#lineOf(sid))) {
      const reach = await this.#call({ host, port }, { sid, host }, isMember);
      if (reach.outcome === "connected") return reach;
      failures.push(reach);
    }
    return failures.reduce(moreInformative);
  }

  async callSelf(): Promise<Reach> {
    const { sid } = this.#options;
    const { host } = this.#lineOf(sid);
    // With a wildcard in its own line, only the other servers know this server's host name.
    if (isEveryAddress(host)) return { outcome: "absent", why: "its own server line has no host name" };
    const server = await this.#listen("127.0.0.1", 0);
    return this.#call({ host: "127.0.0.1", port: (server.address() as AddressInfo).port }, { sid, host }, false);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    for (const socket of this.#sockets) socket.destroy(new ProbeTimeout("no answer before the connection test ended"));
    this.#security?.close();
    await Promise.all(this.#servers.splice(0).map((server) => new Promise((resolve) => server.close(resolve))));
  }

  #lineOf(sid: number): EnsembleMember {
    const line = this.#options.members.find((member) => member.sid === sid);
    if (line === undefined) throw new Error(`server ${sid} has no server line`);
    return line;
  }

  async #listen(host: string | undefined, port: number): Promise<Server> {
    const server = createServer((socket) => {
      // The caller must time out first, or it would take the closed connection for a refusal.
      this.#answer(this.#track(socket, 2 * this.#timeoutMs)).catch(() => socket.end());
    });
    server.maxConnections = CONNECTIONS_MAX;
    await once(server.listen({ port, ...(host !== undefined && { host }) }), "listening");
    server.on("error", () => {});
    if (this.#isClosed) server.close();
    else this.#servers.push(server);
    return server;
  }

  #track(socket: Socket, timeoutMs: number): Socket {
    const timer = setTimeout(() => socket.destroy(new ProbeTimeout(`no answer within ${timeoutMs} ms`)), timeoutMs);
    this.#sockets.add(socket);
    return socket
      .on("error", () => {})
      .once("close", () => {
        clearTimeout(timer);
        this.#sockets.delete(socket);
      });
  }

  async #secure(plain: Socket, dialled: { readonly sid: number; readonly host: string } | undefined) {
    const secured = (await this.#security?.secure(plain, dialled)) ?? { socket: plain, proof: undefined };
    secured.socket.on("error", () => {});
    await this.#sasl?.authenticate(secured.socket, dialled);
    return secured;
  }

  async #answer(plain: Socket): Promise<void> {
    const { socket, proof } = await this.#secure(plain, undefined);
    const hello = await firstMessage(socket);
    // A member that waits for its quorum also dials this port. It would log any answer as a refusal.
    if (hello.type !== "hello" || hello.bootId !== PROBE_BOOT_ID) return void plain.destroy();
    const { sid } = this.#options;
    const mismatches = addressesOf(this.#lineOf(hello.fromSid)).map(
      ({ host }) => proof && this.#security?.identityMismatch(proof, { sid: hello.fromSid, host }),
    );
    const reason =
      (proof && this.#security?.rejectionReason(proof)) ??
      (hello.toSid === sid ? undefined : `server ${sid} answers there, not server ${hello.toSid}`) ??
      (mismatches.includes(undefined) ? undefined : mismatches[0]);
    const proto = PEER_PROTO.max;
    socket.end(encodePeerMessage(reason === undefined ? { type: "helloAck", proto } : { type: "helloReject", reason }));
  }

  /**
   * @param isMember - Whether a member listens there. It would mistake the probe's hello for a real one, so the test
   *   ends after TLS and SASL.
   */
  async #call(
    endpoint: HostPort,
    dialled: { readonly sid: number; readonly host: string },
    isMember: boolean,
  ): Promise<Reach> {
    const plain = this.#track(connect(endpoint), this.#timeoutMs);
    try {
      await connected(plain);
    } catch (error) {
      return { outcome: "absent", why: `no connection to ${formatHostPort(endpoint)}: ${messageOf(error)}` };
    }
    try {
      const { socket } = await this.#secure(plain, dialled);
      if (isMember) return { outcome: "connected" };
      socket.write(helloOf(this.#options.sid, dialled.sid));
      const answer = await firstMessage(socket);
      if (answer.type === "helloAck") return { outcome: "connected" };
      return { outcome: "refused", why: answer.type === "helloReject" ? answer.reason : `it sends ${answer.type}` };
    } catch (error) {
      // TLS, SASL and the hello see a timeout only as a closed connection.
      if (plain.errored instanceof ProbeTimeout) return { outcome: "timeout", why: plain.errored.message };
      return { outcome: "refused", why: messageOf(error) };
    } finally {
      plain.destroy();
    }
  }
}

/** The boot id that marks a probe. Members have random ids below it, of 48 bits. */
const PROBE_BOOT_ID = 2 ** 48;

function helloOf(fromSid: number, toSid: number): Buffer {
  const { min: protoMin, max: protoMax } = PEER_PROTO;
  const nobody = { clusterId: "0".repeat(16), configHash: 0, bootId: PROBE_BOOT_ID };
  return encodePeerMessage({ type: "hello", protoMin, protoMax, fromSid, toSid, plane: "control", ...nobody });
}

function connected(socket: Socket): Promise<void> {
  return new Promise((resolve, reject) => {
    socket
      .once("connect", resolve)
      .once("close", () => reject(socket.errored ?? new Error("the connection test has ended")));
  });
}

function firstMessage(socket: Socket): Promise<WireMessage> {
  const splitter = new PeerFrameSplitter(HELLO_BYTES_MAX);
  return new Promise((resolve, reject) => {
    const onClose = () => reject(new Error("it closed the connection: compare sslQuorum and quorum.auth.* of both"));
    if (socket.destroyed) onClose();
    socket.once("close", onClose).on("data", (chunk: Buffer) => {
      try {
        splitter.push(chunk, (message) => {
          resolve(message);
          return false;
        });
      } catch (error) {
        reject(error);
        socket.destroy();
      }
    });
    socket.resume();
  });
}
