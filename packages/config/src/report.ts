/** Formats a configuration and its problems for the operator. Secrets are never printed. */
import type { Configuration } from "./configuration.ts";
import { type Assignment, isSecret, type Problem, redacted } from "./input.ts";
import type { Setting } from "./settings/setting.ts";
import { SETTING_KEYS, SETTINGS, type SettingKey, type Values } from "./settings.ts";

/** Terminal styling, as picocolors and chalk provide it. */
export interface TextStyle {
  readonly bold: (text: string) => string;
  readonly dim: (text: string) => string;
}

const PLAIN: TextStyle = { bold: String, dim: String };

/** Describes every problem: the given value, its place, and what to do about it. */
export function formatProblems(problems: readonly Problem[], { bold, dim }: TextStyle = PLAIN): string {
  const lines = problems.map(({ key, value, place, message, secret }) => {
    const shownValue = secret === true || isHidden(key) ? "(hidden)" : JSON.stringify(redacted(value));
    const input = key === "" ? "" : `${bold(escapeControls(key))} = ${shownValue}  `;
    return `  ${input}${dim(`(${place})`)}\n    ${message}`;
  });
  const count = problems.length === 1 ? "One setting is" : `${problems.length} settings are`;
  return `${count} invalid, so the server cannot start:\n\n${lines.join("\n")}\n\n\`rookery settings\` describes every setting.`;
}

/** Escapes control characters. A file that is no text would otherwise send them to the terminal. */
function escapeControls(text: string): string {
  // biome-ignore lint/suspicious/noControlCharactersInRegex: they are what is looked for
  return /[\x00-\x1f]/.test(text) ? JSON.stringify(text) : text;
}

/** The effective settings, as an equivalent configuration file. Defaults are comments. */
export function formatConfiguration(configuration: Configuration): string {
  const { values, origins, numbered, withoutEffect } = configuration;
  const warnings = configuration.warnings.map((warning) => `# Warning: ${warning}`);
  const servers = numbered.filter(
    (line) => !withoutEffect.some(({ key, place }) => key === line.key && place === line.place),
  );
  const lines = SETTING_KEYS.map((key) => {
    const setting: Setting = SETTINGS[key];
    const given = origins.get(key);
    if (given === undefined || values[key] === undefined) return `# ${key}: ${defaultOf(key, values)}`;
    // The lines of that file follow below.
    if (key === "dynamicConfigFile") return `# ${key}=${given.value} (${given.place})`;
    if (key === "superUser" && given.value.includes(","))
      return [`# ${given.place}`, ...(values[key] ?? []).map((user, at) => `${key}.${at + 1}=${user}`)].join("\n");
    return setting.secret === true
      ? `# ${key}: hidden (${given.place})`
      : `# ${given.place}\n${key}=${redacted(given.value).replaceAll("\\", "\\\\")}`;
  });
  const members = servers.map(({ key, value, place }) => `# ${place}\n${key}=${value}`);
  const idle = [...withoutEffect.map(describeIgnored), ...configuration.notes].map((line) => `# ${line}`);
  return `${[...warnings, ...lines, ...members, ...idle].join("\n")}\n`;
}

/** What is shown for a setting that is not set. It says if the other settings keep a default port closed. */
function defaultOf(key: SettingKey, values: Values): string {
  const { fallback }: Setting = SETTINGS[key];
  if (key === "clientPort" && values.secureClientPort !== undefined)
    return "none, since only secureClientPort is set (default)";
  if (key === "admin.serverPort" && values["admin.enableServer"] === false)
    return "none, since admin.enableServer is false (default)";
  // This port is closed by default, and scripts read its number from the output for an empty configuration.
  if (key === "metricsProvider.httpPort" && values["metricsProvider.className"] !== true)
    return `${fallback} (default; closed, since metricsProvider.className does not enable it)`;
  if (key === "metricsProvider.httpPort" && values["metricsProvider.httpsPort"] !== undefined)
    return "none, since only httpsPort is set (default)";
  return `${fallback} (default)`;
}

function isHidden(key: string): boolean {
  const settings: Readonly<Record<string, Setting>> = SETTINGS;
  return Object.hasOwn(settings, key) ? settings[key]?.secret === true : isSecret(key);
}

/** Says that a setting has no effect, and what takes its place. Printed at the start, and with `--show-config`. */
export function describeIgnored({ key, value, place, why }: Assignment): string {
  const input = `${key}=${isHidden(key) ? "(hidden)" : redacted(value)} (${place}) has no effect`;
  return why === undefined ? input : `${input}: ${why}`;
}
