export const LOG_LEVELS = ["debug", "info", "warn", "error", "silent"] as const;

/** The levels of Logback, Log4j and java.util.logging that have another name here. */
const ALIASES = new Map(
  Object.entries({ all: "debug", trace: "debug", warning: "warn", fatal: "error", off: "silent" }),
);

/** The level that a name stands for, in any case. Undefined if there is none. */
export function logLevelOf(name: string): (typeof LOG_LEVELS)[number] | undefined {
  const wanted = ALIASES.get(name.toLowerCase()) ?? name.toLowerCase();
  return LOG_LEVELS.find((level) => level === wanted);
}
