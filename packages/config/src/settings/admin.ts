/** The admin port: commands, health, metrics and the console. */
import * as z from "zod";
import { hostName, kind, trueOrFalse, wholeNumber } from "./kinds.ts";
import { setting } from "./setting.ts";

export const ADMIN = {
  "admin.enableServer": setting(trueOrFalse(), {
    group: "Admin port",
    protection: "permits",
    to: "program",
    fallback: "true",
    help: "Enable the admin port: ZooKeeper's commands, /livez, /readyz, /metrics and the console.",
  }),
  "admin.serverAddress": setting(hostName(), {
    group: "Admin port",
    protection: "restricts",
    to: "program",
    fallback: "127.0.0.1",
    help: "Bind address of the admin port. 0.0.0.0 binds all interfaces; protect it with a firewall then.",
  }),
  "admin.serverPort": setting(wholeNumber("port", 0, 65_535), {
    group: "Admin port",
    protection: "none",
    to: "program",
    fallback: "8080",
    help: "The admin port. 0 picks a free port. If the port is in use, the server logs a warning and continues without it.",
  }),
  "admin.commandURL": setting(kind(z.string().regex(/^(\/[\w.~-]+)+$/), "a path such as /commands", "path"), {
    group: "Admin port",
    protection: "none",
    to: "program",
    fallback: "/commands",
    help: "URL path of the admin commands.",
  }),
  "admin.idleTimeout": setting(wholeNumber("ms", 1), {
    group: "Admin port",
    protection: "none",
    to: "program",
    fallback: "30000",
    help: "Idle timeout of connections to the admin port.",
  }),
  "admin.portUnification": setting(trueOrFalse(), {
    group: "Admin port",
    protection: "restricts",
    to: "program",
    fallback: "false",
    help:
      "Whether the admin port accepts HTTPS as well as HTTP. Its key store is ssl.quorum.keyStore.location, as in ZooKeeper; if there is " +
      "none, ssl.keyStore.location.",
  }),
  "admin.forceHttps": setting(trueOrFalse(), {
    group: "Admin port",
    protection: "restricts",
    to: "program",
    fallback: "false",
    help: "Accept only HTTPS. Overrides admin.portUnification.",
  }),
  "admin.needClientAuth": setting(trueOrFalse(), {
    group: "Admin port",
    protection: "restricts",
    to: "program",
    fallback: "false",
    help: "Require HTTPS clients to present a certificate that the matching trust store accepts (mTLS).",
  }),
  "admin.rateLimiterIntervalInMS": setting(wholeNumber("ms", 0), {
    group: "Admin port",
    protection: "none",
    to: "program",
    fallback: "300000",
    help: "Minimum interval between two snapshots, and between two restores, requested on the admin port.",
  }),
  "admin.snapshot.enabled": setting(trueOrFalse(), {
    group: "Admin port",
    protection: "permits",
    to: "program",
    fallback: "true",
    help: "Enable the admin command snapshot, which downloads the complete state. It requires credentials with all permissions on the root.",
  }),
  "admin.restore.enabled": setting(trueOrFalse(), {
    group: "Admin port",
    protection: "permits",
    to: "program",
    fallback: "true",
    help: "Enable the admin command restore, which replaces a standalone server's data with a snapshot. It requires credentials with all permissions on the root.",
  }),
  "admin.trustOpenRoot": setting(trueOrFalse(), {
    group: "Admin port",
    protection: "permits",
    to: "program",
    fallback: "false",
    help: "Apply ZooKeeper's rule: while the ACL of / is open to everyone, any password may run every admin command, including snapshot, which bypasses ACLs.",
    ours: true,
  }),
  "IPAuthenticationProvider.usexforwardedfor": setting(trueOrFalse(), {
    group: "Admin port",
    protection: "permits",
    to: "program",
    fallback: "false",
    help: "Use the last address of X-Forwarded-For for Authorization: ip and for the console's visitors. Enable it only if the port is reachable through the proxy alone.",
  }),
  "admin.hosts": setting(kind(z.string().transform(names), "a comma-separated list of host names, or *", "names"), {
    group: "Admin port",
    protection: "permits",
    to: "program",
    fallback: "none",
    help: "Host names under which browsers may reach the admin port, besides IP addresses, localhost and the machine's own name. Others are rejected, so that no web page can reach the port through an operator's browser.",
    ours: true,
  }),
};

function names(text: string): readonly string[] {
  return text.split(/[\s,]+/).filter((name) => name !== "");
}
