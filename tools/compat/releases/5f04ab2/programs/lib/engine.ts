/** A storage engine of one's own, in memory, written against the ports of @rookery/storage and nothing else. */
import {
  chainOf,
  EPOCH_START,
  GENESIS,
  type Installation,
  KEY_BYTES_MAX,
  type KeyRange,
  type LogEntry,
  type LogPosition,
  type Meta,
  PINS_MAX,
  type Pin,
  type ReadLimit,
  type Recovery,
  SNAPSHOTS_MAX,
  type Space,
  type StateChange,
  type StateReader,
  type StateSnapshot,
  type StateStore,
  type StorageEngine,
  type StorageError,
  type TransactionLog,
} from "@rookery/storage";

type Rows = Map<string, { readonly key: Buffer; readonly value: Buffer }>;

function must(holds: boolean, what: string): asserts holds {
  if (!holds) throw new Error(`invariant: ${what}`);
}
const turn = () => new Promise<void>((resolve) => setImmediate(resolve));
const positionOf = ({ index, epoch, counter, chain }: LogPosition): LogPosition => ({ index, epoch, counter, chain });

class OwnLog implements TransactionLog {
  entries: LogEntry[] = [];
  base: LogPosition = GENESIS;
  durableIndex = 0;
  frozen = false;
  closed = false;
  applied = 0;
  settled: Promise<void> = Promise.resolve();
  #writes = new Set<{ to: number }>();
  #pins = new Set<{ readonly index: number }>();

  get firstIndex(): number {
    return this.base.index + 1;
  }
  get last(): LogPosition {
    return positionOf(this.entries.at(-1) ?? this.base);
  }

  append(entries: readonly LogEntry[], _commitHint: number): Promise<void> {
    this.#writable();
    let last = this.last;
    for (const entry of entries) {
      const ascends = entry.epoch > last.epoch || (entry.epoch === last.epoch && entry.counter > last.counter);
      must(
        entry.index === last.index + 1 &&
          ascends &&
          entry.chain === chainOf(last.chain, entry) &&
          entry.kind >= Math.min(1, EPOCH_START),
        "an entry that does not follow",
      );
      last = entry;
    }
    for (const entry of entries) this.entries.push(entry);
    return this.#write(last.index);
  }

