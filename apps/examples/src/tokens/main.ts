/**
 * An authentication provider: clients authenticate with tokens that somebody has signed, and each user has a directory
 * of their own. A server loads it by `--auth-provider`; `node dist/tokens/main.js NAME` signs a token.
 */
import { createHmac, timingSafeEqual } from "node:crypto";
import { fileURLToPath } from "node:url";
import type { AuthenticationProvider } from "@rookery/server";

const HOUR_MS = 3_600_000;

/** `name.expiry.signature`: whoever has the secret can make one, and nobody else can change it. */
export function signToken(secret: string, name: string, expiresMs: number): string {
  const claim = `${name}.${expiresMs}`;
  return `${claim}.${signatureOf(secret, claim)}`;
}

function signatureOf(secret: string, claim: string): string {
  return createHmac("sha256", secret).update(claim).digest("base64url");
}

/** The scheme `token`. In an ACL `token:ann` is Ann, and `token:owner` whoever the directory /home/NAME belongs to. */
export function tokenProvider(secret: string, nowMs = Date.now): AuthenticationProvider {
  return {
    scheme: "token",
    identify(credentials) {
      const [, claim = "", name = "", expiresMs = "", signature = ""] =
        /^((\w+)\.(\d+))\.([\w-]+)$/.exec(Buffer.from(credentials).toString()) ?? [];
      const right = Buffer.from(signatureOf(secret, claim));
      const given = Buffer.from(signature);
      const isSigned = right.length === given.length && timingSafeEqual(right, given);
      return isSigned && Number(expiresMs) > nowMs() ? name : undefined;
    },
    isValidId: (id) => /^\w+$/.test(id),
    permits(name, aclId, { path }) {
      return aclId === "owner" ? `${path}/`.startsWith(`/home/${name}/`) : aclId === name;
    },
  };
}

/**
 * The entry point that a server loads. The secret is not in the server's configuration, so that nothing can print it.
 */
export default function provider(): AuthenticationProvider {
  return tokenProvider(secretOf(process.env));
}

function secretOf({ TOKEN_SECRET = "" }: NodeJS.ProcessEnv): string {
  if (TOKEN_SECRET.length < 16) throw new Error("TOKEN_SECRET must have at least 16 characters");
  return TOKEN_SECRET;
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const [, , name = "ann"] = process.argv;
  console.log(signToken(secretOf(process.env), name, Date.now() + HOUR_MS));
}
