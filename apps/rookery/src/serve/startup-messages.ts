/** What `rookery serve` prints about its settings and its start. */

import { relative } from "node:path";
import type { Configuration } from "@rookery/config";
import { describeIgnored, type EnsembleOptions, idOf, joined, ownOf } from "@rookery/config/internal";
import type { RunningServer } from "@rookery/server";
import picocolors from "picocolors";
import type { Logger } from "pino";
import { colour } from "../errors.ts";
import { writeStandardError } from "../standard-streams.ts";
import type { OperatorPorts } from "./admin.ts";

/** Prints the one line on standard output. All other output of the server is its log. */
export function printReadyLine(
  { address, secureAddress }: RunningServer,
  directory: string,
  ensemble: EnsembleOptions | undefined,
  admin: OperatorPorts,
): void {
  const { bold } = picocolors.createColors(colour(process.stdout));
  const plain = address === secureAddress ? [] : [bold(joined(address.host, address.port))];
  const secure = secureAddress && `${bold(joined(secureAddress.host, secureAddress.port))} (TLS)`;
  const where = [...plain, ...(secure === undefined ? [] : [secure])].join(" and ");
  const data = relative(process.cwd(), directory);
  const shortest =
    data !== "" && !data.startsWith("..") && data.length + 2 < directory.length ? `./${data}` : directory;
  const own = ownOf(ensemble);
  const who = own === undefined ? "" : `, server ${idOf(own)} of ${ensemble?.members.length},`;
  process.stdout.write(`Rookery${who} listens on ${where}, keeps its data in ${shortest} and stops on Ctrl+C.\n`);
  // This line is only for a terminal, since programs read one line from standard output.
  const { consoleAddress, consoleScheme } = admin;
  if (consoleAddress === undefined || process.stderr.isTTY !== true) return;
  const { host, port } = consoleAddress;
  const consoleHost = host === "0.0.0.0" || host === "::" ? "127.0.0.1" : host;
  writeStandardError(`Its console is ${consoleScheme}://${joined(consoleHost, port)}/\n`);
}

export function logSettingNotices(configuration: Configuration, logger: Logger): void {
  for (const { type, code, text } of configuration.notices) logger[type === "note" ? "info" : "warn"]({ code }, text);
  for (const idle of configuration.withoutEffect)
    logger[idle.harmless === true ? "info" : "warn"]({ code: "SETTING_IGNORED" }, describeIgnored(idle));
}
