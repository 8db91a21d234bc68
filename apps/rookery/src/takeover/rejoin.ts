/**
 * `rookery serve` on Rookery's own data, with ZooKeeper's zoo.cfg and the credentials of a takeover that may be
 * unfinished.
 */
import type { RunningServer } from "@rookery/server";
import type { StorageEngine } from "@rookery/storage";
import { CONTROL_PATH, rejoinTakeover } from "@rookery/takeover/internal";
import type { Logger } from "pino";
import type { ReadSettings, SettingsRequest } from "../read-settings.ts";
import { serveMember } from "../serve/member.ts";
import { exitOnUncaughtError, firstSignal } from "../serve/signals.ts";
import { hostOf } from "./host.ts";
import { exclusively, serveTakeover } from "./serve.ts";

/**
 * Serves as usual. If the tree shows an unfinished takeover, the member restarts once as a part of it. Resolves to the
 * exit code.
 */
export async function serveOrRejoin(
  request: SettingsRequest,
  configuration: ReadSettings,
  logger: Logger,
): Promise<number> {
  const stopping = firstSignal();
  exitOnUncaughtError(logger);
  let onRejoined = (): void => {};
  const rejoined = new Promise<"halt">((resolve) => {
    onRejoined = () => resolve("halt");
  });
  const poll = async (server: RunningServer, engine: StorageEngine): Promise<void> => {
    await server.serving;
    if (server.admin.console.znode(CONTROL_PATH) === undefined) return;
    await server.commit();
    const host = await hostOf(request, configuration, logger, stopping);
    if (await exclusively(host.settings.dataDir, () => rejoinTakeover(host, engine.state))) onRejoined();
  };
  const ending = Promise.race([stopping, rejoined]);
  let isRejoining = false;
  void ending.then((why) => {
    isRejoining = why === "halt";
  });
  const code = await serveMember(configuration, logger, ending, undefined, (server, engine) => {
    poll(server, engine).catch(({ message: problem }: Error) =>
      logger.warn({ code: "TAKEOVER_BLOCKED", problem }, "the takeover is blocked; retrying"),
    );
  });
  if (code !== 0 || !isRejoining) return code;
  process.stdout.write("The takeover of this ensemble is not finished. This server rejoins it.\n");
  return serveTakeover(request, configuration, logger, stopping);
}
