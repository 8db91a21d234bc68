/** "Did you mean …", as the libraries suggest it. */
export { closest } from "@rookery/protocol/internal";
