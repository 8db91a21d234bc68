/** Settings for access control. */
import { DEFAULT_OPTIONS } from "@rookery/server/internal/settings";
import * as z from "zod";
import {
  digestAlgorithm,
  fourLetterWords,
  isYes,
  kind,
  knownWords,
  names,
  oneOf,
  schemes,
  shownWords,
  trueOrFalse,
} from "./kinds.ts";
import { setting } from "./setting.ts";

export const ACCESS = {
  skipACL: setting(oneOf(["yes", "no"], "yes"), {
    group: "Access",
    protection: "permits",
    to: "skipAcl",
    as: isYes,
    fallback: DEFAULT_OPTIONS.skipAcl ? "yes" : "no",
    help: "Skip all ACL checks.",
  }),
  "DigestAuthenticationProvider.enabled": setting(trueOrFalse(), {
    group: "Access",
    protection: "permits",
    to: "digestEnabled",
    fallback: `${DEFAULT_OPTIONS.digestEnabled}`,
    help: "Whether clients can authenticate with a user name and password (scheme digest).",
  }),
  "DigestAuthenticationProvider.superDigest": setting(
    kind(
      z.string().regex(/^[^:\s]+:[A-Za-z0-9+/]{22,}=*$/),
      "NAME:DIGEST, the digest in base64 (28 characters with SHA1), not a password",
      "name:digest",
    ),
    {
      group: "Access",
      protection: "restricts",
      to: "superDigest",
      fallback: "none",
      help: "Credentials of the superuser, who bypasses ACLs: super:DIGEST, where DIGEST is the base64 digestAlg hash of super:PASSWORD.",
      secret: true,
    },
  ),
  "DigestAuthenticationProvider.digestAlg": setting(digestAlgorithm(), {
    group: "Access",
    protection: "restricts",
    to: "digestAlgorithm",
    fallback: DEFAULT_OPTIONS.digestAlgorithm.toUpperCase(),
    help: "Hash algorithm of the digest scheme. Changing it invalidates the digests in existing ACLs.",
  }),
  "enforce.auth.enabled": setting(trueOrFalse(), {
    group: "Access",
    protection: "restricts",
    to: "program",
    fallback: "false",
    help: "Require clients to authenticate with a scheme of enforce.auth.schemes before any other request.",
  }),
  "enforce.auth.schemes": setting(schemes(), {
    group: "Access",
    protection: "restricts",
    to: "enforceAuthSchemes",
    fallback: "none",
    help: "The accepted authentication schemes. Any one of them is sufficient. digest and ip are refused, since every client passes them.",
  }),
  ensembleAuthName: setting(names(), {
    group: "Access",
    protection: "restricts",
    to: "ensembleNames",
    fallback: "none",
    help: "Names of this ensemble. A client that authenticates with another name in the scheme ensemble is disconnected.",
  }),
  "4lw.commands.whitelist": setting(fourLetterWords(), {
    group: "Access",
    protection: "permits",
    to: "fourLetterWords",
    as: knownWords,
    fallback: shownWords(DEFAULT_OPTIONS.fourLetterWords),
    help: "Four-letter words that are allowed on the client port. srvr is always allowed.",
  }),
  reconfigEnabled: setting(trueOrFalse(), {
    group: "Access",
    protection: "permits",
    to: "reconfigEnabled",
    fallback: `${DEFAULT_OPTIONS.reconfigEnabled}`,
    help: "Enable dynamic reconfiguration by clients with write permission on /zookeeper/config, and let servers that are not members yet follow the leader. Use the same value on all servers.",
  }),
};
