/** What the four-letter words report on, and the little that they must remember between calls. */

import { ConnectionStats } from "../member/clients/connection-stats.ts";
import type { Member } from "../member/member.ts";
import type { Runtime } from "../runtime-interfaces.ts";
import type { ClientHosts } from "./admission.ts";
import { type Host, THIS_HOST } from "./system-info.ts";

/** The default of ZooTrace in ZooKeeper. Nothing here depends on the mask; it is kept for tools that ask for it. */
const TRACE_MASK_DEFAULT = 306n;

export class Report {
  readonly member: Member;
  readonly runtime: Runtime;
  readonly host: Host;
  /** The port in use. It is known once the listener listens. */
  clientPort: number;
  secureClientPort = -1;
  clientHosts: ClientHosts = { plain: undefined, secure: undefined };
  /** How many TLS handshakes of clients are under way. */
  outstandingHandshakes: () => number = () => 0;
  /** When the first of the certificates and CRLs for clients expires, by the wall clock. Infinity without TLS. */
  certificateExpiryMs: () => number = () => Number.POSITIVE_INFINITY;
  /** When the renewal of one of them is overdue. */
  certificateRenewalMs: () => number = () => Number.POSITIVE_INFINITY;
  /** The number of I/O threads, and the utilisation of the event loops. */
  threadGauges: () => Readonly<Record<string, number>> = () => ({});
  traceMask = TRACE_MASK_DEFAULT;
  /** Whether the startup metrics still count. They do until the statistics are reset. */
  includesStartup = true;

  constructor(member: Member, runtime: Runtime, host: Host = THIS_HOST) {
    this.member = member;
    this.runtime = runtime;
    this.host = host;
    this.clientPort = member.base.options.clientPort;
  }

  /** The four-letter word `srst`. */
  resetStatistics(): void {
    this.includesStartup = false;
    this.member.base.stats.reset();
    this.member.base.insight.reset();
    this.member.base.tree.watches.resetCounters();
  }

  /** The four-letter word `crst`. */
  resetConnections(): void {
    for (const client of this.member.connections.clients) client.stats = new ConnectionStats();
  }

  /** The difference between wall time and monotonic time, as of now. */
  get wallOffsetMs(): number {
    return Math.round(this.runtime.wallMs() - this.runtime.monotonicMs());
  }
}
