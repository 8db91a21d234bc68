/**
 * The suite that every storage engine must pass. To run it for your own engine, call `storageEngineSuite({ name,
 * supports, open })` in a vitest file. Its cases stand by themes in the directory `conformance`.
 */
import { describe } from "vitest";
import { closingCases } from "./conformance/closing.ts";
import { durabilityCases } from "./conformance/durability.ts";
import { faultCases } from "./conformance/faults.ts";
import { installationCases } from "./conformance/installation.ts";
import { logCases } from "./conformance/log.ts";
import { openingCases } from "./conformance/opening.ts";
import { overlapCases } from "./conformance/overlap.ts";
import { Stand } from "./conformance/stand.ts";
import { stateCases } from "./conformance/state.ts";
import type { Subject } from "./conformance/subject.ts";

export function storageEngineSuite(subject: Subject): void {
  describe(`storage engine: ${subject.name}`, () => {
    const stand = new Stand(subject);
    logCases(stand);
    openingCases(stand);
    stateCases(stand);
    installationCases(stand);
    durabilityCases(stand);
    closingCases(stand);
    faultCases(stand);
    overlapCases(stand);
  });
}
