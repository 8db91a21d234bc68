/**
 * TLS for a port that is neither for clients nor for other servers, such as the admin port. The port's owner listens
 * and serves; this only decides which connections it gets. Certificates are read as for the other ports, and read again
 * if the options say so.
 */
import type { Socket } from "node:net";
import { StoreError } from "@rookery/credentials";
import { type Logger, SILENT } from "../logger.ts";
import { Refusals } from "../rejection-log.ts";
import { RUNTIME } from "../runtime.ts";
import { type AcceptorPorts, TlsAcceptor } from "./acceptor.ts";
import { TlsIdentity } from "./key-store-reloader.ts";
import type { TlsOptions } from "./tls-options.ts";

export interface SecurePortOptions {
  /** The port's name in the log, such as "the admin port". */
  readonly name: string;
  readonly tls: TlsOptions;
  /** Whether connections without TLS are served, too. */
  readonly plain: boolean;
  /**
   * The TLS of the client port. If given, only a certificate that it trusts too has a `subject`, because ACLs name
   * clients. Source: ZooKeeper 3.10, X509AuthenticationProvider.
   */
  readonly clientTls?: TlsOptions | undefined;
}

export interface SecurePort {
  /**
   * Hands the connection to `serve` when it may be served, and closes it otherwise. `subject` is that of a trusted
   * certificate.
   */
  accept(socket: Socket, serve: (socket: Socket, subject?: string) => void): void;
  /** When the first of the port's certificates and CRLs expires, by the wall clock. */
  expiryMs?(): number;
  /** When the renewal of one of them is overdue. */
  renewalMs?(): number;
  /** Closes what has not been handed out. */
  close(): void;
}

/** Rejects with a readable reason if the files cannot be used, or if nobody could connect. */
export async function openSecurePort(options: SecurePortOptions, logger: Logger): Promise<SecurePort> {
  const { name, tls, plain, clientTls } = options;
  const identity = await TlsIdentity.open(name, tls, RUNTIME, logger);
  if (identity.options.clientAuth === "need" && identity.material.trusted === 0) {
    identity.close();
    throw new StoreError("client certificates are required, but no trust store is configured");
  }
  const refusals = new Refusals(logger, RUNTIME);
  const onRefused = (address: string, reason: string) =>
    refusals.record(
      name,
      { code: "HTTP_TLS_REJECTED", address, reason },
      "rejected a TLS connection to the admin or metrics port",
    );
  // The client port logs what concerns its stores. If they are unusable, this port still serves, and names nobody.
  const clients = clientTls && (await TlsIdentity.open(name, clientTls, RUNTIME, SILENT).catch(() => undefined));
  const provesName: AcceptorPorts["provesName"] =
    clientTls &&
    (async (socket, shown, address) => {
      const reason = clients ? await clients.validator.rejectionReason(socket, shown, "client") : "it is unusable";
      if (reason !== undefined) logger.debug({ address, reason }, "the clients' trust store gives a caller no name");
      return reason === undefined;
    });
  const acceptor = new TlsAcceptor({ identity, runtime: RUNTIME, onRefused, checksAddresses: false, provesName });
  return {
    accept: (socket, serve) => acceptor.acceptTrusted(socket, plain, serve),
    expiryMs: () => identity.expiryMs,
    renewalMs: () => identity.renewalMs,
    close() {
      identity.close();
      clients?.close();
      acceptor.close();
    },
  };
}
