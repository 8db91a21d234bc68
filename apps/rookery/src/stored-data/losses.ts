/**
 * What a copy may lack. **Invariant**: a command has every write in its source's state and log, and knows of no server
 * with newer ones. Otherwise it refuses before it changes anything, unless a flag names that loss.
 */
import { Refusal } from "./refusal.ts";

/** The losses that the operator accepts, by the names of their flags. */
export interface Accepted {
  /** The writes that only a missing part of the log has. */
  readonly withoutLog?: boolean | undefined;
  /** The writes that only other servers have. */
  readonly withoutNewerWrites?: boolean | undefined;
  /** Whatever makes ZooKeeper's tree differ from its digest. */
  readonly withoutDigest?: boolean | undefined;
}

export interface Loss {
  /** What is missing, and how to get it. */
  readonly text: string;
  /** Undefined if no flag accepts the loss. */
  readonly acceptedBy?: keyof Accepted;
}

export function objectionTo({ text, acceptedBy }: Loss): string {
  if (acceptedBy === undefined) return text;
  return `${text} To accept that loss, use --${acceptedBy.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}.`;
}

/** Returns the texts of the losses, if all are accepted. @throws {@link Refusal} */
export function accept(losses: readonly Loss[], accepted: Accepted = {}): string[] {
  const refused = losses.filter(({ acceptedBy }) => acceptedBy === undefined || accepted[acceptedBy] !== true);
  // mutation: loss-needs-flag
  if (refused.length > 0) throw new Refusal(`${refused.map(objectionTo).join("\n")} Nothing was changed.`);
  return losses.map(({ text }) => text);
}
