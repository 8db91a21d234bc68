/** Logs when the disk runs short of space and when there is space again, and which znodes hold the most data. */
import type { Space } from "@rookery/storage";
import type { Timer } from "../../runtime-interfaces.ts";
import type { MemberContext } from "../context.ts";

/**
 * How many subtrees are named when the disk is nearly full, and the pause between two steps of the search for them, in
 * milliseconds.
 */
const HEAVIEST_LOGGED = 5;
const SCAN_PAUSE_MS = 5;

export class SpaceReports {
  private hadLostFile = false;

  constructor(private readonly base: MemberContext) {}

  report(space: Space): void {
    const { options, logger, engine } = this.base;
    const fields = { space, folder: options.dataDirectory };
    const { hadLostFile } = this;
    this.hadLostFile = engine.lostFile !== undefined;
    if (space === "ok")
      logger.warn(
        { code: "WRITES_RESUMED", ...fields },
        hadLostFile
          ? "the state's files are complete again; accepting writes"
          : "disk space is available again; accepting writes",
      );
    else if (engine.lostFile !== undefined)
      logger.error(
        { code: "STATE_FILE_LOST", path: engine.lostFile },
        `another program has deleted or replaced ${engine.lostFile}; rejecting writes. If a disk was mounted over that path, unmount it to go on with this server's data, or restart the server to serve the disk's data instead, which lacks this server's writes. Otherwise run "rookery backup" before the server stops. Then run "rookery compact" on a standalone server, or replace this server's data in an ensemble`,
      );
    else {
      logger.error({ code: "WRITES_SUSPENDED", ...fields }, "out of disk space; rejecting writes until space is freed");
      this.logHeaviest();
    }
  }

  /**
   * An operator who deletes znodes to free space needs to know where the data is. The walk over the state takes several
   * turns.
   */
  private logHeaviest(): void {
    this.stop();
    const { tree, runtime, logger, engine } = this.base;
    const { state } = engine;
    const weighing = tree.heaviest(HEAVIEST_LOGGED);
    let timer: Timer | undefined;
    this.stop = () => {
      timer?.stop();
      weighing.return([]);
    };
    const step = () => {
      // A snapshot has replaced the state.
      if (engine.state !== state) return;
      const { done, value } = weighing.next();
      if (done !== true) timer = runtime.after(SCAN_PAUSE_MS, step);
      else if (value.length > 0)
        logger.warn(
          { code: "LARGEST_SUBTREES", heaviest: value },
          "deletes are still accepted; these subtrees hold the most data",
        );
    };
    step();
  }

  /** Cancels a search for the heaviest znodes. This must be done before the tree or the engine is closed. */
  stop: () => void = () => {};
}
