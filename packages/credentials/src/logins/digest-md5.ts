/**
 * SASL DIGEST-MD5 (RFC 2831) as ZooKeeper's clients and servers use it. Both sides are here. The quality of protection
 * is always `auth`, and host and realm are fixed. Texts are handled as bytes in Latin-1, so that every charset
 * survives.
 */
import { createHash, randomBytes, timingSafeEqual } from "node:crypto";
import { SaslError, type SaslExchange, type SaslStep } from "./exchange.ts";

const RESPONSE_BYTES_MAX = 4096;

/**
 * The service and realm of an authentication: `zookeeper/zk-sasl-md5` for clients,
 * `zookeeper-quorum/zk-quorum-sasl-md5` among servers.
 */
export interface DigestScope {
  readonly service: string;
  readonly realm: string;
}

export const CLIENT_SCOPE: DigestScope = { service: "zookeeper", realm: "zk-sasl-md5" };
export const PEER_SCOPE: DigestScope = { service: "zookeeper-quorum", realm: "zk-quorum-sasl-md5" };

/** Whether there is MD5. It is absent where OpenSSL runs in FIPS mode. */
export function hasMd5(): boolean {
  try {
    createHash("md5").update("");
    return true;
  } catch {
    return false;
  }
}

function md5(...parts: readonly (string | Buffer)[]): Buffer {
  const hash = createHash("md5");
  for (const part of parts) hash.update(part);
  return hash.digest();
}

/** Reads `name=value,name="quoted \" value"`. Each name may appear once. Throws {@link SaslError}. */
export function directives(text: string): ReadonlyMap<string, string> {
  const found = new Map<string, string>();
  const one = /\s*([a-zA-Z-]+)\s*=\s*(?:"((?:[^"\\]|\\[\s\S])*)"|([^\s,"]*))\s*(?:,|$)/y;
  while (one.lastIndex < text.length) {
    const match = one.exec(text);
    const [, name = "", quoted, bare = ""] = match ?? [];
    if (match === null || found.has(name)) throw new SaslError("malformed DIGEST-MD5 response");
    found.set(name, quoted === undefined ? bare : quoted.replace(/\\([\s\S])/g, "$1"));
  }
  return found;
}

/**
 * RFC 2831: a text that fits Latin-1 is hashed as Latin-1, even with charset=utf-8. Any other text is hashed as UTF-8.
 * Java does the same.
 */
function hashed(text: string): Buffer {
  for (let i = 0; i < text.length; i++) {
    if (text.charCodeAt(i) > 0xff) return Buffer.from(text, "utf8");
  }
  return Buffer.from(text, "latin1");
}

interface Proof {
  readonly user: string;
  readonly password: string;
  readonly realm: string;
  readonly nonce: Buffer;
  readonly cnonce: Buffer;
  readonly uri: Buffer;
  /** The authorization id that Java's client sends. It is part of the digest and has no other effect. */
  readonly authzid: Buffer | undefined;
}

/** 32 hexadecimal digits. With `AUTHENTICATE:` they are the client's proof, and with `:` the server's. */
function proofOf({ user, password, realm, nonce, cnonce, uri, authzid }: Proof, kind: "AUTHENTICATE:" | ":"): string {
  const secret = md5(hashed(user), ":", realm, ":", hashed(password));
  const first = md5(secret, ":", nonce, ":", cnonce, ...(authzid === undefined ? [] : [":", authzid])).toString("hex");
  return md5(first, ":", nonce, ":00000001:", cnonce, ":auth:", md5(kind, uri).toString("hex")).toString("hex");
}

/** The server side of one authentication exchange. */
export class DigestMd5Server implements SaslExchange {
  private readonly nonce = randomBytes(30).toString("base64");
  private readonly scope: DigestScope;
  private readonly passwordsOf: (user: string) => readonly string[];
  private stage: "begin" | "asked" | "over" = "begin";

  /** @param passwordsOf - Returns none for an unknown user, and two while a password is rotated. */
  constructor(scope: DigestScope, passwordsOf: (user: string) => readonly string[]) {
    this.scope = scope;
    this.passwordsOf = passwordsOf;
  }

