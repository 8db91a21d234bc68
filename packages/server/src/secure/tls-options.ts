/** What an operator configures for TLS, once for clients (`ssl.*`) and once for the other servers (`ssl.quorum.*`). */

/** Whether a client must show a certificate. A certificate that is shown and cannot be trusted is always refused. */
export type ClientAuth = "none" | "want" | "need";
export type TlsVersion = "TLSv1" | "TLSv1.1" | "TLSv1.2" | "TLSv1.3";

/** Every field has a default. Stores are PEM, PKCS12, JKS or BCFKS; their first bytes show which. */
export interface TlsOptions {
  /** The file with this server's own key and its certificates. ssl.keyStore.location */
  readonly keyStore?: string | undefined;
  readonly keyStorePassword?: string | undefined;
  /** A file that holds the password. It takes precedence over `keyStorePassword`. ssl.keyStore.passwordPath */
  readonly keyStorePasswordPath?: string | undefined;
  /** The file with the certificates by which others are trusted. ssl.trustStore.location */
  readonly trustStore?: string | undefined;
  readonly trustStorePassword?: string | undefined;
  readonly trustStorePasswordPath?: string | undefined;
  /** Replaces `trustStore` for those who connect to this server. ssl.server.trustStore.location */
  readonly serverTrustStore?: string | undefined;
  readonly serverTrustStorePassword?: string | undefined;
  readonly serverTrustStorePasswordPath?: string | undefined;
  /** Replaces `keyStore` when this server connects to another. ssl.quorum.client.keyStore.location */
  readonly clientKeyStore?: string | undefined;
  readonly clientKeyStorePassword?: string | undefined;
  readonly clientKeyStorePasswordPath?: string | undefined;
  /** ssl.clientAuth */
  readonly clientAuth?: ClientAuth;
  /** The versions of TLS that are allowed. ssl.enabledProtocols, ssl.protocol */
  readonly protocols?: readonly TlsVersion[];
  /** The cipher suites, by their names in Java or in OpenSSL. If there are none, Node chooses. ssl.ciphersuites */
  readonly cipherSuites?: readonly string[];
  /** Whether revoked certificates are refused. Undefined means that they are if there are lists of them. ssl.crl */
  readonly checkRevocation?: boolean | undefined;
  /** Files with CRLs, in PEM or DER. There must be one list for each CA that signs. ssl.crlFiles */
  readonly revocationLists?: readonly string[];
  /**
   * Whether an OCSP responder must say that a certificate is not revoked. Lists stand in where it says nothing.
   * ssl.ocsp
   */
  readonly ocsp?: boolean;
  /** The URL of the responder. By default, it is the one that each certificate names. ssl.ocspResponder */
  readonly ocspResponder?: string | undefined;
  /** Whether the other side's certificate must be for its host name. ssl.hostnameVerification */
  readonly checkHostNames?: boolean;
  /** Whether the same holds for the side that connects. ssl.clientHostnameVerification */
  readonly checkClientHostNames?: boolean;
  /**
   * How long a connection may be silent before it is clear whether it uses TLS, in milliseconds.
   * ssl.handshakeDetectionTimeoutMillis
   */
  readonly detectionMs?: number;
  /** Whether files are read again when they change. The default is true. client.certReload, sslQuorumReloadCertFiles */
  readonly reload?: boolean;
}

export type SettledTlsOptions = Required<TlsOptions>;

export const TLS_DEFAULTS: SettledTlsOptions = {
  keyStore: undefined,
  keyStorePassword: undefined,
  keyStorePasswordPath: undefined,
  trustStore: undefined,
  trustStorePassword: undefined,
  trustStorePasswordPath: undefined,
  serverTrustStore: undefined,
  serverTrustStorePassword: undefined,
  serverTrustStorePasswordPath: undefined,
  clientKeyStore: undefined,
  clientKeyStorePassword: undefined,
  clientKeyStorePasswordPath: undefined,
  clientAuth: "need",
  protocols: ["TLSv1.2", "TLSv1.3"],
  cipherSuites: [],
  checkRevocation: undefined,
  revocationLists: [],
  ocsp: false,
  ocspResponder: undefined,
  checkHostNames: true,
  checkClientHostNames: false,
  detectionMs: 5000,
  reload: true,
};

/**
 * Whether the secure client port has no key store, while a plaintext port can serve. Templates often name both ports.
 * Nobody could use the secure one, so it stays closed, and no protection is lost.
 */
export function isSecurePortIdle(options: {
  readonly clientPort?: number | undefined;
  readonly clientPortUnification?: boolean | undefined;
  readonly tls?: TlsOptions | undefined;
}): boolean {
  const { clientPort = -1, clientPortUnification, tls } = options;
  return clientPort >= 0 && clientPortUnification !== true && tls?.keyStore === undefined;
}
