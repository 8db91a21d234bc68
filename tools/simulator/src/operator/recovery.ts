/** `rookery recover` and `rookery restore`, as the runbooks use them. */

import type { RestoreOptions } from "@rookery/backup";
import type { Remedy } from "@rookery/server/internal";
import type { MemoryDisk } from "@rookery/storage";
import { foundersId } from "@rookery/storage/internal";
import { restoredCopy, sourceOf, writesIn } from "../ensembles/backups.ts";
import type { Story } from "../ensembles/world.ts";
import type { Machine } from "./machine.ts";
import type { Machines } from "./machines.ts";

/** The machines with data of production that a backup can be taken from, the one with the highest zxid first. */
export function survivorsAmong(world: Machines, machines: readonly Machine[]): Machine[] {
  return withData(world, machines, (clusterId) => clusterId === world.checker.clusterId);
}

function withData(world: Machines, machines: readonly Machine[], isWanted: (clusterId?: string) => boolean): Machine[] {
  const found = machines.flatMap((machine) => {
    const disk = world.process(machine.host).copyDisk();
    const hasData = Math.max(disk.applied.index, Math.min(disk.commitHint, disk.base.index + disk.entries.length)) > 0;
    return hasData && isWanted(disk.meta?.clusterId) ? [{ machine, last: disk.entries.at(-1) ?? disk.base }] : [];
  });
  return found
    .sort((a, b) => b.last.epoch - a.last.epoch || b.last.counter - a.last.counter)
    .map(({ machine }) => machine);
}

/** A disk to back up and restore, or a function that restores some backup to a disk with this id. */
type Source =
  MemoryDisk | ((sid: number, nonce: number, how: RestoreOptions & { afterMs: number }) => Promise<MemoryDisk>);

/**
 * Restores `source` on a machine, which stays down. The command announces the loss of every write that `source` lacks.
 * Returns the others.
 */
export function* restoreOn(
  world: Machines,
  machine: Machine,
  source: Source,
  intent: RestoreOptions,
): Story<readonly string[]> {
  const { sid, host, use } = machine;
  world.process(host).crash("is stopped");
  // The real command waits until the second in which it began is over.
  yield* world.wait(1000);
  const nonce = 1 + world.chance.below(0xffff_ffff);
  const how = { afterMs: world.now / 1000, ...intent };
  const disk = yield* world.command(
    typeof source === "function" ? source(sid, nonce, how) : restoredCopy(source, sid, nonce, how),
  );
  const kept = yield* world.command(writesIn(disk, world.checker.expected));
  world.say(
    host,
    () =>
      `is restored ${JSON.stringify(intent)} as ${foundersId([{ sid, nonce }])} with ${kept.length} of ${world.checker.expected.length} writes`,
  );
  world.replaceDisk(machine, disk);
  const clusterId = foundersId([{ sid, nonce }]);
  world.checker.onMade(clusterId, kept, use !== "staging");
  if (intent.replaces === true) world.checker.replaced.add(yield* world.command(sourceOf(disk)));
  world.counts.restores++;
  return kept;
}

/**
 * The runbook for a lost quorum, or the `remedy` that has asked for it. Without a survivor, it restores a backup.
 */
export function* rebuild(
  world: Machines,
  survivor: Machine | undefined,
  members: readonly Machine[],
  {
    backup = world.backup as MemoryDisk,
    remedy,
  }: { readonly backup?: Source; readonly remedy?: Remedy | undefined } = {},
): Story {
  for (const { host } of members) world.process(host).crash("is stopped");
  const first = survivor ?? world.first;
  const source = survivor === undefined ? backup : world.process(survivor.host).copyDisk();
  yield* restoreOn(world, first, source, { replaces: true });
  world.restart(first);
  for (const machine of members.filter((other) => other !== first)) {
    if (remedy === undefined) world.replaceDisk(machine);
    else world.emptyAsAdvised(machine, remedy);
    world.restart(machine);
  }
}