  /** The first token is empty. ZooKeeper does not look at it. */
  step(token: Buffer): SaslStep {
    if (this.stage === "over") throw new SaslError("the DIGEST-MD5 exchange has already ended");
    if (this.stage === "begin") {
      this.stage = "asked";
      const challenge = `realm="${this.scope.realm}",nonce="${this.nonce}",charset=utf-8,algorithm=md5-sess`;
      return { token: Buffer.from(challenge) };
    }
    this.stage = "over";
    if (token.length > RESPONSE_BYTES_MAX) throw new SaslError("the DIGEST-MD5 response is too long");
    return this.verifyResponse(directives(token.toString("latin1")));
  }

  private verifyResponse(directive: ReadonlyMap<string, string>): SaslStep {
    const { service, realm } = this.scope;
    const bytes = (name: string): Buffer => {
      const value = directive.get(name);
      if (value === undefined) throw new SaslError(`the DIGEST-MD5 response has no ${name}`);
      return Buffer.from(value, "latin1");
    };
    const fresh = directive.get("nonce") === this.nonce && directive.get("nc") === "00000001";
    if (!fresh || (directive.get("qop") ?? "auth") !== "auth" || (directive.get("realm") ?? "") !== realm)
      throw new SaslError("the DIGEST-MD5 response does not answer this server's challenge");
    const uri = bytes("digest-uri");
    if (uri.toString("latin1") !== `${service}/${realm}`)
      throw new SaslError(`the DIGEST-MD5 response is for another service than ${service}/${realm}`);
    const user = bytes("username").toString(directive.get("charset") === "utf-8" ? "utf8" : "latin1");
    const known = this.passwordsOf(user);
    // An unknown user must cost as much time as a wrong password, so two passwords are checked for everybody.
    const decoy = randomBytes(16).toString("hex");
    const passwords = [known[0] ?? decoy, known[1] ?? decoy];
    const nonce = bytes("nonce");
    const cnonce = bytes("cnonce");
    const authzid = directive.has("authzid") ? bytes("authzid") : undefined;
    const response = bytes("response");
    const proof = passwords
      .map((password): Proof => ({ user, password, realm, nonce, cnonce, uri, authzid }))
      .find((candidate) => {
        const right = Buffer.from(proofOf(candidate, "AUTHENTICATE:"));
        return right.length === response.length && timingSafeEqual(right, response);
      });
    if (proof === undefined || proof.password === decoy)
      throw new SaslError(`user ${JSON.stringify(user.slice(0, 100))} is not known, or the password is wrong`);
    return { token: Buffer.from(`rspauth=${proofOf(proof, ":")}`), user };
  }
}

/** The client side. It also verifies that the server knows the password. */
export class DigestMd5Client {
  private readonly cnonce = randomBytes(16).toString("hex");
  private readonly scope: DigestScope;
  private readonly user: string;
  private readonly password: string;
  private proof: Proof | undefined;

  constructor(scope: DigestScope, user: string, password: string) {
    this.scope = scope;
    this.user = user;
    this.password = password;
  }

  answer(challenge: Buffer): Buffer {
    const { service, realm } = this.scope;
    const directive = directives(challenge.toString("latin1"));
    const nonce = directive.get("nonce");
    if (nonce === undefined || directive.get("realm") !== realm) throw new SaslError("not a DIGEST-MD5 challenge");
    const uri = `${service}/${realm}`;
    const user = this.user;
    const password = this.password;
    const bytes = (text: string) => Buffer.from(text, "latin1");
    this.proof = {
      user,
      password,
      realm,
      authzid: undefined,
      nonce: bytes(nonce),
      cnonce: bytes(this.cnonce),
      uri: bytes(uri),
    };
    const quoted = (text: string) => text.replace(/["\\]/g, "\\$&");
    return Buffer.from(
      `charset=utf-8,username="${quoted(user)}",realm="${realm}",nonce="${quoted(nonce)}",nc=00000001,` +
        `cnonce="${this.cnonce}",digest-uri="${uri}",maxbuf=65536,response=${proofOf(this.proof, "AUTHENTICATE:")},qop=auth`,
    );
  }

  /** Throws {@link SaslError} when the other side does not know the password. */
  verify(answer: Buffer): void {
    const theirs = Buffer.from(directives(answer.toString("latin1")).get("rspauth") ?? "");
    const right = this.proof === undefined ? undefined : Buffer.from(proofOf(this.proof, ":"));
    if (right === undefined || theirs.length !== right.length || !timingSafeEqual(theirs, right))
      throw new SaslError("the peer failed to prove that it knows the password");
  }
}
