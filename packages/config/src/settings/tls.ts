/** TLS: with clients (`ssl.*`), and between the servers (`ssl.quorum.*`), which have the same settings. */

import type { TlsVersion } from "@rookery/server";
import { TLS_DEFAULTS } from "@rookery/server/internal/settings";
import * as z from "zod";
import { anyCase, fromNoLimit, hostName, kind, oneOf, orMinusOne, trueOrFalse, wholeNumber } from "./kinds.ts";
import { type Destination, type Group, type Setting, setting } from "./setting.ts";

export const file = () => kind(z.string().min(1), "the path of a file", "file");
export const password = () => kind(z.string(), "a password", "password");
export const list = (allowed: string, placeholder: string) =>
  kind(
    z
      .string()
      .transform((text) => text.split(/[,\s]+/).filter((item) => item !== ""))
      .pipe(z.array(z.string()).min(1)),
    allowed,
    placeholder,
  );

const VERSIONS = ["TLSv1", "TLSv1.1", "TLSv1.2", "TLSv1.3"] as const satisfies readonly TlsVersion[];
/** Java's files may name SSLv2Hello. It is a handshake format of old clients, and not a protocol version. */
const OLD_HELLO = "SSLv2Hello";
export const versions = kind(
  z
    .string()
    .transform((text) => text.split(/[,\s]+/).filter((item) => item !== "" && item !== OLD_HELLO))
    .pipe(z.array(z.enum(VERSIONS)).min(1)),
  `a comma-separated list of ${VERSIONS.join(", ")}`,
  "versions",
);
/** In Java, SSL is another name of the context TLS. */
const PROTOCOL = z
  .string()
  .transform((name) => name.replace(/^(ssl|tls)$/i, "TLS"))
  .pipe(z.enum([...VERSIONS, "TLS"]));
export const STORE_HELP = "PEM, PKCS12, JKS or BCFKS, detected from the content.";

/**
 * The settings that clients and the other servers have in common. {@link withPrefix} completes their keys and options.
 */
