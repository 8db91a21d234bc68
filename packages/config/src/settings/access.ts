/** Who may do what. */
import { DEFAULT_OPTIONS } from "@rookery/server";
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
    to: "skipAcl",
    as: isYes,
    fallback: DEFAULT_OPTIONS.skipAcl ? "yes" : "no",
    help: "Let everyone do everything, whatever the ACLs say.",
  }),
  "DigestAuthenticationProvider.enabled": setting(trueOrFalse(), {
    group: "Access",
    to: "digestEnabled",
    fallback: `${DEFAULT_OPTIONS.digestEnabled}`,
    help: "Whether clients can prove who they are with a name and a password (scheme digest).",
  }),
  "DigestAuthenticationProvider.superDigest": setting(
    kind(
      z.string().regex(/^[^:\s]+:[A-Za-z0-9+/]{22,}=*$/),
      "NAME:DIGEST, the digest in base64 (28 characters with SHA1), not a password",
      "name:digest",
    ),
    {
      group: "Access",
      to: "superDigest",
      fallback: "none",
      help: "The user who may do everything: super:DIGEST, DIGEST = base64 of digestAlg over super:PASSWORD.",
      secret: true,
    },
  ),
  "DigestAuthenticationProvider.digestAlg": setting(digestAlgorithm(), {
    group: "Access",
    to: "digestAlgorithm",
    fallback: DEFAULT_OPTIONS.digestAlgorithm.toUpperCase(),
    help: "Hash of the digest scheme. Changing it makes the digests in existing ACLs useless.",
  }),
  "enforce.auth.enabled": setting(trueOrFalse(), {
    group: "Access",
    to: "program",
    fallback: "false",
    help: "Clients must authenticate, with a scheme of enforce.auth.schemes, before anything else.",
  }),
  "enforce.auth.schemes": setting(schemes(), {
    group: "Access",
    to: "enforceAuthSchemes",
    fallback: "none",
    help: "Any one of these is enough.",
  }),
  ensembleAuthName: setting(names(), {
    group: "Access",
    to: "ensembleNames",
    fallback: "none",
    help: "Names of this ensemble. A client that names another in the scheme ensemble is closed.",
  }),
  "4lw.commands.whitelist": setting(fourLetterWords(), {
    group: "Access",
    to: "fourLetterWords",
    as: knownWords,
    fallback: shownWords(DEFAULT_OPTIONS.fourLetterWords),
    help: "Four-letter words answered on the client port; srvr always is.",
  }),
  reconfigEnabled: setting(trueOrFalse(), {
    group: "Access",
    to: "reconfigEnabled",
    fallback: `${DEFAULT_OPTIONS.reconfigEnabled}`,
    help:
      "Whether clients with the right to write /zookeeper/config may change the ensemble while it runs, and whether servers that it " +
      "does not name yet may follow it. Set it alike on all servers.",
  }),
};
