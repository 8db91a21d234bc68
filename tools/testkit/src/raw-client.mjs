/** Requests and replies on one connection. Nothing is retried, and nothing is sent that the caller did not ask for. */
import { setTimeout as sleep } from "node:timers/promises";
import {
  errorName,
  JuteReader,
  OPEN_ACL,
  OpCode,
  requestCodecs,
  requestHeader,
  responseCodecs,
  watcherEvent,
  Xid,
} from "@rookery/protocol/client";
import { opName } from "@rookery/protocol/internal";
import { Connection, ConnectionLost, frame } from "./connection.mjs";

/**
 * @import { Acl, Codec, WatcherEvent } from "@rookery/protocol/client"
 * @import { RequestOf, RequestOpCode, ResponseOf } from "@rookery/protocol/internal"
 * @import { Session, Target } from "./connection.mjs"
 */

/**
 * @template T
 * @typedef {object} Reply
 * @property {number} xid
 * @property {bigint} zxid
 * @property {number} error ZooKeeper's error code; 0 for success.
 * @property {T | undefined} value The decoded body, if the request succeeded.
 * @property {Buffer} body The bytes after the header.
 * @property {number} atMs When it arrived, by `performance.now()`.
 */

/**
 * @typedef {object} OpenOptions
 * @property {Session | undefined} [session] A session to resume.
 * @property {number | undefined} [timeoutMs] The session timeout to request.
 * @property {number} [waitMs] How long to wait for the session.
 *
 * @typedef {{ readonly xid: number, readonly op: RequestOpCode, readonly settle: (reply: Reply<any> | undefined) => void }} Pending
 */

const WAIT_MS = 60_000;
const RETRY_MS = 10;
/** These requests have a fixed xid, and their replies may overtake others. @type {Readonly<Record<number, number>>} */
const FIXED_XIDS = { [OpCode.ping]: Xid.ping, [OpCode.auth]: Xid.auth };

/** The server answered with an error. */
export class RequestFailed extends Error {
  /** @override */
  name = "RequestFailed";

  /** @param {string} request @param {number} code ZooKeeper's error code. */
  constructor(request, code) {
    super(`${request} failed: ${errorName(code) ?? code}`);
    this.code = code;
  }
}

export class RawClient extends Connection {
  /** @type {Pending[]} */
  #pending = [];
  /** @type {WatcherEvent[]} */
  #events = [];
  /** @type {((event: WatcherEvent | undefined) => void)[]} */
  #eventWaiters = [];
  #xid = 0;
  #isClosed = false;

  /** Opens a session, in one attempt. @param {Target} target @param {OpenOptions} [options] */
  static open(target, { session, timeoutMs, waitMs = WAIT_MS } = {}) {
    return new RawClient(target, timeoutMs).open({ session, waitMs });
  }

  /**
   * Tries the ports in turn until a server grants the session or says that it has expired.
   * @param {readonly number[]} ports @param {OpenOptions} [options]
   */
  static async openAny(ports, options = {}) {
    const deadline = performance.now() + (options.waitMs ?? WAIT_MS);
    for (let attempt = 0; ; attempt++) {
      try {
        return await RawClient.open(/** @type {number} */ (ports[attempt % ports.length]), options);
      } catch (error) {
        if (!(error instanceof ConnectionLost) || performance.now() > deadline) throw error;
        await sleep(RETRY_MS);
      }
    }
  }

