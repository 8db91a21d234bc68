import type { Fatal } from "@rookery/consensus";

/** Why consensus stopped this member. The message is for operators. */
export class ConsensusError extends Error {
  override readonly name = "ConsensusError";
  readonly code: Fatal["code"];

  constructor({ code, message }: Fatal) {
    super(message);
    this.code = code;
  }
}
