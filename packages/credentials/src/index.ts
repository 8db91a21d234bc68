/**
 * Credential files of Java programs: key stores, certificates, JAAS files and keytabs. This package reads them in
 * Node, and makes certificates for tests. It serves no connection: TLS on sockets is left to the caller.
 */

export {
  type CertificateOptions,
  type Credential,
  createAuthority,
  issue,
  pemPair,
  revocationList,
  type Validity,
} from "./certificates/certificates.ts";
export { opensslCiphers, usableSuites } from "./certificates/cipher-suites.ts";
export { subjectName } from "./certificates/subject-name.ts";
export { StoreError } from "./der.ts";
export type { KerberosKey } from "./kerberos/kerberos-crypto.ts";
export { type KerberosNaming, kerberosNamer, validateKerberosRules } from "./kerberos/kerberos-name.ts";
export { type KeytabEntry, parseKeytab } from "./kerberos/keytab.ts";
export type { KerberosPolicy } from "./kerberos/policy.ts";
export { SaslError } from "./logins/exchange.ts";
export { JaasError, type JaasModule, readJaas } from "./logins/jaas.ts";
export { identityOptions, readKeyStore } from "./stores/key-store.ts";
export { toPem } from "./stores/pem.ts";
export { keyPkcs12, trustPkcs12 } from "./stores/pkcs12-writer.ts";
export type { KeyEntry, KeyStore } from "./stores/store-content.ts";
