/** How a holder or a worker names itself to an operator. */
import { hostname } from "node:os";

let label: string | undefined;

/** This process as `host:pid`. */
export function processLabel(): string {
  label ??= `${hostname()}:${process.pid}`;
  return label;
}
