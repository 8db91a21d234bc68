/**
 * What client and server share beside the protocol. It is not part of the public interface and may change at any time.
 */
export { Fifo } from "./fifo.ts";
export { intAt } from "./int-at.ts";
export {
  commonRules,
  missingOption,
  optionsProblem,
  type Rule,
  suggestion,
  unknownName,
  valueProblem,
} from "./option-rules.ts";
export { ProtoReader } from "./peer/proto-reader.ts";
export { type SetData, writeSetData } from "./peer/transaction-writer.ts";
export { closest } from "./spelling.ts";
