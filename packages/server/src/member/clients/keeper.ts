/**
 * Distinguishes ClickHouse from other clients. ClickHouse begins each connection by reading what its Keeper offers, and
 * gets an offer where `clickhouseExtensions` is set. A connection that begins in any other way speaks ZooKeeper's
 * protocol to its end: the two differ in the answer to a multiRead.
 *
 * **Invariant**: what was offered to a connection holds as long as it lives, since a connection goes on only under a
 * leader of this release or a later one.
 */

import { JuteReader, OpCode, ProtocolError } from "@rookery/protocol/client";
import {
  isKeeperWrite,
  KEEPER_PATHS,
  KeeperFeature,
  KeeperOpCode,
  keeperReadsOf,
  keeperWritesOf,
  kindOf,
  kinOf,
} from "@rookery/protocol/internal";
import type { MemberContext } from "../context.ts";
import { KEEPER_READ_BYTES_MAX } from "./clickhouse-request-limit.ts";
import type { Client } from "./client.ts";

const WRITES = KeeperFeature.checkNotExists | KeeperFeature.createIfNotExists | KeeperFeature.removeRecursive;
/** No limit withdraws a feature: ClickHouse's refreshable views stop on a connection without multi-read. */
const FEATURES = KeeperFeature.filteredList | KeeperFeature.multiRead | WRITES;

export class Keeper {
  private readonly input = new JuteReader();

  constructor(private readonly base: MemberContext) {}

  /**
   * The opcode under which a request is dispatched. It is `OpCode.error` for an operation of Keeper's that this client
   * may not use.
   */
  opcodeOf(client: Client, sent: number, buffer: Buffer, start: number, end: number): number {
    if (sent === OpCode.ping || kindOf(sent) === "identity") return sent;
    const meant = translateKeeperRequest(sent, this.input.reset(buffer, start + 8, end));
    if (client.dialect.protocol === "unknown") {
      const isClickHouse = meant === KeeperOpCode.features;
      const isKeeper = isClickHouse && this.base.options.clickhouseExtensions === true;
      client.dialect.identify(isClickHouse, isKeeper ? FEATURES : undefined);
      if (isKeeper) client.transport.allowFrames?.(KEEPER_READ_BYTES_MAX);
    }
    if (client.dialect.protocol === "zookeeper" || sent < 0) return kinOf(sent) === sent ? sent : OpCode.error;
    return isKeeperWrite(meant) && (client.dialect.keeperFeatures & WRITES) === 0 ? OpCode.error : meant;
  }
}

/** Translates a request of ClickHouse. One that ZooKeeper's protocol can express gets ZooKeeper's opcode. */
function translateKeeperRequest(sent: number, input: JuteReader): number {
  try {
    switch (sent) {
      case OpCode.getData: {
        const path = input.string();
        return path === KEEPER_PATHS.featureFlags || path === KEEPER_PATHS.apiVersion ? KeeperOpCode.features : sent;
      }
      case KeeperOpCode.filteredList:
        return keeperReadsOf(sent, input)[0]?.children === "all" ? OpCode.getChildren2 : sent;
      case OpCode.multi: {
        const writes = keeperWritesOf(KeeperOpCode.multi, input);
        return writes.some(({ opcode }) => isKeeperWrite(opcode)) ? KeeperOpCode.multi : sent;
      }
      case OpCode.multiRead:
        return KeeperOpCode.multiRead;
      default:
        return sent;
    }
  } catch (error) {
    // The next decoder rejects the request, in the order of the client's requests.
    if (error instanceof ProtocolError) return sent;
    throw error;
  }
}
