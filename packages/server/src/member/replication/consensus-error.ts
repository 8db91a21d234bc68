import type { Fatal } from "@rookery/consensus";
import { type Remedy, textOf } from "../../ensemble/remedy.ts";

const REMEDIES: Partial<Record<Fatal["code"], readonly Remedy[]>> = {
  emptied: [{ action: "vouch" }],
  rolledBack: [{ action: "replaceDisk" }],
};

/** Why consensus stopped this member. The message is for operators. */
export class ConsensusError extends Error {
  override readonly name = "ConsensusError";
  readonly code: Fatal["code"];
  /** What the message asks for. Empty if only an analysis can help. */
  readonly remedies: readonly Remedy[];

  constructor({ code, message }: Fatal) {
    const remedies = REMEDIES[code] ?? [];
    super(textOf({ problem: message, remedies }));
    this.code = code;
    this.remedies = remedies;
  }
}
