/** The entry point of the build: the package's exports, and the modules that the files in `dist/lib` hand out. */
import { checkPath } from "./arguments.ts";
import { ConnectionManager, STATES } from "./connection-manager.ts";
import zookeeper from "./index.ts";
import { Transaction } from "./transaction.ts";

const { createClient: _, ...exported } = zookeeper;

/**
 * The modules by the names of node-zookeeper-client's files. They are not enumerable, since its main module does not
 * export them.
 */
const lib = {
  ...exported,
  ConnectionManager: Object.assign(ConnectionManager, { STATES }),
  Path: { validate: checkPath },
  Transaction,
};

export default Object.defineProperty(zookeeper, "lib", { value: lib });
