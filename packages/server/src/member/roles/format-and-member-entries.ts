/** What a leader writes to the log about the ensemble itself: the data format that it may use, and its members. */
import { CONFIG_PATH } from "../../ensemble/config-entry-payload.ts";
import { configText } from "../../ensemble/ensemble-text.ts";
import type { Timer } from "../../runtime-interfaces.ts";
import type { Formats } from "../state/formats.ts";
import type { Proposer, ProposerParts } from "./proposer.ts";
import type { LeaderTasks } from "./work.ts";

/** How often a leader checks whether the ensemble may use another format. A rolling upgrade is left alone meanwhile. */
const FORMAT_CHECK_MS = 60_000;

export interface AnnouncementParts extends Omit<ProposerParts, "sessions"> {
  readonly formats: Formats;
}

export class Announcements {
  private readonly timer: Timer;
  private isConfigurationWritten = false;

  constructor(
    private readonly parts: AnnouncementParts,
    private readonly proposer: Proposer,
    private readonly tasks: LeaderTasks,
  ) {
    this.timer = parts.base.runtime.every(FORMAT_CHECK_MS, () => this.announceFormat());
  }

  stop(): void {
    this.timer.stop();
  }

  /** Writes to the log which format the ensemble may use, if that has changed. */
  announceFormat(): void {
    this.parts.base.turn.run(() => this.tasks.reserve("format", () => this.proposeFormat()));
  }

  private proposeFormat(): void {
    const timeMs = this.parts.base.runtime.wallMs();
    const change = this.parts.formats.due(timeMs);
    if (change !== undefined && !this.isFormatInFlight && this.parts.base.engine.space === "ok")
      this.proposer.proposeOwn(change, timeMs);
  }

  private get isFormatInFlight(): boolean {
    for (const { transaction } of this.parts.inFlight.proposed) {
      if (transaction?.change.type === "format") return true;
    }
    return false;
  }

  /**
   * Writes the members to /zookeeper/config, where clients read them, unless they are there. They are replicated like
   * any other data. A leader does so once: a change of the ensemble writes its members by itself, and what a super user
   * writes stays until the next leader.
   */
  announceConfiguration(): void {
    if (!this.isConfigurationWritten) this.tasks.reserve("configuration", () => this.proposeConfiguration());
  }

  private proposeConfiguration(): void {
    const { ensemble, current, version } = this.parts.membership;
    if (this.parts.replication.core.configurations.length > 1) return;
    this.isConfigurationWritten = true;
    if (ensemble === undefined) return;
    const data = Buffer.from(configText(current, version), "utf8");
    const node = this.parts.base.tree.find(CONFIG_PATH);
    if (node === undefined || node.data()?.equals(data) === true) return;
    const change = {
      type: "setData",
      path: CONFIG_PATH,
      data,
      version: this.proposer.preparer.versionOf(node),
    } as const;
    this.proposer.proposeOwn(change, this.parts.base.runtime.wallMs());
  }
}
