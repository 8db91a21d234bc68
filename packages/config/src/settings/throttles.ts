/** Settings for request throttling. As in ZooKeeper, all are off by default. */
import { DEFAULT_OPTIONS } from "@rookery/server/internal/settings";
import * as z from "zod";
import { kind, trueOrFalse, wholeNumber } from "./kinds.ts";
import { setting } from "./setting.ts";

function share() {
  const schema = z
    .string()
    .regex(/^(\d+(\.\d*)?|\.\d+)$/)
    .transform(Number)
    .pipe(z.number().min(0).max(1));
  return kind(schema, "a number from 0 to 1", "share");
}

const group = "Overload";

export const THROTTLES = {
  connection_throttle_tokens: setting(wholeNumber("tokens", 0), {
    group,
    protection: "none",
    to: "connectionTokens",
    fallback: "0",
    help: "Size of the token bucket for new sessions. Without a token, a client is disconnected and retries. 0: no limit.",
  }),
  connection_throttle_fill_time: setting(wholeNumber("ms", 1), {
    group,
    protection: "none",
    to: "connectionTokenFillMs",
    fallback: `${DEFAULT_OPTIONS.connectionTokenFillMs}`,
    help: "Interval at which tokens are refilled.",
  }),
  connection_throttle_fill_count: setting(wholeNumber("tokens", 1), {
    group,
    protection: "none",
    to: "connectionTokenFillCount",
    fallback: `${DEFAULT_OPTIONS.connectionTokenFillCount}`,
    help: "Tokens added per refill.",
  }),
  connection_throttle_freeze_time: setting(wholeNumber("ms", -1), {
    group,
    protection: "none",
    to: "connectionFreezeMs",
    fallback: `${DEFAULT_OPTIONS.connectionFreezeMs}`,
    help: "Interval at which the drop probability is adjusted. While there are no tokens, new clients are dropped with a growing probability. -1: no random drops.",
  }),
  connection_throttle_drop_increase: setting(share(), {
    group,
    protection: "none",
    to: "connectionDropIncrease",
    fallback: `${DEFAULT_OPTIONS.connectionDropIncrease}`,
    help: "Increase of the drop probability while there are no tokens.",
  }),
  connection_throttle_drop_decrease: setting(share(), {
    group,
    protection: "none",
    to: "connectionDropDecrease",
    fallback: `${DEFAULT_OPTIONS.connectionDropDecrease}`,
    help: "Decrease of the drop probability while there are enough tokens.",
  }),
  connection_throttle_decrease_ratio: setting(share(), {
    group,
    protection: "none",
    to: "connectionDecreaseRatio",
    fallback: `${DEFAULT_OPTIONS.connectionDecreaseRatio}`,
    help: "Fraction of the tokens that may be missing for the drop probability to decrease.",
  }),
  connection_throttle_weight_enabled: setting(trueOrFalse(), {
    group,
    protection: "none",
    to: "connectionWeights",
    fallback: `${DEFAULT_OPTIONS.connectionWeights}`,
    help: "Weight the cost in tokens by the type of session.",
  }),
  connection_throttle_global_session_weight: setting(wholeNumber("tokens", 1), {
    group,
    protection: "none",
    to: "globalSessionWeight",
    fallback: `${DEFAULT_OPTIONS.globalSessionWeight}`,
    help: "Tokens of a new session.",
  }),
  connection_throttle_local_session_weight: setting(wholeNumber("tokens", 1), {
    group,
    protection: "none",
    to: "localSessionWeight",
    fallback: `${DEFAULT_OPTIONS.localSessionWeight}`,
    help: "Tokens of a new local session.",
  }),
  connection_throttle_renew_session_weight: setting(wholeNumber("tokens", 1), {
    group,
    protection: "none",
    to: "renewSessionWeight",
    fallback: `${DEFAULT_OPTIONS.renewSessionWeight}`,
    help: "Tokens of a client that resumes its session.",
  }),
  request_throttle_max_requests: setting(wholeNumber("requests", 0), {
    group,
    protection: "none",
    to: "throttledRequestsMax",
    fallback: "0",
    help: "Writes in flight above which all other requests wait. 0: only globalOutstandingLimit applies.",
  }),
  request_throttle_drop_stale: setting(trueOrFalse(), {
    group,
    protection: "none",
    to: "dropStaleRequests",
    fallback: `${DEFAULT_OPTIONS.dropStaleRequests}`,
    help: "Drop a stale queued request, and close its connection.",
  }),
  request_stale_latency_check: setting(trueOrFalse(), {
    group,
    protection: "none",
    to: "staleByLatency",
    fallback: `${DEFAULT_OPTIONS.staleByLatency}`,
    help: "Whether a request is stale when it has waited longer than its session's timeout.",
  }),
  request_stale_connection_check: setting(trueOrFalse(), {
    group,
    protection: "none",
    to: "staleByConnection",
    fallback: `${DEFAULT_OPTIONS.staleByConnection}`,
    help: "Whether a request is stale as soon as its connection closes. Otherwise it is dropped when it reaches the head of the queue.",
  }),
  throttled_op_wait_time: setting(wholeNumber("ms", 0), {
    group,
    protection: "none",
    to: "throttledOpWaitMs",
    fallback: "0",
    help: "A request that was queued for longer is rejected with THROTTLEDOP. 0: never.",
  }),
  largeRequestThreshold: setting(wholeNumber("bytes", -1), {
    group,
    protection: "none",
    to: "largeRequestBytes",
    fallback: `${DEFAULT_OPTIONS.largeRequestBytes}`,
    help: "Size from which a request counts as large. -1: no request does.",
  }),
  largeRequestMaxBytes: setting(wholeNumber("bytes", 1), {
    group,
    protection: "none",
    to: "largeRequestBytesMax",
    fallback: `${DEFAULT_OPTIONS.largeRequestBytesMax}`,
    help: "Maximum bytes of large writes in flight. A client whose write would exceed it is disconnected.",
  }),
};
