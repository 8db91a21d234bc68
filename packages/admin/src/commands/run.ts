/**
 * Finds a command by its name and answers it by ZooKeeper's rules: the answer's `error` says what is wrong, mostly with
 * status 200.
 */
import type { Access, Rejection } from "../authentication.ts";
import { type Json, type JsonObject, Pairs } from "../json.ts";
import { type Asked, type Command, Refusal } from "./command.ts";

const NOT_SERVING = "This ZooKeeper instance is not currently serving requests";
/** The errors for commands that scripts for an earlier release may still send. */
const REMOVED: ReadonlyMap<string, string> = new Map([
  ["finish_upgrade", "finish_upgrade was removed: stop sending it, since upgrades have no rollback window"],
]);

export interface Answered {
  readonly status: number;
  readonly json: Json;
}

/** A request for a command. */
export interface Call extends Asked {
  readonly method: string;
  readonly name: string;
  /** Undefined if the caller has this access. */
  readonly rejection: (access: Access) => Rejection | undefined;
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
    const { name, api } = call;
    const command = this.byName.get(name);
    if (command === undefined) return refused(name, REMOVED.get(name) ?? `Unknown command: ${name}`, 200);
    if (command.whileServing && !api.serving) return refused(name, NOT_SERVING, 200);
    const [primary] = command.names;
    const rejection = call.rejection(command);
    if (rejection !== undefined) return refused(primary, ...rejection);
    const method = call.method === "HEAD" && !command.changes ? "GET" : call.method;
    if (method !== command.method) return refused(primary, `${primary} is asked with ${command.method}`, 405);
    const answer = await command.run(call);
    if (answer instanceof Refusal) return refused(primary, answer.error, answer.status);
    return { status: 200, json: new Pairs(withEnd(answer, primary)) };
  }
}

function refused(command: string, error: string, status: number): Answered {
  return { status, json: { command, error } };
}

function* withEnd(answer: JsonObject, command: string): Generator<readonly [string, Json]> {
  yield* Object.entries(answer);
  yield ["command", command];
  yield ["error", null];
}
