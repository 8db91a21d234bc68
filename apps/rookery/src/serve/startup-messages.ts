/** What `rookery serve` tells people about its settings and its start. */
import { relative } from "node:path";
import type { RunningServer } from "@rookery/server";
import picocolors from "picocolors";
import type { Logger } from "pino";
import type { OperatorPorts } from "./admin.ts";
import type { Configuration } from "./configuration.ts";
import { discreet, type Given, isSecret, type Problem } from "./said.ts";
import { type EnsembleOptions, idOf, joined, ownOf } from "./server-line.ts";
import type { Setting } from "./settings/setting.ts";
import { SETTING_KEYS, SETTINGS } from "./settings.ts";

/** Prints one line for people. Everything else that the server says is a log line. */
export function greet(
  { address, secureAddress }: RunningServer,
  folder: string,
  ensemble: EnsembleOptions | undefined,
  admin: OperatorPorts,
): void {
  const { bold } = picocolors.createColors(colour(process.stdout));
  const plain = address === secureAddress ? [] : [bold(joined(address.host, address.port))];
  const secure = secureAddress && `${bold(joined(secureAddress.host, secureAddress.port))} (TLS)`;
  const where = [...plain, ...(secure === undefined ? [] : [secure])].join(" and ");
  const data = relative(process.cwd(), folder);
  const shortest = data !== "" && !data.startsWith("..") && data.length + 2 < folder.length ? `./${data}` : folder;
  const own = ownOf(ensemble);
  const who = own === undefined ? "" : `, server ${idOf(own)} of ${ensemble?.members.length},`;
  process.stdout.write(`Rookery${who} listens on ${where}, keeps its data in ${shortest} and stops on Ctrl+C.\n`);
  // Only for people, since programs read one line from standard output.
  const { consoleAddress, consoleScheme } = admin;
  if (consoleAddress === undefined || process.stderr.isTTY !== true) return;
  const { host, port } = consoleAddress;
  const place = host === "0.0.0.0" || host === "::" ? "127.0.0.1" : host;
  process.stderr.write(`Its console is ${consoleScheme}://${joined(place, port)}/\n`);
}

export function announce(configuration: Configuration, logger: Logger): void {
  for (const { type, code, text } of configuration.notices) logger[type === "note" ? "info" : "warn"]({ code }, text);
  for (const idle of configuration.withoutEffect)
    logger[idle.harmless === true ? "info" : "warn"]({ code: "SETTING_IGNORED" }, idleLine(idle));
}

/** Describes every problem: the given value, its place, and what to do about it. */
export function explain(problems: readonly Problem[]): string {
  const { bold, dim } = picocolors.createColors(colour(process.stderr));
  const lines = problems.map(({ key, value, place, message, secret }) => {
    const shownValue = secret === true || isHidden(key) ? "(hidden)" : JSON.stringify(discreet(value));
    const said = key === "" ? "" : `${bold(visible(key))} = ${shownValue}  `;
    return `  ${said}${dim(`(${place})`)}\n    ${message}`;
  });
  const count = problems.length === 1 ? "One setting is" : `${problems.length} settings are`;
  return `${count} wrong, and the server does not start:\n\n${lines.join("\n")}\n\n\`rookery settings\` explains every setting.`;
}

/** Escapes control characters. A file that is no text would otherwise send them to the terminal. */
function visible(text: string): string {
  // biome-ignore lint/suspicious/noControlCharactersInRegex: they are what is looked for
  return /[\x00-\x1f]/.test(text) ? JSON.stringify(text) : text;
}

/** The settings that count, as a configuration file with the same meaning. Defaults are comments. */
export function shown(configuration: Configuration): string {
  const { values, origins, numbered, withoutEffect } = configuration;
  const warnings = configuration.warnings.map((warning) => `# Warning: ${warning}`);
  const servers = numbered.filter(
    (line) => !withoutEffect.some(({ key, place }) => key === line.key && place === line.place),
  );
  const lines = SETTING_KEYS.map((key) => {
    const setting: Setting = SETTINGS[key];
    const given = origins.get(key);
    if (given === undefined || values[key] === undefined) return `# ${key}: ${setting.fallback} (default)`;
    // The lines of that file follow below.
    if (key === "dynamicConfigFile") return `# ${key}=${given.value} (${given.place})`;
    return setting.secret === true
      ? `# ${key}: hidden (${given.place})`
      : `# ${given.place}\n${key}=${discreet(given.value).replaceAll("\\", "\\\\")}`;
  });
  const members = servers.map(({ key, value, place }) => `# ${place}\n${key}=${value}`);
  const idle = [...withoutEffect.map(idleLine), ...configuration.notes].map((line) => `# ${line}`);
  return `${[...warnings, ...lines, ...members, ...idle].join("\n")}\n`;
}

function isHidden(key: string): boolean {
  const settings: Readonly<Record<string, Setting>> = SETTINGS;
  return Object.hasOwn(settings, key) ? settings[key]?.secret === true : isSecret(key);
}

/** Says that a setting has no effect, and what takes its place. Printed at the start, and with `--show-config`. */
function idleLine({ key, value, place, why }: Given): string {
  const said = `${key}=${isHidden(key) ? "(hidden)" : discreet(value)} (${place}) has no effect`;
  return why === undefined ? said : `${said}: ${why}`;
}

export function complain(message: string): void {
  const { red } = picocolors.createColors(colour(process.stderr));
  process.stderr.write(`${red("rookery:")} ${message}\n`);
}

/** picocolors looks only at standard output. It also honours NO_COLOR and FORCE_COLOR. */
function colour(stream: NodeJS.WriteStream): boolean {
  return picocolors.isColorSupported && (stream.isTTY || process.env.FORCE_COLOR !== undefined);
}
