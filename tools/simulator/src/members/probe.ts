/** A new client's write of ordinary size. It fills more than a packet, so it fails where small writes still succeed. */
import { createRequest, OpCode } from "@rookery/protocol/client";
import { Violation } from "../violation.ts";
import { OPEN } from "./model.ts";
import { askOnce } from "./operator.ts";
import type { Process } from "./process.ts";
import { Wire } from "./wire.ts";
import type { WorldView } from "./world-view.ts";

export const PACKET_BYTES = 1400;
export const VALUE_BYTES = 2000;
/** The mesh's padding, scaled like a packet. */
export const PADDING_BYTES = 1500;

const EPHEMERAL_SEQUENTIAL = 3;
export const PROBE_SESSION_TICKS = 20;

/** Calls `onAnswer` with whether this server has acknowledged the write. */
export function probeWrite(
  world: WorldView,
  process: Process,
  onAnswer: (isWritten: boolean) => void,
  bytes = VALUE_BYTES,
): void {
  const request = { type: "create", path: "/probe", data: "p".repeat(bytes), flags: EPHEMERAL_SEQUENTIAL } as const;
  askOnce(
    OpCode.create,
    (out, session) => {
      world.checker.onProbe(session, request);
      createRequest.encode(out, { ...request, data: Buffer.from(request.data), acl: OPEN });
    },
    (end) => new Wire(world, process, 0, ++world.wireIds, 300, world.plan.seed, end),
    (code) => onAnswer(code === 0),
    PROBE_SESSION_TICKS * world.plan.tickMs,
  );
}

/** Retries a write at the leader until it succeeds, which it must within the given time. */
export function insistOnWrite(world: WorldView, bytes: number, withinMs: number): void {
  let isWritten = false;
  const onAnswer = (succeeded: boolean) => {
    isWritten = succeeded;
    if (!succeeded) world.after(1000 * world.plan.electionMs, attempt);
  };
  const attempt = () => {
    const leader = world.leader();
    if (leader === undefined) onAnswer(false);
    else probeWrite(world, leader, onAnswer, bytes);
  };
  attempt();
  world.after(1000 * withinMs, () => {
    if (!isWritten) throw new Violation("commit-bound", `a write of ${bytes} bytes has failed for ${withinMs} ms`);
  });
}
