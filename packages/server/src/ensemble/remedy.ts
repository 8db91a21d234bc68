/**
 * What an operator does about a server that is stuck. This is the only source of such advice: the texts of `status`,
 * the log and a failed start are made from it, and the simulator executes it.
 * **Invariant**: a remedy that discards data has a {@link Loss}, and its text names those writes and a way to keep
 * them. Remedies name servers by the ids in their `myid` files.
 */
import type { Hello } from "@rookery/protocol/peer";
import { hex64 } from "../java-text.ts";
import { connectionAdvice, type FailedAttempt } from "./unreachable.ts";

/** The data that a remedy discards. */
export interface Loss {
  readonly clusterId: string;
  /** Undefined if the server has not reported it. */
  readonly writes: Hello["writes"];
}

export type Remedy =
  /** The servers resolve it by themselves. */
  | { readonly action: "wait" }
  /** Start these servers with their disks, and make sure that they and this one reach each other. */
  | {
      readonly action: "connect";
      readonly servers: readonly number[];
      readonly attempts?: readonly (FailedAttempt | undefined)[];
    }
  /** Give this server the lines of these voters, and restart it. */
  | {
      readonly action: "restoreLines";
      readonly servers: readonly number[];
      /** Those that are not 1. Without them, the same voters have another quorum. */
      readonly weights?: readonly { readonly id: number; readonly weight: number }[];
      readonly groups?: readonly { readonly id: number; readonly servers: readonly number[] }[];
    }
  /** Give all servers the same lines. */
  | { readonly action: "alignLines" }
  /** Check that the lines of these servers lead to the right machines, and that those have the right data. */
  | { readonly action: "checkLines"; readonly servers: readonly number[] }
  /** Make sure that this server can call that one. A connection in the other direction does not show that. */
  | { readonly action: "checkRoute"; readonly server: number }
  /** Give this server a vote in the lines of all servers. */
  | { readonly action: "promote" }
  /** Empty all servers of the ensemble of `loss` at once, and let them join the ensemble `kept`. */
  | { readonly action: "discard"; readonly kept: string; readonly loss: Loss }
  /** Empty this server, and let it join the ensemble `kept`, if that one's lines lead to it. */
  | { readonly action: "rejoin"; readonly kept: string; readonly loss: Loss | undefined }
  /** Stop the ensemble `instead` for good, and start the one that it has replaced. */
  | { readonly action: "undoReplacement"; readonly instead: string }
  /** Remove `clusterId` from the settings, if that ensemble is gone. */
  | { readonly action: "unsetClusterId" }
  /**
   * Of two machines with this id, stop the one that the lines of the other servers do not lead to. If there is only one
   * machine, correct those lines.
   */
  | { readonly action: "stopTwin"; readonly sid: number }
  /** Empty this server, whose data is unusable, once the others serve with all acknowledged writes. */
  | { readonly action: "replaceDisk" }
  /** Keep what is readable of a standalone server's data, or restore a backup. */
  | { readonly action: "salvage" }
  /**
   * Run `rookery recover` on the one of these servers with the highest zxid. If the list is empty, any server with data
   * will do. `writes` are those of this server.
   */
  | { readonly action: "recover"; readonly servers: readonly number[]; readonly writes?: Hello["writes"] }
  /** Run `rookery recover` on this server, to go on without the other of two voters. */
  | { readonly action: "shrink"; readonly without: number }
  /** Run `rookery bootstrap`, if there has never been an ensemble. */
  | { readonly action: "bootstrap" }
  /** Restart all servers with empty disks, if a new ensemble is wanted. */
  | { readonly action: "startOver" }
  /** If other servers run an earlier release, let release 1.8 change the format, or upgrade all servers at once. */
  | { readonly action: "finishUpgrade" }
  /** Restart this server with a file `initialize`. */
  | { readonly action: "vouch" }
  /** Start these servers with a file `initialize`, and with the lines of server `linesOf`, which has the data. */
  | { readonly action: "vouchFor"; readonly servers: readonly number[]; readonly linesOf: number };

export interface Diagnosis {
  /** What is wrong, in whole sentences. */
  readonly problem: string;
  /** The best one first. Each further one is a fallback for those before it. */
  readonly remedies: readonly Remedy[];
}

/** A log that stays in `dataLogDir` would not fit an emptied data directory, so every remedy names both. */
// mutation: remedies-name-log
const DIRECTORIES = "data directory and dataLogDir (if set)";
const EMPTY = `move everything but myid out of its ${DIRECTORIES}`;
const EMPTY_ALL = `move everything but myid out of each one's ${DIRECTORIES}`;

export const UPGRADE_PATHS =
  "start release 1.8 on all servers, send finish_upgrade to its leader, and repeat the rolling upgrade; or stop all servers, and start them with 2.0 or later";

export function textOf({ problem, remedies }: Diagnosis): string {
  return [problem, ...remedies.map(instructionOf)].filter((text) => text !== "").join(" ");
}

