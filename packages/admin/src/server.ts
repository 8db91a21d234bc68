/**
 * The admin port, and a separate port for Prometheus if there is one. They answer from before their member starts until
 * after it has stopped.
 */
import type { AdminApi } from "@rookery/server";
import { makeApp } from "./app.ts";
import { type HttpServer, serveHttp } from "./http.ts";
import { makeMetricsApp } from "./metrics/app.ts";
import { type AdminOptions, DEFAULT_ADMIN_OPTIONS, DEFAULT_METRICS_OPTIONS, type MetricsOptions } from "./options.ts";
import type { Attached, Standby } from "./route-context.ts";

export interface AdminServer {
  readonly address: { readonly host: string; readonly port: number };
  /**
   * From now on, the member answers.
   * @param takeSnapshot - Undefined if the program that runs the member takes no snapshots.
   * @param restoreSnapshot - Undefined if the member's data cannot be replaced while it runs.
   */
  attach(api: AdminApi, takeSnapshot?: Attached["takeSnapshot"], restoreSnapshot?: Attached["restoreSnapshot"]): void;
  /** The member has stopped. `stage` gives probes the reason, such as "the server has stopped". */
  detach(stage: string): void;
  /** Until a member is attached, metrics, probes and the console report what this function returns. */
  standBy(standby: () => Standby): void;
  stop(): Promise<void>;
}

/** Rejects with the system's error if it cannot listen on the port. */
export async function startAdminServer(given: Partial<AdminOptions> = {}): Promise<AdminServer> {
  const options = { ...DEFAULT_ADMIN_OPTIONS, ...given };
  const attached = newAttached();
  const { app, console } = makeApp(options, attached, () => performance.now());
  try {
    const server = withMember(
      await serveHttp(app, options, () => attached.api?.count("insecureConnections")),
      attached,
    );
    return {
      ...server,
      async stop() {
        console.stop();
        await server.stop();
      },
    };
  } catch (error) {
    console.stop();
    throw error;
  }
}

/** Serves only `/metrics`. Rejects with the system's error if it cannot listen on the port. */
export async function startMetricsServer(given: Partial<MetricsOptions> = {}): Promise<AdminServer> {
  const options = { ...DEFAULT_METRICS_OPTIONS, ...given };
  const attached = newAttached();
  return withMember(await serveHttp(makeMetricsApp(options, attached), options), attached);
}

type Mutable<T> = { -readonly [K in keyof T]: T[K] };

function newAttached(): Mutable<Attached> {
  return { api: undefined, stage: "the server is starting" };
}

function withMember({ address, stop }: HttpServer, attached: Mutable<Attached>): AdminServer {
  return {
    address,
    attach(api, takeSnapshot, restoreSnapshot) {
      attached.api = api as AdminApi;
      attached.takeSnapshot = takeSnapshot;
      attached.restoreSnapshot = restoreSnapshot;
    },
    detach(stage) {
      attached.api = undefined;
      attached.stage = stage;
    },
    standBy(standby) {
      attached.standby = standby;
    },
    stop,
  };
}
