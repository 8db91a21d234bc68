/** A counter shared by many processes. */

import { type Client, CoordinationError, type OptionRules, rules } from "@rookery/client";
import { checkRecipe, NUMBER, OWN_PATH, WITHOUT_CODEC } from "../support/checks.ts";
import { type Codec, encodeWith, int32Codec, int64Codec, numberCodec } from "../support/codec.ts";
import type { WaitOptions } from "../support/waiting.ts";
import { ATOMIC_RULES, AtomicValue, type AtomicValueOptions, type Updated } from "./atomic-value.ts";

/**
 * How the number is stored in the znode.
 *
 * - `text`: decimal digits, as in kazoo's Counter. The number is a `number`, with or without a fraction.
 * - `int64`: 8 bytes, big-endian, as in Curator's DistributedAtomicLong. The number is a `bigint`.
 * - `int32`: 4 bytes, big-endian, as in Curator's SharedCount and DistributedAtomicInteger, and kazoo's Counter with
 *   `support_curator`.
 */
export type CounterFormat = "text" | "int64" | "int32";

/** A `bigint` for `int64`, else a `number`. */
export type CounterNumber<Format extends CounterFormat> = Format extends "int64" ? bigint : number;

export interface CounterOptions<Format extends CounterFormat> extends Omit<AtomicValueOptions<never>, "codec"> {
  /** Default `text`. */
  readonly format?: Format | undefined;
  /** The value of a counter that was never written. Default 0. */
  readonly initial?: CounterNumber<Format> | undefined;
}

const CODECS: Record<CounterFormat, Codec<number> | Codec<bigint>> = {
  text: numberCodec,
  int64: int64Codec,
  int32: int32Codec,
};

const COUNTER_RULES: OptionRules<CounterOptions<CounterFormat>> = {
  ...ATOMIC_RULES,
  format: rules.oneOf(...Object.keys(CODECS)),
  initial: rules.either(NUMBER, rules.bigint),
};

/**
 * A counter shared by many processes, starting at `initial`. Each change takes effect once, even if connections break;
 * the guarantees are those of {@link AtomicValue}. A result that the format cannot hold is refused with
 * `BAD_ARGUMENTS`, and leaves the number as it was. Additions of one client that wait together share one write.
 */
export class Counter<Format extends CounterFormat = "text"> {
  readonly client: Client;
  readonly path: string;
  private readonly stored: AtomicValue<CounterNumber<Format>>;
  private readonly codec: Codec<CounterNumber<Format>>;
  private readonly initial: CounterNumber<Format>;
  private readonly one: CounterNumber<Format>;

  constructor(client: Client, path: string, options: CounterOptions<Format> = {}) {
    checkRecipe("Counter", client, path, options, { ...COUNTER_RULES, ...WITHOUT_CODEC }, OWN_PATH);
    const { format = "text" as Format, initial, ...rest } = options;
    const codec = CODECS[format] as unknown as Codec<CounterNumber<Format>>;
    this.client = client;
    this.path = path;
    this.codec = codec;
    this.one = (format === "int64" ? 1n : 1) as CounterNumber<Format>;
    this.initial = initial ?? ((format === "int64" ? 0n : 0) as CounterNumber<Format>);
    codec.encode(this.initial);
    const { initial: unset } = this;
    // kazoo first creates its znodes without data.
    const decode = (data: Buffer) => (data.length === 0 ? unset : codec.decode(data));
    this.stored = new AtomicValue(client, path, { ...rest, codec: { encode: (value) => codec.encode(value), decode } });
  }

  async get(options?: WaitOptions): Promise<CounterNumber<Format>> {
    return (await this.stored.get(options))?.value ?? this.initial;
  }

  /** Sets the number, whatever it was. */
  set(value: CounterNumber<Format>, options?: WaitOptions): Promise<void> {
    return this.stored.set(value, options);
  }

  /** Sets the number if it is `expected`. Resolves with whether it was set. */
  async compareAndSet(
    expected: CounterNumber<Format>,
    value: CounterNumber<Format>,
    options?: WaitOptions,
  ): Promise<boolean> {
    const bytes = encodeWith(this.codec, expected);
    // kazoo first creates its znodes without data.
    const isExpected = (stored: Buffer | undefined) =>
      stored?.length ? stored.equals(bytes) : expected === this.initial;
    return this.stored.setIf(isExpected, value, options);
  }

  /** Adds `delta`, which may be negative. Resolves with the number before and after. */
  async add(delta: CounterNumber<Format>, options?: WaitOptions): Promise<Counted<CounterNumber<Format>>> {
    if (typeof delta !== typeof this.one)
      throw new CoordinationError(
        "BAD_ARGUMENTS",
        `${String(delta)} is a ${typeof delta}: this counter takes a ${typeof this.one}.`,
      );
    const sum = (current: CounterNumber<Format> = this.initial) =>
      ((current as number) + (delta as number)) as CounterNumber<Format>;
    const { value, previous }: Updated<CounterNumber<Format>> = await this.stored.accumulate(sum, options);
    return { value, previous: previous ?? this.initial };
  }

  /** Adds 1. Resolves with the number after that. */
  async increment(options?: WaitOptions): Promise<CounterNumber<Format>> {
    return (await this.add(this.one, options)).value;
  }

  /** Subtracts 1. Resolves with the number after that. */
  async decrement(options?: WaitOptions): Promise<CounterNumber<Format>> {
    return (await this.add(-this.one as CounterNumber<Format>, options)).value;
  }
}

/** The result of {@link Counter.add}. */
export interface Counted<N> {
  readonly value: N;
  readonly previous: N;
}
