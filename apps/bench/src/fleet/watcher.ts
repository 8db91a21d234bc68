/**
 * An application that reads a znode again after each watch event, restores its watches, and reads everything in a new
 * session.
 */
import { CreateFlag, ErrorCode } from "@rookery/protocol/client";
import type { Client } from "./client.ts";
import type { Feed } from "./feed.ts";
import { CLOSE, creation, restoreWatches, single } from "./requests.ts";

export const REGISTRY = "/live";
const REGISTER = single(creation(`${REGISTRY}/node-`, undefined, CreateFlag.EPHEMERAL_SEQUENTIAL));

export class Watcher {
  readonly client: Client;
  /** Successful reads so far. */
  reads = 0;
  readonly #feeds: readonly Feed[];
  readonly #registers: boolean;
  /** The paths without a watch. */
  readonly #unread = new Set<string>();
  readonly #versions = new Map<string, number>();
  #isRegistered = false;
  #isRestarting = false;
  #inFlight = 0;
  /**
   * Set until a restore is complete: each reply advances the client's zxid past changes that the remaining watches have
   * missed.
   */
  #restoreFrom: bigint | undefined;

  /**
   * @param knownZxid - The watcher starts as one that has read everything up to this zxid, which spares the set-up a
   *   herd.
   */
  constructor(client: Client, feeds: readonly Feed[], registers: boolean, knownZxid: bigint) {
    this.client = client;
    this.#feeds = feeds;
    this.#registers = registers;
    this.#restoreFrom = knownZxid;
    let isFirstSession = true;
    client.onEvent = (path) => this.#read(path);
    client.onConnected = (isNewSession) => {
      if (isNewSession) this.#isRegistered = false;
      if (isNewSession && !isFirstSession) this.#forget();
      isFirstSession = false;
      this.#resume();
    };
  }

  /** Whether it is connected, has its watches, and has seen the latest change of each topic. */
  get isCurrent(): boolean {
    if (!this.client.isConnected || this.#inFlight > 0) return false;
    for (const { latest } of this.#feeds) {
      for (const [path, version] of latest) {
        if ((this.#versions.get(path) ?? -1) < version) return false;
      }
    }
    return true;
  }

  /** Closes the session and opens another. Does nothing while it is disconnected. */
  restart(): void {
    if (!this.client.isConnected) return;
    this.#isRestarting = true;
    this.#send(CLOSE, (code) => {
      this.#isRestarting = false;
      if (code !== ErrorCode.CONNECTIONLOSS) this.client.start();
      // The server may close the connection before its reply, and the client is still handling that.
      else queueMicrotask(() => this.client.start());
    });
  }

  #forget(): void {
    this.#versions.clear();
    for (const { reads } of this.#feeds) {
      for (const path of reads.keys()) this.#unread.add(path);
    }
  }

  #resume(): void {
    const from = this.#restoreFrom ?? this.client.lastZxid;
    const restores = this.#feeds.flatMap(({ topic, reads }) => {
      const watched = [...reads.keys()].filter((path) => !this.#unread.has(path));
      return restoreWatches(from, topic.form, watched);
    });
    this.#restoreFrom = restores.length > 0 ? from : undefined;
    for (const request of restores) {
      this.#send(request, (code) => {
        if (code === ErrorCode.OK && request === restores.at(-1)) this.#restoreFrom = undefined;
      });
    }
    if (this.#registers && !this.#isRegistered) {
      this.#send(REGISTER, (code) => {
        this.#isRegistered = code === ErrorCode.OK;
      });
    }
    for (const path of this.#unread) this.#read(path);
  }

  #read(path: string): void {
    const feed = this.#feeds.find(({ reads }) => reads.has(path));
    if (feed === undefined || this.#isRestarting) return;
    this.#unread.add(path);
    this.#send(feed.reads.get(path) as Uint8Array, (code) => {
      if (code !== ErrorCode.OK) return;
      this.reads++;
      this.#unread.delete(path);
      this.#versions.set(path, feed.versionIn(this.client));
    });
  }

  #send(request: Uint8Array, onReply: (code: number) => void): void {
    this.#inFlight++;
    this.client.send(request, (code) => {
      this.#inFlight--;
      onReply(code);
    });
  }
}
