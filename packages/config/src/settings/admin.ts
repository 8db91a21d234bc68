/** The admin port: commands, health, metrics and the console. */
import * as z from "zod";
import { hostName, kind, trueOrFalse, wholeNumber } from "./kinds.ts";
import { setting } from "./setting.ts";

export const ADMIN = {
  "admin.enableServer": setting(trueOrFalse(), {
    group: "Admin port",
    to: "program",
    fallback: "true",
    help: "Whether there is an admin port: ZooKeeper's commands, /livez, /readyz, /metrics, and the console.",
  }),
  "admin.serverAddress": setting(hostName(), {
    group: "Admin port",
    to: "program",
    fallback: "127.0.0.1",
    help: "Address that the admin port listens on. 0.0.0.0 is all; protect it with a firewall then.",
  }),
  "admin.serverPort": setting(wholeNumber("port", 0, 65_535), {
    group: "Admin port",
    to: "program",
    fallback: "8080",
    help: "The admin port. 0 takes any free one. If it is taken, the server warns and goes on without it.",
  }),
  "admin.commandURL": setting(kind(z.string().regex(/^(\/[\w.~-]+)+$/), "a path such as /commands", "path"), {
    group: "Admin port",
    to: "program",
    fallback: "/commands",
    help: "The path of the commands.",
  }),
  "admin.idleTimeout": setting(wholeNumber("ms", 1), {
    group: "Admin port",
    to: "program",
    fallback: "30000",
    help: "A connection to the admin port on which nothing happens is closed after this long.",
  }),
  "admin.portUnification": setting(trueOrFalse(), {
    group: "Admin port",
    to: "program",
    fallback: "false",
    help:
      "Whether the admin port speaks HTTPS beside HTTP. Its key store is ssl.quorum.keyStore.location, as in ZooKeeper; if there is " +
      "none, ssl.keyStore.location.",
  }),
  "admin.forceHttps": setting(trueOrFalse(), {
    group: "Admin port",
    to: "program",
    fallback: "false",
    help: "Whether it speaks nothing but HTTPS. It wins over admin.portUnification.",
  }),
  "admin.needClientAuth": setting(trueOrFalse(), {
    group: "Admin port",
    to: "program",
    fallback: "false",
    help: "Whether a caller over HTTPS must show a certificate that the trust store beside that key store knows.",
  }),
  "admin.rateLimiterIntervalInMS": setting(wholeNumber("ms", 0), {
    group: "Admin port",
    to: "program",
    fallback: "300000",
    help: "Shortest time between two snapshots, and between two restores, that are asked for over the admin port.",
  }),
  "admin.snapshot.enabled": setting(trueOrFalse(), {
    group: "Admin port",
    to: "program",
    fallback: "true",
    help: "Whether the admin command snapshot gives the whole state to a login with all permissions at the root.",
  }),
  "admin.restore.enabled": setting(trueOrFalse(), {
    group: "Admin port",
    to: "program",
    fallback: "true",
    help:
      "Whether the admin command restore replaces the data of a single server with a snapshot. It needs a login with all " +
      "permissions at the root.",
  }),
  "IPAuthenticationProvider.usexforwardedfor": setting(trueOrFalse(), {
    group: "Admin port",
    to: "program",
    fallback: "false",
    help: "Whether Authorization: ip takes the last address of X-Forwarded-For. Only for a port that nobody but the proxy can reach.",
  }),
  "admin.hosts": setting(kind(z.string().transform(names), "host names with commas between them, or *", "names"), {
    group: "Admin port",
    to: "program",
    fallback: "none",
    help:
      "Names by which browsers may reach the admin port, beside addresses, localhost and the machine's own name. Others are " +
      "refused, so that no web page can use it through the browser of an operator.",
    ours: true,
  }),
};

function names(text: string): readonly string[] {
  return text.split(/[\s,]+/).filter((name) => name !== "");
}