function instructionOf(remedy: Remedy): string {
  switch (remedy.action) {
    case "wait":
      return "";
    case "connect":
      return connectionAdvice(remedy.servers, remedy.attempts);
    case "restoreLines": {
      const lines = [
        ...(remedy.groups ?? []).map(({ id, servers }) => `group.${id}=${servers.join(":")}`),
        ...(remedy.weights ?? []).map(({ id, weight }) => `weight.${id}=${weight}`),
      ];
      const quorum = lines.length === 0 ? "" : ` with ${lines.join(", ")},`;
      return `Put the lines of server ${remedy.servers.join(", ")} back,${quorum} ${remedy.servers.length === 2 ? "to keep both as voters" : "and then change one voter at a time"}.`;
    }
    case "alignLines":
      return "If this lasts, check that all servers have the same server.N lines, and read their logs.";
    case "checkLines":
      return (
        `Check that the line of server ${remedy.servers.join(", ")} leads to the right machine, and that each server has the right ` +
        `${DIRECTORIES}. If so, choose one ensemble for all servers: they cannot tell which one has the right data.`
      );
    case "checkRoute":
      return (
        `If nothing arrives, check that this server's line for server ${remedy.server} has that server's address, and that the ` +
        "firewall lets this server connect to it."
      );
    case "promote":
      return "Make it a participant, with a weight above 0, in the lines of all servers, and restart them.";
    case "discard":
      return (
        `To keep ensemble ${remedy.kept}, stop all servers of ensemble ${remedy.loss.clusterId}, ${EMPTY_ALL}, and start them ` +
        `with clusterId=${remedy.kept}.${lossText(remedy.loss)}`
      );
    case "rejoin":
      return (
        `Only if the lines of the other servers of ensemble ${remedy.kept} lead to this machine, and you want their data: stop ` +
        `this server, ${EMPTY}, and start it with clusterId=${remedy.kept}.${lossText(remedy.loss)}`
      );
    case "undoReplacement":
      return `To keep this ensemble instead, stop all servers of ensemble ${remedy.instead} for good, delete the file superseded from each data directory, and start again.`;
    case "unsetClusterId":
      return "If that ensemble was discarded, or replaced by a restore, remove or correct the setting, and restart this server.";
    case "stopTwin":
      return (
        `Stop the machine with id ${remedy.sid} that the server.${remedy.sid} line of the other servers does not lead to, and keep it ` +
        "stopped. If this is the only machine with that id, correct that line on the other servers instead, and restart them."
      );
    case "replaceDisk":
      return (
        'Run "rookery status" against the other servers. If they serve, they have every acknowledged write: check this ' +
        `server's disk, ${EMPTY}, and start it again. If they do not, keep both directories, and do what they report.`
      );
    case "salvage":
      return (
        `Keep a copy of the ${DIRECTORIES}. "rookery log" lists the writes that are still readable, with zxid and time, and ` +
        'its --cut-after keeps those. "rookery verify" shows how far your backups reach. Writes after the point that you choose are lost.'
      );
    case "recover":
      return recovery(remedy);
    case "shrink":
      return (
        `To go on without server ${remedy.without}, keep it stopped. Stop this server, run "rookery recover" with its ` +
        "--config or --data-dir, and start it again. It has every write that the two have acknowledged together."
      );
    case "bootstrap":
      return 'Only if there has never been one, run "rookery bootstrap" with the admin addresses of all servers, or restart them with an empty file initialize in each data directory.';
    case "startOver":
      return `To start over with an empty tree, make sure that every server has nothing but myid in its ${DIRECTORIES}, and restart all servers.`;
    case "finishUpgrade":
      return `If other servers run such a release, ${UPGRADE_PATHS}. If their zk_format is 6 already, only run their release here until this server has caught up.`;
    case "vouch":
      return "Restart this server with an empty file initialize in its data directory.";
    case "vouchFor":
      return (
        `To grow the ensemble, restart server ${remedy.servers.join(", ")} with the same server.N lines as server ${remedy.linesOf}, and with an ` +
        "empty file initialize in the data directory. Do not do so if another ensemble of these servers has data that you need."
      );
  }
}

function recovery({ servers, writes }: Extract<Remedy, { action: "recover" }>): string {
  const named = servers.length === 0 ? "a server that has data" : `server ${servers.join(" or ")}`;
  const choice = servers.length === 1 ? "" : " (the one for which --dry-run shows the highest zxid)";
  const known =
    writes === undefined ? "--dry-run shows its last zxid and time" : `this server has those ${reach(writes)}`;
  return (
    `If a majority of the disks is permanently lost, stop all servers, run "rookery recover" on ${named}${choice}, and start that ` +
    `server. Then start the others, each with nothing but myid in its ${DIRECTORIES}. Writes that it lacks are lost, ` +
    `and only the old disks can bring them back: ${known}.`
  );
}

function lossText(loss: Loss | undefined): string {
  if (loss === undefined) return "";
  const { clusterId, writes } = loss;
  const named =
    writes === undefined ? 'up to the zxid and time that "rookery recover --dry-run" shows there' : reach(writes);
  return (
    ` That discards the writes of ensemble ${clusterId} ${named}, as far as the other ensemble lacks them: ` +
    'to keep a copy, run "rookery backup" there first.'
  );
}

function reach({ epoch, counter, untilMs }: NonNullable<Hello["writes"]>): string {
  // A peer's time may be out of range for a date.
  return `up to zxid 0x${hex64(epoch, counter)}, made until ${new Date(untilMs).toJSON()}`;
}
