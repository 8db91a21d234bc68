import type { SecurePort } from "@rookery/server";

/** The settings of the admin port. Each is a setting of `rookery serve`, with ZooKeeper's name if it has one. */
export interface AdminOptions {
  /** The address to listen on. admin.serverAddress */
  readonly address: string;
  /** 0 lets the system choose. admin.serverPort */
  readonly port: number;
  /** The path of the commands. admin.commandURL */
  readonly commandUrl: string;
  /**
   * Takes connections over TLS; undefined for plain HTTP alone. It is closed with the port. admin.forceHttps,
   * admin.portUnification
   */
  readonly secure?: SecurePort | undefined;
  /** How long a connection may be idle before it is closed, in milliseconds. admin.idleTimeout */
  readonly idleTimeoutMs: number;
  /** How often work that is expensive may be done: once in this many milliseconds. admin.rateLimiterIntervalInMS */
  readonly rateLimitMs: number;
  /** Whether snapshots of the state may be downloaded. admin.snapshot.enabled */
  readonly snapshotEnabled: boolean;
  /** Whether a snapshot may be put in the place of the server's data. admin.restore.enabled */
  readonly restoreEnabled: boolean;
  /** Names by which browsers may reach this port, besides addresses, `localhost` and the machine's own name. */
  readonly hosts: readonly string[];
  /** Whether the last address in X-Forwarded-For counts as the caller's. IPAuthenticationProvider.usexforwardedfor */
  readonly behindProxy?: boolean;
  /**
   * Whether an open root lets any credentials run restricted commands, as in ZooKeeper, even where that bypasses ACLs
   * or authentication. admin.trustOpenRoot
   */
  readonly trustOpenRoot?: boolean;
  /** Whether `/metrics` also has metrics of the process. metricsProvider.exportJvmInfo */
  readonly exportProcess: boolean;
  /**
   * Adds the names that the JMX exporter gives ZooKeeper's beans to `/metrics`. Default `off`. metricsProvider.jmxNames
   */
  readonly jmxNames?: "off" | "lowercase" | "original";
  /**
   * When the server was last backed up, in seconds since 1970; 0 for never. Without it, `/metrics` has no such metric.
   */
  readonly lastBackupSeconds?: () => number;
  /** When the newest gap in its incremental backups ended, in the same way. */
  readonly lastBackupGapSeconds?: () => number;
  /** When the first certificate of the admin and metrics ports expires, by the wall clock. Infinity without HTTPS. */
  readonly certificateExpiryMs?: () => number;
  /** When the renewal of a certificate of those ports is overdue. */
  readonly certificateRenewalMs?: () => number;
  /** The directory of the console's built page; undefined if there is none. */
  readonly consoleFolder: URL | undefined;
  /** The settings that the server started with, as text without secrets. */
  readonly initialConfiguration: string;
}

export const DEFAULT_ADMIN_OPTIONS: AdminOptions = {
  address: "127.0.0.1",
  port: 8080,
  commandUrl: "/commands",
  idleTimeoutMs: 30_000,
  rateLimitMs: 300_000,
  snapshotEnabled: true,
  restoreEnabled: true,
  hosts: [],
  exportProcess: true,
  consoleFolder: undefined,
  initialConfiguration: "",
};

/** The settings of a port for Prometheus alone. metricsProvider.httpHost, metricsProvider.httpPort */
export type MetricsOptions = Pick<
  AdminOptions,
  | "address"
  | "port"
  | "secure"
  | "idleTimeoutMs"
  | "hosts"
  | "exportProcess"
  | "jmxNames"
  | "lastBackupSeconds"
  | "lastBackupGapSeconds"
  | "certificateExpiryMs"
  | "certificateRenewalMs"
>;

export const DEFAULT_METRICS_OPTIONS: MetricsOptions = {
  address: "0.0.0.0",
  port: 7000,
  idleTimeoutMs: 30_000,
  hosts: [],
  exportProcess: true,
};
