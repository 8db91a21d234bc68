/**
 * The transactions that arrive while the leader's state is installed. That takes minutes for a large tree, so they wait
 * on disk. The limit is the size of that state, which lets an observer join at the same write rate whatever the size.
 */
import { JuteReader, JuteWriter } from "@rookery/protocol/client";
import type { ZkTransaction } from "@rookery/zookeeper-files";
import { Scratch, Sorter } from "@rookery/zookeeper-files/internal";

const HEADER_BYTES = 32;

export class StartBacklog {
  readonly #scratch: Scratch;
  /** The sort is stable, so records with one key keep their order. */
  readonly #records: Sorter;
  #reading: ReturnType<Sorter["sorted"]> | undefined;
  #leftBytes: number;

  constructor(directory: string | undefined, bytesMax: number) {
    this.#scratch = new Scratch(directory);
    this.#records = new Sorter(this.#scratch);
    this.#leftBytes = bytesMax;
  }

  /** Returns false if it is full. It then takes no later transaction either. */
  offer({ session, cxid, zxid, timeMs, type, body }: ZkTransaction): boolean {
    this.#leftBytes -= HEADER_BYTES + body.length;
    if (this.#leftBytes < 0) return false;
    const out = new JuteWriter(HEADER_BYTES + body.length);
    for (const long of [session, zxid, timeMs]) out.long(long);
    for (const int of [cxid, type]) out.int(int);
    out.raw(body);
    this.#records.add("", out.take());
    return true;
  }

  /** The oldest transaction. Undefined at the end, where the disk space is freed. */
  shift(): ZkTransaction | undefined {
    this.#reading ??= this.#records.sorted();
    const record = this.#reading.top?.value();
    if (record === undefined) return void this.close();
    this.#reading.advance();
    const input = new JuteReader(record);
    const longs = { session: input.long(), zxid: input.long(), timeMs: input.long() };
    return { ...longs, cxid: input.int(), type: input.int(), body: record.subarray(HEADER_BYTES) };
  }

  close(): void {
    this.#scratch[Symbol.dispose]();
  }
}