const COMMON = {
  "keyStore.location": setting(file(), {
    group: "TLS",
    protection: "restricts",
    to: "tls.keyStore",
    fallback: "none",
    help: `File with this server's private key and certificate. ${STORE_HELP}`,
  }),
  "keyStore.password": setting(password(), {
    group: "TLS",
    protection: "restricts",
    to: "tls.keyStorePassword",
    fallback: "none",
    help: "Password of the key store. Other users can see flags, so prefer passwordPath.",
    secret: true,
  }),
  "keyStore.passwordPath": setting(file(), {
    group: "TLS",
    protection: "restricts",
    to: "tls.keyStorePasswordPath",
    fallback: "none",
    help: "File that contains the password. It takes precedence over the password.",
  }),
  "trustStore.location": setting(file(), {
    group: "TLS",
    protection: "restricts",
    to: "tls.trustStore",
    fallback: "none: no peer certificate is trusted",
    help: `Trust store with CA certificates and individually trusted certificates. ${STORE_HELP}`,
  }),
  "trustStore.password": setting(password(), {
    group: "TLS",
    protection: "restricts",
    to: "tls.trustStorePassword",
    fallback: "none",
    help: "Password of the trust store.",
    secret: true,
  }),
  "trustStore.passwordPath": setting(file(), {
    group: "TLS",
    protection: "restricts",
    to: "tls.trustStorePasswordPath",
    fallback: "none",
    help: "File that contains the password. It takes precedence over the password.",
  }),
  "server.trustStore.location": setting(file(), {
    group: "TLS",
    protection: "restricts",
    to: "tls.serverTrustStore",
    fallback: "none: the general trust store applies",
    help: "Trust store for incoming connections. It replaces the general one for them.",
  }),
  "server.trustStore.password": setting(password(), {
    group: "TLS",
    protection: "restricts",
    to: "tls.serverTrustStorePassword",
    fallback: "none",
    help: "Password of that trust store.",
    secret: true,
  }),
  "server.trustStore.passwordPath": setting(file(), {
    group: "TLS",
    protection: "restricts",
    to: "tls.serverTrustStorePasswordPath",
    fallback: "none",
    help: "File that contains the password. It takes precedence over the password.",
  }),
  clientAuth: setting(anyCase(oneOf(["none", "want", "need"])), {
    group: "TLS",
    protection: "restricts",
    to: "tls.clientAuth",
    fallback: TLS_DEFAULTS.clientAuth,
    help: "Whether the peer must present a certificate (mTLS). An untrusted certificate is rejected, unless this is none.",
  }),
  protocol: setting(kind(PROTOCOL, `${VERSIONS.join(", ")}, TLS or SSL`, "version"), {
    group: "TLS",
    protection: "restricts",
    to: "tls.protocols",
    as: (version) => (version === "TLS" ? TLS_DEFAULTS.protocols : [version]),
    fallback: TLS_DEFAULTS.protocols.join(" and "),
    help: "The only enabled TLS version. TLS and SSL mean the default.",
  }),
  enabledProtocols: setting(versions, {
    group: "TLS",
    protection: "restricts",
    to: "tls.protocols",
    fallback: "from protocol",
    help: "Enabled TLS versions. Overrides protocol.",
  }),
  ciphersuites: setting(list("a comma-separated list of cipher suites", "suites"), {
    group: "TLS",
    protection: "restricts",
    to: "tls.cipherSuites",
    fallback: "Node's",
    help: "Cipher suites, by their names in Java or in OpenSSL. A TLS version without any of these suites is disabled.",
  }),
  hostnameVerification: setting(trueOrFalse(), {
    group: "TLS",
    protection: "restricts",
    to: "tls.checkHostNames",
    fallback: `${TLS_DEFAULTS.checkHostNames}`,
    help: "Verify that a certificate matches its host name. false also disables clientHostnameVerification.",
  }),
  clientHostnameVerification: setting(trueOrFalse(), {
    group: "TLS",
    protection: "restricts",
    to: "tls.checkClientHostNames",
    fallback: `${TLS_DEFAULTS.checkClientHostNames}; true between servers`,
    help: "Also verify that a client's certificate matches its address.",
  }),
  crl: setting(trueOrFalse(), {
    group: "TLS",
    protection: "restricts",
    to: "tls.checkRevocation",
    fallback: "whether crlFiles names lists",
    help: "Whether revoked certificates are refused.",
  }),
  crlFiles: setting(list("a comma-separated list of files", "files"), {
    group: "TLS",
    protection: "restricts",
    to: "tls.revocationLists",
    fallback: "none",
    help: "Certificate revocation lists (CRLs) in PEM or DER, one for each signing CA. A file may contain several. Node does not download CRLs.",
    ours: true,
  }),
  ocsp: setting(trueOrFalse(), {
    group: "TLS",
    protection: "restricts",
    to: "tls.ocsp",
    fallback: "false",
    help: "Require an OCSP responder to confirm that a certificate is not revoked. Without a response, crlFiles must confirm it.",
  }),
  ocspResponder: setting(kind(z.string().regex(/^https?:\/\/\S+$/i), "a URL with http:// or https://", "url"), {
    group: "TLS",
    protection: "restricts",
    to: "tls.ocspResponder",
    fallback: "the one that each certificate names",
    help: "The responder for all certificates, as ocsp.responderURL in Java's java.security.",
    ours: true,
  }),
  handshakeDetectionTimeoutMillis: setting(wholeNumber("ms", 1), {
    group: "TLS",
    protection: "none",
    to: "tls.detectionMs",
    fallback: `${TLS_DEFAULTS.detectionMs}`,
    help: "A connection that sends nothing for this long is closed.",
  }),
};

type Common = typeof COMMON;
type WithPrefix<P extends string, Part extends "tls" | "peerTls"> = {
  readonly [K in keyof Common as `${P}.${K & string}`]: Common[K] extends Setting<infer T, infer To>
    ? Setting<T, To extends `tls.${infer Name}` ? Extract<Destination, `${Part}.${Name}`> : never>
    : never;
};