  truncate(index: number): Promise<void> {
    this.#writable();
    must(index >= this.applied && index >= this.base.index && index <= this.last.index, "a truncation out of bounds");
    this.entries.length = index - this.base.index;
    this.durableIndex = Math.min(this.durableIndex, index);
    for (const write of this.#writes) write.to = Math.min(write.to, index);
    return this.#write(0);
  }

  async read(from: number, { entriesMax, bytesMax }: ReadLimit): Promise<readonly LogEntry[]> {
    if (from < this.firstIndex || from > this.last.index) throw new RangeError(`no entry ${from}`);
    const found: LogEntry[] = [];
    let bytes = 0;
    for (let at = from - this.firstIndex; at < this.entries.length; at++) {
      const entry = this.entries[at] as LogEntry;
      bytes += entry.payload.length;
      if (found.length > 0 && (found.length >= entriesMax || bytes > bytesMax)) break;
      found.push(entry);
    }
    return found;
  }

  async trim(index: number): Promise<void> {
    const to = Math.min(index, this.applied, this.durableIndex, ...[...this.#pins].map((pin) => pin.index));
    if (to <= this.base.index) return;
    const gone = this.entries.splice(0, to - this.base.index);
    this.base = positionOf(gone.at(-1) as LogEntry);
  }

  pin(index: number): Pin {
    if (index < this.base.index) throw new RangeError(`entry ${index + 1} is trimmed`);
    must(this.#pins.size < PINS_MAX, "too many pins");
    const pin = { index };
    this.#pins.add(pin);
    return {
      release: () => {
        this.#pins.delete(pin);
      },
    };
  }

  restart(position: LogPosition): void {
    this.entries = [];
    this.base = positionOf(position);
    this.durableIndex = this.applied = position.index;
    this.frozen = false;
  }

  #writable(): void {
    must(!this.frozen && !this.closed, "a change of a log that is being replaced or closed");
  }

  #write(to: number): Promise<void> {
    const write = { to };
    this.#writes.add(write);
    this.settled = this.settled.then(turn).then(() => {
      this.#writes.delete(write);
      this.durableIndex = Math.max(this.durableIndex, write.to);
    });
    return this.settled;
  }
}

class OwnReader implements StateReader {
  constructor(protected tables: readonly Rows[]) {}

  get(table: number, key: Uint8Array): Uint8Array | undefined {
    this.check();
    return this.tables[table]?.get(Buffer.from(key).toString("latin1"))?.value;
  }
  scan(
    table: number,
    { from, to, limit = Number.POSITIVE_INFINITY }: KeyRange,
    visit: (key: Uint8Array, value: Uint8Array) => boolean | void,
  ): void {
    this.check();
    const [low, high] = [from, to].map((key) => Buffer.from(key).toString("latin1")) as [string, string];
    const rows = this.tables[table] as Rows;
    const keys = [...rows.keys()].filter((key) => key >= low && key < high).sort();
    for (const key of keys.slice(0, limit)) {
      const row = rows.get(key);
      if (row && visit(row.key, row.value) === false) return;
    }
  }
  scanKeys(table: number, range: KeyRange, visit: (key: Uint8Array) => boolean | void): void {
    this.scan(table, range, visit);
  }
  protected check(): void {}
}

class OwnState extends OwnReader implements StateStore {
  frozen = false;
  gone = false;
  committing: Promise<void> | undefined;
  constructor(
    tables: readonly Rows[],
    public applied: LogPosition,
    readonly log: OwnLog,
    readonly open: Set<object>,
  ) {
    super(tables);
  }

  commit(changes: readonly StateChange[], applied: LogPosition): Promise<void> {
    this.check();
    must(!this.frozen && this.committing === undefined && !this.log.closed, "a second commit at a time");
    must(applied.index >= this.applied.index && applied.index <= this.log.last.index, "a commit out of bounds");
    for (const { table, key } of changes)
      must(table < this.tables.length && key.length > 0 && key.length <= KEY_BYTES_MAX, "a key that cannot be");
    const make = async () => {
      await this.log.settled;
      await turn();
      for (const { table, key, value } of changes) {
        const rows = this.tables[table] as Rows;
        const text = Buffer.from(key).toString("latin1");
        if (value === undefined) rows.delete(text);
        else rows.set(text, { key: Buffer.from(key), value: Buffer.from(value) });
      }
      this.applied = positionOf(applied);
      this.log.applied = applied.index;
      this.committing = undefined;
    };
    this.committing = make();
    return this.committing;
  }

  snapshot(): StateSnapshot {
    must(this.open.size < SNAPSHOTS_MAX, "too many snapshots");
    const { applied, open } = this;
    const reader = new OwnReader(this.tables.map((rows) => new Map(rows)));
    const snapshot: StateSnapshot = {
      applied,
      get: reader.get.bind(reader),
      scan: reader.scan.bind(reader),
      scanKeys: reader.scanKeys.bind(reader),
      close: () => {
        open.delete(snapshot);
      },
    };
    open.add(snapshot);
    return snapshot;
  }

  protected override check(): void {
    must(!this.gone && !this.log.closed, "use of a state that was replaced or closed");
  }
}

export class OwnEngine implements StorageEngine {
  readonly log = new OwnLog();
  readonly recovery: Recovery = {
    created: true,
    replayEntries: 0,
    tornBytes: 0,
    tornAt: undefined,
    commitHint: 0,
    elapsedMs: 0,
  };
  readonly space: Space = "ok";
  onSpace: ((space: Space) => void) | undefined;
  onFailure: ((error: StorageError) => void) | undefined;
  state: OwnState;
  meta: Meta;
  #installing = false;
  #lane: Promise<void> = Promise.resolve();

  constructor(
    readonly tables: readonly string[],
    identity: { readonly sid: number; readonly clusterId: string } = { sid: 1, clusterId: "00000000000000ab" },
  ) {
    this.state = new OwnState(
      tables.map(() => new Map()),
      GENESIS,
      this.log,
      new Set(),
    );
    this.meta = {
      ...identity,
      incarnation: 1,
      acceptedEpoch: 0,
      acceptedLeader: 0,
      damaged: false,
      nonce: 1 + Math.floor(Math.random() * 2 ** 50),
      founders: [],
      belongs: false,
    };
  }

  async writeMeta(meta: Meta): Promise<void> {
    this.meta = meta;
    await turn();
  }
  sizes(): { readonly stateBytes: number; readonly logBytes: number } {
    return { stateBytes: 0, logBytes: 0 };
  }

  async install(position: LogPosition): Promise<Installation> {
    must(
      !this.#installing && !this.log.closed && position.index >= this.state.applied.index,
      "an installation that cannot be",
    );
    this.#installing = true;
    const rows: Rows[] = this.tables.map(() => new Map());
    let last: StateChange | undefined;
    let ended = false;
    let puts = 0;
    const usable = () => must(!ended && !this.log.closed, "use of an installation that has ended");
    return {
      put: async (more) => {
        usable();
        must(puts < 16, "too many puts at a time");
        let bytes = 0;
        let before = last;
        for (const row of more) {
          must(
            row.value !== undefined && row.key.length > 0 && row.key.length <= KEY_BYTES_MAX && row.table < rows.length,
            "a row that cannot be",
          );
          must(
            before === undefined ||
              row.table > before.table ||
              (row.table === before.table && Buffer.compare(row.key, before.key) > 0),
            "rows out of order",
          );
          before = { ...row, key: Buffer.from(row.key) };
          bytes += row.key.length + row.value.length;
        }
        must(bytes <= 1 << 20 || more.length === 1, "too many bytes at a time");
        last = before;
        puts++;
        this.#lane = this.#lane.then(turn).then(() => {
          puts--;
          for (const { table, key, value } of more)
            rows[table]?.set(Buffer.from(key).toString("latin1"), {
              key: Buffer.from(key),
              value: Buffer.from(value as Uint8Array),
            });
        });
        await this.#lane;
      },
      finish: async () => {
        usable();
        ended = this.log.frozen = this.state.frozen = true;
        await Promise.all([this.#lane, this.log.settled, this.state.committing]);
        await turn();
        this.state.gone = true;
        this.log.restart(position);
        this.state = new OwnState(rows, positionOf(position), this.log, this.state.open);
        this.#installing = false;
      },
      abort: async () => {
        await this.#lane;
        if (!ended) this.#installing = false;
        ended = true;
      },
    };
  }

  async close(): Promise<void> {
    await Promise.all([this.log.settled, this.state.committing, this.#lane]);
    this.log.closed = true;
  }
  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }
}
