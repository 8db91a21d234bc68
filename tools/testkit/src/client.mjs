/** A raw ZooKeeper client for tools and tests: a session on a bare socket, with no retries or reconnects of its own. */
export { Connection, ConnectionLost, frame, SessionExpired } from "./connection.mjs";
export { RawClient, RequestFailed } from "./raw-client.mjs";

/** @typedef {import("./connection.mjs").Session} Session */
