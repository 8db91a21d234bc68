/**
 * The ensemble's members. At first the `server.N` lines define them. After a reconfig the log does, and the lines only
 * give their addresses (`identity/member-address-choice.ts`).
 */

import type { Configuration, ConfigurationRow, Entry } from "@rookery/consensus";
import {
  configurationsOf,
  ENTRY,
  keepsMembers,
  NO_DISK,
  newestOf,
  readMembers,
  writeMembers,
} from "@rookery/consensus/internal";
import type { Transaction } from "@rookery/tree";
import { configWriteOf, versionText } from "@rookery/tree/internal";
import { isCallable } from "../../ensemble/addresses.ts";
import { membersOf, vacatedIn } from "../../ensemble/config-entry-payload.ts";
import { FIRST_VERSION, linesOf } from "../../ensemble/ensemble-text.ts";
import { Locations, type Recency } from "../../identity/member-address-choice.ts";
import type { EnsembleMember, EnsembleOptions } from "../../options.ts";
import type { MemberContext } from "../context.ts";

export class Membership {
  /** The settings, with the current members. Undefined for a standalone server. */
  ensemble: EnsembleOptions | undefined;
  /** The version that clients read. It is hexadecimal. */
  version: string = FIRST_VERSION;
  /** Called when {@link ensemble} may have changed. */
  onChange: () => void = () => {};
  /** Each is called once, when the next reconfig is applied or a snapshot replaces the members. */
  readonly awaitingChange: (() => void)[] = [];
  private readonly locations: Locations;
  /** The members in the state. Undefined while the settings define them. */
  private logged: readonly EnsembleMember[] | undefined;
  private readonly wasEmpty: boolean;
  /** The version of the newest configuration that {@link locations} has seen. */
  private followed: Configuration["version"] = { epoch: 0, counter: 0 };

  constructor(private readonly base: MemberContext) {
    this.ensemble = base.options.ensemble;
    this.locations = new Locations(base.sid, this.ensemble?.members ?? []);
    this.wasEmpty = base.engine.log.last.index === 0;
    this.reload();
  }

  /** Whether the log defines the members, and not the settings. */
  get isLogged(): boolean {
    const { members } = this.base.tree;
    return members !== undefined && isChange(readMembers(members));
  }

  /** Whether a client requested the last reconfig, and not `autoJoin` or `autoLeave`. */
  get isChangedByClient(): boolean {
    const { members } = this.base.tree;
    if (members === undefined) return false;
    const { sessionHigh, sessionLow } = configWriteOf(newestOf(readMembers(members)));
    return sessionHigh !== 0 || sessionLow !== 0;
  }

  /** Must be called before the connections are made. */
  begin(configurations: readonly Configuration[]): void {
    const { ensemble } = this.base.options;
    const newest = configurations.at(-1);
    if (ensemble === undefined || newest === undefined || isFirst(newest)) return;
    this.follow(configurations, "history");
    this.call(configurations);
    this.reload();
    const ours = linesOf(ensemble.members);
    const theirs = linesOf(membersOf(newest));
    if (ours === theirs) return;
    this.base.logger.warn(
      {
        code: "SERVER_LINES_OUTDATED",
        version: versionText(newest.version),
        settings: ours.split("\n"),
        ensemble: theirs.split("\n"),
      },
      "the configured server.N lines differ from the ensemble's dynamic configuration: that decides who is a member, and the lines decide the addresses",
    );
  }

  /**
   * Stays connected to the servers of all configurations that count, or may count again after a truncation.
   * @param isServing - This server is up to date.
   */
  connect(configurations: readonly Configuration[], isServing: boolean): void {
    this.follow(configurations, isServing ? "live" : this.wasEmpty ? "history" : "missed");
    this.call(configurations);
  }

  /** The members, at the addresses that this server calls. */
  get located(): readonly EnsembleMember[] {
    return this.logged === undefined ? (this.ensemble?.members ?? []) : this.locations.locate(this.logged);
  }

  /** The members of a logged configuration, at the addresses that this server publishes. */
  published(configuration: Configuration): readonly EnsembleMember[] {
    return this.locations.publish(membersOf(configuration));
  }

  /**
   * The members that a leader writes to the log. The addresses that connected members report for themselves correct
   * this server's lines and hints.
   */
  get current(): readonly EnsembleMember[] {
    const { logged = [], base } = this;
    const published = this.ensemble?.members ?? [];
    const ownOf = (sid: number) => base.peers?.ownAddressesOf?.(sid) ?? [];
    const isAt = ({ sid, host, peerPort }: EnsembleMember) =>
      ownOf(sid).some((own) => own.host === host && own.port === peerPort);
    const loggedAs = (member: EnsembleMember) => logged.find(({ sid }) => sid === member.sid) ?? member;
    // A member that runs at its logged address, and not at that of its line, shows that the lines have missed a
    // `reconfig`.
    const areLinesOutdated = published.some((member) => !isAt(member) && isAt(loggedAs(member)));
    return published.map((member) => {
      if (areLinesOutdated && member.sid !== base.sid) return loggedAs(member);
      const [own] = isCallable(member) ? [] : ownOf(member.sid);
      return own === undefined ? member : { ...member, host: own.host, peerPort: own.port };
    });
  }