  /** @param {Target} target @param {number} [timeoutMs] The session timeout to request. */
  constructor(target, timeoutMs) {
    super(target, timeoutMs);
    this.onReply = this.#onReply;
    this.onEvent = this.#onEvent;
    void this.closed.then(() => {
      this.#isClosed = true;
      for (const { settle } of this.#pending.splice(0)) settle(undefined);
      for (const waiter of this.#eventWaiters.splice(0)) waiter(undefined);
    });
  }

  /**
   * Writes a request before it returns, so several calls in a row are a pipeline.
   *
   * @template {RequestOpCode} O
   * @param {O} op @param {RequestOf<O>} request
   * @returns {Promise<Reply<ResponseOf<O>> | undefined>} Undefined if the connection ends first. The request may have
   *   been applied.
   */
  request(op, request) {
    if (this.#isClosed) return Promise.resolve(undefined);
    const xid = FIXED_XIDS[op] ?? ++this.#xid;
    this.write(
      frame((out) => {
        requestHeader.encode(out, { xid, type: op });
        /** @type {Codec<unknown>} */ (requestCodecs[op]).encode(out, request);
      }),
    );
    return new Promise((settle) => this.#pending.push({ xid, op, settle }));
  }

  /**
   * A request that must succeed.
   *
   * @template {RequestOpCode} O
   * @param {O} op @param {RequestOf<O>} request
   * @returns {Promise<ResponseOf<O>>}
   * @throws {RequestFailed | ConnectionLost}
   */
  async call(op, request) {
    const reply = await this.request(op, request);
    if (reply === undefined) throw await this.closed;
    const path = request !== undefined && "path" in request ? ` ${request.path}` : "";
    if (reply.error !== 0) throw new RequestFailed(`${opName(op)}${path}`, reply.error);
    return /** @type {ResponseOf<O>} */ (reply.value);
  }

  /** @param {string} path @param {number} [flags] @param {string} [data] @param {readonly Acl[]} [acl] */
  create(path, flags = 0, data = "", acl = OPEN_ACL) {
    return this.request(OpCode.create, { path, data: Buffer.from(data), acl, flags });
  }

  /** @param {string} path */
  exists(path, watch = false) {
    return this.request(OpCode.exists, { path, watch });
  }

  /** @param {string} scheme @param {string} credentials */
  auth(scheme, credentials) {
    return this.request(OpCode.auth, { type: 0, scheme, auth: Buffer.from(credentials) });
  }

  /** @returns {Promise<WatcherEvent | undefined>} The next watch event; undefined if the connection ends first. */
  event() {
    if (this.#events.length > 0 || this.#isClosed) return Promise.resolve(this.#events.shift());
    return new Promise((resolve) => this.#eventWaiters.push(resolve));
  }

  /**
   * From now on pings three times per session timeout, and drops the connection if the server is silent for two thirds
   * of it.
   */
  keepAlive() {
    const timer = setInterval(() => {
      if (performance.now() - this.receivedAt > (this.timeoutMs * 2) / 3) this.drop();
      else void this.request(OpCode.ping, undefined);
    }, this.timeoutMs / 3);
    void this.closed.then(() => clearInterval(timer));
    return this;
  }

  /**
   * Closes the session after the requests before it, and waits for the reply for at most the session timeout. @override
   */
  async close() {
    const timer = setTimeout(() => this.drop(), this.timeoutMs);
    await this.request(OpCode.closeSession, undefined);
    clearTimeout(timer);
    this.drop();
    await this.closed;
  }

  /** @param {JuteReader} reader */
  #onEvent(reader) {
    const event = watcherEvent.decode(reader);
    const waiter = this.#eventWaiters.shift();
    if (waiter === undefined) this.#events.push(event);
    else waiter(event);
  }

  /** @param {number} xid @param {number} error @param {JuteReader} reader */
  #onReply(xid, error, reader) {
    const index = this.#pending.findIndex((pending) => (xid < 0 ? pending.xid === xid : pending.xid > 0));
    const pending = this.#pending[index];
    if (pending?.xid !== xid) throw new Error(`a reply to ${xid} where one to ${pending?.xid} is due`);
    // A copy, because decoded buffers are views and the socket reuses its memory.
    const body = Buffer.from(reader.source.subarray(reader.position, reader.end));
    const value = error === 0 ? responseCodecs[pending.op].decode(new JuteReader(body)) : undefined;
    this.#pending.splice(index, 1);
    pending.settle({ xid, zxid: this.zxid, error, value, body, atMs: this.receivedAt });
  }
}
