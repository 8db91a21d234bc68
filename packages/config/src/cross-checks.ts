/** Validates combinations of settings. */

import { closest } from "@rookery/protocol/internal";
import { FOUR_LETTER_WORDS } from "@rookery/server/internal/settings";
import { type Finding, warning } from "./input.ts";
import type { Selection } from "./selection.ts";
import { ELECTION_TIMEOUT_MIN_MS, ENSEMBLE_DEFAULTS } from "./settings/ensemble.ts";
import { DEFAULT_ENGINE } from "./settings/general.ts";
import { unknownWords } from "./settings/kinds.ts";

export function* crossCheck(chosen: Selection, ensemble: boolean): Generator<Finding> {
  const { values } = chosen;
  const tick = values.tickTime ?? 3000;
  const { syncLimit = ENSEMBLE_DEFAULTS.syncLimit, electionTimeout } = values;
  if (ensemble && electionTimeout !== undefined && electionTimeout >= syncLimit * tick) {
    const product = `${syncLimit} × ${tick} = ${syncLimit * tick} ms`;
    yield* chosen.blame("electionTimeout", `must be less than syncLimit × tickTime, which is ${product}`);
  } else if (ensemble && syncLimit * tick <= ELECTION_TIMEOUT_MIN_MS) {
    const message = `makes syncLimit × tickTime ${syncLimit * tick} ms: it must be more than ${ELECTION_TIMEOUT_MIN_MS} ms`;
    yield* chosen.blame("tickTime", message);
  }
  const least = positive(values.minSessionTimeout) ?? 2 * tick;
  const most = positive(values.maxSessionTimeout) ?? 20 * tick;
  if (least > most) {
    const guilty = positive(values.maxSessionTimeout) === undefined ? "minSessionTimeout" : "maxSessionTimeout";
    yield* chosen.blame(
      guilty,
      `leaves no session timeout: the shortest would be ${least} ms and the longest ${most} ms`,
    );
  }
  const words = chosen.origins.get("4lw.commands.whitelist");
  for (const word of words === undefined ? [] : unknownWords(values["4lw.commands.whitelist"] ?? [])) {
    const near = closest(word, FOUR_LETTER_WORDS);
    const message = `${JSON.stringify(word)} is not a four-letter word${near === undefined ? "" : `: did you mean ${near}?`}`;
    if (values.strictConfig === true) yield* chosen.blame("4lw.commands.whitelist", message);
    else yield warning("FOUR_LETTER_WORD_UNKNOWN", `4lw.commands.whitelist: ${message} (${words?.place})`);
  }
  if (values.forceSync === "no") {
    const place = chosen.origins.get("forceSync")?.place;
    yield (values.storageEngine ?? DEFAULT_ENGINE) === DEFAULT_ENGINE
      ? warning(
          "FSYNC_DISABLED",
          `forceSync=no: writes are acknowledged before they are on the disk, so a crash of the machine can lose them and corrupt the log (${place})`,
        )
      : warning(
          "FORCE_SYNC_IGNORED",
          `forceSync=no may have no effect: the storage engine ${values.storageEngine} decides when it flushes (${place})`,
        );
  }
  const pause = values.outputBytesPause;
  const limit = values.outputBytesMax;
  if (pause !== undefined && limit !== undefined && pause > limit) {
    yield* chosen.blame("outputBytesPause", `must not exceed outputBytesMax (${limit})`);
  }
}

function positive(value: number | undefined): number | undefined {
  return value === undefined || value < 0 ? undefined : value;
}
