/** Generates unique ids. */

import { type Client, isCoordinationError, type OptionRules } from "@rookery/client";
import { detached } from "../support/async-context.ts";
import { checkRecipe, OWN_PATH, POSITIVE_INTEGER, WITHOUT_CODEC } from "../support/checks.ts";
import { warn } from "../support/notify.ts";
import { Recovery } from "../support/recovery.ts";
import { abortable, about, limit, type WaitOptions } from "../support/waiting.ts";
import { ATOMIC_RULES, type AtomicValueOptions } from "./atomic-value.ts";
import { Counter } from "./counter.ts";

export interface IdGeneratorOptions extends Omit<AtomicValueOptions<never>, "codec"> {
  /** How many ids are reserved at a time, a positive integer. Default 100. */
  readonly blockSize?: number | undefined;
}

const ID_RULES: OptionRules<IdGeneratorOptions> = { ...ATOMIC_RULES, blockSize: POSITIVE_INTEGER };

/**
 * Ids that are unique among all processes that share the path. The first id is 1. A generator reserves ids in blocks,
 * so that most ids need no call to the servers. The ids of one generator ascend. Ids that a process has reserved and
 * not given out when it ends are skipped. So is a block whose reservation has an unknown outcome.
 *
 * Layout: a {@link Counter} of format `int64` with the last reserved id. Curator's CachedAtomicLong can share it; its
 * `postValue` is an id.
 */
export class IdGenerator {
  readonly client: Client;
  readonly path: string;
  private readonly counter: Counter<"int64">;
  private readonly blockSize: bigint;
  private given = 0n;
  private reserved = 0n;
  private reserving: Promise<void> | undefined;

  constructor(client: Client, path: string, given: IdGeneratorOptions = {}) {
    checkRecipe("IdGenerator", client, path, given, { ...ID_RULES, ...WITHOUT_CODEC }, OWN_PATH);
    const { blockSize = 100, ...options } = given;
    this.client = client;
    this.path = path;
    this.counter = new Counter(client, path, { ...options, format: "int64" });
    this.blockSize = BigInt(blockSize);
  }

  next(options?: WaitOptions): Promise<bigint> {
    // Setting up a wait costs several times as much as giving out an id.
    if (options === undefined && this.given < this.reserved) return Promise.resolve(++this.given);
    return limit(about(this.client, "taking an id of", this.path), options, async (signal) => {
      while (this.given === this.reserved) await abortable(this.reserve(), signal);
      this.given++;
      return this.given;
    });
  }

  /**
   * Reserves one block at a time, for all callers that wait. It goes on when they give up, since the next caller may
   * need the block.
   */
  private reserve(): Promise<void> {
    this.reserving ??= detached(() => this.reserveBlock()).finally(() => {
      this.reserving = undefined;
    });
    return this.reserving;
  }

  private async reserveBlock(): Promise<void> {
    const report = (error: Error) => warn(`${this.path} cannot reserve ids yet`, error);
    const { previous, value } = await new Recovery(this.client, report, { isStarted: true }).run(
      undefined,
      () => this.counter.add(this.blockSize),
      // A block that may have been reserved is skipped, since its range is unknown. A full disk is waited out.
      (error) => isCoordinationError(error) && (error.outcome === "unknown" || error.code === "SYSTEM_ERROR"),
    );
    this.given = previous;
    this.reserved = value;
  }
}
