/** Authenticates clients, and enforces the schemes that the operator requires. */

import { SaslError } from "@rookery/credentials";
import type { SaslExchange } from "@rookery/credentials/internal";
import { ErrorCode, JuteReader, OpCode, ProtocolError } from "@rookery/protocol/client";
import type { Identity } from "@rookery/tree";
import { addIdentities, authenticate } from "@rookery/tree/internal";
import type { Timer } from "../../runtime-interfaces.ts";
import { reportProviderFailure } from "../../sasl/acl-schemes.ts";
import { type AuthenticationProvider, BUILT_IN_SCHEMES } from "../../sasl/authentication-provider.ts";
import { SaslLogin, SaslSetupError } from "../../sasl/login.ts";
import type { MemberContext } from "../context.ts";
import type { Client } from "./client.ts";
import type { Connections } from "./connections.ts";
import { isShortEnough } from "./identity-codec.ts";
import { reportRefusal } from "./limit-errors.ts";
import type { Replies } from "./replies.ts";
import { beginReply } from "./reply-encoder.ts";

/** How many characters of a client-supplied name are logged. */
const NAME_LENGTH_SHOWN = 100;
/** How many identities a connection may have. An auth that would add more fails. */
const IDENTITIES_MAX = 256;
/** How long a provider may take, in milliseconds, and as a share of the session's timeout. */
const PROVIDER_MS_MAX = 5000;
const PROVIDER_SHARE_OF_TIMEOUT = 0.5;

export class Authentication {
  private readonly input = new JuteReader();
  private readonly login: SaslLogin | undefined;
  private readonly exchanges = new WeakMap<Client, SaslExchange>();
  private readonly providers: ReadonlyMap<string, AuthenticationProvider>;

  /** Throws `SaslSetupError` when the options ask for something that this server cannot offer. */
  constructor(
    private readonly base: MemberContext,
    private readonly connections: Connections,
    private readonly replies: Replies,
  ) {
    const { sasl, authenticationProviders = [] } = base.options;
    this.login = sasl === undefined ? undefined : new SaslLogin(sasl, base.logger);
    this.providers = new Map(authenticationProviders.map((provider) => [provider.scheme, provider]));
    const known = [...BUILT_IN_SCHEMES, ...this.providers.keys()];
    const unknown = base.options.enforceAuthSchemes?.find((scheme) => !known.includes(scheme));
    if (unknown !== undefined)
      throw new SaslSetupError(`enforce.auth.schemes names ${unknown}, which is none of ${known.join(", ")}`);
  }

  /** Whether the connection has authenticated as the operator demands. */
  isSatisfied({ identities, transport }: Client): boolean {
    const schemes = this.base.options.enforceAuthSchemes;
    return (
      schemes === undefined ||
      transport.isAdmitted === true ||
      identities.some(({ scheme }) => schemes.includes(scheme))
    );
  }

  /** Like {@link isSatisfied}. If not, the client gets an error, and the connection is closed. */
  enforceSchemes(client: Client, xid: number): boolean {
    if (this.isSatisfied(client)) return true;
    const { stats, refusals, options } = this.base;
    stats.metrics.auth_failed_count++;
    refusals.record(
      "enforce.auth.schemes",
      { code: "CLIENT_UNAUTHENTICATED", address: client.transport.address, schemes: options.enforceAuthSchemes },
      "connection closed: the client has not authenticated",
    );
    this.replies.answerLater(client, xid, 0, ErrorCode.SESSIONCLOSEDREQUIRESASLAUTH, "zero", true);
    return false;
  }

