/** A database whose primary fails over: started as the agent of a node, or as a client that finds the primary. */
import { resolve } from "node:path";
import { ServiceDiscovery } from "@rookery/recipes";
import { openClient, type ProgramContext, runProgram, UsageError } from "../support/program.ts";
import { runAgent } from "./agent.ts";
import { awaitPrimary, type Payload, pathsBelow, SERVICE } from "./cluster.ts";
import type { Database } from "./database.ts";
import { findPostgres, Postgres } from "./postgres.ts";
import { askStore, runStore } from "./store.ts";
import { StoreDatabase } from "./store-database.ts";

const CALL_MS = 10_000;

await runProgram({
  usage: `Usage: node dist/database/main.js agent NAME --port PORT [--folder DIR] [--database postgres|store] [--root PATH]
       node dist/database/main.js primary [--root PATH]
       node dist/database/main.js set KEY VALUE [--root PATH]
       node dist/database/main.js get KEY [--root PATH]

An agent makes its database a primary or a replica. "primary" prints the primary's connection string for psql. "set" and "get"
are for databases of kind store.
  --port      where the database listens, on 127.0.0.1
  --folder    the data directory (./database-NAME)
  --database  the database that the agent manages (postgres if it is installed)
  --root      the root znode (/database)`,
  flags: ["port", "folder", "database", "root"],
  async run(args, context) {
    const root = args.text("root", "/database");
    if (args.first === "agent") {
      const [, id] = args.exactly(2) as [string, string];
      if (!/^[a-z0-9_]{1,40}$/.test(id)) throw new UsageError(`${id} must be a name of letters a to z, digits and _.`);
      const port = args.integer("port", 0, 1);
      if (port === 0) throw new UsageError("Specify the database's port with --port.");
      const directory = resolve(args.text("folder", `database-${id}`));
      const database = databaseOf(args.text("database"), { id, directory, port, out: context.out });
      await using client = await openClient(context);
      await runAgent({ client, root, id, database, out: context.out, signal: context.signal });
    } else if (args.first === "store") {
      // This mode is for agents only: the store exits with the agent that started it.
      const parentExit = new AbortController();
      process.stdin.on("end", () => parentExit.abort()).resume();
      await runStore(args.text("folder", ""), args.integer("port", 0, 1), parentExit.signal);
    } else if (args.first === "primary") {
      args.exactly(1);
      const { host, port, id, epoch } = await findPrimary(root, context);
      context.out(`host=${host} port=${port} user=postgres dbname=postgres  (${id}, epoch ${epoch})`);
    } else if (args.first === "set") {
      const [, key, value] = args.exactly(3) as [string, string, string];
      const { port, id, epoch } = await findPrimary(root, context);
      await askStore(port, { op: "set", key, value, epoch }, CALL_MS);
      context.out(`stored on ${id} (epoch ${epoch})`);
    } else if (args.first === "get") {
      const [, key] = args.exactly(2) as [string, string];
      const { port } = await findPrimary(root, context);
      const { value } = await askStore<{ value: string | null }>(port, { op: "get", key }, CALL_MS);
      context.out(value ?? "(none)");
    } else throw new UsageError("Specify a command: agent, primary, set or get.");
  },
});

function databaseOf(
  kind: string | undefined,
  options: { id: string; directory: string; port: number; out: ProgramContext["out"] },
): Database {
  if (kind === "store") return new StoreDatabase(options);
  if (kind !== undefined && kind !== "postgres")
    throw new UsageError(`--database is ${kind}: it must be postgres or store.`);
  const installation = findPostgres();
  if (installation !== undefined) return new Postgres(installation, options);
  if (kind === undefined) return new StoreDatabase(options);
  throw new Error("There is no PostgreSQL on the PATH or in /usr/lib/postgresql: install it, or use --database store.");
}

async function findPrimary(root: string, context: ProgramContext) {
  await using client = await openClient({ ...context, out: () => {} });
  await using discovery = new ServiceDiscovery<Payload>(client, pathsBelow(root).discovery);
  return await awaitPrimary(discovery.cache(SERVICE), CALL_MS);
}
