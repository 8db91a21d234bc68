/** Does the work of the commands below `rookery takeover`. */
import { Commands, check, finishHere, giveBackHere, type Host, readRecord, TakeoverError } from "@rookery/takeover";
import { codeOf, complain, sentence } from "../errors.ts";
import { FAILED, INVALID_INVOCATION, OK } from "../exit-codes.ts";
import { configurationOf } from "../read-settings.ts";
import { openLog } from "../serve/log.ts";
import { firstSignal } from "../serve/signals.ts";
import { hostOf } from "./host.ts";
import { alone } from "./serve.ts";

export type Step = "check" | "status" | "go" | "release" | "return" | "finish";

export interface Asked {
  readonly config?: string;
  readonly without?: readonly number[];
  readonly dryRun?: boolean;
  readonly here?: boolean;
  readonly anew?: boolean;
  readonly anyway?: boolean;
  readonly atOnce?: boolean;
}

const INTERRUPTED = 130;

/** Resolves to the exit code. */
export async function act(step: Step, asked: Asked): Promise<number> {
  const request = { flags: {}, numberedFlags: {}, configPath: asked.config };
  const configuration = await configurationOf(request);
  if (configuration === undefined) return INVALID_INVOCATION;
  if (configuration.file === undefined) {
    complain(`Name ZooKeeper's settings: rookery takeover ${step} --config zoo.cfg, or ROOKERY_CONFIG.`);
    return INVALID_INVOCATION;
  }
  const stopping = firstSignal();
  const interrupted = new AbortController();
  void stopping.then(() => interrupted.abort());
  // The way back must be called off also when the terminal closes.
  process.once("SIGHUP", () => interrupted.abort());
  try {
    const host = await hostOf(request, configuration, openLog(configuration.values.logLevel ?? "warn"), stopping);
    return (await run(step, asked, host, interrupted.signal)) === false ? FAILED : OK;
  } catch (error) {
    if (interrupted.signal.aborted) {
      complain("The command was stopped. `rookery takeover status` says how things stand.");
      return INTERRUPTED;
    }
    if (codeOf(error) === "") throw error;
    complain(sentence(error));
    return FAILED;
  }
}

/** Resolves to false if something is not ready. */
async function run(step: Step, asked: Asked, host: Host, signal: AbortSignal): Promise<unknown> {
  const order = <T>(give: (commands: Commands) => Promise<T>) => Commands.run(host, signal, give);
  switch (step) {
    case "check": {
      const isReady = await check(host, signal);
      host.say(
        isReady
          ? `Rookery can take over. Next: rookery serve${asked.config === undefined ? "" : ` --config ${asked.config}`}`
          : "Rookery cannot take over yet.",
      );
      return isReady;
    }
    case "status":
      return order((commands) => commands.status());
    case "go":
      return order((commands) => commands.go(asked));
    case "release":
    case "return":
      if (asked.here !== true)
        return order((commands) => (step === "return" ? commands.giveBack(asked) : commands.release(asked.anew)));
      await here(host, () => giveBackHere(host, step));
      return host.say("The vote of this server is ZooKeeper's again. Start ZooKeeper here, unless it runs.");
    case "finish": {
      const stage = (await readRecord(host.settings.dataDir))?.stage;
      const isOurs = stage !== "returned" && stage !== "following" && stage !== "reading";
      if (asked.here !== true && isOurs && (await order((commands) => commands.finish(asked)))) return true;
      if (asked.here !== true && stage === "taken")
        throw new TakeoverError(
          "REFUSED",
          "The ensemble is ZooKeeper's, and this server's vote is not. Give it back first.",
        );
      const keeper = await here(host, () => finishHere(host));
      host.say(
        `This server stays ${keeper}'s. ${keeper === "Rookery" ? "ZooKeeper's old files are" : "Rookery's data is"} removed.`,
      );
      return asked.here === true || order((commands) => commands.tidy());
    }
  }
}

function here<T>(host: Host, change: () => Promise<T>): Promise<T> {
  return alone(host.settings.dataDir, change).catch((error) => {
    if (codeOf(error) !== "LOCKED") throw error;
    throw new TakeoverError("REFUSED", `\`rookery serve\` runs on ${host.settings.dataDir}. Stop it first.`);
  });
}
