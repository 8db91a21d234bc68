/** Admin ports as commands take them on the command line. */
import { InvalidArgumentError } from "commander";

export const ADMIN_PORT = 8080;

export interface AdminAddress {
  /** The URL under which a server has its commands. */
  readonly url: URL;
  /** Without a scheme, the port may speak HTTP or HTTPS. */
  readonly hasScheme: boolean;
}

export function addUrl(text: string, addresses: readonly AdminAddress[] = []): readonly AdminAddress[] {
  const hasScheme = /^https?:\/\//.test(text);
  const full = hasScheme ? text : `http://${text}${/:\d+$/.test(text) ? "" : `:${ADMIN_PORT}`}`;
  if (!URL.canParse(full) || (!hasScheme && text.includes("/")))
    throw new InvalidArgumentError("Use host, host:port, or a URL such as https://host:8443/commands.");
  const url = new URL(full);
  url.pathname = url.pathname.replace(/\/$/, "") || "/commands";
  return [...addresses, { url, hasScheme }];
}
