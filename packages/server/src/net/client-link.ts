/** The member's end of a connection. It passes the connection's events to the member, and answers four-letter words. */

import { isBoundedMultiRead } from "../member/clients/clickhouse-request-limit.ts";
import type { Client } from "../member/clients/client.ts";
import { logFieldsOf } from "../member/clients/limit-errors.ts";
import type { Member } from "../member/member.ts";
import type { Text } from "../report/chunks.ts";
import type { ClientTransport, ConnectionEvents, FrameError } from "../sockets/connection.ts";
import type { LargeFrame, LargeFrames } from "../sockets/large-frames.ts";

/** Returns the answer to a four-letter word. If it returns undefined, the connection is closed without an answer. */
export type AnswerWord = (word: string, argument: Buffer, asker: Client) => Text | undefined;

export class ClientLink implements ConnectionEvents {
  readonly client: Client;
  /** How many frames were delivered. */
  private frames = 0;
  private readonly frameBytesMax: number;
  private isClosed = false;
  /** Continues a long report that waits for its reader. */
  private onOutputTaken: (() => void) | undefined;

  constructor(
    private readonly transport: ClientTransport,
    private readonly member: Member,
    private readonly answerWord: AnswerWord,
    private readonly largeFrames: LargeFrames,
    private readonly onClosed: () => void,
  ) {
    this.frameBytesMax = member.base.options.frameBytesMax;
    this.client = member.connections.accept(transport);
  }

  get isStalled(): boolean {
    return this.client.inbox.isStalled;
  }

  beginChunk(): void {
    this.member.pump.begin(this.client);
  }

  frame(buffer: Buffer, start: number, end: number): boolean {
    this.frames++;
    // Only ClickHouse's transport delivers such a frame.
    if (end - start > this.frameBytesMax && !isBoundedMultiRead(buffer, start, end)) {
      this.malformed({ code: "BAD_FRAME_LENGTH", value: end - start, message: "the frame exceeds jute.maxbuffer" });
      return false;
    }
    return this.member.pump.receive(this.client, buffer, start, end);
  }

  endChunk(): void {
    this.member.pump.end(this.client);
  }

  reserve(bytes: number, isIncomplete: boolean): void {
    const { client } = this;
    const lastFrame = this.frames + (isIncomplete ? 1 : 0);
    const frame = {
      bytes,
      isOversized: client.dialect.isKeeper && bytes > this.frameBytesMax,
      stage: () => {
        if (client.state === "closed") return "done";
        if (this.frames < lastFrame) return "arriving";
        // Replies keep the order of the requests, so the unanswered ones are the last that were delivered.
        return client.inbox.length + client.waiting.length > this.frames - lastFrame ? "unanswered" : "done";
      },
      isPaced: () => client.isPaced,
      admitted: () => {
        client.inbox.setAwaitsFrameMemory(false);
        this.transport.resume();
      },
    } satisfies LargeFrame;
    client.inbox.setAwaitsFrameMemory(!this.largeFrames.take(frame));
  }

  /**
   * A request above the limit concerns the operator, so it is a warning. Other malformed frames concern only the
   * client.
   */
  malformed({ code, value = 0, message }: FrameError): void {
    const { client, member, transport } = this;
    const { options, refusals, logger } = member.base;
    if (code === "BAD_FRAME_LENGTH" && value > options.frameBytesMax && client.state === "open") {
      const fields = { ...logFieldsOf(client), bytes: value, limit: options.frameBytesMax };
      refusals.record(
        "jute.maxbuffer",
        { code: "REQUEST_TOO_LARGE", ...fields },
        "a request is longer than jute.maxbuffer: its connection was closed",
      );
    } else {
      logger.debug({ address: transport.address, error: message }, "connection closed: malformed frame");
    }
    member.connections.closed(client);
    transport.destroy();
  }

  /** Requests that arrived before the client's end are still dispatched. */
  peerEnded(): void {
    const { client, transport } = this;
    const close = () => {
      client.inbox.whenEmpty(undefined);
      const { connections } = this.member;
      connections.closeSoon(() => (client.outbox.queuedBytes > 0 ? connections.finish(client) : transport.shutdown()));
    };
    if (client.inbox.length === 0) close();
    else client.inbox.whenEmpty(close);
  }

  drained(): void {
    this.member.connections.drained(this.client);
    this.onOutputTaken?.();
  }

  /** See `Transport.lend`. */
  taken(bytes: number): void {
    this.member.connections.taken(this.client, bytes);
    this.onOutputTaken?.();
  }

  failed(message: string): void {
    this.member.base.logger.debug({ address: this.transport.address, error: message }, "socket error");
  }

  closed(): void {
    this.isClosed = true;
    this.onOutputTaken?.();
    this.member.connections.closed(this.client);
    this.onClosed();
  }

  word(word: string, argument: Buffer): void {
    const { member, transport } = this;
    const answer = this.report(word, () => this.answerWord(word, argument, this.client));
    member.connections.closed(this.client);
    if (typeof answer === "object") {
      this.sendReport(word, answer);
      return;
    }
    if (answer !== undefined) transport.write(Buffer.from(answer));
    transport.end();
  }

  /** Sends a long report as fast as it is read. A reader that takes nothing for `sessionlessTimeoutMs` is closed. */
  private sendReport(word: string, chunks: Generator<string, void>): void {
    const { transport } = this;
    const { longWork, runtime, options } = this.member.base;
    const onStopped = (isComplete: boolean) => {
      if (isComplete) {
        transport.end();
        return;
      }
      const timer = runtime.after(options.sessionlessTimeoutMs, () => transport.destroy());
      this.onOutputTaken = () => {
        timer.stop();
        this.onOutputTaken = undefined;
        if (!this.isClosed) this.sendReport(word, chunks);
      };
      if (transport.pendingBytes() === 0) this.onOutputTaken();
    };
    const onLost = () => transport.end();
    longWork.start("read", this.sendChunks(word, chunks), onStopped, () => !this.isClosed, onLost);
  }

  /** Sends one chunk per step, until the transport holds one. Returns whether the report is complete. */
  private *sendChunks(word: string, chunks: Generator<string, void>): Generator<undefined, boolean> {
    while (this.transport.pendingBytes() === 0) {
      const chunk = this.report(word, () => chunks.next().value);
      if (chunk === undefined) return true;
      this.transport.write(Buffer.from(chunk));
      yield;
    }
    return false;
  }

  /**
   * A report may be impossible to make, for example when it is longer than a string can be. That must not stop the
   * server.
   */
  private report<T>(word: string, make: () => T): T | undefined {
    try {
      return make();
    } catch (error) {
      this.member.base.logger.error(
        { code: "FOUR_LETTER_WORD_FAILED", word, error: (error as Error).message },
        "a four-letter word failed",
      );
      return undefined;
    }
  }
}
