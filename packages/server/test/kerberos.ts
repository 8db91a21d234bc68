/** Keytabs and tickets for tests of the server. */
export { clientWith, keytabOf, newKey } from "@rookery/credentials/internal";
