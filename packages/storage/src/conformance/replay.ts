/** Carries out the steps of a history on an engine, and compares what the engine holds with the model. */
import { expect } from "vitest";
import { checksumOf } from "../chain.ts";
import type { StorageEngine } from "../engine.ts";
import type { LogEntry } from "../log.ts";
import type { StateChange, StateReader } from "../state.ts";
import type { Model, Step } from "./history.ts";
import { LEAST, MOST, plain, position, TABLES, UNBOUNDED } from "./stand.ts";

export async function replay(engine: StorageEngine, steps: readonly Step[]): Promise<void> {
  let installation: unknown;
  for (const [target, method, ...values] of steps.flatMap(({ calls }) => calls)) {
    const object = { engine, installation, log: engine.log, state: engine.state }[target] as object;
    const result: unknown = await Reflect.apply(Reflect.get(object, method), object, values);
    if (method === "install") installation = result;
  }
}

export async function expectModel(engine: StorageEngine, model: Model, when: string): Promise<void> {
  await expectLogAndMeta(engine, model, when);
  for (const read of Object.values(READS)) expectState(engine, model, when, read);
}

export async function expectLogAndMeta({ log, meta }: StorageEngine, model: Model, when: string): Promise<void> {
  if (model.meta !== undefined) expect(meta, `the meta record ${when}`).toEqual(model.meta);
  const last = position(model.entries.at(-1) ?? model.base);
  expect(position(log.last), `the log's last position ${when}`).toEqual(last);
  expect(log.durableIndex, `the durable index ${when}`).toBe(last.index);
  expect(log.firstIndex, `the log's first index ${when}`).toBeGreaterThan(model.base.index);
  expect(log.firstIndex, `the log's first index ${when}`).toBeLessThanOrEqual(model.trimmed + 1);
  const entries: LogEntry[] = [];
  while (log.firstIndex + entries.length <= last.index) {
    const part = await log.read(log.firstIndex + entries.length, UNBOUNDED);
    expect(part.length, `the entries of a read ${when}`).toBeGreaterThan(0);
    entries.push(...part);
  }
  expect(plain(entries), `the log ${when}`).toEqual(plain(model.entries.filter((e) => e.index >= log.firstIndex)));
}

type Read = (state: StorageEngine["state"], model: Model) => string[];

/** The ways to read all rows. An engine must verify its checksums in each of them. */
export const READS = {
  scan: (state) => scanned(state),
  get: (state, { rows }) => rows.map(({ table, key }) => described({ table, key, value: state.get(table, key) })),
  snapshot(state) {
    const snapshot = state.snapshot();
    try {
      expect(position(snapshot.applied), "the position of a snapshot").toEqual(position(state.applied));
      return scanned(snapshot);
    } finally {
      snapshot.close();
    }
  },
} satisfies Record<string, Read>;

export function expectState({ state }: StorageEngine, model: Model, when: string, read: Read): void {
  expect(position(state.applied), `the applied position ${when}`).toEqual(model.applied);
  expect(read(state, model), `the rows ${when}`).toEqual(model.rows.map(described));
}

/** Expects a snapshot to show the rows of its own position, which is that of one of the models. */
export function expectSnapshot({ state }: StorageEngine, models: readonly Model[], when: string): void {
  const snapshot = state.snapshot();
  try {
    const model = models.find(({ applied }) => applied.index === snapshot.applied.index);
    expect(scanned(snapshot), `the rows of a snapshot ${when}`).toEqual(model?.rows.map(described));
  } finally {
    snapshot.close();
  }
}

function scanned(reader: StateReader): string[] {
  const rows: string[] = [];
  for (const table of TABLES.keys())
    reader.scan(table, { from: LEAST, to: MOST }, (key, value) => void rows.push(described({ table, key, value })));
  return rows;
}

/** Copies first, since native `Buffer` methods must not touch a view that an engine owns. */
function described({ table, key, value }: StateChange): string {
  const copy = (view: Uint8Array): Buffer => {
    const bytes = Buffer.allocUnsafe(view.length);
    for (let at = 0; at < view.length; at++) bytes[at] = view[at] as number;
    return bytes;
  };
  const contents = value === undefined ? "absent" : `${value.length} bytes, CRC ${checksumOf(copy(value))}`;
  return `${table} ${JSON.stringify(copy(key).toString("latin1"))}: ${contents}`;
}
