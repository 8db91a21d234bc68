/** Kinds of znodes, quotas, and the limits of a multiRead. */
import { DEFAULT_OPTIONS } from "@rookery/server/internal/settings";
import * as z from "zod";
import { kind, trueOrFalse, wholeNumber } from "./kinds.ts";
import { setting } from "./setting.ts";

/** ZooKeeper takes any number here, up to Java's largest long. */
const limit = (unit: string) => ({
  ...kind(
    z
      .string()
      .regex(/^[+-]?\d+$/)
      .transform(Number),
    "a whole number, or 0 for no limit",
    unit,
  ),
  numeric: true as const,
});

export const ZNODES = {
  extendedTypesEnabled: setting(trueOrFalse(), {
    group: "Znodes",
    protection: "none",
    to: "extendedTypes",
    fallback: `${DEFAULT_OPTIONS.extendedTypes} (ZooKeeper: false)`,
    help: "Enable TTL znodes.",
  }),
  "znode.container.checkIntervalMs": setting(wholeNumber("ms", 1), {
    group: "Znodes",
    protection: "none",
    to: "containerCheckIntervalMs",
    fallback: `${DEFAULT_OPTIONS.containerCheckIntervalMs}`,
    help: "Interval at which empty containers and expired TTL znodes are deleted.",
  }),
  "znode.container.maxPerMinute": setting(wholeNumber("znodes", 1), {
    group: "Znodes",
    protection: "none",
    to: "containersPerMinuteMax",
    fallback: `${DEFAULT_OPTIONS.containersPerMinuteMax}`,
    help: "Maximum number of such deletions per minute.",
  }),
  "znode.container.maxNeverUsedIntervalMs": setting(wholeNumber("ms", 0), {
    group: "Znodes",
    protection: "none",
    to: "containerNeverUsedMs",
    fallback: `${DEFAULT_OPTIONS.containerNeverUsedMs}`,
    help: "A container that never had a child is collected after this long. 0: never.",
  }),
  enforceQuota: setting(trueOrFalse(), {
    group: "Znodes",
    protection: "restricts",
    to: "enforceQuota",
    fallback: `${DEFAULT_OPTIONS.enforceQuota}`,
    help: "Reject writes that exceed a hard quota. Otherwise they are only logged.",
  }),
  "multiRead.maxOps": setting(limit("reads"), {
    group: "Znodes",
    protection: "none",
    to: "multiReadOperationsMax",
    fallback: `${DEFAULT_OPTIONS.multiReadOperationsMax}`,
    help: "A multiRead with more reads fails with BADARGUMENTS. ClickHouse's own multiRead is exempt. 0: no limit.",
  }),
  "multiRead.maxResponseBytes": setting(limit("bytes"), {
    group: "Znodes",
    protection: "none",
    to: "multiReadResponseBytesMax",
    fallback: `${DEFAULT_OPTIONS.multiReadResponseBytesMax}`,
    help: "The same for the bytes of its data and names. Reads beyond the first 32 MiB always fail with THROTTLEDOP.",
  }),
  clickhouseExtensions: setting(trueOrFalse(), {
    group: "Znodes",
    protection: "none",
    to: "clickhouseExtensions",
    fallback: `${DEFAULT_OPTIONS.clickhouseExtensions}`,
    help: "Whether ClickHouse is offered the operations of its own Keeper, with which it sends fewer and larger requests. Other clients see no change.",
  }),
};
