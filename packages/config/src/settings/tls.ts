/** TLS: with clients (`ssl.*`), and between the servers (`ssl.quorum.*`), which have the same settings. */
import { TLS_DEFAULTS, type TlsVersion } from "@rookery/server";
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
/** Java's files may name this one. It is the first message of old clients, and no version of its own. */
const OLD_HELLO = "SSLv2Hello";
export const versions = kind(
  z
    .string()
    .transform((text) => text.split(/[,\s]+/).filter((item) => item !== "" && item !== OLD_HELLO))
    .pipe(z.array(z.enum(VERSIONS)).min(1)),
  `a comma-separated list of ${VERSIONS.join(", ")}`,
  "versions",
);
export const STORE_HELP = "PEM, PKCS12, JKS or BCFKS: its first bytes say which.";

/** The settings that clients and the other servers have in common. {@link under} completes their keys and options. */
const BOTH = {
  "keyStore.location": setting(file(), {
    group: "TLS",
    to: "tls.keyStore",
    fallback: "none",
    help: `File with this server's private key and certificate. ${STORE_HELP}`,
  }),
  "keyStore.password": setting(password(), {
    group: "TLS",
    to: "tls.keyStorePassword",
    fallback: "none",
    help: "Its password. A flag can be read by every user of the machine: better name a file with passwordPath.",
    secret: true,
  }),
  "keyStore.passwordPath": setting(file(), {
    group: "TLS",
    to: "tls.keyStorePasswordPath",
    fallback: "none",
    help: "File that holds its password. It wins over the password.",
  }),
  "trustStore.location": setting(file(), {
    group: "TLS",
    to: "tls.trustStore",
    fallback: "none: no certificate of another is trusted",
    help: `File with the authorities and the single certificates that are trusted. ${STORE_HELP}`,
  }),
  "trustStore.password": setting(password(), {
    group: "TLS",
    to: "tls.trustStorePassword",
    fallback: "none",
    help: "Its password.",
    secret: true,
  }),
  "trustStore.passwordPath": setting(file(), {
    group: "TLS",
    to: "tls.trustStorePasswordPath",
    fallback: "none",
    help: "File that holds its password. It wins over the password.",
  }),
  clientAuth: setting(anyCase(oneOf(["none", "want", "need"])), {
    group: "TLS",
    to: "tls.clientAuth",
    fallback: TLS_DEFAULTS.clientAuth,
    help: "Whether a caller must show a certificate. An untrusted one is refused, unless this is none.",
  }),
  protocol: setting(kind(z.enum([...VERSIONS, "TLS"]), `${VERSIONS.join(", ")} or TLS`, "version"), {
    group: "TLS",
    to: "tls.protocols",
    as: (version) => (version === "TLS" ? TLS_DEFAULTS.protocols : [version]),
    fallback: `${TLS_DEFAULTS.protocols.join(" and ")} (ZooKeeper: TLSv1.3)`,
    help: "The one version of TLS that is spoken. TLS means the default.",
  }),
  enabledProtocols: setting(versions, {
    group: "TLS",
    to: "tls.protocols",
    fallback: "what protocol says",
    help: "Versions of TLS that are spoken. It wins over protocol.",
  }),
  ciphersuites: setting(list("a comma-separated list of cipher suites", "suites"), {
    group: "TLS",
    to: "tls.cipherSuites",
    fallback: "Node's",
    help: "Cipher suites, by their names in Java or in OpenSSL. Versions of TLS that none of them belongs to are off.",
  }),
  hostnameVerification: setting(trueOrFalse(), {
    group: "TLS",
    to: "tls.checkHostNames",
    fallback: `${TLS_DEFAULTS.checkHostNames}`,
    help: "Whether a certificate must be for the name of its host. false also turns off clientHostnameVerification.",
  }),
  clientHostnameVerification: setting(trueOrFalse(), {
    group: "TLS",
    to: "tls.checkClientHostNames",
    fallback: `${TLS_DEFAULTS.checkClientHostNames}; true between servers`,
    help: "Whether that also holds for callers: a client's certificate must be for its address.",
  }),
  crl: setting(trueOrFalse(), {
    group: "TLS",
    to: "tls.checkRevocation",
    fallback: "whether crlFiles names lists",
    help: "Whether revoked certificates are refused.",
  }),
  crlFiles: setting(list("a comma-separated list of files", "files"), {
    group: "TLS",
    to: "tls.revocationLists",
    fallback: "none",
    help: "Lists of revoked certificates (PEM or DER), one of each authority that signs; a file may hold several. Node fetches none by itself.",
    ours: true,
  }),
  ocsp: setting(trueOrFalse(), {
    group: "TLS",
    to: "tls.ocsp",
    fallback: "false",
    help: "Whether an OCSP responder must say that a certificate is not revoked. Where it says nothing, crlFiles must.",
  }),
  ocspResponder: setting(kind(z.string().regex(/^https?:\/\/\S+$/i), "a URL with http:// or https://", "url"), {
    group: "TLS",
    to: "tls.ocspResponder",
    fallback: "the one that each certificate names",
    help: "The responder for all certificates, as ocsp.responderURL in Java's java.security.",
    ours: true,
  }),
  handshakeDetectionTimeoutMillis: setting(wholeNumber("ms", 1), {
    group: "TLS",
    to: "tls.detectionMs",
    fallback: `${TLS_DEFAULTS.detectionMs}`,
    help: "A connection that says nothing for so long is closed.",
  }),
};

