/** The commands that change the configuration. */
import { isCoordinationError } from "@rookery/client";
import { Config } from "@rookery/recipes";
import { openClient, type ProgramContext, UsageError } from "../support/program.ts";
import { PATH, type Schema, schema, type Values } from "./schema.ts";

/** Stores values atomically, all or none, after a check of each. `args` are `name=value`. */
export async function set(args: readonly string[], context: ProgramContext): Promise<void> {
  const { signal, out } = context;
  const texts = args.map(split);
  if (texts.length === 0) throw new UsageError("Specify a setting: name=value.");
  const entries = texts.map(([name, text]) => [name, checked(name, text)] as const);
  const values = Object.fromEntries(entries) as Partial<Values>;
  await using client = await openClient(context);
  await using config = new Config(client, PATH, { schema });
  await config.setAll(values, { signal });
  for (const [name, value] of entries) out(`${name} is ${JSON.stringify(value)} now.`);
}

/** Stores text without validating it, as any other ZooKeeper client could. */
export async function store(word: string, context: ProgramContext): Promise<void> {
  const { signal, out } = context;
  const [name, text] = split(word);
  const path = `${PATH}/${name}`;
  await using client = await openClient(context);
  try {
    await client.create(path, text, { parents: true, signal });
  } catch (error) {
    if (!isCoordinationError(error, "NODE_EXISTS")) throw error;
    await client.set(path, text, { signal });
  }
  out(`${path} is ${JSON.stringify(text)} now.`);
}

/** Resets a setting to its default. */
export async function unset(name: string, context: ProgramContext): Promise<void> {
  const setting = settingOf(name);
  await using client = await openClient(context);
  await using config = new Config(client, PATH, { schema });
  await config.unset(name as keyof Schema, { signal: context.signal });
  context.out(`${name} is back to ${JSON.stringify(setting.default)}.`);
}

function split(word: string): [name: string, text: string] {
  const at = word.indexOf("=");
  if (at < 1) throw new UsageError(`${word} is not name=value.`);
  return [word.slice(0, at), word.slice(at + 1)];
}

function checked(name: string, text: string): unknown {
  const { parse, allowed } = settingOf(name);
  try {
    return parse(text);
  } catch (error) {
    throw new Error(`${name}: ${(error as Error).message}; it must be ${allowed}. Nothing was stored.`, {
      cause: error,
    });
  }
}

function settingOf(name: string): Schema[keyof Schema] {
  if (Object.hasOwn(schema, name)) return schema[name as keyof Schema];
  throw new UsageError(`${name} is not one of ${Object.keys(schema).join(", ")}.`);
}
