import { resolve } from "node:path";
import { formatConfiguration } from "@rookery/config";
import { DEFAULT_DATA_DIR } from "@rookery/config/internal";
import { memoryOfProcess } from "@rookery/storage/internal";
import { prepareDirectory, TAKEOVER } from "../data-directory.ts";
import { printError } from "../errors.ts";
import { INVALID_INVOCATION, OK, UNABLE_TO_ACCESS_DATADIR } from "../exit-codes.ts";
import { configurationOrExitCode, type SettingsRequest } from "../read-settings.ts";
import { checkTls } from "../serve/check-tls.ts";
import { reportOnSigquit } from "../serve/diagnostics.ts";
import { openLog } from "../serve/log.ts";
import { keepRotating } from "../serve/log-rotation.ts";
import { serveMember } from "../serve/member.ts";
import { formatMemoryInForce } from "../serve/memory-in-force.ts";
import { logSettingNotices } from "../serve/startup-messages.ts";

export interface ServeRequest extends SettingsRequest {
  readonly showConfig: boolean;
}

/** Resolves to the exit code when the server has stopped. */
export async function serve(asked: ServeRequest): Promise<number> {
  const request = { ...asked, isServer: true };
  const configuration = await configurationOrExitCode(request);
  if (typeof configuration === "number") return configuration;
  if (request.showConfig) {
    const { mistakes, warnings } = await checkTls(configuration.values, configuration.ensemble !== undefined);
    process.stdout.write(formatConfiguration({ ...configuration, warnings: [...configuration.warnings, ...warnings] }));
    process.stdout.write(formatMemoryInForce(configuration, memoryOfProcess()));
    for (const mistake of mistakes) printError(mistake);
    return mistakes.length === 0 ? OK : INVALID_INVOCATION;
  }
  const logger = openLog(configuration.values.logLevel ?? "info");
  reportOnSigquit(logger);
  if (configuration.values.rotatedLogFile !== undefined) keepRotating(configuration.values.rotatedLogFile, logger);
  logSettingNotices(configuration, logger);
  const directory = resolve(configuration.values.dataDir ?? DEFAULT_DATA_DIR);
  const obstacle = await prepareDirectory(
    directory,
    configuration.values["datadir.autocreate"] ?? true,
    configuration.file !== undefined,
  );
  if (obstacle === TAKEOVER)
    return (await import("../takeover/serve.ts")).serveTakeover(request, configuration, logger);
  if (obstacle !== undefined) {
    printError(obstacle);
    return UNABLE_TO_ACCESS_DATADIR;
  }
  const credentials = configuration.values["takeover.credentials"];
  if (configuration.file !== undefined && credentials !== undefined)
    return (await import("../takeover/rejoin.ts")).serveOrRejoin(request, configuration, logger);
  return serveMember(configuration, logger);
}
