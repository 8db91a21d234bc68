/** The admin and metrics ports of a server. A port that cannot be bound causes only a warning. */
import { resolve } from "node:path";
import type { AdminOptions, AdminServer, Standby } from "@rookery/admin";
import type { MetricsOptions, RestoreSnapshot, TakenSnapshot } from "@rookery/admin/internal";
import { type SettingKey, toOptions, type Values } from "@rookery/config";
import { DEFAULT_DATA_DIR } from "@rookery/config/internal";
import type { AdminApi, SecurePort, TlsOptions } from "@rookery/server";
import type { Logger } from "pino";
import { type LastBackup, watchLastBackup } from "../backup/last-backup.ts";

/** The directory where the build puts the console's page, beside this program. */
const CONSOLE_DIRECTORY = new URL("./console/", import.meta.url);

/** The admin and metrics ports that are open. As in ZooKeeper, clients are served with or without them. */
export class OperatorPorts {
  /** The address of the console; undefined if it is not open. */
  readonly consoleAddress: AdminServer["address"] | undefined;
  readonly consoleScheme: "http" | "https";
  private readonly lastBackup: LastBackup | undefined;
  private ports: readonly AdminServer[];

  constructor(
    ports: readonly AdminServer[],
    consoleAddress?: AdminServer["address"],
    isSecure = false,
    lastBackup?: LastBackup,
  ) {
    this.lastBackup = lastBackup;
    this.ports = ports;
    this.consoleAddress = consoleAddress;
    this.consoleScheme = isSecure ? "https" : "http";
  }

  attach(api: AdminApi, takeSnapshot: () => Promise<TakenSnapshot>, restore: RestoreSnapshot | undefined): void {
    for (const server of this.ports) server.attach(api, takeSnapshot, restore);
  }

  /** @param stage - The reason that health probes get while there is no server. */
  detach(stage: string): void {
    for (const server of this.ports) server.detach(stage);
  }

  standBy(standby: () => Standby): void {
    for (const server of this.ports) server.standBy(standby);
  }

  async stop(): Promise<void> {
    const { ports } = this;
    this.ports = [];
    this.lastBackup?.stop();
    await Promise.all(ports.map((server) => server.stop()));
  }
}

export async function openOperatorPorts(
  values: Values,
  initialConfiguration: string,
  logger: Logger,
): Promise<OperatorPorts> {
  const wantsAdmin = values["admin.enableServer"] !== false;
  const wantsMetrics = values["metricsProvider.className"] === true;
  if (!wantsAdmin && !wantsMetrics) return new OperatorPorts([]);
  const { startAdminServer } = await import("@rookery/admin");
  const { startMetricsServer } = await import("@rookery/admin/internal");
  const exportProcess = values["metricsProvider.exportJvmInfo"] ?? true;
  const jmxNames = values["metricsProvider.jmxNames"];
  const lastBackup = watchLastBackup(resolve(values.dataDir ?? DEFAULT_DATA_DIR));
  const lastBackupSeconds = lastBackup.seconds;
  const lastBackupGapSeconds = lastBackup.gapSeconds;
  const hosts = values["admin.hosts"] ?? [];
  const open: AdminServer[] = [];
  const securePorts: SecurePort[] = [];
  const certificateExpiryMs = () => Math.min(...securePorts.flatMap((port) => port.expiryMs?.() ?? []));
  const certificateRenewalMs = () => Math.min(...securePorts.flatMap((port) => port.renewalMs?.() ?? []));
  let consoleAddress: AdminServer["address"] | undefined;
  if (wantsAdmin) {
    const options: Partial<AdminOptions> = withoutUndefined({
      address: values["admin.serverAddress"],
      port: values["admin.serverPort"],
      commandUrl: values["admin.commandURL"],
      idleTimeoutMs: values["admin.idleTimeout"],
      rateLimitMs: values["admin.rateLimiterIntervalInMS"],
      snapshotEnabled: values["admin.snapshot.enabled"],
      restoreEnabled: values["admin.restore.enabled"],
      behindProxy: values["IPAuthenticationProvider.usexforwardedfor"],
      trustOpenRoot: values["admin.trustOpenRoot"],
      hosts,
      exportProcess,
      jmxNames,
      lastBackupSeconds,
      lastBackupGapSeconds,
      certificateExpiryMs,
      certificateRenewalMs,
      consoleFolder: CONSOLE_DIRECTORY,
      initialConfiguration,
    });
    const secure = tlsOfAdmin(values);
    await openPort("admin.serverPort", values["admin.serverPort"] ?? 8080, async () =>
      startAdminServer({ ...options, secure: await securePortOf("the admin port", secure) }),
    );
    consoleAddress = open[0]?.address;
  }
  if (wantsMetrics) {
    const options: Partial<MetricsOptions> = withoutUndefined({
      address: values["metricsProvider.httpHost"],
      hosts,
      exportProcess,
      jmxNames,
      lastBackupSeconds,
      lastBackupGapSeconds,
      certificateExpiryMs,
      certificateRenewalMs,
    });
    const httpsPort = values["metricsProvider.httpsPort"];
    const httpPort = values["metricsProvider.httpPort"] ?? (httpsPort === undefined ? 7000 : undefined);
    // If both settings have the same number, one port serves HTTP and HTTPS.
    if (httpPort !== undefined && (httpPort !== httpsPort || httpPort === 0))
      await openPort("metricsProvider.httpPort", httpPort, () => startMetricsServer({ ...options, port: httpPort }));
    if (httpsPort !== undefined) {
      const secure = { tls: tlsOfMetrics(values), plain: httpsPort === httpPort && httpPort !== 0 };
      await openPort("metricsProvider.httpsPort", httpsPort, async () =>
        startMetricsServer({ ...options, port: httpsPort, secure: await securePortOf("the port for metrics", secure) }),
      );
    }
  }
  return new OperatorPorts(open, consoleAddress, values["admin.forceHttps"], lastBackup);

  async function securePortOf(name: string, how: Secured | undefined): Promise<SecurePort | undefined> {
    if (how === undefined) return undefined;
    const { openSecurePort } = await import("@rookery/server/internal");
    const port = await openSecurePort({ name, ...how }, logger);
    securePorts.push(port);
    return port;
  }

  async function openPort(key: SettingKey, port: number, start: () => Promise<AdminServer>): Promise<void> {
    try {
      const server = await start();
      open.push(server);
      logger.info({ code: "HTTP_PORT_OPEN", key, ...server.address }, "a port for operators is open");
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException;
      const why = code === "EADDRINUSE" ? "it is in use (EADDRINUSE); choose another" : message;
      // A default port that nobody configured is no reason for a warning.
      const level = values[key] === undefined ? "info" : "warn";
      logger[level](
        { code: "HTTP_PORT_UNAVAILABLE", key, port, errorCode: code },
        `cannot bind port ${port} (${key}); continuing without it: ${why}`,
      );
    }
  }
}

