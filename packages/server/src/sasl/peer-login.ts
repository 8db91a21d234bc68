/**
 * Authentication between members. The member that calls proves who it is before the first message, and the other member
 * proves it, too. Where there is TLS, the authentication goes over TLS.
 */

import type { Socket } from "node:net";
import { SaslError } from "@rookery/credentials";
import {
  DigestMd5Client,
  type GssapiCaller,
  Initiator,
  PEER_SCOPE,
  parseKerberosName,
  type SaslExchange,
} from "@rookery/credentials/internal";
import { GssapiClient } from "@rookery/protocol/internal";
import { encodePeerMessage } from "@rookery/protocol/peer";
import { type Logger, SILENT } from "../logger.ts";
import { InterruptedError } from "../secure/handshake-error.ts";
import { systemKerberos } from "./kerberos-package.ts";
import { exchanges, openKeytab, type SaslSecrets, SaslSetupError, watchForRc4 } from "./login.ts";
import { frameOf, KIND, SaslWire } from "./login-wire.ts";

/** The credentials with which this server authenticates to a peer that it dials: a password or Kerberos tickets. */
export type PeerCredentials =
  | { readonly user: string; readonly password: string }
  | {
      /** This server's principal, such as `learner/host@REALM`. The default is the principal of the ticket cache. */
      readonly principal?: string;
      /** The file with the keys that get the tickets. By default, the ticket cache is used. */
      readonly keytab?: string;
      /**
       * The principal of the other servers, such as `zkquorum/_HOST`. `_HOST` stands for the host in the server line.
       */
      readonly service: string;
      /** The file in which `kinit` keeps tickets. The default is KRB5CCNAME, or else what krb5.conf says. */
      readonly ticketCache?: string;
      /** The file that names the KDCs. The default is KRB5_CONFIG, or else /etc/krb5.conf. */
      readonly krb5Conf?: string;
      /** KDCs that replace those of that file, by realm, with spaces between them. */
      readonly kdcs?: Readonly<Record<string, string>>;
    };

export interface PeerSaslOptions {
  /** The secrets with which the authentications of callers are checked. */
  readonly server: SaslSecrets;
  /**
   * The credentials for peers that this server dials. If undefined, it does not authenticate.
   * quorum.auth.learnerRequireSasl
   */
  readonly learner?: PeerCredentials | undefined;
  /** Whether callers must authenticate. quorum.auth.serverRequireSasl */
  readonly demanded: boolean;
}

const STEPS_MAX = 8;
const REFUSED_HERE = "authentication failed: ";

/** Begins authentications with tickets at services, which are named as `service/host`. */
export interface Kerberos {
  begin(service: string): Promise<GssapiCaller | GssapiClient>;
  onFailed?(service: string): void;
}

export class PeerLogin {
  private readonly options: PeerSaslOptions;
  private hosts: readonly string[] = [];
  private readonly begin: (() => SaslExchange) | undefined;
  private readonly kerberos: Kerberos | undefined;

  private constructor(
    options: PeerSaslOptions,
    hosts: readonly string[],
    kerberos: Kerberos | undefined,
    logger: Logger,
  ) {
    this.options = options;
    this.admit(hosts);
    this.begin = exchanges(options.server, logger, PEER_SCOPE, true);
    this.kerberos = kerberos;
  }

  /**
   * Rejects with a {@link SaslSetupError} when the options ask for something that this server cannot do.
   *
   * @param hosts - The hosts of all members, as their server lines name them.
   */
  static async open(options: PeerSaslOptions, hosts: readonly string[], logger: Logger = SILENT): Promise<PeerLogin> {
    const { learner } = options;
    const needsKerberos = learner !== undefined && !("password" in learner);
    const login = new PeerLogin(options, hosts, needsKerberos ? await kerberosOf(learner, logger) : undefined, logger);
    if (login.begin === undefined) {
      throw new SaslSetupError(
        "SASL between servers needs passwords or a keytab: add a QuorumServer section to the JAAS file",
      );
    }
    return login;
  }

  /** Sets the members' hosts. */
  admit(hosts: readonly string[]): void {
    this.hosts = hosts.map((host) => host.toLowerCase());
  }

  get isDemanded(): boolean {
    return this.options.demanded;
  }

  /** Rejects with a readable reason. The other side has been told that reason. */
  readonly authenticate = async (socket: Socket, dialled: { readonly host: string } | undefined): Promise<void> => {
    const { learner } = this.options;
    if (dialled !== undefined && learner === undefined) return;
    const wire = new SaslWire(socket, dialled !== undefined);
    try {
      if (dialled === undefined) await this.accept(wire);
      else if (learner !== undefined) await this.authenticateToPeer(wire, dialled.host, learner);
    } finally {
      wire.release();
    }
  };

  // ── The side that is called ────────────────────────────────────────────────────────────────────────────────

