/**
 * JSON exactly as ZooKeeper's admin port prints it, blanks included, since scripts look for `"error" : null`. Lists may
 * be generators, so that a long one is written over several event-loop iterations. 64-bit numbers are written with all
 * digits.
 */
import type { MetricValue } from "@rookery/server/internal";
import { formatMetricValue } from "@rookery/server/internal";

export type Json = string | number | bigint | boolean | null | Decimal | List | Pairs | readonly Json[] | JsonObject;
export interface JsonObject {
  readonly [key: string]: Json;
}

/** A number that is printed with a decimal point even if it is whole. */
export class Decimal {
  readonly value: number;

  constructor(value: number) {
    this.value = value;
  }
}

/** An array whose elements are made one by one. */
export class List {
  readonly items: Iterable<Json>;

  constructor(items: Iterable<Json>) {
    this.items = items;
  }
}

/** An object whose entries are made one by one. */
export class Pairs {
  readonly entries: Iterable<readonly [key: string, value: Json]>;

  constructor(entries: Iterable<readonly [key: string, value: Json]>) {
    this.entries = entries;
  }
}

/** @param depth - The nesting depth of this value. */
export function* writeJson(value: Json, depth = 0): Generator<string> {
  if (typeof value === "string") yield JSON.stringify(value);
  else if (value === null || typeof value !== "object") yield `${value}`;
  else if (value instanceof Decimal) yield formatMetricValue({ value: value.value, decimal: true });
  else if (value instanceof List) yield* writeList(value.items, depth);
  else if (Array.isArray(value)) yield* writeList(value, depth);
  else if (value instanceof Pairs) yield* writeObject(value.entries, depth);
  else yield* writeObject(Object.entries(value as JsonObject), depth);
}

function* writeList(items: Iterable<Json>, depth: number): Generator<string> {
  yield "[ ";
  let first = true;
  for (const item of items) {
    if (!first) yield ", ";
    first = false;
    yield* writeJson(item, depth);
  }
  yield first ? "]" : " ]";
}

function* writeObject(entries: Iterable<readonly [string, Json]>, depth: number): Generator<string> {
  const indent = "  ".repeat(depth + 1);
  let first = true;
  for (const [key, value] of entries) {
    yield `${first ? "{" : ","}\n${indent}${JSON.stringify(key)} : `;
    first = false;
    yield* writeJson(value, depth + 1);
  }
  yield first ? "{ }" : `\n${"  ".repeat(depth)}}`;
}

export function jsonOf(value: string | MetricValue): Json {
  if (typeof value === "string") return value;
  return value.decimal ? new Decimal(value.value) : value.value;
}
