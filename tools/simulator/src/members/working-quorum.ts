/** The premise of the time bounds in tier 2: a quorum works while its servers are sound, and reach each other. */

import type { Network } from "../sockets/network.ts";
import type { Process } from "./process.ts";

export const NEVER = Number.POSITIVE_INFINITY;

export interface WorkingQuorum {
  readonly servers: readonly Process[];
  readonly sinceUs: number;
}

/** Must be updated periodically. Times are in microseconds. */
export class WorkingQuorums {
  /** Since when each server has been sound, in which life. */
  private readonly sound = new Map<Process, { readonly life: number; readonly sinceUs: number }>();

  /** @param connectedSinceUs - Since when one server has been connected to another. Default: always. */
  constructor(
    private readonly links: Network,
    private readonly isQuorum: (servers: readonly Process[]) => boolean,
    private readonly connectedSinceUs: (from: Process, to: Process) => number = () => 0,
  ) {}

  update(processes: Iterable<Process>): void {
    for (const process of processes) {
      const { life } = process;
      if (!process.isSound) this.sound.delete(process);
      else if (this.sound.get(process)?.life !== life) this.sound.set(process, { life, sinceUs: this.links.now });
    }
  }

  /** The quorum that has worked for the longest time, among those with this server. */
  longest(required?: Process): WorkingQuorum | undefined {
    return this.longestAmong([...this.sound.keys()], required);
  }

  /** The quorum that has worked for the longest time, among those without this server. */
  longestWithout(excluded: Process): WorkingQuorum | undefined {
    return this.longestAmong([...this.sound.keys()].filter((process) => process !== excluded));
  }

  private longestAmong(sound: readonly Process[], required?: Process): WorkingQuorum | undefined {
    // The bootstrap needs every voter.
    const candidates = sound.filter(({ belongs }) => belongs);
    let best: WorkingQuorum | undefined;
    const extend = (servers: readonly Process[], sinceUs: number, from: number): void => {
      if (sinceUs > this.links.now || sinceUs >= (best?.sinceUs ?? NEVER)) return;
      const hasRequired = required === undefined ? servers.length > 0 : servers.includes(required);
      if (hasRequired && this.isQuorum(servers)) best = { servers, sinceUs };
      for (let at = from; at < candidates.length; at++) {
        const next = candidates[at] as Process;
        const linksUs = servers.flatMap((other) => [
          this.reachesSinceUs(next, other),
          this.reachesSinceUs(other, next),
        ]);
        extend([...servers, next], Math.max(sinceUs, this.soundSinceUs(next), ...linksUs), at + 1);
      }
    };
    extend([], 0, 0);
    return best;
  }

  private soundSinceUs(process: Process): number {
    return Math.max(this.sound.get(process)?.sinceUs ?? NEVER, process.pausedUntil, process.slowUntil);
  }

  private reachesSinceUs(from: Process, to: Process): number {
    const { cuts, troubledUntil } = this.links.route(from.sid, to.sid);
    return cuts > 0 ? NEVER : Math.max(troubledUntil, this.connectedSinceUs(from, to));
  }
}
