/** Looks for a read-write server while the session is connected to a read-only one. */
import type { Socket } from "node:net";
import type { Environment, Timer } from "../environment.ts";
import type { SessionOptions } from "../options/session-options.ts";
import type { Connection } from "../session/connection.ts";
import type { Host } from "./connect-string.ts";
import { nameOf } from "./search.ts";
import type { ServerList } from "./server-list.ts";

/** The first pause between two searches, in milliseconds. It doubles each time, up to `SEARCH_MS_MAX`. */
const SEARCH_MS = 100;
const SEARCH_MS_MAX = 60_000;
/** How long a server has for its answer, in milliseconds. */
const PROBE_MS = 1000;

export class ReadWriteSearch {
  private readonly connection: Connection;
  private readonly options: Pick<SessionOptions, "sessionTimeoutMs" | "tls">;
  private readonly servers: ServerList;
  private readonly environment: Environment;
  /** Called once, with the name of a server that takes writes. */
  private readonly onFound: (server: string) => void;
  private timer: Timer | undefined;
  private probe: Socket | undefined;
  private stopped = false;

  constructor(
    connection: Connection,
    options: Pick<SessionOptions, "sessionTimeoutMs" | "tls">,
    servers: ServerList,
    environment: Environment,
    onFound: (server: string) => void,
  ) {
    this.connection = connection;
    this.options = options;
    this.servers = servers;
    this.environment = environment;
    this.onFound = onFound;
    this.scheduleSearch(SEARCH_MS);
  }

  stop(): void {
    this.stopped = true;
    this.timer?.stop();
    this.probe?.destroy();
  }

  private scheduleSearch(waitMs: number): void {
    this.timer = this.environment.after(waitMs, () => {
      void this.find().then((found) => {
        if (this.stopped) return;
        if (found === undefined) this.scheduleSearch(Math.min(waitMs * 2, SEARCH_MS_MAX));
        else this.onFound(found);
      });
    });
  }

  /** The name of another server that takes writes, if there is one. */
  private async find(): Promise<string | undefined> {
    const { sessionTimeoutMs } = this.options;
    const { hosts, fallbacks } = await this.servers.find(sessionTimeoutMs);
    for (const host of [...hosts, ...fallbacks]) {
      try {
        for (const address of await this.servers.addressesOf(host, sessionTimeoutMs)) {
          const name = nameOf(host, address);
          if (this.stopped) return undefined;
          if (name !== this.connection.name && (await this.isReadWrite(host, address))) return name;
        }
      } catch {
        // A server that cannot be asked does not count as one that takes writes.
      }
    }
    return undefined;
  }

  /** Asks the server with the four-letter word `isro` whether it takes writes. */
  private async isReadWrite(host: Host, address: string): Promise<boolean> {
    const tls = await this.options.tls?.();
    if (this.stopped) return false;
    return new Promise((resolve) => {
      const socket = this.environment.dial(address, host, tls);
      this.probe = socket;
      let text = "";
      const timer = this.environment.after(PROBE_MS, () => socket.destroy());
      socket.on("data", (chunk: Buffer) => {
        text = (text + chunk.toString("latin1", 0, 2)).slice(0, 2);
      });
      socket.on("error", () => {});
      socket.on("close", () => {
        timer.stop();
        resolve(text === "rw");
      });
      socket.write("isro");
    });
  }
}
