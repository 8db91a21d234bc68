/**
 * A client that keeps its watches across reconnects, as ZooKeeper's libraries do: it sends setWatches and ignores the
 * answer. It checks that every watch fires or its connection closes. Some servers have too little memory for its
 * watches.
 */
import {
  connectRequest,
  connectResponse,
  ErrorCode,
  JuteReader,
  JuteWriter,
  OpCode,
  requestCodecs,
  watcherEvent,
  Xid,
} from "@rookery/protocol/client";
import { existsRequest } from "@rookery/protocol/internal";
import type { Stream } from "@rookery/stage";
import { Violation } from "../violation.ts";
import { type Model, zxidNumber } from "./model.ts";
import type { Wire, WireEnd } from "./wire.ts";

/** The `watchBytesMax` of a server that cannot restore the watcher's watches. The other clients need far less. */
export const TIGHT_WATCH_BYTES = 128 << 10;
/** A watch that never fires, and that such a server has no capacity for. */
const LONG_PATH = `/${"w".repeat(TIGHT_WATCH_BYTES)}`;
const PATHS = ["/a", "/b", "/c", "/a/x", "/b/y", "/r0", "/r1"];
/** The pause between two requests, in microseconds, and the chance that the watcher moves to another server instead. */
const PAUSE_US = 20_000;
const MOVING = 0.1;

export interface WatcherHost {
  readonly model: Model;
  after(delayUs: number, call: () => void): void;
  /** Opens a connection to some member. */
  open(end: WireEnd): Wire;
}

interface Watch {
  /** Whether the znode existed when it was read. */
  readonly exists: boolean;
  zxid: number;
  /** The watch was set on an earlier connection, and no reply has come on this one yet. */
  isRestored: boolean;
}

export class Watcher {
  private readonly watches = new Map<string, Watch>();
  private wire: Wire | undefined;
  private isOpen = false;
  private isStopped = false;
  private session = 0n;
  private password: Uint8Array = new Uint8Array(16);
  private lastZxid = 0n;
  /** The request in flight, and for how many pauses no reply has come. */
  private asked: { readonly path: string; readonly watch: boolean } | undefined;
  private silence = 0;

  constructor(
    private readonly host: WatcherHost,
    private readonly chance: Stream,
    private readonly timeoutMs: number,
  ) {}

  start(): void {
    if (this.isStopped) return;
    if (this.wire === undefined) this.connect();
    else if (++this.silence * PAUSE_US > this.timeoutMs * 500) this.disconnect();
    else if (this.isOpen && this.asked === undefined) {
      if (this.chance.happens(MOVING)) this.disconnect();
      else this.ask(this.chance.one(PATHS));
    }
    this.host.after(PAUSE_US, () => this.start());
  }

  stop(): void {
    this.isStopped = true;
    this.disconnect();
  }

  private connect(): void {
    const wire = this.host.open({
      onFrame: (frame) => (this.isOpen ? this.onReply(frame) : this.onConnected(frame)),
      onClosed: () => {
        if (this.wire === wire) this.disconnect();
      },
    });
    this.wire = wire;
    const { lastZxid: lastZxidSeen, timeoutMs, session: sessionId, password } = this;
    const request = { protocolVersion: 0, lastZxidSeen, timeoutMs, sessionId, password, readOnly: false };
    this.send((out) => connectRequest.encode(out, request));
  }

  private disconnect(): void {
    this.wire?.close();
    this.wire = undefined;
    this.isOpen = false;
    this.asked = undefined;
    this.silence = 0;
  }

  private onConnected(frame: Buffer): void {
    const { timeoutMs, sessionId, password } = connectResponse.decode(new JuteReader(frame, 0));
    this.session = sessionId;
    this.password = Uint8Array.from(password ?? []);
    if (timeoutMs <= 0) {
      this.watches.clear();
      this.disconnect();
      return;
    }
    this.isOpen = true;
    if (this.watches.size === 0) return;
    for (const watch of this.watches.values()) watch.isRestored = true;
    const paths = (exists: boolean) => [...this.watches].flatMap(([path, one]) => (one.exists === exists ? path : []));
    const watches = { dataWatches: paths(true), existWatches: [...paths(false), LONG_PATH], childWatches: [] };
    this.send((out) => {
      out.int(Xid.setWatches);
      out.int(OpCode.setWatches);
      requestCodecs[OpCode.setWatches].encode(out, { relativeZxid: this.lastZxid, ...watches });
    });
  }

  private ask(path: string): void {
    const watch = !this.watches.has(path);
    this.asked = { path, watch };
    this.send((out) => {
      out.int(1);
      out.int(OpCode.exists);
      existsRequest.encode(out, { path, watch });
    });
  }

  private onReply(frame: Buffer): void {
    this.silence = 0;
    const xid = frame.readInt32BE(0);
    if (xid === Xid.notification) this.watches.delete(watcherEvent.decode(new JuteReader(frame, 16)).path);
    if (xid < 0) return;
    const zxid = zxidNumber(frame.readInt32BE(4), frame.readUInt32BE(8));
    const code = frame.readInt32BE(12);
    this.lastZxid = frame.readBigInt64BE(4);
    for (const [path, watch] of this.watches) this.check(path, watch, zxid);
    const { asked } = this;
    if (asked?.watch === true && (code === ErrorCode.OK || code === ErrorCode.NONODE))
      this.watches.set(asked.path, { exists: code === ErrorCode.OK, zxid, isRestored: false });
    this.asked = undefined;
  }

  /**
   * A reply shows `zxid`, so the events up to there must have come. A znode that came and went between two connections
   * gives none.
   */
  private check(path: string, watch: Watch, zxid: number): void {
    const { model } = this.host;
    const isDue =
      watch.isRestored && !watch.exists
        ? model.at(path, zxid) !== undefined
        : (model.firstAfter(path, watch.zxid, "data")?.zxid ?? Number.POSITIVE_INFINITY) <= zxid;
    if (isDue)
      throw new Violation("lost-watch", `${path} has changed; its watch is silent, and its connection is open`);
    watch.zxid = zxid;
    watch.isRestored = false;
  }

  private send(write: (out: JuteWriter) => void): void {
    const out = new JuteWriter();
    write(out);
    this.wire?.send(Buffer.from(out.take()));
  }
}
