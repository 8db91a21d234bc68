/**
 * Finds a command by its name and answers it by ZooKeeper's rules: the answer's `error` says what is wrong, mostly with
 * status 200.
 */
import type { AdminScope } from "@rookery/server";
import { UNVERIFIED, type Verdict } from "../authentication.ts";
import { type Json, type JsonObject, Pairs } from "../json.ts";
import { type Asked, type Command, Refusal } from "./command.ts";

const NOT_SERVING = "This ZooKeeper instance is not currently serving requests";

export interface Answered {
  readonly status: number;
  readonly json: Json;
}

/** A request for a command. */
export interface Call extends Asked {
  readonly method: string;
  readonly name: string;
  /** Whether the caller is an operator. Called only if the command has a scope. */
  readonly permit: (scope: AdminScope) => Verdict;
}

export class Commands {
  private readonly byName = new Map<string, Command>();
  readonly all: readonly Command[];

  constructor(commands: readonly Command[]) {
    this.all = commands;
    for (const command of commands) {
      for (const name of command.names) this.byName.set(name, command);
    }
  }

  find(name: string): Command | undefined {
    return this.byName.get(name);
  }

  async run(call: Call): Promise<Answered> {
    const { name, port } = call;
    const command = this.byName.get(name);
    if (command === undefined) return refused(name, `Unknown command: ${name}`, 200);
    if (command.whileServing && !port.serving) return refused(name, NOT_SERVING, 200);
    const [primary] = command.names;
    if (command.scope !== undefined) {
      const permit = call.permit(command.scope);
      if (permit !== "granted") {
        const [error, status] = PERMIT_ERRORS[permit];
        return refused(primary, error, status);
      }
    }
    const method = call.method === "HEAD" && !command.changes ? "GET" : call.method;
    if (method !== command.method) return refused(primary, `${primary} is asked with ${command.method}`, 405);
    const answer = await command.run(call);
    if (answer instanceof Refusal) return refused(primary, answer.error, answer.status);
    return { status: 200, json: new Pairs(withEnd(answer, primary)) };
  }
}

/** Source of the first three: ZooKeeper 3.9.5. */
export const PERMIT_ERRORS = {
  missing: ["Auth info is missing for the command", 401],
  unknown: ["Not authenticated", 401],
  denied: ["Not authorized", 403],
  unverified: [UNVERIFIED, 403],
  "too many": ["Too many wrong credentials: try again in a minute", 429],
} as const;

function refused(command: string, error: string, status: number): Answered {
  return { status, json: { command, error } };
}

function* withEnd(answer: JsonObject, command: string): Generator<readonly [string, Json]> {
  yield* Object.entries(answer);
  yield ["command", command];
  yield ["error", null];
}
