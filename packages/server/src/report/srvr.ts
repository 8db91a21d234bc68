/** The four-letter words `srvr` and `stat`. Source: ZooKeeper 3.9, StatCommand and ServerStats; specification §10.2. */

import { textOf } from "../ensemble/remedy.ts";
import { hex64, javaAverage } from "../java-text.ts";
import type { Client } from "../member/clients/client.ts";
import { clientLines } from "./connections.ts";
import { whyOutOfService } from "./health.ts";
import type { Report } from "./report.ts";
import { VERSION } from "./version.ts";

export function srvr(report: Report): string {
  return `Zookeeper version: ${VERSION}\n${readOnlyLine(report)}${serverLines(report)}${toleranceLines(report)}`;
}

export function stat(report: Report, asker: Client): string {
  return `Zookeeper version: ${VERSION}\n${readOnlyLine(report)}Clients:\n${clientLines(report, asker)}\n${serverLines(report)}`;
}

function serverLines(report: Report): string {
  const { member } = report;
  const { stats, tree } = member.base;
  const { min, average, max } = stats.latency;
  return [
    // The values were measured with fractions. The least is rounded down and the most is rounded up, so that the
    // average lies between them.
    `Latency min/avg/max: ${Math.floor(min)}/${javaAverage(average)}/${Math.ceil(max)}`,
    `Received: ${stats.metrics.packets_received}`,
    `Sent: ${stats.metrics.packets_sent}`,
    `Connections: ${member.connections.clients.size}`,
    `Outstanding: ${member.connections.outstanding}`,
    `Zxid: 0x${hex64(tree.applied.epoch, tree.applied.counter)}`,
    `Mode: ${member.role.mode}`,
    `Node count: ${nodeCount(report)}`,
    ...(member.role.mode === "leader" ? [`Proposal sizes last/min/max: ${proposalSizes(report).join("/")}`] : []),
    // Our own lines come last: go-zookeeper matches ZooKeeper's lines with one expression.
    ...(member.role.health.why === undefined ? [] : [`Not fit: ${member.role.health.why}`]),
    ...warningLines(report),
    "",
  ].join("\n");
}

function warningLines({ member }: Report): string[] {
  const { identity } = member;
  const missing = identity?.whyMissing;
  const warnings = [whyOutOfService(member), identity?.warning, missing && textOf(missing)];
  return warnings.flatMap((text) => (text ? [`Warning: ${text}`] : []));
}

/** `rookery status` prints these. Scripts search its output for the names of the modes, so the texts avoid them. */
function toleranceLines({ member }: Report): string {
  const { summary } = member.resilience;
  if (summary === undefined) return "";
  const { failures, configured, reasons } = summary;
  const figure = failures < configured ? `${failures} (should be ${configured})` : failures;
  return `${reasons.map((reason) => `Warning: ${reason}\n`).join("")}Failure tolerance: ${figure}\n`;
}

function readOnlyLine({ member }: Report): string {
  return member.role.isReadOnly ? "READ-ONLY mode; serving only read-only clients\n" : "";
}

/**
 * The lengths of the transactions proposed here, in bytes: the last, the shortest and the longest. They are −1 before
 * the first.
 */
export function proposalSizes({ member }: Report): readonly [number, number, number] {
  const { proposalBytes, proposalBytesLast } = member.base.stats;
  return proposalBytes.count === 0 ? [-1, -1, -1] : [proposalBytesLast, proposalBytes.min, proposalBytes.max];
}

/** ZooKeeper counts the root twice, under "" and "/". */
export function nodeCount({ member }: Report): number {
  return member.base.tree.nodeCount + 1;
}