/** The common settings for clients or for the quorum, with complete keys and options. */
function withPrefix<P extends string, Part extends "tls" | "peerTls">(
  prefix: P,
  part: Part,
  group: Group,
): WithPrefix<P, Part> {
  const named = Object.entries<Setting>(COMMON).map(([key, one]) => [
    `${prefix}.${key}`,
    { ...one, group, to: one.to.replace("tls.", `${part}.`) },
  ]);
  return Object.fromEntries(named) as WithPrefix<P, Part>;
}

export const SECURE = {
  secureClientPort: setting(wholeNumber("port", 0, 65_535), {
    group: "TLS",
    protection: "restricts",
    to: "secureClientPort",
    fallback: "none",
    help: "TLS port for clients. Without clientPort, it is the only client port.",
  }),
  secureClientPortAddress: setting(hostName(), {
    group: "TLS",
    protection: "restricts",
    to: "secureClientPortAddress",
    fallback: "that of clientPortAddress",
    help: "Bind address of the TLS port.",
  }),
  "client.portUnification": setting(trueOrFalse(), {
    group: "TLS",
    protection: "permits",
    to: "clientPortUnification",
    fallback: "false",
    help: "Accept both TLS and plaintext connections on clientPort.",
  }),
  "client.certReload": setting(trueOrFalse(), {
    group: "TLS",
    protection: "restricts",
    to: "tls.reload",
    fallback: `${TLS_DEFAULTS.reload} (ZooKeeper: false)`,
    help: "Reload changed key stores, trust stores and CRL files, without a restart and without closing connections.",
  }),
  "netty.server.outstandingHandshake.limit": setting(orMinusOne(wholeNumber("connections", 1), "no limit"), {
    group: "TLS",
    protection: "none",
    to: "outstandingHandshakesMax",
    as: fromNoLimit,
    fallback: "-1",
    help: "Maximum handshakes in progress or queued. Further connections are closed. At most four run concurrently.",
  }),
  "X509AuthenticationProvider.superUser": setting(
    kind(z.string().min(1), "the name of a certificate's subject", "name"),
    {
      group: "TLS",
      protection: "restricts",
      to: "x509SuperUser",
      fallback: "none",
      help: "Certificate subject of the superuser, such as CN=admin,O=Example: last component first, with commas and no spaces.",
    },
  ),
  ...withPrefix("ssl", "tls", "TLS"),
  sslQuorum: setting(trueOrFalse(), {
    group: "Ensemble",
    protection: "restricts",
    to: "ensemble.secure",
    fallback: "false",
    help: "Use TLS between servers, and reject servers that do not.",
  }),
  portUnification: setting(trueOrFalse(), {
    group: "Ensemble",
    protection: "permits",
    to: "ensemble.secureAndPlain",
    fallback: "false",
    help: "Accept both TLS and plaintext connections from other servers, during a rolling change to or from TLS.",
  }),
  sslQuorumReloadCertFiles: setting(trueOrFalse(), {
    group: "TLS between servers",
    protection: "restricts",
    to: "peerTls.reload",
    fallback: `${TLS_DEFAULTS.reload} (ZooKeeper: false)`,
    help: "Reload changed key stores, trust stores and CRL files for connections between servers, without a restart.",
  }),
  ...withPrefix("ssl.quorum", "peerTls", "TLS between servers"),
  "ssl.quorum.client.keyStore.location": setting(file(), {
    group: "TLS between servers",
    protection: "restricts",
    to: "peerTls.clientKeyStore",
    fallback: "none: the general key store applies",
    help: "Key store for outgoing connections, whose certificate then needs only the usage clientAuth.",
  }),
  "ssl.quorum.client.keyStore.password": setting(password(), {
    group: "TLS between servers",
    protection: "restricts",
    to: "peerTls.clientKeyStorePassword",
    fallback: "none",
    help: "Password of that key store.",
    secret: true,
  }),
  "ssl.quorum.client.keyStore.passwordPath": setting(file(), {
    group: "TLS between servers",
    protection: "restricts",
    to: "peerTls.clientKeyStorePasswordPath",
    fallback: "none",
    help: "File that contains the password. It takes precedence over the password.",
  }),
};
