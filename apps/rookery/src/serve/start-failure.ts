/** Says why a server did not start, and what the operator can do. */

import { type EnsembleMember, idOf } from "@rookery/config/internal";
import { codeOf, sentence } from "../errors.ts";
import { FAILED, INVALID_INVOCATION, UNABLE_TO_ACCESS_DATADIR } from "../exit-codes.ts";

/** The folder, address and port that the server tried to start with. */
export interface Attempt {
  readonly folder: string;
  readonly host: string;
  readonly port: number;
  /** The server's own line of the ensemble. Undefined if the server runs alone. */
  readonly own: EnsembleMember | undefined;
}

/** The exit code, and what to tell the operator. Without a message nobody foresaw the error, and the log should have all of it. */
export function whyNotStarted(
  error: unknown,
  { folder, host, port, own }: Attempt,
): { readonly code: number; readonly message: string | undefined } {
  const peer = own !== undefined && portOf(error) === own.peerPort && own.peerPort !== port ? own : undefined;
  const tried = portOf(error) ?? port;
  const flag = tried === port ? "--client-port" : "--secure-client-port";
  switch (codeOf(error)) {
    case "EADDRINUSE":
      return failed(
        peer === undefined
          ? `Port ${tried} on ${host} is taken by another program, perhaps another server.\n` +
              `Stop that one, or choose another port: rookery serve ${flag} ${tried < 65_535 ? tried + 1 : tried - 1}`
          : `Port ${peer.peerPort} on ${peer.host}, for the other servers, is taken by another program.\n` +
              `Stop that one, or choose another first port in server.${idOf(peer)}, on every server of the ensemble.`,
      );
    case "EACCES":
      if ((error as NodeJS.ErrnoException).syscall !== "listen") break;
      return failed(
        peer === undefined
          ? `This user may not listen on port ${tried}. Choose one above 1023 with ${flag}.`
          : `This user may not listen on port ${peer.peerPort}. Choose one above 1023 in server.${idOf(peer)}, on every server.`,
      );
    case "EADDRNOTAVAIL":
    case "ENOTFOUND":
    case "EAI_AGAIN":
    case "EINVAL":
      return failed(
        peer === undefined
          ? `${host} is not an address of this machine, so the server cannot listen on it.\n${
              own?.clientHost === host
                ? `Choose another behind the semicolon of server.${idOf(own)}, on every server; 0.0.0.0 is all of them.`
                : "Choose another with --client-port-address; 0.0.0.0 is all of them."
            }`
          : `${peer.host} is not an address of this machine, so server.${idOf(peer)} cannot listen on it for the others.\n` +
              "Is this the right myid? A name that is published later is waited for with --election-port-bind-retry=0;\n" +
              "behind a translated address, --quorum-listen-on-all-ips listens on all there are.",
      );
    case "EMFILE":
      return failed(
        "This process may open too few files. Raise the limit: ulimit -n 1024, or LimitNOFILE= of the systemd unit.",
      );
    case "LOCKED":
    case "UNUSABLE":
    case "NEWER_FORMAT":
      return {
        code: UNABLE_TO_ACCESS_DATADIR,
        message: `The data folder ${folder} cannot be used.\n${sentence(error)}${whose()}`,
      };
    case "TLS":
      return failed(`The server cannot speak TLS with its settings.\n${sentence(error)}`);
    case "SASL_SETUP":
      return { code: INVALID_INVOCATION, message: sentence(error) };
    case "CORRUPT":
    case "FULL":
    case "FAILED":
      return failed(`The server cannot start from its data in ${folder}.\n${sentence(error)}`);
  }
  return { code: FAILED, message: whyRefused(error, folder) };

  function failed(message: string) {
    return { code: FAILED, message };
  }

  /**
   * Storage only knows the numbers of members. This says what makes this server the member that it is, and which member a server alone
   * counts as.
   */
  function whose(): string {
    const owner = /belongs to member (\d+)/.exec((error as Error).message)?.[1];
    if (owner === undefined) return "";
    if (own === undefined) {
      return (
        "\nThis server has no server.N lines, so it runs alone and counts as member 1.\n" +
        "If it is one of an ensemble, give it the server.N lines of that; if not, choose its own folder with --data-dir."
      );
    }
    const wrong =
      `\nThis server is member ${own.sid} of its ensemble, as its myid says.\n` +
      "If this folder is the right one, correct myid; if not, choose this server's own with --data-dir.";
    return owner === "1"
      ? `${wrong}\nThe data of a server that ran alone counts as member 1's: in an ensemble only server.1 can go on with it.`
      : wrong;
  }
}

/** Why consensus does not let this server take part with its disk, for the operator. Undefined for any other failure. */
export function whyRefused(error: unknown, folder: string): string | undefined {
  return ["emptied", "rolledBack", "diverged", "superseded", "UNUSABLE"].includes(codeOf(error))
    ? `The server cannot take part in its ensemble with its data in ${folder}.\n${sentence(error)}`
    : undefined;
}

function portOf(error: unknown): number | undefined {
  return error instanceof Error && "port" in error && typeof error.port === "number" ? error.port : undefined;
}