  private async accept(wire: SaslWire): Promise<void> {
    if (!(await wire.peerStartsSasl())) {
      if (!this.options.demanded) return;
      const reason =
        "this server requires SASL authentication (quorum.auth.serverRequireSasl): set quorum.auth.enableSasl and " +
        "quorum.auth.learnerRequireSasl there";
      await wire.end(encodePeerMessage({ type: "helloReject", reason }));
      throw new Error("it did not authenticate, which quorum.auth.serverRequireSasl requires");
    }
    try {
      await this.exchangeTokens(wire);
    } catch (error) {
      if (!(error instanceof SaslError)) throw error;
      await wire.end(frameOf(KIND.refused, Buffer.from(error.message)));
      throw new Error(`${REFUSED_HERE}${error.message}`);
    }
  }

  private async exchangeTokens(wire: SaslWire): Promise<void> {
    const exchange = (this.begin as () => SaslExchange)();
    for (let steps = 0; steps < STEPS_MAX; steps++) {
      const { token } = await wire.read();
      const { token: answer, user } = exchange.step(token);
      if (user !== undefined) this.authorise(user);
      wire.send(user === undefined ? KIND.token : KIND.done, answer ?? Buffer.alloc(0));
      if (user !== undefined) return;
    }
    throw new SaslError("the SASL exchange has too many steps");
  }

  /**
   * Anybody in a realm can have tickets. So a caller counts as a member only with the host of a member, or with this
   * server's own principal.
   */
  private authorise(user: string): void {
    const { server, learner } = this.options;
    if (server.users?.has(user) === true || server.kerberos === undefined) return;
    const own = parseKerberosName(server.kerberos.principal);
    const name = parseKerberosName(user);
    const isMember = name?.host !== undefined && this.hosts.includes(name.host.toLowerCase());
    const isOwn = learner !== undefined && "service" in learner && learner.principal === user;
    if (isOwn || (isMember && name?.realm === own?.realm)) return;
    throw new SaslError(
      `${user} is not a member of this ensemble: its host must be one of ${[...new Set(this.hosts)].join(", ")}. Add a new server first (reconfig -add)`,
    );
  }

  // ── The side that calls ────────────────────────────────────────────────────────────────────────────────────

  private async authenticateToPeer(wire: SaslWire, host: string, credentials: PeerCredentials): Promise<void> {
    wire.begin();
    if ("password" in credentials) await this.authenticateByPassword(wire, credentials.user, credentials.password);
    else await this.authenticateByTicket(wire, host, credentials.service);
  }

  private async authenticateByPassword(wire: SaslWire, user: string, password: string): Promise<void> {
    const client = new DigestMd5Client(PEER_SCOPE, user, password);
    wire.send(KIND.token, Buffer.alloc(0));
    wire.send(KIND.token, client.answer((await wire.readOrThrow()).token));
    const { kind, token } = await wire.readOrThrow();
    if (kind !== KIND.done) throw new Error("the peer did not complete the SASL exchange");
    client.verify(token);
  }

  private async authenticateByTicket(wire: SaslWire, host: string, service: string): Promise<void> {
    const asked = serviceAt(service, host);
    try {
      const client = await (this.kerberos as Kerberos).begin(asked);
      let token: Buffer = Buffer.alloc(0);
      for (let steps = 0; steps < STEPS_MAX; steps++) {
        wire.send(KIND.token, await client.answer(token));
        const frame = await wire.readOrThrow();
        // The other side could read the ticket and has signed its answer. So it is the server that was called.
        if (frame.kind === KIND.done && client.isComplete) return;
        token = frame.token;
      }
    } catch (error) {
      this.kerberos?.onFailed?.(asked);
      const Failure = error instanceof InterruptedError ? InterruptedError : Error;
      throw new Failure(`cannot authenticate to ${asked}: ${(error as Error).message}`);
    }
    throw new Error("the SASL exchange has too many steps");
  }
}

/** The service of the server on `host`, as `service/host`. */
export function serviceAt(service: string, host: string): string {
  const [name = "", place = host] = service.replace(/@.*/, "").split("/");
  return `${name}/${place === "_HOST" ? host.toLowerCase() : place}`;
}

export async function kerberosOf(
  credentials: Extract<PeerCredentials, { service: string }>,
  logger: Logger,
): Promise<Kerberos> {
  const { env } = process;
  const { principal, keytab: path, ticketCache = env.KRB5CCNAME, krb5Conf = env.KRB5_CONFIG } = credentials;
  // Without a private cache, tickets that another program has obtained would take precedence over the keytab.
  const cache = path === undefined ? ticketCache : "MEMORY:rookery";
  const system = await systemKerberos({ KRB5_CLIENT_KTNAME: path, KRB5CCNAME: cache, KRB5_CONFIG: krb5Conf });
  if (system !== undefined)
    return { begin: (service) => GssapiClient.begin(system, service.replace("/", "@"), principal) };
  const keytab = path === undefined ? undefined : openKeytab(path, principal);
  if (keytab !== undefined) watchForRc4(keytab, logger);
  return new Initiator(credentials, keytab, env);
}
