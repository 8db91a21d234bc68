/** Validates combinations of settings. */

import { closest } from "@rookery/protocol/internal";
import { FOUR_LETTER_WORDS } from "@rookery/server/internal";
import { type Finding, warning } from "./input.ts";
import type { SaslConfiguration } from "./jaas.ts";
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
  if (values["enforce.auth.enabled"] === true && values["enforce.auth.schemes"] === undefined) {
    yield* chosen.blame(
      "enforce.auth.enabled",
      "requires enforce.auth.schemes, the schemes with which clients must authenticate",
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

/** A server that requires authentication must offer a way to authenticate. */
export function* checkEnforcedSchemes(chosen: Selection, { sasl, providers }: SaslConfiguration): Generator<Finding> {
  const { values } = chosen;
  const hasSasl = sasl?.users !== undefined || sasl?.kerberos !== undefined;
  if (values.sessionRequireClientSASLAuth === true && !hasSasl) {
    const key = "java.security.auth.login.config";
    const lack =
      values[key] === undefined ? `${key}, which defines the credentials` : "users or a keytab in the JAAS file";
    yield* chosen.blame("sessionRequireClientSASLAuth", `needs ${lack}`);
  }
  const schemes = values["enforce.auth.schemes"];
  // The schemes of other providers are known once the server has loaded them, and it checks the names then.
  if (schemes === undefined || values["enforce.auth.enabled"] !== true || providers.length > 0) return;
  const usable: Readonly<Record<string, boolean>> = {
    digest: values["DigestAuthenticationProvider.enabled"] !== false,
    ip: true,
    sasl: hasSasl,
    x509: values["ssl.keyStore.location"] !== undefined && values["ssl.clientAuth"] !== "none",
    super: true,
    ensemble: false,
  };
  const unknown = schemes.find((scheme) => !Object.hasOwn(usable, scheme));
  if (unknown !== undefined)
    yield* chosen.blame("enforce.auth.schemes", `names ${unknown}, which is none of digest, ip, sasl and x509`);
  else if (!schemes.some((scheme) => usable[scheme]))
    yield* chosen.blame("enforce.auth.schemes", "names no scheme that is configured, so no client could authenticate");
}

function positive(value: number | undefined): number | undefined {
  return value === undefined || value < 0 ? undefined : value;
}
