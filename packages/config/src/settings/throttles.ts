/** What the server does when it is asked for more than it can do. All of it is off unless it is set, as in ZooKeeper. */
import { DEFAULT_OPTIONS } from "@rookery/server";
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
    to: "connectionTokens",
    fallback: "0",
    help: "Sessions that may be opened at once. A client beyond them is disconnected and tries again. 0: no bound.",
  }),
  connection_throttle_fill_time: setting(wholeNumber("ms", 1), {
    group,
    to: "connectionTokenFillMs",
    fallback: `${DEFAULT_OPTIONS.connectionTokenFillMs}`,
    help: "How often tokens come back.",
  }),
  connection_throttle_fill_count: setting(wholeNumber("tokens", 1), {
    group,
    to: "connectionTokenFillCount",
    fallback: `${DEFAULT_OPTIONS.connectionTokenFillCount}`,
    help: "How many come back each time.",
  }),
  connection_throttle_freeze_time: setting(wholeNumber("ms", -1), {
    group,
    to: "connectionFreezeMs",
    fallback: `${DEFAULT_OPTIONS.connectionFreezeMs}`,
    help: "While there are no tokens, a growing share of clients is turned away by chance; it changes this often. -1: none is.",
  }),
  connection_throttle_drop_increase: setting(share(), {
    group,
    to: "connectionDropIncrease",
    fallback: `${DEFAULT_OPTIONS.connectionDropIncrease}`,
    help: "How much that share grows while there are no tokens.",
  }),
  connection_throttle_drop_decrease: setting(share(), {
    group,
    to: "connectionDropDecrease",
    fallback: `${DEFAULT_OPTIONS.connectionDropDecrease}`,
    help: "How much it shrinks while there are enough.",
  }),
  connection_throttle_decrease_ratio: setting(share(), {
    group,
    to: "connectionDecreaseRatio",
    fallback: `${DEFAULT_OPTIONS.connectionDecreaseRatio}`,
    help: "The share of tokens that may be missing for it to shrink.",
  }),
  connection_throttle_weight_enabled: setting(trueOrFalse(), {
    group,
    to: "connectionWeights",
    fallback: `${DEFAULT_OPTIONS.connectionWeights}`,
    help: "Whether a session takes as many tokens as its kind costs.",
  }),
  connection_throttle_global_session_weight: setting(wholeNumber("tokens", 1), {
    group,
    to: "globalSessionWeight",
    fallback: `${DEFAULT_OPTIONS.globalSessionWeight}`,
    help: "Tokens of a new session.",
  }),
  connection_throttle_local_session_weight: setting(wholeNumber("tokens", 1), {
    group,
    to: "localSessionWeight",
    fallback: `${DEFAULT_OPTIONS.localSessionWeight}`,
    help: "Tokens of a new local session.",
  }),
  connection_throttle_renew_session_weight: setting(wholeNumber("tokens", 1), {
    group,
    to: "renewSessionWeight",
    fallback: `${DEFAULT_OPTIONS.renewSessionWeight}`,
    help: "Tokens of a client that comes back with its session.",
  }),
  request_throttle_max_requests: setting(wholeNumber("requests", 0), {
    group,
    to: "throttledRequestsMax",
    fallback: "0",
    help: "Writes on their way above which every other request waits. 0: no bound but globalOutstandingLimit.",
  }),
  request_throttle_drop_stale: setting(trueOrFalse(), {
    group,
    to: "dropStaleRequests",
    fallback: `${DEFAULT_OPTIONS.dropStaleRequests}`,
    help: "Whether a request that waits and is stale is dropped, with its connection.",
  }),
  request_stale_latency_check: setting(trueOrFalse(), {
    group,
    to: "staleByLatency",
    fallback: `${DEFAULT_OPTIONS.staleByLatency}`,
    help: "Whether a request is stale when it has waited longer than its session's timeout.",
  }),
  request_stale_connection_check: setting(trueOrFalse(), {
    group,
    to: "staleByConnection",
    fallback: `${DEFAULT_OPTIONS.staleByConnection}`,
    help: "Whether a request whose connection is closed is stale at once. Otherwise it is dropped when it would have its turn.",
  }),
  throttled_op_wait_time: setting(wholeNumber("ms", 0), {
    group,
    to: "throttledOpWaitMs",
    fallback: "0",
    help: "A request that has waited longer before its turn is refused (THROTTLEDOP). 0: none is.",
  }),
  largeRequestThreshold: setting(wholeNumber("bytes", -1), {
    group,
    to: "largeRequestBytes",
    fallback: `${DEFAULT_OPTIONS.largeRequestBytes}`,
    help: "The length from which a request counts as large. -1: none does.",
  }),
  largeRequestMaxBytes: setting(wholeNumber("bytes", 1), {
    group,
    to: "largeRequestBytesMax",
    fallback: `${DEFAULT_OPTIONS.largeRequestBytesMax}`,
    help: "Bytes that all large writes under way may take. The connection of a client that sends one beyond it is closed.",
  }),
};
