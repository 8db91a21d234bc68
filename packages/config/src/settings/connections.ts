/** Sessions, connections and their bounds. */
import { DEFAULT_OPTIONS } from "@rookery/server";
import { byteCount, fromMinusOne, fromNoLimit, inBytes, javaInteger, orMinusOne, wholeNumber } from "./kinds.ts";
import { setting } from "./setting.ts";

export const CONNECTIONS = {
  tickTime: setting(wholeNumber("ms", 1), {
    group: "Sessions and connections",
    to: "tickTimeMs",
    fallback: `${DEFAULT_OPTIONS.tickTimeMs}`,
    help: "Unit of session expiry: sessions end on a multiple of it. Unit of initLimit and syncLimit.",
  }),
  minSessionTimeout: setting(orMinusOne(wholeNumber("ms", 1), "2 ticks"), {
    group: "Sessions and connections",
    to: "minSessionTimeoutMs",
    as: fromMinusOne,
    fallback: "-1",
    help: "Shortest session timeout a client is given.",
  }),
  maxSessionTimeout: setting(orMinusOne(wholeNumber("ms", 1), "20 ticks"), {
    group: "Sessions and connections",
    to: "maxSessionTimeoutMs",
    as: fromMinusOne,
    fallback: "-1",
    help: "Longest session timeout a client is given.",
  }),
  maxClientCnxns: setting(orMinusOne(wholeNumber("connections", 0), "no limit"), {
    group: "Sessions and connections",
    to: "maxClientConnections",
    as: fromNoLimit,
    fallback: `${DEFAULT_OPTIONS.maxClientConnections}`,
    help: "Connections one IP address may have. 0: no limit.",
  }),
  maxCnxns: setting(orMinusOne(wholeNumber("connections", 0), "no limit"), {
    group: "Sessions and connections",
    to: "maxConnections",
    as: fromNoLimit,
    fallback: `${DEFAULT_OPTIONS.maxConnections}`,
    help: "Connections in all. 0: no limit.",
  }),
  "nio.sessionlessCnxnTimeout": setting(wholeNumber("ms", 1), {
    group: "Sessions and connections",
    to: "sessionlessTimeoutMs",
    fallback: `${DEFAULT_OPTIONS.sessionlessTimeoutMs}`,
    help: "A connection that opens no session is closed after this long.",
  }),
  "jute.maxbuffer": setting(javaInteger("bytes", 1), {
    group: "Sessions and connections",
    to: "frameBytesMax",
    fallback: `${DEFAULT_OPTIONS.frameBytesMax}`,
    help: "Longest request taken from a client, and so the most a znode can hold.",
  }),
  globalOutstandingLimit: setting(wholeNumber("requests", 1), {
    group: "Sessions and connections",
    to: "globalOutstandingLimit",
    fallback: `${DEFAULT_OPTIONS.globalOutstandingLimit}`,
    help: "Requests taken and not yet answered, over all clients, above which busy clients wait. In an ensemble of n voters, each server has 1/(n − 1) of it.",
  }),
  outputBytesPause: setting(byteCount(), {
    group: "Sessions and connections",
    to: "outputBytesPause",
    fallback: inBytes(DEFAULT_OPTIONS.outputBytesPause),
    help: "Replies queued for a client that does not read them, above which its requests are not read either.",
    ours: true,
  }),
  outputBytesMax: setting(byteCount(), {
    group: "Sessions and connections",
    to: "outputBytesMax",
    fallback: inBytes(DEFAULT_OPTIONS.outputBytesMax),
    help: "Replies queued for a client that does not read them, above which it is disconnected.",
    ours: true,
  }),
  unreadBytesMax: setting(byteCount(), {
    group: "Sessions and connections",
    to: "unreadBytesMax",
    fallback: `${inBytes(DEFAULT_OPTIONS.unreadBytesMax)} (less if memory is small)`,
    help:
      "Bytes that all clients together may leave unread. Above half of it, clients with unread replies are not read; above it, the " +
      "client with the most unread is closed.",
    ours: true,
  }),
};
