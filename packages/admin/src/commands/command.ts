/** The form of a command of the admin port. */
import type { AdminApi } from "@rookery/server";
import type { Access } from "../authentication.ts";
import type { JsonObject } from "../json.ts";
import type { AdminOptions } from "../options.ts";

/** The request that a command answers. */
export interface Asked {
  readonly api: AdminApi;
  readonly options: AdminOptions;
  readonly query: URLSearchParams;
  /** The body of a POST, parsed as JSON; undefined when there is none. */
  readonly body: unknown;
}

/** The fields of the answer beside `command` and `error`, or a refusal. */
export type Answer = JsonObject | Refusal;

export class Refusal {
  readonly error: string;
  readonly status: 200 | 400 | 404 | 409 | 429 | 503;

  constructor(error: string, status: Refusal["status"] = 200) {
    this.error = error;
    this.status = status;
  }
}

export interface Command extends Access {
  /** The primary name, then its aliases. */
  readonly names: readonly [string, ...string[]];
  readonly method: "GET" | "POST";
  /** Whether the command is answered only while clients are served. */
  readonly whileServing: boolean;
  /** Whether a GET of this command has side effects. A page of another origin must not be able to trigger it. */
  readonly changes: boolean;
  readonly run: (asked: Asked) => Answer | Promise<Answer>;
}

/** A read-only command that is answered while clients are served. */
export function queryCommand(names: Command["names"], run: Command["run"]): Command {
  return { names, method: "GET", whileServing: true, scope: undefined, usesTree: false, changes: false, run };
}

/** A read-only command whose answer names znodes, or holds their data. */
export function treeQuery(names: Command["names"], run: Command["run"]): Command {
  return { ...queryCommand(names, run), usesTree: true };
}
