/** Runs the steps of the size check under the load, and prints what the clients saw during each. */
import { type Load, type Seen, WRITES_PER_SECOND } from "./load.ts";
import { judge, secondsText } from "./report.ts";

/** Below this share of its rate, the load no longer shows what the check claims. */
const RATE_SHARE_MIN = 0.85;

export class Steps {
  readonly #load: Load;
  readonly #beganMs = performance.now();
  #writes = 0;

  constructor(load: Load) {
    this.#load = load;
  }

  /** Rejects as soon as the work or the load fails. */
  async run(name: string, work: () => Promise<unknown>): Promise<Seen> {
    const beganMs = performance.now();
    console.log(`  ${name}`);
    await Promise.race([work(), this.#load.failure]).catch((error: Error) => {
      throw new Error(`${name}: ${error.message}`, { cause: error });
    });
    const seen = this.#load.takeSeen();
    const ms = performance.now() - beganMs;
    this.#writes += seen.writes;
    console.log(
      `    ${secondsText(ms)}, ${Math.round((1000 * seen.writes) / ms)} writes a second, ` +
        `longest pause ${secondsText(seen.pauseMs)}, slowest write ${secondsText(seen.slowestMs)}`,
    );
    return seen;
  }

  /** Ends the load, which must have kept its rate, its sessions and its watches. */
  async finish(): Promise<void> {
    const rate = Math.round((1000 * this.#writes) / (performance.now() - this.#beganMs));
    await Promise.race([this.#load.finish(), this.#load.failure]);
    console.log(`  ${this.#writes} writes, ${rate} a second; every session has its ephemerals and its watches`);
    judge(rate >= RATE_SHARE_MIN * WRITES_PER_SECOND, `the clients made only ${rate} writes a second`);
  }
}
