/**
 * Authentication by `Authorization: digest user:password`, `ip` or `x509`, as for ZooKeeper's admin commands, with a bound on how often
 * passwords may be guessed. The member decides whether the proven identity is enough.
 */
import type { AdminPort, Permit } from "@rookery/server";

/** How many wrong credentials all callers together may send in a minute. After that, no passwords are looked at. */
const WRONG_MAX = 60;
const MINUTE_MS = 60_000;
/** The longest header that is looked at, in characters. */
const HEADER_MAX = 4096;

export class Authentication {
  private readonly nowMs: () => number;
  private wrong = 0;
  private sinceMs = 0;

  constructor(nowMs: () => number) {
    this.nowMs = nowMs;
  }

  permit(
    port: AdminPort,
    header: string | undefined,
    address: string,
    subject?: string,
  ): Permit | "missing" | "too many" {
    if (header === undefined) return "missing";
    // The connection proves these, so there is nothing to guess.
    const [, proven] = /^(ip|x509)(?: \S*)?$/.exec(header) ?? [];
    if (proven !== undefined) return port.authorize(proven, "", address, subject);
    const nowMs = this.nowMs();
    if (nowMs - this.sinceMs >= MINUTE_MS) {
      this.sinceMs = nowMs;
      this.wrong = 0;
    }
    if (this.wrong >= WRONG_MAX) return "too many";
    const parts = header.length > HEADER_MAX ? [] : header.split(" ");
    const [scheme = "", credentials = ""] = parts;
    const permit = parts.length === 2 ? port.authorize(scheme, credentials, address) : "unknown";
    if (permit !== "granted") this.wrong++;
    return permit;
  }
}
