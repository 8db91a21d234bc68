/**
 * TLS between servers, reduced to what the mesh decides by: each host has a certificate for some names, and a
 * connection is bound to its two ends. Nothing is encrypted.
 */
import type { Socket } from "node:net";
import { TLSSocket } from "node:tls";
import type { PeerMeshOptions } from "@rookery/server/internal";
import { hostAt } from "./network.ts";

type Security = NonNullable<PeerMeshOptions["security"]>;
type Proof = Parameters<Security["identityMismatch"]>[0];

/** @param isFor - Whether the certificate of a host is for this name. */
export function securityOf(isFor: (host: number, name: string) => boolean): Security {
  const hostOf = ({ subject }: Proof) => Number(subject);
  const security: Pick<Security, "secure" | "rejectionReason" | "identityMismatch" | "couldBeServer" | "close"> = {
    secure: async (socket, dialled) => {
      const host = hostAt(socket.remoteAddress ?? "");
      if (dialled !== undefined && !isFor(host, dialled.host))
        throw new Error(`its certificate is not for ${dialled.host}`);
      const certificate = { subject: `${host}` } as Proof["certificate"];
      return { socket: asTls(socket), proof: { secure: true, certificate, subject: `${host}`, rejection: undefined } };
    },
    rejectionReason: () => undefined,
    identityMismatch: (proof, { sid, host }) =>
      isFor(hostOf(proof), host) ? undefined : `the certificate of server ${sid} is not for ${host}`,
    couldBeServer: (proof, members) => members.some(({ host }) => isFor(hostOf(proof), host)),
    close: () => {},
  };
  return security as Security;
}

/** A server proves that it has the ensemble's data only on a `TLSSocket`, with keying material that both ends share. */
function asTls(socket: Socket): Socket {
  Object.assign(socket, { exportKeyingMaterial: (bytes: number) => Buffer.alloc(bytes) });
  return new Proxy(socket, { getPrototypeOf: () => TLSSocket.prototype });
}
