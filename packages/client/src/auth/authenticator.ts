/** SASL authentication on one connection, whatever the mechanism. */
import { GssapiClient, loadKerberos } from "@rookery/protocol/internal";
import { answerChallenge, type DigestMd5Credentials } from "./sasl.ts";

/** Kerberos authentication, by default with the npm package `kerberos`. */
export interface KerberosCredentials {
  readonly mechanism: "GSSAPI";
  /**
   * The principal whose ticket is used, such as `alice@EXAMPLE.COM`. Default: the owner of the ticket cache or of the
   * client keytab.
   */
  readonly principal?: string | undefined;
  /** The servers' service name: `zookeeper` by default. */
  readonly service?: string | undefined;
  /** The host in the servers' principal. By default each server's name as it was given to `connect`. */
  readonly host?: string | undefined;
  /**
   * Replaces the package `kerberos`, and the options above. It begins a GSSAPI exchange with the server of that name.
   * After an error with the code `KDC_UNREACHABLE` the client tries again; any other error ends the session.
   */
  readonly begin?:
    | ((host: string) => Promise<{
        /** True once the last token has been made. */
        readonly isComplete: boolean;
        /** @param token - The server's token; empty at first. */
        answer(token: Uint8Array): Uint8Array | Promise<Uint8Array>;
      }>)
    | undefined;
}

export type SaslCredentials = DigestMd5Credentials | KerberosCredentials;

export interface Authenticator {
  /** The user's name, for messages. */
  readonly who: string;
  /** True once this client has sent its last token. The server's next token is the final one, for {@link verify}. */
  readonly isComplete: boolean;
  /** @param token - The server's token; empty at first. Throws, or rejects, with a human-readable reason. */
  answer(token: Uint8Array): Uint8Array | Promise<Uint8Array>;
  /** Checks the server's last token. Throws with a human-readable reason. */
  verify(token: Uint8Array | null): void;
}

/** The credentials could not be presented, and nobody has refused them. Another attempt may succeed. */
export class TransientAuthError extends Error {}

/** What MIT's and Heimdal's libraries report when no KDC answers. They give the package `kerberos` no code. */
const NO_KDC =
  /cannot contact any KDC|unable to reach any KDC|cannot (find|resolve .* for) KDC|service is not available|temporarily unavailable/i;

/** @param host - The server's name. */
export function authenticatorOf(credentials: SaslCredentials, host: string): Authenticator {
  return "mechanism" in credentials
    ? new KerberosAuthenticator(credentials, host)
    : new DigestAuthenticator(credentials);
}

class DigestAuthenticator implements Authenticator {
  readonly who: string;
  private readonly credentials: DigestMd5Credentials;
  private expected: string | undefined;

  constructor(credentials: DigestMd5Credentials) {
    this.credentials = credentials;
    this.who = `user ${JSON.stringify(credentials.user)}`;
  }

  get isComplete(): boolean {
    return this.expected !== undefined;
  }

  answer(token: Uint8Array): Uint8Array {
    if (token.length === 0) return token;
    const answer = answerChallenge(token, this.credentials);
    this.expected = answer.expected;
    return answer.token;
  }

  verify(token: Uint8Array | null): void {
    if (token === null) throw new Error("the server does not support SASL");
    if (Buffer.from(token ?? []).toString() !== this.expected)
      throw new Error("the server does not prove that it knows the password");
  }
}

class KerberosAuthenticator implements Authenticator {
  readonly who: string;
  private readonly credentials: KerberosCredentials;
  private readonly service: string;
  private readonly host: string;
  private client: Pick<Authenticator, "isComplete" | "answer"> | undefined;

  constructor(credentials: KerberosCredentials, host: string) {
    this.credentials = credentials;
    this.host = host;
    this.service = `${credentials.service ?? "zookeeper"}@${credentials.host ?? host}`;
    this.who = credentials.principal ?? "this client's Kerberos ticket";
  }

  get isComplete(): boolean {
    return this.client?.isComplete ?? false;
  }

  async answer(token: Uint8Array): Promise<Uint8Array> {
    const { principal, begin } = this.credentials;
    const { service } = this;
    try {
      this.client ??= await (begin?.(this.host) ?? GssapiClient.begin(await loadKerberos(), service, principal));
      return await this.client.answer(token);
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException;
      const text = `cannot authenticate to ${begin === undefined ? service.replace("@", "/") : this.host}: ${message}`;
      throw code === "KDC_UNREACHABLE" || NO_KDC.test(message) ? new TransientAuthError(text) : new Error(text);
    }
  }

  /** Nothing to check: by decrypting the ticket, the server has proven its identity. */
  verify(): void {}
}