  /**
   * The new identities count at once, but the reply keeps the order of the requests. ZooKeeper lets this answer
   * overtake others, which confuses clients that rely on the order (specification §13).
   */
  auth(client: Client, xid: number, buffer: Buffer, start: number, end: number): void {
    const { input } = this;
    input.reset(buffer, start + 8, end);
    let added: ReturnType<typeof authenticate>;
    try {
      input.int();
      const scheme = input.string();
      const credentials = input.buffer();
      const provider = this.providers.get(scheme ?? "");
      if (scheme === "ensemble" && this.base.options.ensembleNames !== undefined) {
        this.ensemble(client, xid, credentials ?? Buffer.alloc(0), this.base.options.ensembleNames);
        return;
      }
      if (provider !== undefined) {
        this.askProvider(client, xid, provider, credentials ?? Buffer.alloc(0));
        return;
      }
      added = authenticate(scheme, credentials, client.transport.address, this.base.options);
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      this.connections.drop(client, "undecodable auth");
      return;
    }
    this.answer(client, xid, added);
  }

  /**
   * The client names the ensemble that it means to speak to. A client that was sent to another ensemble must not read
   * or write here. The name proves nothing about the client. Source: ZooKeeper 3.9, EnsembleAuthenticationProvider.
   */
  private ensemble(client: Client, xid: number, meant: Uint8Array, names: readonly string[]): void {
    const name = Buffer.from(meant).toString("utf8");
    const { stats } = this.base;
    if (name !== "" && names.length > 0 && !names.includes(name)) {
      stats.metrics.ensemble_auth_fail++;
      const { address } = client.transport;
      const fields = { address, meant: name.slice(0, NAME_LENGTH_SHOWN), names };
      this.base.refusals.record(
        "ensembleAuthName",
        { code: "CLIENT_WRONG_ENSEMBLE", ...fields },
        "connection closed: the client expects another ensemble name",
      );
      this.connections.drop(client, "the client means another ensemble");
      return;
    }
    if (name === "" || names.length === 0) stats.metrics.ensemble_auth_skip++;
    else stats.metrics.ensemble_auth_success++;
    this.answer(client, xid, []);
  }

  /**
   * @param added - Undefined if the client has proved nothing. The client then gets an error, and the connection is
   *   closed.
   */
  private answer(client: Client, xid: number, added: readonly Identity[] | undefined): void {
    if (added === undefined || !this.add(client, added)) {
      this.base.stats.metrics.auth_failed_count++;
      this.base.refusals.warn(
        "addauth",
        { code: "CLIENT_AUTH_FAILED", address: client.transport.address },
        "connection closed: the client's credentials were rejected",
      );
      this.replies.answerLater(client, xid, OpCode.auth, ErrorCode.AUTHFAILED, "zero", true);
      return;
    }
    this.replies.answerLater(client, xid, OpCode.auth, ErrorCode.OK, "zero", false);
  }

  private add(client: Client, added: readonly Identity[]): boolean {
    const fits = added.every(({ scheme, id }) => isShortEnough(scheme) && isShortEnough(id));
    if (!fits || client.identities.length >= IDENTITIES_MAX) {
      reportRefusal(this.base, client, "identities");
      return false;
    }
    client.identities = addIdentities(client.identities, added);
    return true;
  }

  // ── Custom providers ───────────────────────────────────────────────────────────────────────────────────────

  private askProvider(client: Client, xid: number, provider: AuthenticationProvider, bytes: Uint8Array): void {
    // The frame's memory may be used again while the provider runs, so the credentials are copied.
    const credentials = Buffer.from(bytes);
    const { scheme } = provider;
    let identified: ReturnType<AuthenticationProvider["identify"]>;
    try {
      identified = provider.identify(credentials, { address: client.transport.address });
    } catch (error) {
      this.providerFailed(client, scheme, error, credentials);
      identified = undefined;
    }
    if (identified instanceof Promise) {
      this.awaitProvider(client, xid, scheme, identified, credentials);
      return;
    }
    this.answer(client, xid, identityOf(scheme, identified));
  }

