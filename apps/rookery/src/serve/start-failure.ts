/** Says why a server did not start, and what the operator can do. */

import { type EnsembleMember, idOf } from "@rookery/config/internal";
import { accessAdvice } from "../data-directory.ts";
import { codeOf, sentence } from "../errors.ts";
import { FAILED, INVALID_INVOCATION, UNABLE_TO_ACCESS_DATADIR } from "../exit-codes.ts";
import type { OtherIdError } from "./own-data.ts";

/** The directory, address and port that the server tried to start with. */
export interface StartAttempt {
  readonly directory: string;
  readonly host: string;
  readonly port: number;
  /** The server's own line of the ensemble. Undefined for a standalone server. */
  readonly own: EnsembleMember | undefined;
  /** The setting `dataLogDir`. */
  readonly logDirectory?: string | undefined;
  /** The remedy for corrupt data, which depends on whether other servers have a copy. */
  readonly corruptionAdvice?: string;
}

/**
 * The exit code, and the message for the operator. There is no message for an unexpected error, which should be logged
 * in full.
 */
export function whyNotStarted(
  error: unknown,
  attempt: StartAttempt,
): { readonly code: number; readonly message: string | undefined } {
  const { directory, logDirectory, own, corruptionAdvice = "" } = attempt;
  const notListening = whyNotListening(error, attempt);
  if (notListening !== undefined) return failed(notListening);
  switch (codeOf(error)) {
    case "EMFILE":
      return failed(
        "This process may open too few files. Raise the limit: ulimit -n 1024, or LimitNOFILE= of the systemd unit.",
      );
    case "LOCKED":
    case "UNUSABLE":
    case "NEWER_FORMAT":
      return {
        code: UNABLE_TO_ACCESS_DATADIR,
        message: `The data directory ${directory} cannot be used.\n${sentence(error)}${ownerAdvice()}${accessAdvice((error as Error).cause, logDirectory ? [directory, logDirectory] : [directory])}`,
      };
    case "TLS":
      return failed(`The server's TLS settings are invalid.\n${sentence(error)}`);
    case "SASL_SETUP":
      return { code: INVALID_INVOCATION, message: sentence(error) };
    case "CORRUPT":
      return failed(
        `The server cannot start from its data in ${directoriesText(directory, logDirectory)}.\n${sentence(error)}\n${corruptionAdvice}`,
      );
    case "FULL":
    case "FAILED":
      return failed(
        `The server cannot start from its data in ${directoriesText(directory, logDirectory)}.\n${sentence(error)}`,
      );
  }
  return { code: FAILED, message: whyRefused(error, directory, logDirectory) };

  function failed(message: string) {
    return { code: FAILED, message };
  }

  /**
   * Explains a mismatch of server ids, which storage reports only by number: where this server's id comes from, and
   * how the data can get that id.
   */
  function ownerAdvice(): string {
    const owner = /belongs to member (\d+)/.exec((error as Error).message)?.[1];
    if (owner === undefined || own === undefined) return "";
    const internal = idOf(own) === own.sid ? "" : `, and is member ${own.sid} in its data`;
    const wrong = `\nThis server is member ${idOf(own)} of its ensemble, according to its myid${internal}.\nIf this directory is the right one, correct myid. Otherwise choose this server's own with --data-dir.`;
    const { origin } = error as Partial<OtherIdError>;
    if (origin === "restore") return `\n${restoredAdvice(idOf(own))}`;
    return origin === "standalone" ? `${wrong}\n${standaloneAdvice(owner, idOf(own))}` : wrong;
  }
}

/**
 * Undefined unless the error came from listening on a TCP address. Files and local sockets fail with the same codes.
 */
function whyNotListening(error: unknown, { host, port, own }: StartAttempt): string | undefined {
  const syscall = error instanceof Error && "syscall" in error ? error.syscall : undefined;
  // Node gives a socket file or a named pipe the port -1.
  if ((syscall !== "listen" && syscall !== "getaddrinfo") || portOf(error) === -1) return undefined;
  const peer = own !== undefined && portOf(error) === own.peerPort && own.peerPort !== port ? own : undefined;
  const tried = portOf(error) ?? port;
  const flag = tried === port ? "--client-port" : "--secure-client-port";
  // Windows reserves ranges of ports for Hyper-V, WSL and Docker Desktop.
  const otherPort = tried > 1023 ? "The system reserves it. Choose another" : "Choose one above 1023";
  switch (codeOf(error)) {
    case "EADDRINUSE":
      return peer === undefined
        ? `Port ${tried} on ${host} is already in use, perhaps by another server.\nStop that process, or choose another port: rookery serve ${flag} ${tried < 65_535 ? tried + 1 : tried - 1}`
        : `Peer port ${peer.peerPort} on ${peer.host} is already in use.\nStop that process, or change the first port in server.${idOf(peer)} on every server of the ensemble.`;
    case "EACCES":
      return peer === undefined
        ? `This user may not listen on port ${tried}. ${otherPort} with ${flag}.`
        : `This user may not listen on port ${peer.peerPort}. ${otherPort} in server.${idOf(peer)}, on every server.`;
    case "EADDRNOTAVAIL":
    case "ENOTFOUND":
    case "EAI_AGAIN":
    case "EINVAL":
      return peer === undefined
        ? `${host} is not an address of this machine, so the server cannot listen on it.\n${
            own?.clientHost === host
              ? `Change the address after the semicolon of server.${idOf(own)}, on every server; 0.0.0.0 binds all interfaces.`
              : "Choose another with --client-port-address; 0.0.0.0 binds all interfaces."
          }`
        : `${peer.host} is not an address of this machine, so server.${idOf(peer)} cannot bind its peer port.\nCheck myid. To wait for a name that DNS publishes later, use --election-port-bind-retry=0.\nBehind NAT, use --quorum-listen-on-all-ips.`;
    default:
      return undefined;
  }
}

/**
 * Why consensus does not let this server take part with its disk, for the operator. Undefined for any other failure.
 */
export function whyRefused(error: unknown, directory: string, logDirectory?: string): string | undefined {
  return ["emptied", "rolledBack", "diverged", "superseded", "UNUSABLE"].includes(codeOf(error))
    ? `The server cannot join its ensemble with the data in ${directoriesText(directory, logDirectory)}.\n${sentence(error)}`
    : undefined;
}

/** Correcting myid would give the ensemble a second server with the id of the restore. */
function restoredAdvice(id: number): string {
  return (
    `This data was restored or imported for another id than ${id}, which this server has according to its myid.\n` +
    `Move everything but myid out of the data directory and dataLogDir (if set), and run rookery restore or import again with --myid ${id}.`
  );
}

function standaloneAdvice(owner: string, id: number): string {
  return (
    `A standalone server's data belongs to member ${owner}: in an ensemble, only server.${owner} can use it.\n` +
    `To begin the ensemble with this data as server ${id}, make sure that the file myid says so, run rookery recover here, and start the other servers empty. ` +
    "To join without this data, move everything but myid out of the data directory and dataLogDir (if set)."
  );
}

/** The directories that a remedy speaks of. */
function directoriesText(directory: string, logDirectory: string | undefined): string {
  return logDirectory === undefined ? directory : `${directory} (dataLogDir: ${logDirectory})`;
}

function portOf(error: unknown): number | undefined {
  return error instanceof Error && "port" in error && typeof error.port === "number" ? error.port : undefined;
}
