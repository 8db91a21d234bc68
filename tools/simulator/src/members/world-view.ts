/** What the parts of tier 2 may use of their world. The world imports its parts, so this file imports none of them. */
import type { ServerOptions } from "@rookery/server/internal";
import type { Stream } from "@rookery/stage";
import type { Hash } from "../hash.ts";
import type { Network } from "../sockets/network.ts";
import type { Violation } from "../violation.ts";
import type { Checker } from "./checker.ts";
import type { SimulatedClient } from "./client.ts";
import type { Fleet } from "./fleet.ts";
import type { Overload } from "./overload.ts";
import type { MembersPlan } from "./plan.ts";
import type { Process } from "./process.ts";
import type { SessionOrder } from "./session-order.ts";
import type { Wire, WireHost } from "./wire.ts";

export interface WorldView extends WireHost {
  readonly plan: MembersPlan;
  readonly links: Network;
  readonly checker: Checker;
  readonly order: SessionOrder;
  readonly hash: Hash;
  readonly chance: Stream;
  readonly processes: readonly Process[];
  readonly clients: SimulatedClient[];
  readonly wires: Map<number, { readonly wire: Wire; readonly process: Process }>;
  readonly overload: Overload | undefined;
  readonly fleet: Fleet | undefined;
  readonly settings: {
    readonly options: Map<number, ServerOptions>;
    setLines(sid: number, sids: readonly number[]): void;
  };
  readonly faults: { endAll(): void };
  readonly workload: {
    addClient(number: number, pipeline: number, thinkUs: number, reads?: boolean): SimulatedClient;
  };
  readonly tally: { damaged: number; judged: number; undecided: number };
  wireIds: number;
  dirty: boolean;
  over: boolean;
  quiet: boolean;
  process(sid: number): Process;
  leader(): Process | undefined;
  optionsOf(sid: number): ServerOptions;
  resumeAll(): void;
  fail(violation: Violation): void;
  say(sid: number, text: () => string): void;
}
