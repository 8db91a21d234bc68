/**
 * Resolves a server's settings from zoo.cfg, JVM flags, environment variables and command-line flags, and converts them
 * to the options of `@rookery/server`. The caller passes in the files and the environment. Bash runs `java.env`.
 */
export { type Configuration, configure, type Outcome } from "./configuration.ts";
export type {
  Assignment,
  ConfigurationInput,
  FileRead,
  NamedFile,
  Notice,
  Problem,
  Source,
  TextFile,
} from "./input.ts";
export { formatConfiguration, formatProblems, type TextStyle } from "./report.ts";
export { type NumberedKey, type ResolvedOptions, type SettingKey, toOptions, type Values } from "./settings.ts";
