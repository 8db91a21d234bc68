/** The driver of the core: one member alone, whose state machine is a list of the calls that it received. */
import { DEFAULT_LIMITS, type Entry, type RoleState } from "@rookery/consensus";
import { type MemoryEngine, openMemoryEngine } from "@rookery/storage";
import { STATE_TABLES } from "@rookery/tree";
import { describe, expect, it } from "vitest";
import { HandRuntime } from "../../../test/harness.ts";
import { SILENT } from "../../logger.ts";
import { DEFAULT_OPTIONS } from "../../options.ts";
import { bootOf, coreConfigOf } from "../startup/boot.ts";
import { Replication, type ReplicationEvents, type StateMachine } from "./replication.ts";

it("the core lets a write wait for syncLimit ticks", () => {
  expect(coreConfigOf({ ...DEFAULT_OPTIONS, tickTimeMs: 7000 }, 1, SILENT).timeouts.commitMs).toBe(35_000);
});

describe("entries", () => {
  it("entries are applied in order, each once, and only when they are durable", async () => {
    const { replication, machine, engine, settle } = await alone();
    engine.hold();
    for (const text of ["a", "b"]) replication.propose(Buffer.from(text));
    await settle();
    expect(machine.applied).toEqual([]);
    replication.propose(Buffer.from("c"));
    engine.release();
    await settle();
    expect(machine.applied).toEqual(["a", "b", "c"]);
    expect(engine.log.last.index).toBe(replication.core.last.index);
  });

  it("entries that come while a batch is being written share the next", async () => {
    const { replication, engine, settle } = await alone();
    engine.hold();
    replication.propose(Buffer.from("a"));
    await settle();
    for (const text of ["b", "c", "d"]) {
      replication.propose(Buffer.from(text));
      await settle();
    }
    expect(engine.pending.log?.items).toBe(1);
    engine.release(1);
    await settle();
    expect(engine.pending.log?.items).toBe(3);
    engine.release();
  });

  it("entries wait for a state machine that has no capacity, and go on when it has", async () => {
    const { replication, machine, settle } = await alone();
    machine.capacity = 2;
    for (const text of ["a", "b", "c", "d"]) replication.propose(Buffer.from(text));
    await settle();
    expect(machine.applied).toEqual(["a", "b"]);
    expect(replication.isCaughtUp).toBe(false);
    machine.capacity = 10;
    replication.resume();
    await settle();
    expect(machine.applied).toEqual(["a", "b", "c", "d"]);
    expect(replication.isCaughtUp).toBe(true);
  });

  it("entries come from the log when they are in memory no longer", async () => {
    const { replication, machine, settle } = await alone({ tailEntries: 2 });
    machine.capacity = 0;
    const texts = Array.from({ length: 20 }, (_, n) => `n${n}`);
    for (const text of texts) {
      replication.propose(Buffer.from(text));
      await settle();
    }
    machine.capacity = 100;
    replication.resume();
    await settle();
    expect(machine.applied).toEqual(texts);
  });

  it("entries that the log held at the start are applied again, behind the state", async () => {
    const first = await alone();
    for (const text of ["a", "b", "c"]) first.replication.propose(Buffer.from(text));
    await first.settle();
    const second = await alone({}, first.engine.crash());
    expect(second.machine.applied).toEqual(["a", "b", "c"]);
    expect(second.replication.role).toMatchObject({ role: "leading", epoch: 2, canPropose: true });
  });

  it("entries wait in their order while the disk is full", async () => {
    const { replication, machine, engine, runtime, settle } = await alone();
    engine.setSpace("none");
    replication.propose(Buffer.from("a"));
    await settle();
    replication.propose(Buffer.from("b"));
    await settle();
    await runtime.advance(5000);
    expect(machine.applied).toEqual([]);
    expect(machine.failures).toEqual([]);
    engine.setSpace("ok");
    replication.retry();
    await settle();
    expect(machine.applied).toEqual(["a", "b"]);
  });
});

describe("an engine with several flushes at once", () => {
  async function withThree() {
    const member = await alone({}, openMemoryEngine({ tables: STATE_TABLES, appendsMax: 3 }));
    const propose = async (...texts: string[]) => {
      for (const text of texts) {
        member.replication.propose(Buffer.from(text));
        await member.settle();
      }
    };
    member.engine.hold();
    return { ...member, propose };
  }

  it("an engine with concurrent flushes gets entries during a flush, and those beyond its limit share the next", async () => {
    const { machine, engine, settle, propose } = await withThree();
    await propose("a", "b", "c", "d", "e");
    expect(engine.log.last.index - engine.log.durableIndex).toBe(3);
    engine.release(3);
    await settle();
    expect(machine.applied).toEqual(["a", "b", "c"]);
    expect(engine.pending.log?.items).toBe(2);
  });

  it("with concurrent flushes, nothing behind a gap is applied, and a crash leaves nothing of it", async () => {
    const { machine, engine, settle, propose } = await withThree();
    await propose("a", "b", "c");
    engine.release(-1);
    engine.release(1);
    await settle();
    expect(machine.applied).toEqual(["a"]);
    expect((await alone({}, engine.crash())).machine.applied).toEqual(["a"]);
  });

  // kills mutation: overlap-only-next
  it("with concurrent flushes, no entry is written before an earlier one that found the disk full", async () => {
    const { replication, machine, engine, settle, propose } = await withThree();
    await propose("a");
    engine.setSpace("none");
    await propose("b");
    engine.setSpace("ok");
    await propose("c");
    engine.release();
    replication.retry();
    await settle();
    expect([machine.applied, machine.failures]).toEqual([["a", "b", "c"], []]);
  });
});

