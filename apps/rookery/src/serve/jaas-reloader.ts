/**
 * Keeps a server's SASL passwords those of its JAAS file. The file is read once per second and not watched, so a secret
 * that changes by a symbolic link or on a network disk is noticed too. A file that cannot be used changes nothing.
 */
import { readFile, stat } from "node:fs/promises";
import { isDeepStrictEqual } from "node:util";
import type { Configuration } from "@rookery/config";
import { decodeText } from "@rookery/config/internal/text";
import type { Logger, SaslSecrets } from "@rookery/server";
import { codeOf, REASONS } from "../errors.ts";

const POLL_MS = 1000;

type Logins = Configuration["logins"];
type Secrets = Pick<Logins, "sasl" | "peers">;

export class JaasReloader {
  /** For the server, which consults their passwords at each authentication. A reload changes them in place. */
  readonly secrets: Secrets;
  /** The file as it was last read, or why it could not be. */
  private seen: { readonly text: string } | { readonly reason: string } | undefined;
  private isPolling = false;

  constructor(
    private readonly logins: Logins,
    private readonly logger: Logger,
  ) {
    const { sasl, peers } = logins;
    this.secrets = {
      sasl: sasl && withOwnMaps(sasl),
      peers: peers && { ...peers, server: withOwnMaps(peers.server), learner: peers.learner && { ...peers.learner } },
    };
  }

  /** Returns the function that ends the polling. */
  start(): () => void {
    const timer = setInterval(() => void this.poll(), POLL_MS).unref();
    return () => clearInterval(timer);
  }

  async poll(): Promise<void> {
    const { file } = this.logins;
    // One read at a time, so that a hung network disk cannot take all the threads that flush the log.
    if (file === undefined || this.isPolling) return;
    this.isPolling = true;
    const found = await stat(file.path)
      // A pipe can be read only once.
      .then(async (facts) => ({ text: facts.isFile() ? decodeText(await readFile(file.path)).text : file.text }))
      .catch((error: Error) => ({ reason: `${file.path} cannot be read: ${REASONS[codeOf(error)] ?? error.message}` }));
    this.isPolling = false;
    const before = this.seen ?? { text: file.text };
    this.seen = found;
    if (isDeepStrictEqual(found, before)) return;
    const next = "text" in found ? file.resolve(found.text) : found.reason;
    if (typeof next === "string") this.warn(next);
    else this.use(next);
  }

  private use({ sasl, peers }: Secrets): void {
    const { secrets } = this;
    replacePasswords(secrets.sasl, sasl);
    replacePasswords(secrets.peers?.server, peers?.server);
    const own = secrets.peers?.learner;
    if (own !== undefined && "password" in own && peers?.learner !== undefined && "password" in peers.learner)
      Object.assign(own, peers.learner);
    const users = secrets.sasl?.users?.size ?? 0;
    const oldPasswords = secrets.sasl?.oldPasswords?.size ?? 0;
    this.logger.info(
      { code: "JAAS_RELOADED", users, oldPasswords },
      "reloaded the passwords of the JAAS file; new connections use them",
    );
    if (isDeepStrictEqual(mechanismsOf(secrets), mechanismsOf({ sasl, peers }))) return;
    this.logger.warn(
      { code: "JAAS_NEEDS_RESTART" },
      "the JAAS file adds or changes a mechanism, which takes effect after a restart",
    );
  }

  private warn(reason: string): void {
    this.logger.warn(
      { code: "JAAS_RELOAD_FAILED", reason },
      "cannot reload the JAAS file; the previous passwords stay in use until it is usable",
    );
  }
}

function withOwnMaps<Given extends SaslSecrets>(given: Given): Given {
  // Without users the server offers no DIGEST-MD5, whatever a later file has.
  if (given.users === undefined) return { ...given, oldPasswords: new Map() };
  return { ...given, users: new Map(given.users), oldPasswords: new Map(given.oldPasswords) };
}

function replacePasswords(live: SaslSecrets | undefined, next: SaslSecrets | undefined): void {
  for (const kind of ["users", "oldPasswords"] as const) {
    const passwords = live?.[kind] as Map<string, string> | undefined;
    passwords?.clear();
    for (const [user, password] of next?.[kind] ?? []) passwords?.set(user, password);
  }
}

/** What a reload cannot change. */
function mechanismsOf({ sasl, peers }: Secrets): unknown {
  const learner = peers?.learner !== undefined && "password" in peers.learner ? "password" : peers?.learner;
  return [learner, ...[sasl, peers?.server].map((one) => [(one?.users?.size ?? 0) > 0, one?.kerberos])];
}
