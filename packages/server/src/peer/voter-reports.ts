/**
 * Exchanges the reports from which each server computes the failure tolerance. A report is sent when it changes, and is
 * valid as long as its control connection lasts. So an ensemble in which nothing happens sends none.
 */
import { encodePeerMessage, type VoterReport } from "@rookery/protocol/peer";
import type { VoterState } from "../ensemble/tolerance.ts";
import type { PeerConnection } from "./peer-connection.ts";
import type { Roster } from "./roster.ts";

export class VoterReports {
  /** The report that each connection has carried last, in each direction. */
  private readonly sent = new WeakMap<PeerConnection, VoterReport>();
  private readonly received = new WeakMap<PeerConnection, VoterReport>();
  private own: VoterReport | undefined;

  constructor(private readonly peers: Roster) {}

  /** Sends this server's report to the peers that do not have it. */
  publish(problem: string | undefined): void {
    const controls = [...this.peers.all()].flatMap(({ connections }) => connections.control ?? []);
    const connected = controls.filter(({ isProven }) => isProven).map(({ sid }) => sid);
    const before = this.own;
    const isSame = before !== undefined && before.problem === problem && before.connected.join() === connected.join();
    const report = isSame ? before : { connected, problem };
    this.own = report;
    for (const control of controls) {
      // mutation: report-changes
      if (this.sent.get(control) === report) continue;
      this.sent.set(control, report);
      control.send(encodePeerMessage({ type: "ping", report }));
    }
  }

  /** Reports at once on a new connection, since its peer does not count this server until then. */
  onConnected(): void {
    if (this.own !== undefined) this.publish(this.own.problem);
  }

  onReport(connection: PeerConnection, report: VoterReport): void {
    this.received.set(connection, report);
  }

  stateOf(sid: number): VoterState {
    const control = this.peers.get(sid)?.connections.control;
    return control?.isProven === true ? (this.received.get(control) ?? "disconnected") : "disconnected";
  }
}