/** The TLS options of an admin or metrics port, and whether it also accepts plain HTTP. */
interface Secured {
  readonly tls: TlsOptions;
  readonly plain: boolean;
  readonly clientTls?: TlsOptions | undefined;
}

/**
 * TLS of the admin port; undefined if it has none. As in ZooKeeper, the admin port has the stores that are meant for
 * the other servers, without those for one direction. A standalone server may have only those for clients.
 */
function tlsOfAdmin(values: Values): Secured | undefined {
  const isForced = values["admin.forceHttps"] === true;
  if (!isForced && values["admin.portUnification"] !== true) return undefined;
  const { ensemble, server } = toOptions(values);
  const general = { ...ensemble.tls, serverTrustStore: undefined, clientKeyStore: undefined };
  const stores = general.keyStore === undefined ? server.tls : general;
  const clientAuth = values["admin.needClientAuth"] === true ? "need" : "none";
  const trustsClients = (server.tls?.serverTrustStore ?? server.tls?.trustStore) !== undefined;
  // Only the clients' trust is of interest, and they may have no key store.
  const { keyStore, keyStorePassword, keyStorePasswordPath } = general;
  const clientTls =
    stores === general && clientAuth === "need" && trustsClients
      ? { ...server.tls, keyStore, keyStorePassword, keyStorePasswordPath }
      : undefined;
  return { tls: { ...stores, clientAuth }, plain: !isForced, clientTls };
}

function tlsOfMetrics(values: Values): TlsOptions {
  const needs = values["metricsProvider.ssl.need.client.auth"] ?? true;
  const wants = values["metricsProvider.ssl.want.client.auth"] ?? true;
  return withoutUndefined<TlsOptions>({
    keyStore: values["metricsProvider.ssl.keyStore.location"],
    keyStorePassword: values["metricsProvider.ssl.keyStore.password"],
    trustStore: values["metricsProvider.ssl.trustStore.location"],
    trustStorePassword: values["metricsProvider.ssl.trustStore.password"],
    protocols: values["metricsProvider.ssl.enabledProtocols"],
    cipherSuites: values["metricsProvider.ssl.ciphersuites"],
    clientAuth: needs ? "need" : wants ? "want" : "none",
    reload: true,
  });
}

/** Leaves out unset options, so that their defaults apply. */
function withoutUndefined<T extends object>(options: { readonly [K in keyof T]: T[K] | undefined }): Partial<T> {
  return Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined)) as Partial<T>;
}
