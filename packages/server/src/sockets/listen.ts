/** Binds a port, on request on every address of both families. Waits for a name or a port that is not available yet. */
import type { LookupAddress } from "node:dns";
import { lookup } from "node:dns/promises";
import { once } from "node:events";
import type { Server } from "node:net";
import { setTimeout as pause } from "node:timers/promises";
import type { Logger } from "../logger.ts";

export interface ListenAddress {
  /** A name, an address, or an address that stands for all (see {@link isEveryAddress}). */
  readonly host: string;
  /** 0 lets the system choose. */
  readonly port: number;
  /** How many pending connections the kernel keeps. If it is undefined, Node decides. */
  readonly backlog?: number | undefined;
}

export interface RetryOptions {
  /** How often to try when a name is not known or a port is taken; 0 means no limit. */
  readonly attempts: number;
  /** The pause between two attempts, in milliseconds. The default is ZooKeeper's. */
  readonly pauseMs?: number;
  /** Whether the port is still wanted. This is asked before each attempt but the first. */
  readonly wanted?: () => boolean;
  /** The default is the system's look-up. */
  readonly find?: (name: string) => Promise<LookupAddress[]>;
  readonly logger: Logger;
}

const PAUSE_MS = 1000;
/** How many attempts there are between two warnings about the same wait. */
const ATTEMPTS_PER_WARNING = 30;

/**
 * Errors that may be gone at the next attempt: the name is published later, or the previous process releases the port.
 */
const TRANSIENT: Readonly<Record<string, string>> = {
  ENOTFOUND: "the host name does not resolve yet",
  EAI_AGAIN: "the DNS server does not respond yet",
  EADDRNOTAVAIL: "the address is not assigned to this machine yet",
  EADDRINUSE: "the port is still in use",
};

/**
 * Whether the host stands for all addresses. 0.0.0.0 includes those of IPv6, as in ZooKeeper, which writes it into its
 * own configuration files. Java binds one socket for both families.
 */
export function isEveryAddress(host: string): boolean {
  return host === "*" || host === "0.0.0.0" || host === "::";
}

/**
 * Resolves when the server listens. Rejects with the system's error, to which the `address` and `port` that were tried
 * are added. Each attempt looks the name up again.
 */
export async function listen(server: Server, endpoint: ListenAddress, retry: RetryOptions): Promise<void> {
  const { attempts, pauseMs = PAUSE_MS, wanted = () => true, logger } = retry;
  for (let attempt = 1; ; attempt++) {
    try {
      return await listenOnce(
        server,
        isEveryAddress(endpoint.host) ? { ...endpoint, host: "*" } : endpoint,
        retry.find,
      );
    } catch (error) {
      const { host: address, port } = endpoint;
      const reason = TRANSIENT[(error as NodeJS.ErrnoException).code ?? ""];
      if (reason === undefined || attempt === attempts) throw Object.assign(error as Error, { address, port });
      if (attempt % ATTEMPTS_PER_WARNING === 1) {
        const until = attempts === 0 ? "indefinitely" : `up to ${attempts} times`;
        logger.warn(
          { code: "LISTEN_RETRY", address, port, reason, attempt },
          `cannot bind the port yet; retrying ${until} (electionPortBindRetry)`,
        );
      }
    }
    await pause(pauseMs);
    if (!wanted()) throw new Error("stopped before it could listen");
  }
}

/**
 * Listens on the first address of a name that this machine has. Those of IPv4 come first, as in Java: the system puts
 * ::1 before 127.0.0.1 for `localhost`. Only `*` stands for the addresses of both families here.
 */
export async function listenOnce(
  server: Server,
  { host, port, backlog }: ListenAddress,
  find = (name: string) => lookup(name, { all: true }),
): Promise<void> {
  // Without a host, Node listens on IPv6's any-address, which takes IPv4 as well. Where there is no IPv6, it listens on
  // IPv4's.
  const found = host === "*" || host === "" ? [undefined] : (await find(host)).sort((a, b) => a.family - b.family);
  for (const one of found) {
    try {
      await once(server.listen({ host: one?.address, port, backlog }), "listening");
      return;
    } catch (error) {
      if (one === found.at(-1) || (error as NodeJS.ErrnoException).code !== "EADDRNOTAVAIL") throw error;
    }
  }
}
