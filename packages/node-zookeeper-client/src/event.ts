/** What a watcher is called with. */
import type { NodeEvent } from "@rookery/client";

/** It is called once. The same function counts once for each path and kind of watch. */
export type Watcher = (event: Event) => void;

const NAMES = {
  created: "NODE_CREATED",
  deleted: "NODE_DELETED",
  changed: "NODE_DATA_CHANGED",
  childrenChanged: "NODE_CHILDREN_CHANGED",
} as const;

export class Event {
  static NODE_CREATED: number = 1;
  static NODE_DELETED: number = 2;
  static NODE_DATA_CHANGED: number = 3;
  static NODE_CHILDREN_CHANGED: number = 4;

  static create({ type, path }: { readonly type: number; readonly path: string }): Event {
    const name = Object.values(NAMES).find((each) => Event[each] === type);
    if (name === undefined) throw new Error(`The type of an event must be from 1 to 4, not ${type}.`);
    return new Event(type, name, path);
  }

  type: number;
  name: string;
  path: string;

  constructor(type: number, name: string, path: string) {
    this.type = type;
    this.name = name;
    this.path = path;
  }

  getType(): number {
    return this.type;
  }

  getName(): string {
    return this.name;
  }

  getPath(): string {
    return this.path;
  }

  toString(): string {
    return `${this.name}[${this.type}]${this.path ? `@${this.path}` : ""}`;
  }
}

export function eventOf({ type, path }: NodeEvent): Event {
  return new Event(Event[NAMES[type]], NAMES[type], path);
}