  /** The addresses that are vacated once a reconfig has made these the members. */
  vacatedBy(members: readonly EnsembleMember[]): readonly string[] {
    return this.locations.vacatedBy(this.logged ?? [], this.current, members);
  }

  private follow(configurations: readonly Configuration[], recency: Recency): void {
    for (const configuration of configurations) {
      const { version } = configuration;
      // An older configuration is seen again as the old half of a joint one, and after a truncation. It must not
      // restore old addresses.
      const isNew = (version.epoch - this.followed.epoch || version.counter - this.followed.counter) > 0;
      if (isNew) this.locations.noteVacated(vacatedIn(configuration));
      this.locations.follow(membersOf(configuration), isNew ? recency : "history");
      if (isNew) this.followed = version;
    }
  }

  private call(configurations: readonly Configuration[]): void {
    const members = new Map<number, EnsembleMember>();
    // The newest address of a server counts.
    for (const configuration of configurations) {
      for (const member of membersOf(configuration)) members.set(member.sid, member);
    }
    this.base.peers?.connectTo?.(this.locations.locate([...members.values()]));
  }

  /** Why these servers cannot be the members, judging by their connections. The text is for operators. */
  rejectionReason(members: readonly EnsembleMember[]): string | undefined {
    return this.base.peers?.objectionToMembers?.(members);
  }

  /** Applies a reconfig entry. Returns the transaction that publishes it to clients. */
  apply(entry: Entry, applyTransaction: (transaction: Transaction) => void): Transaction {
    const { tree, logger, stats } = this.base;
    const configWrite = configWriteOf(newestOf(entry));
    const begun = entry.kind === ENTRY.reconfig ? entry : tree.members && readMembers(tree.members);
    const isSame = begun !== undefined && keepsMembers(begun);
    // Once the joint configuration is applied, the change is certain. The old members only help to complete it.
    if (entry.kind === ENTRY.reconfig && !isSame) applyTransaction(configWrite);
    else tree.advance(entry);
    tree.setMembers(writeMembers(entry));
    this.reload();
    if (entry.kind === ENTRY.reconfigDone && isSame) {
      const replaced = replacedDisks(begun);
      if (replaced.length === 0) return configWrite;
      stats.metrics.disks_replaced += replaced.length;
      logger.info(
        { code: "DISK_REPLACED", servers: replaced },
        "a server's replacement disk has caught up and now has its vote",
      );
    } else if (entry.kind === ENTRY.reconfigDone) {
      logger.info(
        { code: "ENSEMBLE_RECONFIGURED", version: this.version, servers: this.ensemble?.members.map(({ sid }) => sid) },
        "the ensemble was reconfigured",
      );
    }
    return configWrite;
  }

  /** Reads the members from the state. */
  reload(): void {
    const { tree, options } = this.base;
    if (tree.members === undefined || options.ensemble === undefined || !this.isLogged) return;
    const newest = newestOf(readMembers(tree.members));
    this.logged = membersOf(newest);
    this.ensemble = { ...options.ensemble, members: this.locations.publish(this.logged) };
    this.version = versionText(newest.version);
    this.onChange();
    for (const call of this.awaitingChange.splice(0)) call();
  }
}

/**
 * Whether an entry defines the members. Otherwise it only moves a lost disk's vote to its replacement, and the settings
 * still define them.
 */
export function isChange(row: ConfigurationRow): boolean {
  return !isFirst(newestOf(row));
}

/** The servers whose lost disks an entry replaces. A voter that gets its first disk is not among them. */
function replacedDisks(row: ConfigurationRow): readonly number[] {
  const [before, next] = configurationsOf(row);
  const old = new Map(before?.disks?.map(({ sid, nonce }) => [sid, nonce]));
  const isReplaced = (sid: number, nonce: number) => nonce !== (old.get(sid) ?? 0) && old.get(sid) !== NO_DISK;
  return (next?.disks ?? []).filter(({ sid, nonce }) => isReplaced(sid, nonce)).map(({ sid }) => sid);
}

/** Whether this is the initial configuration, which comes from the settings. */
function isFirst({ version }: Configuration): boolean {
  return version.epoch === 0 && version.counter === 0;
}
