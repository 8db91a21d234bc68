/**
 * Has OpenSSL validate a certification path: basic constraints, path length, key usages, name constraints and critical
 * extensions. It presents a copy of the path (`path-copy.ts`) in a handshake that stays in memory.
 *
 * The real handshake cannot give that verdict. It reports only its last error, which may hide another behind an expired
 * anchor, and it tries only the first CA of a name.
 *
 * A validation takes 15 to 35 ms of CPU time. Certificates of one CA with the same extensions share its verdict, unless
 * they are pinned or under name constraints.
 */
import { generateKeyPairSync } from "node:crypto";
import { duplexPair } from "node:stream";
import type { TLSSocket } from "node:tls";
import { copyOfPath, shapeOfPath } from "./path-copy.ts";
import type { Path, Side } from "./x509.ts";

const VERDICTS_MAX = 10_000;

export class OpensslValidator {
  private readonly key = generateKeyPairSync("ec", { namedCurve: "P-256" }).privateKey;
  private readonly keyPem = this.key.export({ type: "pkcs8", format: "pem" });
  /**
   * A verdict does not depend on the time, so it is cached: only the first path of each shape costs an extra handshake.
   */
  private readonly verdicts = new Map<string, Promise<string | undefined>>();

  /** Resolves with OpenSSL's error, or with undefined if the path is valid. */
  errorOf(path: Path, side: Side): Promise<string | undefined> {
    const id = `${side} ${shapeOfPath(path)}`;
    // A handshake that fails gives no verdict. It may have timed out while the process was paused, and the next one may
    // succeed.
    const onFailure = ({ message }: Error) => {
      this.verdicts.delete(id);
      return message;
    };
    const verdict = this.verdicts.get(id) ?? this.handshake(path, side).catch(onFailure);
    this.verdicts.delete(id);
    this.verdicts.set(id, verdict);
    const [oldest = ""] = this.verdicts.keys();
    if (this.verdicts.size > VERDICTS_MAX) this.verdicts.delete(oldest);
    return verdict;
  }

  private async handshake(path: Path, side: Side): Promise<string | undefined> {
    const copies = copyOfPath(path, this.key);
    // Both ends get the same options. With TLS 1.3 the key usage does not restrict whether an end may present its
    // certificate.
    const options = {
      key: this.keyPem,
      cert: copies.join(""),
      ca: copies.slice(-1),
      minVersion: "TLSv1.3",
      maxVersion: "TLSv1.3",
      rejectUnauthorized: false,
    } as const;
    const [near, far] = duplexPair();
    try {
      const verifier = await new Promise<TLSSocket>((resolve, reject) => {
        const { connect, createServer } = process.getBuiltinModule("node:tls");
        const server = createServer({ ...options, requestCert: side === "client" });
        server.on("tlsClientError", reject).emit("connection", far);
        const client = connect({ ...options, socket: near, checkServerIdentity: () => undefined });
        client.on("error", reject).on("close", () => reject(new Error("the handshake was interrupted")));
        server.on("secureConnection", (socket) => {
          socket.on("error", reject);
          resolve(side === "client" ? socket : client);
        });
      });
      return verifier.authorized ? undefined : `${verifier.authorizationError}`;
    } finally {
      near.destroy();
      far.destroy();
    }
  }
}
