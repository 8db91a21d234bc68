/** Does the work of the commands below `rookery takeover`. */
import { setTimeout as sleep } from "node:timers/promises";
import { Commands, type Host, TakeoverError } from "@rookery/takeover";
import { check, checkPeers, finishHere, giveBackHere, readRecord, type Stage } from "@rookery/takeover/internal";
import { codeOf, printError, sentence } from "../errors.ts";
import { FAILED, INTERRUPTED, INVALID_INVOCATION, OK } from "../exit-codes.ts";
import { configurationOf } from "../read-settings.ts";
import { openLog } from "../serve/log.ts";
import { firstSignal } from "../serve/signals.ts";
import { hostOf } from "./host.ts";
import { admissionNotes } from "./readiness.ts";
import { exclusively } from "./serve.ts";

export type Step = "check" | "status" | "go" | "release" | "return" | "finish";

export interface Flags {
  readonly config?: string;
  readonly without?: readonly number[];
  readonly dryRun?: boolean;
  readonly peers?: boolean;
  readonly here?: boolean;
  readonly startOver?: boolean;
  readonly anyway?: boolean;
  readonly atOnce?: boolean;
}

/** How long `finish` waits for `rookery serve` to end after a rollback. */
const ENDING_MS = 10_000;
const POLL_MS = 100;

/** Resolves to the exit code. */
export async function act(step: Step, flags: Flags): Promise<number> {
  const request = { flags: {}, numberedFlags: {}, configPath: flags.config };
  const configuration = await configurationOf(request);
  if (configuration === undefined) return INVALID_INVOCATION;
  if (configuration.file === undefined) {
    printError(`ZooKeeper's configuration is required: rookery takeover ${step} --config zoo.cfg, or ROOKERY_CONFIG.`);
    return INVALID_INVOCATION;
  }
  const stopping = firstSignal();
  const interrupted = new AbortController();
  void stopping.then(() => interrupted.abort());
  // Abort the rollback also when the terminal closes.
  process.once("SIGHUP", () => interrupted.abort());
  try {
    const host = await hostOf(request, configuration, openLog(configuration.values.logLevel ?? "warn"), stopping);
    if (step === "check") {
      for (const text of admissionNotes(configuration)) host.say(`note ${text}`);
    }
    return (await run(step, flags, host, interrupted.signal)) === false ? FAILED : OK;
  } catch (error) {
    if (interrupted.signal.aborted) {
      printError("The command was interrupted. `rookery takeover status` shows the current state.");
      return INTERRUPTED;
    }
    if (codeOf(error) === "") throw error;
    printError(sentence(error));
    return FAILED;
  }
}

/** Resolves to false if something is not ready. */
async function run(step: Step, flags: Flags, host: Host, signal: AbortSignal): Promise<unknown> {
  const inSession = <T>(use: (commands: Commands) => Promise<T>) => Commands.run(host, signal, use);
  switch (step) {
    case "check": {
      if (flags.peers === true) {
        const isConnected = await checkPeers(host, signal);
        host.say(`The connection test ${isConnected ? "passed" : "failed"} on this host.`);
        return isConnected;
      }
      const isReady = await check(host, signal);
      host.say(
        isReady
          ? `Rookery can take over. Next: rookery serve${flags.config === undefined ? "" : ` --config ${flags.config}`}`
          : "Rookery cannot take over yet.",
      );
      return isReady;
    }
    case "status":
      return inSession((commands) => commands.status());
    case "go":
      return inSession((commands) => commands.go(flags));
    case "release":
    case "return":
      if (flags.here !== true)
        return inSession((commands) =>
          step === "return" ? commands.giveBack(flags) : commands.release(flags.startOver),
        );
      await whileStopped(host, () => giveBackHere(host, step));
      return host.say("This server is rolled back to ZooKeeper. Start ZooKeeper here if it is not running.");
    case "finish": {
      const stage = await settledStage(host.settings.dataDir, signal);
      const isOurs = stage !== "returned" && stage !== "following" && stage !== "reading";
      if (flags.here !== true && isOurs && (await inSession((commands) => commands.finish(flags)))) return true;
      if (flags.here !== true && stage === "taken")
        throw new TakeoverError(
          "REFUSED",
          "ZooKeeper is serving, but Rookery still holds this server's vote. Run `rookery takeover release` first.",
        );
      const keeper = await whileStopped(host, () => finishHere(host));
      host.say(
        `This server stays ${keeper}'s. ${keeper === "Rookery" ? "ZooKeeper's old files are" : "Rookery's data is"} removed.`,
      );
      return flags.here === true || inSession((commands) => commands.tidy());
    }
  }
}

/** `rookery serve` ends only when it has written through ZooKeeper, which may be just after `return` has ended. */
async function settledStage(dataDir: string, signal: AbortSignal): Promise<Stage | undefined> {
  const isFree = () =>
    exclusively(dataDir, async () => true).catch((error) => {
      if (codeOf(error) !== "LOCKED") throw error;
      return false;
    });
  for (const endMs = performance.now() + ENDING_MS; ; await sleep(POLL_MS, undefined, { signal })) {
    const stage = (await readRecord(dataDir))?.stage;
    if (stage !== "returning" && stage !== "returned") return stage;
    if (performance.now() > endMs || (await isFree())) return (await readRecord(dataDir))?.stage;
  }
}

function whileStopped<T>(host: Host, change: () => Promise<T>): Promise<T> {
  return exclusively(host.settings.dataDir, change).catch((error) => {
    if (codeOf(error) !== "LOCKED") throw error;
    throw new TakeoverError("REFUSED", `\`rookery serve\` runs on ${host.settings.dataDir}. Stop it first.`);
  });
}
