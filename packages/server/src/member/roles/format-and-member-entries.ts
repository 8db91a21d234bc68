/** What a leader writes to the log about the ensemble itself: its data format, and its members. */

import { FORMAT } from "@rookery/protocol/internal/peer";
import { CONFIG_PATH } from "@rookery/tree/internal";
import { configText } from "../../ensemble/ensemble-text.ts";
import type { Formats } from "../startup/formats.ts";
import type { Proposer, ProposerParts } from "./proposer.ts";
import type { LeaderTasks } from "./work.ts";

export interface AnnouncementParts extends Omit<ProposerParts, "sessions"> {
  readonly formats: Formats;
}

export class Announcements {
  private isFormatQueued = false;
  private isConfigurationWritten = false;

  constructor(
    private readonly parts: AnnouncementParts,
    private readonly proposer: Proposer,
    private readonly tasks: LeaderTasks,
  ) {}

  /**
   * Logs the format if the tree records an earlier one. Then writes the members to /zookeeper/config, where clients
   * read them, unless they are there. They are replicated like any other data. A leader does so once: a change of the
   * ensemble writes its members by itself, and what a super user writes stays until the next leader.
   */
  announce(): void {
    // mutation: leader-logs-format
    if (!this.isFormatQueued && !this.parts.formats.isCurrent) {
      this.isFormatQueued = true;
      const change = { type: "format", format: FORMAT, fromMs: undefined } as const;
      this.tasks.reserve("format", () => this.proposer.proposeOwn(change, this.parts.base.runtime.wallMs()));
    }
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
