/**
 * `rookery status`: says whether a server answers, and what its role is. It works like `zkServer.sh status`, and has
 * its exit codes.
 */
import { existsSync, readFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import type { ConfigurationInput } from "@rookery/config";
import { DEFAULT_DATA_DIR, fromFile, fromJvm, fromVariables } from "@rookery/config/internal";
import { decodeText, parseProperties } from "@rookery/config/internal/text";
import { addressesOf, addressText, ofSrvr } from "@rookery/shell/internal";
import { type Command, Option } from "commander";
import { sourcesOf } from "../read-settings.ts";
import { type ClientFlags, clientConfigurationOption, openClientPort, Unreachable } from "./server-client.ts";

/** The diagnosis for each way in which a server can be unreachable. */
const DIAGNOSES: Readonly<Record<Unreachable["kind"], string>> = {
  down: "It is probably not running.",
  silent: "It does not answer: it is frozen, overloaded or unreachable.",
  tls: "It is running, and its port demands TLS.",
};

export function addStatus(program: Command, done: (code: number) => void): void {
  program
    .command("status")
    .description("report whether a server is running, and its role, as zkServer.sh status does")
    .argument("[server]", "host:port (default: from the configuration, or localhost:2181)")
    .addOption(new Option("-c, --config <file>", "read the server's address from this configuration file"))
    .addOption(clientConfigurationOption())
    .addHelpText("after", NOTES)
    .action(async (server: string | undefined, { config, ...flags }: ClientFlags & { readonly config?: string }) => {
      done(await status(server, config, flags));
    });
}

export async function status(
  server: string | undefined,
  config: string | undefined,
  flags: ClientFlags = {},
): Promise<number> {
  let target: ClientAddress;
  try {
    const sources =
      server === undefined ? await sourcesOf({ flags: {}, numberedFlags: {}, configPath: config }) : undefined;
    if (sources !== undefined) target = clientAddressOf(sources);
    else if (server !== undefined) target = { address: server, isSecure: false };
    else return 1;
  } catch (error) {
    process.stderr.write(`${(error as Error).message}\n`);
    return 1;
  }
  const { address: text, isSecure } = target;
  const [address = { host: "localhost", port: 2181 }] = addressesOf(text);
  const announce = (usesTls: boolean) =>
    process.stdout.write(
      `Client port found: ${address.port}. Client address: ${address.host}. Client SSL: ${usesTls}.\n`,
    );
  try {
    const port = await openClientPort(address, isSecure, flags);
    announce(port.isSecure);
    const answer = port.srvr;
    const stats = ofSrvr(answer);
    const why = stats === undefined || stats.mode === "read-only" ? await port.whyNotServing() : undefined;
    if (stats === undefined) {
      process.stdout.write(
        `Error contacting service. It is running, and does not serve clients.\n${why ?? answer.trim()}\n`,
      );
      return 1;
    }
    // Scripts take the mode from the last line.
    for (const [line] of answer.matchAll(/^(Not fit|Warning|Failure tolerance): .*$/gm))
      process.stdout.write(`${line.replace(/^Not fit/, "Unhealthy")}\n`);
    process.stdout.write(`Mode: ${stats.mode}\n`);
    if (why !== undefined) process.stdout.write(`${why}\n`);
    return 0;
  } catch (error) {
    const kind = error instanceof Unreachable ? error.kind : undefined;
    announce(isSecure || kind === "tls");
    process.stdout.write(`Error contacting service. ${kind ? DIAGNOSES[kind] : "The client settings are invalid."}\n`);
    process.stderr.write(`${addressText(address)}: ${(error as Error).message}\n`);
    return 1;
  }
}

interface ClientAddress {
  readonly address: string;
  readonly isSecure: boolean;
}

/**
 * The address that the settings give for clients: `clientPort`, the server's own `server.N` line, or
 * `secureClientPort`. Other settings are not checked, so that a user who may not read the server's key stores can ask.
 */
function clientAddressOf(sources: ConfigurationInput): ClientAddress {
  const path = sources.file?.path;
  const given = [...fromJvm(sources), ...fromFile(sources), ...fromVariables(sources)];
  const settings = new Map(given.flatMap((one) => ("type" in one ? [] : [[one.key, one.value.trim()] as const])));
  const host = settings.get("clientPortAddress") ?? "localhost";
  const port = settings.get("clientPort");
  if (port !== undefined) return { address: `${bracketed(host)}:${port}`, isSecure: false };
  const dynamic = settings.get("dynamicConfigFile");
  const found = dynamic === undefined || existsSync(dynamic) ? dynamic : resolve(dirname(path ?? "."), dynamic);
  const lines = new Map([...(found === undefined ? [] : read(found)), ...settings]);
  const [, plain, overTls] = (lines.get(`server.${myidOf(settings)}`) ?? "").split(";").map((part) => part.trim());
  const own = plain || overTls;
  if (own) return { address: /^\d+$/.test(own) ? `localhost:${own}` : own, isSecure: !plain };
  const secure = settings.get("secureClientPort");
  if (secure === undefined && path === undefined) return { address: `${bracketed(host)}:2181`, isSecure: false };
  if (secure === undefined) throw new Error(`${path} has no client address: clientPort is not set`);
  return { address: `${bracketed(settings.get("secureClientPortAddress") ?? host)}:${secure}`, isSecure: true };
}

function read(path: string): ReadonlyMap<string, string> {
  const { entries } = parseProperties(decodeText(readFileSync(path)).text);
  return new Map(entries.map(({ key, value }) => [key, value.trim()]));
}

function myidOf(settings: ReadonlyMap<string, string>): string {
  try {
    return decodeText(readFileSync(join(settings.get("dataDir") ?? DEFAULT_DATA_DIR, "myid"))).text.trim();
  } catch {
    return settings.get("myid") ?? "1";
  }
}

/** The host as it stands before `:port`. A server that listens on every address is asked on localhost. */
function bracketed(host: string): string {
  if (host === "0.0.0.0" || host === "::" || host === "*") return "localhost";
  return host.includes(":") && !host.startsWith("[") ? `[${host}]` : host;
}

const NOTES = `
Examples:
  rookery status                        the server on localhost:2181
  rookery status --config zoo.cfg
  rookery status 10.0.0.1:2181
  rookery status --client-configuration ops.properties zk1:2281     over TLS

Exit codes:
  0 it serves clients: "Mode: standalone", leader, follower or observer
  1 it does not: the next line says why, and what to do
`;
