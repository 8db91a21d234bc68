/**
 * TLS between members. Each member shows the other a certificate, which must be for the name or address in its server
 * line.
 */
import { isIP, type Socket } from "node:net";
import { connect, createSecureContext, type SecureContext } from "node:tls";
import { isFor } from "@rookery/credentials/internal";
import type { Runtime } from "../runtime-interfaces.ts";
import { isInterruption, type Proof, TlsAcceptor } from "../secure/acceptor.ts";
import { describeHandshakeError, InterruptedError, isDisconnect } from "../secure/handshake-error.ts";
import type { TlsIdentity } from "../secure/key-store-reloader.ts";
import { diallingOf, type Material } from "../secure/material.ts";
import { peerChainOf } from "../secure/peer-chain.ts";

/** The member to which a connection is being opened. */
export interface Dialled {
  readonly sid: number;
  readonly host: string;
}

/** A connection that is ready for use, and what is known of the other side. */
export interface Secured {
  readonly socket: Socket;
  readonly proof: Proof | undefined;
}

export class PeerSecurity {
  /** Whether this server uses TLS for the connections that it opens. zoo.cfg: sslQuorum */
  readonly dialsSecure: boolean;
  /** Whether other members may connect without TLS. zoo.cfg: portUnification */
  readonly acceptsPlain: boolean;
  private readonly identity: TlsIdentity;
  private readonly acceptor: TlsAcceptor;
  private context: { readonly of: Material; readonly made: SecureContext } | undefined;

  constructor(identity: TlsIdentity, dialsSecure: boolean, acceptsPlain: boolean, runtime: Runtime) {
    this.identity = identity;
    this.dialsSecure = dialsSecure;
    this.acceptsPlain = acceptsPlain;
    this.acceptor = new TlsAcceptor({ identity, runtime, onRefused: () => {}, checksAddresses: false });
  }

  /** Whether peers without a trusted certificate are accepted. */
  get acceptsUntrusted(): boolean {
    return this.acceptsPlain || this.identity.options.clientAuth !== "need";
  }

  get expiryMs(): number {
    return this.identity.expiryMs;
  }

  get renewalMs(): number {
    return this.identity.renewalMs;
  }

  /** Rejects with a reason for operators. */
  secure(socket: Socket, dialled: Dialled | undefined): Promise<Secured> {
    if (dialled === undefined) return this.accept(socket);
    return this.dialsSecure ? this.dial(socket, dialled) : Promise.resolve({ socket, proof: undefined });
  }

  /**
   * A member without TLS, or with an untrusted certificate, is accepted at first, so that the rejection can tell it
   * why.
   */
  private accept(socket: Socket): Promise<Secured> {
    return new Promise((resolve, reject) => {
      this.acceptor.accept(
        socket,
        true,
        (secured, proof) => resolve({ socket: secured, proof }),
        (_, reason) => reject(isInterruption(reason) ? new InterruptedError(reason) : new Error(reason)),
      );
    });
  }

  private dial(socket: Socket, { host }: Dialled): Promise<Secured> {
    const { options, validator } = this.identity;
    const material = diallingOf(this.identity.material);
    if (this.context?.of !== material) this.context = { of: material, made: createSecureContext(material.context) };
    const secured = connect({
      socket,
      secureContext: this.context.made,
      // The checks below reject the certificate instead, so that they can give a reason.
      rejectUnauthorized: false,
      checkServerIdentity: () => undefined,
      ...(isIP(host) === 0 ? { servername: host } : {}),
    });
    return new Promise((resolve, reject) => {
      // The caller closes the connection, after it has heard the reason.
      const refuse = (reason: string) => reject(reason === LEFT ? new InterruptedError(reason) : new Error(reason));
      const onClose = () => refuse(LEFT);
      const onError = (error: NodeJS.ErrnoException) =>
        refuse(isDisconnect(error) ? LEFT : describeHandshakeError(error));
      secured.once("close", onClose);
      secured.on("error", onError);
      secured.once("secureConnect", async () => {
        const shown = peerChainOf(secured);
        const certificate = shown?.leaf;
        const rejection = shown && (await validator.rejectionReason(secured, shown, "server"));
        // The listener for errors stays, because an error may come before the connection's owner listens.
        secured.off("close", onClose);
        if (certificate === undefined) refuse("it presented no certificate");
        else if (rejection !== undefined) refuse(rejection);
        else if (secured.destroyed) refuse(LEFT);
        else if (options.checkHostNames && !isFor(certificate, host))
          refuse(
            `its certificate is not for ${host}, by which its server line names it (ssl.quorum.hostnameVerification)`,
          );
        else {
          resolve({ socket: secured, proof: { secure: true, certificate, subject: undefined, rejection: undefined } });
        }
      });
    });
  }

  /** Why a peer with this proof is rejected, for operators; undefined if it is accepted. */
  rejectionReason({ secure, rejection }: Proof): string | undefined {
    if (secure || this.acceptsPlain) return rejection;
    return "this server talks to others over TLS only: set sslQuorum=true there, or portUnification=true here while you switch";
  }

  /** Why the other side cannot be the member that it says it is. */
  identityMismatch({ certificate }: Proof, { sid, host }: Dialled): string | undefined {
    const { checkHostNames, checkClientHostNames } = this.identity.options;
    if (certificate === undefined || !checkHostNames || !checkClientHostNames || isFor(certificate, host))
      return undefined;
    return `the certificate of server ${sid} is not for ${host}, by which its server line names it (ssl.quorum.clientHostnameVerification)`;
  }

  /**
   * Whether a caller that no configuration names may be a server. A CA also signs the certificates of clients, so its
   * signature proves nothing. Two certificates are accepted: the one that this server calls with, which servers may
   * share, and one with which the caller could connect as a member.
   */
  couldBeServer({ certificate }: Proof, members: readonly { readonly host: string }[]): boolean {
    if (this.acceptsUntrusted) return true;
    if (certificate === undefined) return false;
    const isShared = certificate.fingerprint256 === diallingOf(this.identity.material).certificate.fingerprint256;
    return isShared || members.some(({ host }) => isFor(certificate, host));
  }

  close(): void {
    this.acceptor.close();
    this.identity.close();
  }
}

const LEFT =
  "it closed the connection within the TLS handshake: perhaps it has neither sslQuorum nor portUnification, or does not trust this server";