  /** No request of the client is dispatched until the provider has identified it, or has taken too long. */
  private awaitProvider(
    client: Client,
    xid: number,
    scheme: string,
    identified: Promise<string | undefined>,
    credentials: Buffer,
  ): void {
    const timeoutMs = Math.min(PROVIDER_MS_MAX, (client.session?.timeoutMs ?? 0) * PROVIDER_SHARE_OF_TIMEOUT);
    let timer: Timer | undefined;
    client.isAuthenticating = true;
    const settle = (id: string | undefined) => {
      if (timer === undefined) return;
      timer.stop();
      timer = undefined;
      if (client.state !== "open") return;
      this.base.turn.begin();
      client.isAuthenticating = false;
      this.answer(client, xid, identityOf(scheme, id));
      this.connections.wakeups.wake(client);
      this.base.turn.end();
    };
    timer = this.base.runtime.after(timeoutMs, () => {
      this.providerFailed(client, scheme, new Error(`no answer within ${timeoutMs} ms`), credentials);
      settle(undefined);
    });
    identified.then(settle, (error: unknown) => {
      if (timer !== undefined) this.providerFailed(client, scheme, error, credentials);
      settle(undefined);
    });
  }

  /** A provider's message may contain the credentials that the client sent. They are hidden here. */
  private providerFailed(client: Client, scheme: string, error: unknown, credentials: Buffer): void {
    const text = error instanceof Error ? error.message : String(error);
    const secret = credentials.toString("utf8");
    const reason = secret === "" ? text : text.replaceAll(secret, "(hidden)");
    reportProviderFailure(this.base.refusals, scheme, reason, client.transport.address);
  }

  // ── SASL ───────────────────────────────────────────────────────────────────────────────────────────────────

  /**
   * Takes one step of SASL authentication. The answer goes out at once, because Java's client takes whatever comes next
   * for the answer. If there is no mechanism, the reply has a null token, and the connection stays open
   * (specification §11.2).
   */
  sasl(client: Client, xid: number, buffer: Buffer, start: number, end: number): void {
    const { input } = this;
    input.reset(buffer, start + 8, end);
    let token: Uint8Array | null = null;
    try {
      token = input.buffer();
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
    }
    if (token === null) {
      this.connections.drop(client, "undecodable SASL token");
      return;
    }
    let answer: Buffer | null = null;
    let code: number = ErrorCode.OK;
    try {
      answer = this.step(client, Buffer.from(token.buffer, token.byteOffset, token.length));
    } catch (error) {
      if (!(error instanceof SaslError)) throw error;
      code = this.refused(client, error.message);
    }
    const { out } = client;
    const frame = beginReply(out, xid, 0, 0, code);
    out.buffer(answer);
    out.endFrame(frame);
    client.wrote();
    if (code !== ErrorCode.OK) this.connections.finish(client);
  }

  private step(client: Client, token: Buffer): Buffer | null {
    const { login } = this;
    if (login?.begin === undefined) return null;
    let exchange = this.exchanges.get(client);
    if (exchange === undefined) {
      exchange = login.begin();
      this.exchanges.set(client, exchange);
    }
    const { token: answer, user } = exchange.step(token);
    if (user === undefined) return answer;
    const identities = login.identitiesOf(user);
    if (!this.add(client, identities)) throw new SaslError("too many identities, or too long ones");
    const [{ id } = { id: user }] = identities;
    this.base.logger.debug({ address: client.transport.address, user: id }, "authenticated by SASL");
    return answer;
  }

  /** Returns the error code for the client, or OK if the client may continue unauthenticated. */
  private refused(client: Client, reason: string): number {
    const { options, stats, logger } = this.base;
    const { address } = client.transport;
    const isRequired = options.enforceAuthSchemes?.includes("sasl") ?? false;
    stats.metrics.auth_failed_count++;
    logger.debug({ address, reason }, "SASL authentication failed");
    this.base.refusals.record("sasl", { code: "SASL_FAILED", address, reason }, "SASL authentication failed");
    if (this.login?.admitFailed === true && !isRequired) return ErrorCode.OK;
    return isRequired ? ErrorCode.SESSIONCLOSEDREQUIRESASLAUTH : ErrorCode.AUTHFAILED;
  }
}

function identityOf(scheme: string, id: unknown): readonly Identity[] | undefined {
  return typeof id === "string" && id !== "" ? [{ scheme, id }] : undefined;
}
