/** Settings for sessions, connections and their limits. */
import { DEFAULT_OPTIONS } from "@rookery/server/internal/settings";
import { byteCount, fromMinusOne, fromNoLimit, inBytes, javaInteger, orMinusOne, wholeNumber } from "./kinds.ts";
import { setting } from "./setting.ts";

export const CONNECTIONS = {
  tickTime: setting(wholeNumber("ms", 1), {
    group: "Sessions and connections",
    protection: "none",
    to: "tickTimeMs",
    fallback: `${DEFAULT_OPTIONS.tickTimeMs}`,
    help: "The basic time unit. Sessions expire on a multiple of it, and initLimit and syncLimit are measured in it.",
  }),
  minSessionTimeout: setting(orMinusOne(wholeNumber("ms", 1), "2 ticks"), {
    group: "Sessions and connections",
    protection: "none",
    to: "minSessionTimeoutMs",
    as: fromMinusOne,
    fallback: "-1",
    help: "Minimum session timeout that a client is granted.",
  }),
  maxSessionTimeout: setting(orMinusOne(wholeNumber("ms", 1), "20 ticks"), {
    group: "Sessions and connections",
    protection: "none",
    to: "maxSessionTimeoutMs",
    as: fromMinusOne,
    fallback: "-1",
    help: "Maximum session timeout that a client is granted.",
  }),
  maxClientCnxns: setting(orMinusOne(wholeNumber("connections", 0), "no limit"), {
    group: "Sessions and connections",
    protection: "none",
    to: "maxClientConnections",
    as: fromNoLimit,
    fallback: `${DEFAULT_OPTIONS.maxClientConnections}`,
    help: "Maximum connections per IP address. 0: no limit.",
  }),
  maxCnxns: setting(orMinusOne(wholeNumber("connections", 0), "no limit"), {
    group: "Sessions and connections",
    protection: "none",
    to: "maxConnections",
    as: fromNoLimit,
    fallback: `${DEFAULT_OPTIONS.maxConnections}`,
    help: "Maximum connections in total. 0: no limit.",
  }),
  ioThreads: setting(wholeNumber("threads", 0, 64), {
    group: "Sessions and connections",
    protection: "none",
    to: "ioThreads",
    fallback: `${DEFAULT_OPTIONS.ioThreads}`,
    help: "Worker threads for the sockets and TLS of clients. 0: the main thread serves them. Needs Node 24.24 or newer.",
    ours: true,
  }),
  "nio.sessionlessCnxnTimeout": setting(wholeNumber("ms", 1), {
    group: "Sessions and connections",
    protection: "none",
    to: "sessionlessTimeoutMs",
    fallback: `${DEFAULT_OPTIONS.sessionlessTimeoutMs}`,
    help: "A connection that opens no session is closed after this long.",
  }),
  "jute.maxbuffer": setting(javaInteger("bytes", 1), {
    group: "Sessions and connections",
    protection: "none",
    to: "frameBytesMax",
    fallback: `${DEFAULT_OPTIONS.frameBytesMax}`,
    help: "Maximum request size, which also limits the size of a znode.",
  }),
  globalOutstandingLimit: setting(wholeNumber("requests", 1), {
    group: "Sessions and connections",
    protection: "none",
    to: "globalOutstandingLimit",
    fallback: `${DEFAULT_OPTIONS.globalOutstandingLimit}`,
    help: "Maximum outstanding requests of all clients. Above it, busy clients are throttled. In an ensemble of n voters, each server has 1/(n − 1) of it.",
  }),
  outputBytesPause: setting(byteCount(), {
    group: "Sessions and connections",
    protection: "none",
    to: "outputBytesPause",
    fallback: inBytes(DEFAULT_OPTIONS.outputBytesPause),
    help: "Bytes of unread replies above which a client's requests wait.",
    ours: true,
  }),
  outputBytesMax: setting(byteCount(), {
    group: "Sessions and connections",
    protection: "none",
    to: "outputBytesMax",
    fallback: inBytes(DEFAULT_OPTIONS.outputBytesMax),
    help: "Bytes of unread events and small replies above which a client is disconnected. Only events can reach it, since replies wait.",
    ours: true,
  }),
  unreadBytesMax: setting(byteCount(), {
    group: "Sessions and connections",
    protection: "none",
    to: "unreadBytesMax",
    fallback: `${inBytes(DEFAULT_OPTIONS.unreadBytesMax)} (nominal; scales with the memory)`,
    help: "Memory for unread events and small replies of all clients. Above half of it, replies wait. Above it, the client with the most is disconnected.",
    ours: true,
  }),
};
