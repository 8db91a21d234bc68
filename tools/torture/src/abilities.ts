/** Which kinds of faults are possible on this machine, and why the others are not. */

import { existsSync, mkdtempSync, readdirSync, rmdirSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { succeeds } from "@rookery/testkit/process";
import { PoweredDisk } from "./power.ts";
import { FAULT_KINDS, type FaultKind, type KindRules, STANDALONE_KINDS } from "./schedule.ts";
import type { Target } from "./targets.ts";

const TRACED_KINDS = [
  "slow-disk",
  "failing-disk",
  "hung-disk-leader",
  "hung-disk-follower",
  "kill-all-flushing",
] as const;

export interface Abilities {
  /** The kinds of faults that are possible here. */
  readonly kinds: readonly FaultKind[];
  /** Why each of the other kinds is not possible. */
  readonly missing: readonly string[];
  /** Path of the library that fakes time. */
  readonly fakeTime: string | undefined;
}

/**
 * @param hasFaultVariable - Whether servers get a file with disk faults. Then strace is not needed.
 * @param target - Says which faults are not possible with its servers, and why.
 */
export function abilities(
  hasFaultVariable: boolean,
  { realTime, slowNames, oldDisks, touchedFiles }: Pick<Target, "realTime" | "slowNames" | "oldDisks" | "touchedFiles">,
  voters: number,
): Abilities {
  const missing: string[] = [];
  const without = new Set<FaultKind>();
  const lack = (kinds: readonly FaultKind[], why: string) => {
    for (const kind of kinds) without.add(kind);
    missing.push(`${kinds.join(", ")}: ${why}`);
  };
  if (touchedFiles !== undefined) lack(["touch-restart", "touch-kill", "touch-power-cut"], touchedFiles);
  if (!PoweredDisk.isPossible())
    lack(["power-cut-all", "power-cut-leader", "touch-power-cut"], "need root, loop devices, mkfs.ext4 and perl");
  if (voters === 1)
    return { kinds: STANDALONE_KINDS.filter((kind) => !without.has(kind)), missing, fakeTime: undefined };
  if (!canMount()) lack(["full-disk", "full-disk-leader"], "need root, and the right to mount a small tmpfs");
  if (!hasFaultVariable && !succeeds("strace", "-o", "/dev/null", "-e", "inject=fsync:delay_exit=1", "true")) {
    lack([...TRACED_KINDS], "need strace, and the right to trace");
  }
  if (slowNames !== undefined) lack(["slow-names"], slowNames);
  if (oldDisks !== undefined) lack(["old-disk"], oldDisks);
  const fakeTime = findFakeTime();
  if (realTime !== undefined) lack(["clock-jump"], realTime);
  else if (fakeTime === undefined) lack(["clock-jump"], "needs libfaketime (Debian: libfaketime)");
  const kinds = (Object.keys(FAULT_KINDS) as FaultKind[]).filter((kind) => {
    const rules: KindRules = FAULT_KINDS[kind];
    return !without.has(kind) && (rules.voters ?? 0) <= voters;
  });
  return { kinds, missing, fakeTime };
}

/** Root in a container may lack the right, so this tries it. */
function canMount(): boolean {
  if (process.getuid?.() !== 0) return false;
  const directory = mkdtempSync(join(tmpdir(), "rookery-mount-"));
  const can = succeeds("mount", "-t", "tmpfs", "tmpfs", directory) && succeeds("umount", directory);
  rmdirSync(directory);
  return can;
}

function findFakeTime(): string | undefined {
  const directories = ["/usr/lib", "/usr/local/lib"].filter((directory) => existsSync(directory));
  const places = directories.flatMap((directory) => [
    directory,
    ...readdirSync(directory).map((name) => join(directory, name)),
  ]);
  return places.map((place) => join(place, "faketime", "libfaketimeMT.so.1")).find((file) => existsSync(file));
}