type Both = typeof BOTH;
type Under<P extends string, Part extends "tls" | "peerTls"> = {
  readonly [K in keyof Both as `${P}.${K & string}`]: Both[K] extends Setting<infer T, infer To>
    ? Setting<T, To extends `tls.${infer Name}` ? Extract<Destination, `${Part}.${Name}`> : never>
    : never;
};

/** The common settings for one of the two, with complete keys and options. */
function under<P extends string, Part extends "tls" | "peerTls">(prefix: P, part: Part, group: Group): Under<P, Part> {
  const named = Object.entries<Setting>(BOTH).map(([key, one]) => [
    `${prefix}.${key}`,
    { ...one, group, to: one.to.replace("tls.", `${part}.`) },
  ]);
  return Object.fromEntries(named) as Under<P, Part>;
}

export const SECURE = {
  secureClientPort: setting(wholeNumber("port", 0, 65_535), {
    group: "TLS",
    to: "secureClientPort",
    fallback: "none",
    help: "Port for clients over TLS. Without clientPort beside it there is no other.",
  }),
  secureClientPortAddress: setting(hostName(), {
    group: "TLS",
    to: "secureClientPortAddress",
    fallback: "that of clientPortAddress",
    help: "Address to listen on for them.",
  }),
  "client.portUnification": setting(trueOrFalse(), {
    group: "TLS",
    to: "clientPortUnification",
    fallback: "false",
    help: "Whether clientPort takes TLS beside plain connections.",
  }),
  "client.certReload": setting(trueOrFalse(), {
    group: "TLS",
    to: "tls.reload",
    fallback: `${TLS_DEFAULTS.reload}`,
    help: "Take changed key and trust stores into use, without a new start and without closing a connection.",
  }),
  "netty.server.outstandingHandshake.limit": setting(orMinusOne(wholeNumber("connections", 1), "no limit"), {
    group: "TLS",
    to: "outstandingHandshakesMax",
    as: fromNoLimit,
    fallback: "-1",
    help: "Handshakes that may be under way or wait. A connection beyond it is closed. Four run at a time in any case.",
  }),
  "X509AuthenticationProvider.superUser": setting(
    kind(z.string().min(1), "the name of a certificate's subject", "name"),
    {
      group: "TLS",
      to: "x509SuperUser",
      fallback: "none",
      help: "The subject of a certificate that allows everything, as in CN=admin,O=Trial: last part first, commas without blanks.",
    },
  ),
  ...under("ssl", "tls", "TLS"),
  sslQuorum: setting(trueOrFalse(), {
    group: "Ensemble",
    to: "ensemble.secure",
    fallback: "false",
    help: "Talk to the other servers over TLS, and refuse those that do not.",
  }),
  portUnification: setting(trueOrFalse(), {
    group: "Ensemble",
    to: "ensemble.secureAndPlain",
    fallback: "false",
    help: "Take connections of other servers with and without TLS, while an ensemble is being switched to it or back.",
  }),
  sslQuorumReloadCertFiles: setting(trueOrFalse(), {
    group: "TLS between servers",
    to: "peerTls.reload",
    fallback: `${TLS_DEFAULTS.reload}`,
    help: "Take changed key and trust stores for the other servers into use without a new start.",
  }),
  ...under("ssl.quorum", "peerTls", "TLS between servers"),
};
