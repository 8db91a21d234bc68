import { JuteReader, ProtocolError } from "@rookery/protocol/client";

/**
 * A stream of bytes that the reader consumes in amounts of its own choice. It buffers what the reader asked for, and at
 * most one more chunk.
 */
export class ByteSource {
  readonly #chunks: AsyncIterator<Uint8Array>;
  #buffer: Buffer = Buffer.alloc(0);
  /** Number of bytes taken so far. */
  position = 0;

  constructor(bytes: AsyncIterable<Uint8Array>) {
    this.#chunks = bytes[Symbol.asyncIterator]();
  }

  /** The bytes that have arrived and were not taken. These are at least `count` bytes, unless the source ends. */
  async peek(count: number): Promise<Buffer> {
    if (this.#buffer.length >= count) return this.#buffer;
    // Collect the chunks first, and join them once. So a corrupt length allocates no memory before its bytes have
    // arrived.
    const parts = [this.#buffer];
    let length = this.#buffer.length;
    while (length < count) {
      const { done, value } = await this.#chunks.next();
      if (done === true) break;
      parts.push(Buffer.from(value.buffer, value.byteOffset, value.length));
      length += value.length;
    }
    this.#buffer = Buffer.concat(parts, length);
    return this.#buffer;
  }

  /** The next `count` bytes, or fewer at the end. The result is a view, and nobody writes to its bytes again. */
  async take(count: number): Promise<Buffer> {
    const taken = (await this.peek(count)).subarray(0, count);
    this.skip(taken.length);
    return taken;
  }

  /**
   * Takes a record whose length is known only when it has been read. It waits for no byte beyond the record.
   * @throws `ProtocolError` for bytes that are no such record, for one of more than `bytesMax`, and at the end of the
   *   source.
   */
  async record<T>(read: (reader: JuteReader) => T, bytesMax: number): Promise<T> {
    for (let wanted = 1; ;) {
      const reader = new JuteReader(this.#buffer.length >= wanted ? this.#buffer : await this.peek(wanted));
      try {
        const record = read(reader);
        this.skip(reader.position);
        return record;
      } catch (error) {
        if (!(error instanceof ProtocolError) || reader.end < wanted) throw error;
        const lacking = error.code === "TRUNCATED" || error.code === "BAD_COUNT" ? (error.value ?? 0) : 0;
        wanted = Math.max(reader.end + 1, reader.position + lacking);
        if (lacking <= 0 || wanted > bytesMax) throw error;
      }
    }
  }

  /** Skips bytes that {@link peek} has returned. */
  skip(count: number): void {
    this.#buffer = this.#buffer.subarray(count);
    this.position += count;
  }

  /** Yields the remaining bytes, in chunks as they arrive. */
  async *rest(): AsyncGenerator<Uint8Array, void> {
    try {
      if (this.#buffer.length > 0) yield this.#buffer;
      this.#buffer = Buffer.alloc(0);
      for (let next = await this.#chunks.next(); next.done !== true; next = await this.#chunks.next()) yield next.value;
    } finally {
      await this.close();
    }
  }

  async close(): Promise<void> {
    await this.#chunks.return?.();
  }
}
