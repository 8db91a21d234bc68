/** Which variant of the protocol a client speaks. The connect request and the first request show it. */
import { ErrorCode } from "@rookery/protocol/client";

/** ClickHouse crashes on a code for which it has no text. Source: ClickHouse, `errorMessage` in IKeeper.cpp. */
const FOR_CLICKHOUSE: ReadonlyMap<number, number> = new Map([
  [ErrorCode.THROTTLEDOP, ErrorCode.OPERATIONTIMEOUT],
  [ErrorCode.QUOTAEXCEEDED, ErrorCode.SYSTEMERROR],
  [ErrorCode.EPHEMERALONLOCALSESSION, ErrorCode.BADARGUMENTS],
  [ErrorCode.SESSIONCLOSEDREQUIRESASLAUTH, ErrorCode.AUTHFAILED],
  [ErrorCode.RECONFIGDISABLED, ErrorCode.UNIMPLEMENTED],
  [ErrorCode.RECONFIGINPROGRESS, ErrorCode.SYSTEMERROR],
  [ErrorCode.NEWCONFIGNOQUORUM, ErrorCode.SYSTEMERROR],
]);

export class Dialect {
  /** The connect request had the readOnly byte, so the response must have it, too. */
  speaksReadOnly = false;
  /** The client accepts a server without a quorum. */
  acceptsReadOnly = false;
  /** Whose protocol the client speaks (`keeper.ts`). */
  protocol: "unknown" | "zookeeper" | "keeper" = "unknown";
  /** The client began as ClickHouse does, whether or not it was offered Keeper's protocol. */
  isClickHouse = false;
  /** The bits of `KeeperFeature` that it was offered. */
  keeperFeatures = 0;

  get isKeeper(): boolean {
    return this.protocol === "keeper";
  }

  /** @param flag - The readOnly byte of the connect request, if it had one. */
  noteReadOnly(flag: boolean | undefined): void {
    this.speaksReadOnly = flag !== undefined;
    this.acceptsReadOnly = flag === true;
  }

  /** @param keeperFeatures - Undefined if the client is not offered Keeper's protocol. */
  identify(isClickHouse: boolean, keeperFeatures: number | undefined): void {
    this.isClickHouse = isClickHouse;
    this.protocol = keeperFeatures === undefined ? "zookeeper" : "keeper";
    this.keeperFeatures = keeperFeatures ?? 0;
  }

  /** The error code itself, or the nearest one that this client knows. */
  translateCode(code: number): number {
    return this.isClickHouse ? (FOR_CLICKHOUSE.get(code) ?? code) : code;
  }
}
