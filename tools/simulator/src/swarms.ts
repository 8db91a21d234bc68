/** Families of plans in which one thing in particular is likely. They look for what random seeds reach too seldom. */
import { changingMembers, losingDisks, type Shape, type Swarm } from "./plan.ts";

/** A small ensemble with little to do, so that many elections go into few events. */
function small(plan: Shape, voters = 3): Shape {
  const electionMs = 200;
  return {
    ...plan,
    voters,
    observers: 0,
    weights: Array.from({ length: voters }, () => 1),
    groups: Array.from({ length: voters }, () => 0),
    timeouts: { heartbeatMs: 20, electionMs, syncMs: 1000, finalizeMs: 5, notifyMs: 10 },
    limits: { ...plan.limits, counterMax: 0xffff_fff0, epochRows: 1024 },
    faultMs: 20 * electionMs,
    network: { leastUs: 200, meanUs: 500, breaking: 0, loss: 0, duplication: 0, reordering: 0 },
    disk: { meanUs: 1000, tearing: 0 },
    state: { ...plan.state, applyUs: 100, snapshotMs: Math.min(plan.state.snapshotMs, electionMs / 2) },
    workload: { proposeUs: 10_000, burst: 3, readUs: 100_000, bytes: 8 },
  };
}

export const SWARMS: Readonly<Record<string, Swarm>> = {
  /** Every seed puts a disk back. In every second seed, epochs change meanwhile. */
  "put back": {
    shape: (plan) => {
      const shape = small(plan);
      if (plan.seed % 2 === 1) return { ...shape, vouched: false };
      const limits = { ...shape.limits, counterMax: 15 };
      const network = { ...shape.network, leastUs: 5000, meanUs: 5000 };
      return { ...shape, vouched: false, limits, network, workload: { ...shape.workload, proposeUs: 40_000 } };
    },
    rollBack: true,
  },
  /** For a while, another disk has the place of the one that is put back. */
  replaced: { shape: (plan) => ({ ...small(plan), vouched: false }), rollBack: "replaced" },
  /** A server that was alone gets others beside it. */
  growing: {
    shape: (plan) => ({
      ...small(plan, plan.seed % 3 === 0 ? 5 : 3),
      vouched: true,
      grown: true,
      quiet: { everybody: true, others: "down" },
    }),
    every: { crashAfter: 0.1, crash: 0.5, cut: 0.3 },
  },
  /** Leaders come and go, and have entries that nobody else has. Messages of all ages arrive again. */
  echo: {
    shape: (plan) => {
      const shape = small(plan);
      return {
        ...shape,
        network: { ...shape.network, reordering: 0.1, duplication: 0.05 },
        disk: { meanUs: 4000, tearing: 0.3 },
      };
    },
    every: { replay: 0.05, crash: 1.5, cut: 1, pause: 3 },
  },
  /**
   * Leaders are left with many entries that nobody else has. The entries that replace them come in pieces, in any
   * order.
   */
  suffixes: {
    shape: (plan) => {
      const shape = small(plan);
      return {
        ...shape,
        limits: { ...shape.limits, uncommittedEntries: 4096, appendEntries: 2, windowEntries: 64 },
        network: { ...shape.network, reordering: 0.3, loss: 0.05 },
        workload: { ...shape.workload, proposeUs: 20_000, burst: 20 },
      };
    },
    every: { crash: 1.5, cut: 0.7 },
  },
  /**
   * Constant elections, with few entries and slow disks, so that an entry that an election loses is noticed at once.
   */
  elections: {
    shape: (plan) => {
      const shape = small(plan, plan.seed % 3 === 0 ? 5 : 3);
      return {
        ...shape,
        disk: { meanUs: 4000, tearing: 0 },
        workload: { ...shape.workload, proposeUs: 20_000, burst: 1 },
      };
    },
    every: { crash: 0.7, crashAfter: 1, cut: 1, slowDisk: 4 },
  },
  /** Any member may claim to lead, or to follow any other. */
  liars: {
    shape: (plan) => small(plan),
    every: { forge: 0.02, cut: 1, crash: 2, replay: 0.3, flap: 1 },
  },
  /** Epochs change in place every few entries. */
  bumps: {
    shape: (plan) => {
      const shape = small(plan);
      return {
        ...shape,
        limits: { ...shape.limits, counterMax: 15 },
        state: { ...shape.state, persistEvery: 3, keep: 0 },
      };
    },
    every: { crash: 1, cut: 1, flap: 1, transfer: 2 },
  },
  /** The log is trimmed at every state commit, so a member that was briefly away needs a snapshot. */
  snapshots: {
    shape: (plan) => {
      const shape = small(plan);
      return {
        ...shape,
        state: { applyUs: 100, persistEvery: 1, keep: 0, snapshotMs: 4 },
        workload: { ...shape.workload, proposeUs: 3000 },
      };
    },
    every: { crash: 0.7, cut: 1, flap: 0.7, clog: 1, slowDisk: 2, transfer: 3, replay: 0.3 },
  },
  /** Snapshots take so long that epochs change meanwhile. */
  "long snapshots": {
    shape: (plan) => {
      const shape = small(plan);
      return {
        ...shape,
        observers: 2,
        limits: { ...shape.limits, counterMax: 15, snapshotSends: 1 },
        state: { applyUs: 100, persistEvery: 1, keep: 0, snapshotMs: 100 },
      };
    },
    every: { crash: 0.7, cut: 1 },
  },
  /** Leaders hand over while the others lag behind. */
  transfers: {
    shape: (plan) => ({ ...small(plan), disk: { meanUs: 4000, tearing: 0 } }),
    every: { transfer: 0.5, drain: 3, clog: 1, slowDisk: 2, cut: 3 },
  },
  /** Reads all the time, also at leaders that do not know that they have been replaced. */
  reads: {
    shape: (plan) => {
      const shape = small(plan);
      return { ...shape, state: { ...shape.state, applyUs: 2000 }, workload: { ...shape.workload, readUs: 2000 } };
    },
    every: { cut: 0.7, clog: 0.7, pause: 1, transfer: 2 },
  },
  /** Almost nothing is proposed. So faults that the next proposal would fix can be seen. */
  idle: {
    shape: (plan) => {
      const shape = small(plan, plan.seed % 2 === 0 ? 1 : 3);
      return { ...shape, observers: 1, workload: { proposeUs: 100_000_000, burst: 1, readUs: 100_000_000, bytes: 8 } };
    },
    every: { pause: 2, cut: 3, clog: 2 },
  },
  /** In the quiet phase, one member can receive but not send. */
  mute: {
    shape: (plan) => ({ ...small(plan, 3 + (plan.seed % 3)), quiet: { everybody: false, others: "mute" } }),
    every: { crash: 3, cut: 3 },
  },
  /** In the quiet phase, some members can send but not receive. All others must agree. */
  deaf: {
    shape: (plan) => ({ ...small(plan, plan.seed % 2 === 0 ? 7 : 5), quiet: { everybody: false, others: "deaf" } }),
    every: { crash: 2, cut: 3, clog: 1, drain: 4 },
  },
  /** Disks hang for long, and one of them hangs to the end. Leaders must not get too far ahead of their disks. */
  hung: {
    shape: (plan) => {
      const shape = small(plan, plan.seed % 3 === 0 ? 5 : 3);
      return {
        ...shape,
        limits: { ...shape.limits, uncommittedEntries: 20, uncommittedBytes: 64 << 20 },
        quiet: { everybody: true, others: "cut", hung: true },
      };
    },
    every: { hang: 2, crash: 3, cut: 4 },
  },
  /** In the end some members have a high id, and a link to only one of the others. */
  partly: {
    shape: (plan) => ({ ...small(plan, 5 + (plan.seed % 3)), quiet: { everybody: false, others: "partly" } }),
    every: { crash: 3, cut: 3 },
  },
  /** Links and disks are slow, and nothing is lost. */
  slow: {
    shape: (plan) => {
      const shape = small(plan);
      return { ...shape, limits: { ...shape.limits, uncommittedEntries: 20, uncommittedBytes: 400 } };
    },
    every: { clog: 0.5, slowDisk: 1, pause: 3 },
  },
  /** Only a few epochs are remembered, and they change all the time. */
  "few rows": {
    shape: (plan) => {
      const shape = small(plan);
      return {
        ...shape,
        limits: { ...shape.limits, counterMax: 40, epochRows: 3 },
        state: { ...shape.state, persistEvery: 1000, keep: 1000 },
      };
    },
    every: { crash: 1, cut: 1, flap: 1, replay: 0.5 },
  },
  /** The members change all the time, while servers come and go. */
  members: {
    shape: (plan) => {
      const shape = small(plan, 1 + (plan.seed % 4));
      return changingMembers({
        ...shape,
        joiners: 1 + (plan.seed % 3),
        limits: { ...shape.limits, windowEntries: 64 },
      });
    },
    every: { reconfigure: 0.4, renew: 1, crash: 1, crashAfter: 1, cut: 1, slowDisk: 4, transfer: 4 },
  },
  /** The members change while epochs run out of counters. Nothing else goes wrong, so a leader that is stuck stays. */
  "full epochs": {
    shape: (plan) => {
      const shape = small(plan);
      return {
        ...shape,
        joiners: 1,
        limits: { ...shape.limits, counterMax: 15, uncommittedEntries: 4096 },
        network: { ...shape.network, meanUs: 4000 },
        quiet: { everybody: true, others: "down" },
      };
    },
    every: { reconfigure: 0.1 },
  },
  /**
   * Disks are lost and found again, while servers come and go. New disks take the place of the lost ones without help.
   */
  "lost disks": {
    shape: (plan) => losingDisks(small(plan, plan.seed % 3 === 0 ? 5 : 3), true),
    every: { empty: 1.5, oldDisk: 5, crash: 2, crashAfter: 2, cut: 2, replay: 0.5 },
  },
  /** The same in an ensemble whose operator wants to replace disks by hand. */
  "lost for good": {
    shape: (plan) => ({ ...losingDisks(small(plan, 5), false), joiners: plan.seed % 2 }),
    every: { empty: 3, reconfigure: 3, crash: 2, cut: 2, replay: 0.5 },
  },
  /**
   * One server bootstrapped the ensemble, or its data was restored. Others have joined it since. Then disks are lost,
   * its own, too.
   */
  "one founder": {
    shape: (plan) => ({
      ...losingDisks(small(plan, plan.seed % 3 === 0 ? 5 : 3), true),
      vouched: true,
      grown: true,
      restored: plan.seed % 2 === 0,
      quiet: { everybody: true, others: "down" },
    }),
    every: { empty: 2, crash: 1, crashAfter: 2, cut: 1 },
  },
  /** The members change, and disks are lost. Messages of all earlier lives of a server arrive again. */
  "earlier lives": {
    shape: (plan) => ({
      ...losingDisks(small(plan, 1 + (plan.seed % 3)), true),
      joiners: 2,
      disk: { meanUs: 4000, tearing: 0 },
    }),
    every: { renew: 0.5, replay: 0.03, reconfigure: 0.5, empty: 2, crash: 3, flap: 1 },
  },
  /** Servers sleep through several changes of the members, and need the whole state when they are back. */
  asleep: {
    shape: (plan) => {
      const shape = small(plan, 2 + (plan.seed % 2));
      const state = { ...shape.state, persistEvery: 1, keep: 0 };
      return { ...losingDisks(shape, true), joiners: 2 + (plan.seed % 2), state };
    },
    every: { sleep: 1, alone: 3, reconfigure: 0.4, cut: 3, renew: 2 },
  },
  /**
   * Leaders are suspended with their clocks, while an operator replaces disks. Some ensembles grew
   * from one server.
   */
  suspended: {
    shape: (plan) => {
      const shape = { ...losingDisks(small(plan, plan.seed % 3 === 0 ? 5 : 3), true), vouchesForAll: true };
      if (plan.seed % 4 !== 0) return shape;
      return { ...shape, vouched: true, grown: true, quiet: { everybody: true, others: "down" } };
    },
    every: { suspend: 1, empty: 1, crash: 1.5, cut: 0.7, replay: 1 },
  },
  /** Many messages are lost. */
  lossy: {
    shape: (plan) => {
      const shape = small(plan);
      return { ...shape, network: { ...shape.network, loss: 0.15 } };
    },
    every: { crash: 4 },
  },
};

/** The swarms of tier 2. */
export const MEMBERS_SWARMS = [
  "operator",
  "background",
  "fleet",
  "standalone",
  "elections",
  "connections",
  "tolerance",
] as const;
export type MembersSwarm = (typeof MEMBERS_SWARMS)[number];

/** Short runs of three cores, whose traces spin validates against the model. They are in `model/`. */
export const MODEL_SWARM = "model";

export function isSwarm(name: string, tier: string): boolean {
  if (tier === "3") return false;
  return tier === "2" ? MEMBERS_SWARMS.some((one) => one === name) : name === MODEL_SWARM || name in SWARMS;
}
