/**
 * The state's record of the formats. An earlier release keeps that record as it is, and continues applying entries. So
 * an open rollback window is stored with the index of each commit, and is void in a state that has another index: the
 * upgrade was rolled back.
 */

import type { StateChange } from "@rookery/storage";
import { FORMATS_KEY, TABLE } from "./schema.ts";

/** Which formats of data and messages the ensemble may use. */
export interface Formats {
  /** Undefined while only a later one was announced. */
  readonly allowed?: number | undefined;
  /** The one that comes next. Undefined unless a rollback window is open. */
  readonly next?:
    | {
        readonly format: number;
        /** When the window is expected to close, in milliseconds since 1970. */
        readonly fromMs: number;
        /** How much of the window was left when the leader logged this, in milliseconds. */
        readonly leftMs?: number | undefined;
      }
    | undefined;
}

/** @param index - Of the last entry in the state that gets this record. */
export function encodeFormats(formats: Formats, index: number): Buffer {
  return Buffer.from(JSON.stringify(formats.next === undefined ? formats : { ...formats, index }));
}

/** The format that a state allows, if its record is among these rows of the state. */
export function allowedFormatIn(rows: readonly StateChange[]): number | undefined {
  const value = rows.find(({ table, key }) => table === TABLE.meta && Buffer.compare(key, FORMATS_KEY) === 0)?.value;
  return value && decodeFormats(value, 0).allowed;
}

/** @param index - Of the last entry in the state that has this record. */
export function decodeFormats(bytes: Uint8Array, index: number): Formats {
  const stored = JSON.parse(Buffer.from(bytes).toString()) as Formats & { readonly index?: number };
  const { allowed, next } = stored;
  // mutation: void-window
  return stored.index === index ? { allowed, next } : { allowed };
}