describe("a member that cannot go on", () => {
  it("a member stops once when its disk fails, and takes nothing more", async () => {
    const { replication, machine, engine, settle } = await alone();
    engine.failNext("log");
    replication.propose(Buffer.from("a"));
    await settle();
    expect(machine.applied).toEqual([]);
    expect(machine.failures).toMatchObject([{ code: "FAILED" }]);
    expect(replication.propose(Buffer.from("b"))).toBeUndefined();
  });

  it("a member stops when its state machine contradicts the log", async () => {
    const { replication, machine, settle } = await alone();
    machine.refuses = "b";
    for (const text of ["a", "b", "c"]) replication.propose(Buffer.from(text));
    await settle();
    expect(machine.applied).toEqual(["a"]);
    expect(machine.failures.map(({ message }) => message)).toEqual(["b contradicts the state"]);
  });
});

describe("draining", () => {
  it("draining is done when all that was proposed is durable and applied", async () => {
    const { replication, machine, engine, settle } = await alone();
    await replication.drained();
    engine.hold();
    replication.propose(Buffer.from("a"));
    let drained = false;
    void replication.drained().then(() => {
      drained = true;
    });
    await settle();
    expect(drained).toBe(false);
    engine.release();
    await settle();
    expect(drained).toBe(true);
    expect(machine.applied).toEqual(["a"]);
  });

  it("draining does not wait for a disk that is full", async () => {
    const { replication, engine, settle } = await alone();
    engine.setSpace("none");
    replication.propose(Buffer.from("a"));
    let drained = false;
    void replication.drained().then(() => {
      drained = true;
    });
    await settle();
    expect(drained).toBe(true);
  });
});

describe("a read that must not be stale", () => {
  it("a linearizable read is answered with the index up to which the reader must have applied", async () => {
    const { replication, machine, engine, settle } = await alone();
    engine.hold();
    replication.propose(Buffer.from("a"));
    const answers: (number | undefined)[] = [];
    replication.readIndex((index) => answers.push(index));
    await settle();
    engine.release();
    await settle();
    expect(answers).toEqual([replication.core.last.index]);
    expect(machine.applied).toEqual(["a"]);
  });
});

describe("runs of entries", () => {
  it("a run that is full is followed by another, which may hold as much again", async () => {
    const { replication, machine, settle } = await alone();
    machine.perRun = 2;
    for (const text of ["a", "b", "c", "d", "e"]) replication.propose(Buffer.from(text));
    await settle();
    for (let runs = 0; runs < 3; runs++) {
      replication.resume();
      await settle();
    }
    expect(machine.applied).toEqual(["a", "b", "c", "d", "e"]);
  });
});

class Machine implements StateMachine, ReplicationEvents {
  readonly applied: string[] = [];
  readonly failures: (Error & { code?: string })[] = [];
  capacity = Number.POSITIVE_INFINITY;
  /** Entries that one run takes. */
  perRun = Number.POSITIVE_INFINITY;
  private inRun = 0;
  refuses = "";
  role: RoleState | undefined;

  beginRun(): void {
    this.inRun = 0;
  }

  endRun(): void {}

  apply({ kind, payload }: Entry): void {
    if (kind !== TRANSACTION) return;
    const text = Buffer.from(payload).toString();
    if (text === this.refuses) throw new Error(`${text} contradicts the state`);
    this.applied.push(text);
    this.inRun++;
  }

  mayApply(): boolean {
    return this.applied.length < this.capacity && this.inRun < this.perRun;
  }

  beforeReplace(): Promise<void> {
    return Promise.resolve();
  }

  replaced(): void {}

  onRole(role: RoleState): void {
    this.role = role;
  }

  onPeerMessage(): void {}
  onLinkDown(): void {}
  sendSnapshot(): void {}
  cancelSnapshot(): void {}
  onFlushed(): void {}

  onFailure(error: Error): void {
    this.failures.push(error);
  }

  digestOf(): undefined {
    return undefined;
  }
}

const TRANSACTION = 1;

async function alone(
  limits: Partial<typeof DEFAULT_LIMITS> = {},
  engine: MemoryEngine = openMemoryEngine({ tables: STATE_TABLES }),
) {
  const runtime = new HandRuntime();
  const machine = new Machine();
  const boot = await bootOf(engine, { consensus: new Uint8Array() }, { bootId: 1, jitterSeed: 1, vouched: false });
  const config = { ...coreConfigOf(DEFAULT_OPTIONS, 1, SILENT), limits: { ...DEFAULT_LIMITS, ...limits } };
  const ports = { engine, runtime, logger: SILENT, peers: undefined };
  const replication = new Replication(config, boot, ports);
  const settle = async () => {
    for (let round = 0; round < 4; round++) await runtime.settle();
  };
  await replication.start(machine, machine);
  await settle();
  return { replication, machine, engine, runtime, settle };
}
