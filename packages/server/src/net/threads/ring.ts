/**
 * A lock-free queue of records in shared memory, for one writing and one reading thread. A record has three integers
 * and a payload, and never wraps around the end of the memory.
 *
 * **Invariant**: a record that is written while the reader sleeps makes {@link RingWriter.mustWake} return true.
 */

/** Indexes of the control words, each in a cache line of its own. `HEAD` and `TAIL` count bytes modulo 2³². */
const HEAD = 0;
const TAIL = 16;
const AWAKE = 32;
const CONTROL_BYTES = 192;
/** Kind, id, value and payload length. Records are aligned to this size, so a header always fits before the end. */
const HEADER_BYTES = 16;
/** The length in a header that only fills the rest of the memory. */
const PADDING = -1;
/** Up to this length, a loop copies faster than a call into Node. */
const LOOPED_BYTES_MAX = 96;

/** The payload is valid only during the call. */
export type OnRecord = (kind: number, id: number, value: number, bytes: Buffer, start: number, end: number) => void;

/**
 * @param bytes - A power of two, at least 64.
 * @param position - Where the counters begin: a multiple of 16. Tests begin near their overflow.
 */
export function createRing(bytes: number, position = 0): SharedArrayBuffer {
  const memory = new SharedArrayBuffer(CONTROL_BYTES + bytes);
  const control = new Int32Array(memory);
  control[HEAD] = position;
  control[TAIL] = position;
  return memory;
}

class RingEnd {
  protected readonly control: Int32Array;
  protected readonly words: Int32Array;
  protected readonly bytes: Buffer;
  protected readonly size: number;
  /** Each end owns one counter. Its copy of the other may be old. */
  protected head: number;
  protected tail: number;

  constructor(memory: SharedArrayBuffer) {
    this.control = new Int32Array(memory, 0, CONTROL_BYTES / 4);
    this.words = new Int32Array(memory, CONTROL_BYTES);
    this.bytes = Buffer.from(memory, CONTROL_BYTES);
    this.size = this.bytes.length;
    this.head = Atomics.load(this.control, HEAD);
    this.tail = Atomics.load(this.control, TAIL);
  }
}

export class RingWriter extends RingEnd {
  /** The longest payload that fits an empty ring at any position. */
  get payloadBytesMax(): number {
    return this.size / 2 - HEADER_BYTES;
  }

  /** Returns false, and writes nothing, if the record does not fit now. */
  write(kind: number, id: number, value: number, source: Buffer, start: number, end: number): boolean {
    const { words, size } = this;
    const recordBytes = recordBytesOf(end - start);
    let at = this.head & (size - 1);
    const paddingBytes = at + recordBytes > size ? size - at : 0;
    const head = (this.head + paddingBytes + recordBytes) | 0;
    if (((head - this.tail) | 0) > size) {
      this.tail = Atomics.load(this.control, TAIL);
      if (((head - this.tail) | 0) > size) return false;
    }
    if (paddingBytes > 0) {
      words[(at >> 2) + 3] = PADDING;
      at = 0;
    }
    const word = at >> 2;
    words[word] = kind;
    words[word + 1] = id;
    words[word + 2] = value;
    words[word + 3] = end - start;
    copyBytes(source, start, end, this.bytes, at + HEADER_BYTES);
    this.head = head;
    Atomics.store(this.control, HEAD, head);
    return true;
  }

  /** Call it after writing. It returns true once for each sleep of the reader; the caller must then wake it. */
  mustWake(): boolean {
    return Atomics.exchange(this.control, AWAKE, 1) === 0;
  }
}

export class RingReader extends RingEnd {
  /** Delivers the next record. Returns false if there is none. */
  read(onRecord: OnRecord): boolean {
    if (this.tail === this.head) {
      this.head = Atomics.load(this.control, HEAD);
      if (this.tail === this.head) return false;
    }
    const { words, size } = this;
    let at = this.tail & (size - 1);
    if (words[(at >> 2) + 3] === PADDING) {
      this.tail = (this.tail + size - at) | 0;
      at = 0;
    }
    const word = at >> 2;
    const length = words[word + 3] as number;
    const start = at + HEADER_BYTES;
    this.tail = (this.tail + recordBytesOf(length)) | 0;
    onRecord(
      words[word] as number,
      words[word + 1] as number,
      words[word + 2] as number,
      this.bytes,
      start,
      start + length,
    );
    Atomics.store(this.control, TAIL, this.tail);
    return true;
  }

  /** Returns true if the reader may wait to be woken, and false if it must read on. A new reader is asleep. */
  sleep(): boolean {
    const { control } = this;
    Atomics.store(control, AWAKE, 0);
    return Atomics.load(control, HEAD) === this.tail || Atomics.exchange(control, AWAKE, 1) === 1;
  }
}

function recordBytesOf(payloadBytes: number): number {
  return HEADER_BYTES + ((payloadBytes + HEADER_BYTES - 1) & -HEADER_BYTES);
}

/** `fill` is one `memcpy`. `set` and `copy` may access shared memory with slower atomic operations. */
export function copyBytes(source: Buffer, start: number, end: number, target: Buffer, at: number): void {
  if (end - start > LOOPED_BYTES_MAX) target.fill(source.subarray(start, end), at, at + end - start);
  else {
    for (let from = start, to = at; from < end;) target[to++] = source[from++] as number;
  }
}

/** A copy with memory of its own, which keeps nothing else alive. */
export function copyOf(source: Buffer, start: number, end: number): Buffer {
  const copy = Buffer.allocUnsafeSlow(end - start);
  copyBytes(source, start, end, copy, 0);
  return copy;
}

/** A copy that is cheaper to make if it is short, but then keeps a slab of Node's buffer pool alive. */
export function pooledCopyOf(source: Buffer, start: number, end: number): Buffer {
  if (end - start > 1024) return copyOf(source, start, end);
  const copy = Buffer.allocUnsafe(end - start);
  copyBytes(source, start, end, copy, 0);
  return copy;
}
