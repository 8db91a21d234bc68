/** What the command gives to the process of one run, and what it gets back. Both travel as JSON. */
import type { Command } from "@rookery/testkit/process";
import type { Cpu } from "../system/usage.ts";
import type { Assessment } from "./incidents.ts";
import type { Scenario } from "./scenario.ts";
import type { Starvation } from "./starvation.ts";

export type System = "zookeeper" | "rookery";

export interface Job {
  readonly scenario: Scenario;
  /** Starts a server when the path of a zoo.cfg is appended. */
  readonly server: Command;
  /** Further lines of that file. */
  readonly settings: Readonly<Record<string, string>>;
  /** One for each server. */
  readonly cgroups: readonly string[];
  readonly directory: string;
  /** A server's log file is this, followed by `-N.log`. */
  readonly logPrefix: string;
  readonly delayProgram: string;
  /** The directory that `rookery certs` wrote, for a scenario with TLS. */
  readonly certificates: string | undefined;
  /** Starts curator/Caches.java, for a scenario with caches. */
  readonly curator: Command | undefined;
  /** How long a step may take to converge, and how long the set-up may make no progress. */
  readonly patienceMs: number;
  /** What the loads have sent to the other system. The same numbers give this one the same tree. */
  readonly requests: { readonly beforeSteps: number; readonly hold: number } | undefined;
  /** How many steps the other system has rehearsed. As many make this one as warm. */
  readonly rehearsedSteps: number | undefined;
}

export interface ReaderCost {
  readonly shape: string;
  /** Of all servers. Those without readers add little. */
  readonly processUs: number;
  readonly busiestThreadUs: number;
  readonly compilerShare: number;
}

export interface Steady {
  readonly requests: number;
  readonly perSecond: number;
  /** The CPU time for one request, of all servers and of their busiest thread. */
  readonly processUs: number;
  readonly busiestThreadUs: number;
}

export interface Result extends Assessment {
  /** From the start of each step until the fleet had converged, or null if it did not. */
  readonly steps: readonly { readonly step: string; readonly seconds: number | null }[];
  /** From the start of the servers until the tree was filled and every client had its session and watches. */
  readonly setUpSeconds: number;
  /** How many of the incidents came before the steps. A longer warm-up gives more occasions for them. */
  readonly warmUpIncidents: number;
  readonly requestsBeforeSteps: number;
  readonly rehearsedSteps?: number;
  /** Of the step `hold`. Undefined without it. */
  readonly steady: Steady | undefined;
  /** The rest covers the steps only. */
  readonly loadPerSecond: number;
  readonly slowestReadMs: number;
  readonly slowestWriteMs: number;
  readonly cpu: Cpu;
  readonly readerCosts: readonly ReaderCost[];
  /** The most that one server had at any time of the run. */
  readonly anonymousMib: number;
  readonly residentMib: number;
  readonly generator: Starvation;
}
