/** The options of a session, checked and complete. */
import type { ConnectionOptions } from "node:tls";
import type { SaslCredentials } from "../auth/authenticator.ts";
import type { RetryPolicy, SessionCredentials } from "../types.ts";

export interface AuthInfo {
  readonly scheme: string;
  readonly auth: Uint8Array;
}

export interface SessionOptions {
  readonly sessionTimeoutMs: number;
  readonly connectTimeoutMs: number;
  readonly callTimeoutMs: number | undefined;
  readonly readOnly: boolean;
  readonly renewSession: boolean;
  readonly inFlightMax: number;
  readonly waitingMax: number;
  readonly requestBytesMax: number;
  readonly replyBytesMax: number;
  readonly session: SessionCredentials | undefined;
  readonly auth: readonly AuthInfo[];
  readonly sasl: SaslCredentials | (() => Promise<SaslCredentials>) | undefined;
  readonly tls: (() => ConnectionOptions | Promise<ConnectionOptions>) | undefined;
  readonly retry: RetryPolicy | undefined;
  readonly onConnectError?: ((error: Error) => void) | undefined;
}
