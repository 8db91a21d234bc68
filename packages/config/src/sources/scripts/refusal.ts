import { type Finding, problem } from "../../input.ts";

/**
 * The finding with which a script stops the start.
 * @param why - The rest of a sentence that begins with "The script".
 * @param isTransient - Another attempt may get further, so a supervisor should restart the server.
 */
export function refusal(place: string, why: string, isTransient = false): Finding {
  const message = `The script ${why}. Fix it, or move its settings into zoo.cfg and set ignoreEnvScripts=true`;
  return problem({ key: "", value: "", place, source: "file", ...(isTransient && { isTransient }) }, message);
}
