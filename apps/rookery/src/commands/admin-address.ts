/** Admin ports as commands take them on the command line. */
import { InvalidArgumentError } from "commander";

export const ADMIN_PORT = 8080;

/** Adds the URL under which a server has its commands. */
export function addUrl(text: string, urls: readonly URL[] = []): readonly URL[] {
  const hasScheme = /^https?:\/\//.test(text);
  const full = hasScheme ? text : `http://${text}${/:\d+$/.test(text) ? "" : `:${ADMIN_PORT}`}`;
  if (!URL.canParse(full) || (!hasScheme && text.includes("/")))
    throw new InvalidArgumentError("Use host, host:port, or a URL such as https://host:8443/commands.");
  const url = new URL(full);
  url.pathname = url.pathname.replace(/\/$/, "") || "/commands";
  return [...urls, url];
}
