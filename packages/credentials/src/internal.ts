/**
 * For other packages of Rookery only; it has no compatibility guarantee. It has the rules of trust and revocation, the
 * mechanisms of SASL, and the parts of which tests make certificates and tickets.
 */

export { announced } from "./certificates/announced.ts";
export { isFor } from "./certificates/host-names.ts";
export { ocspRequest, readOcspAnswer, responderOf } from "./certificates/ocsp.ts";
export { OpensslValidator } from "./certificates/openssl-validator.ts";
export type { ValidationContext } from "./certificates/path-rules.ts";
export { type OcspStatus, Revocation } from "./certificates/revocation.ts";
export { RevocationList, readRevocationLists } from "./certificates/revocation-list.ts";
export { CHAIN_LENGTH_MAX, Trust } from "./certificates/trust.ts";
export { Certificate, comparable, Extension, type Path, Purpose, Usage } from "./certificates/x509.ts";
export { bits, child, der, integer, NULL, octets, oid, readDer, sequence, set, Tag, tagged } from "./der.ts";
export { GssapiServer, type GssapiService, ReplayCache } from "./kerberos/gssapi.ts";
export { GssapiCaller } from "./kerberos/gssapi-caller.ts";
export { Initiator } from "./kerberos/initiator.ts";
export { isAllowList, parseKerberosName } from "./kerberos/kerberos-name.ts";
export { Keytab } from "./kerberos/keytab.ts";
export { realmOfHost } from "./kerberos/krb5-conf.ts";
export { RC4 } from "./kerberos/rc4.ts";
export { clientWith, keytabOf, newKey } from "./kerberos/test-kdc.ts";
export { fromKdc } from "./kerberos/tickets.ts";
export {
  CLIENT_SCOPE,
  DigestMd5Client,
  DigestMd5Server,
  type DigestScope,
  hasMd5,
  PEER_SCOPE,
} from "./logins/digest-md5.ts";
export type { SaslExchange, SaslStep } from "./logins/exchange.ts";
export { REAL_FILES } from "./logins/files.ts";
export { isKerberos, JavaLogins, KERBEROS_PROPERTIES, type KerberosLogin } from "./logins/java-login.ts";
export { chainOf } from "./stores/chain.ts";
export { chosenEntries, keyOptions, nextChoiceMs } from "./stores/key-store.ts";
export { pemOf } from "./stores/pem.ts";
export { decodeText, isUndecoded, NOT_TEXT, passwordIn, textLines } from "./text.ts";
