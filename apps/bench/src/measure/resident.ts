/** The memory that a server holds, as Linux counts it. */

import { readFileSync } from "node:fs";
import { NotRun } from "@rookery/testkit/process";
import type { Server } from "../peers/servers.ts";

export interface Resident {
  readonly rss: number;
  /** What the process asked for, and what only it can give back. */
  readonly anonymous: number;
}

/** For what runs in the background to come to its end. */
const SETTLE_MS = 5000;

export async function residentAfterRest({ process: { pid } }: Server): Promise<Resident> {
  await new Promise((resolve) => setTimeout(resolve, SETTLE_MS));
  const status = readFileSync(`/proc/${pid}/status`, "latin1");
  const mebibytes = (key: string) => {
    const kibibytes = new RegExp(`^${key}:\\s+(\\d+) kB$`, "m").exec(status)?.[1];
    if (kibibytes === undefined) throw new NotRun(`needs ${key} in /proc/PID/status`);
    return Number(kibibytes) / 1024;
  };
  return { rss: mebibytes("VmRSS"), anonymous: mebibytes("RssAnon") };
}
