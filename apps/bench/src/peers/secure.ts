/**
 * The same load over TLS: certificates for all that `requests --tls` starts. An environment variable passes their
 * location to other processes.
 */

import { readFileSync } from "node:fs";
import { connect as connectPlain, type Socket } from "node:net";
import { join } from "node:path";
import { connect, createSecureContext, type SecureContext } from "node:tls";
import { temporaryDirectory } from "@rookery/testkit/cleanup";
import { HOST } from "@rookery/testkit/ports";
import { outputOf } from "@rookery/testkit/process";
import { rookeryCommand, type Settings } from "@rookery/testkit/server";
import type { Address } from "../commands/arguments.ts";

const VARIABLE = "BENCH_TLS";
let context: SecureContext | undefined;

/** From here on servers are started with TLS, and asked over it. */
export async function useTls(): Promise<void> {
  const directory = temporaryDirectory("bench-tls-");
  await outputOf(rookeryCommand(["certs", "--dir", directory]));
  process.env[VARIABLE] = directory;
}

/** The settings of both servers that differ from those of a plain client port. */
export function clientSettings(port: number): Settings {
  const directory = process.env[VARIABLE];
  if (directory === undefined) return {};
  return {
    clientPort: undefined,
    clientPortAddress: undefined,
    secureClientPort: port,
    secureClientPortAddress: HOST,
    serverCnxnFactory: "org.apache.zookeeper.server.NettyServerCnxnFactory",
    // As fast as it can be there: netty-tcnative is among its jars.
    "ssl.sslProvider": "OPENSSL",
    "ssl.keyStore.location": join(directory, "server.pem"),
    "ssl.trustStore.location": join(directory, "ca.pem"),
  };
}

export function dial({ host, port }: Address): Socket {
  const directory = process.env[VARIABLE];
  if (directory === undefined) return connectPlain({ host, port, noDelay: true });
  const pem = readFileSync(join(directory, "client.pem"));
  context ??= createSecureContext({ ca: readFileSync(join(directory, "ca.pem")), cert: pem, key: pem });
  const socket = connect({ host, port, secureContext: context });
  socket.setNoDelay(true);
  return socket;
}

export function isSecure(): boolean {
  return process.env[VARIABLE] !== undefined;
}
