/** The commands of `rookery`, each from its start to its end, beside ZooKeeper's tools. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { temporaryDirectory } from "@rookery/testkit/cleanup";
import { HOST } from "@rookery/testkit/ports";
import { type Command, outputOf } from "@rookery/testkit/process";
import { type Program, rookeryCommand, type Server, startServer } from "@rookery/testkit/server";
import { children, openSetup } from "../fixtures.ts";
import { inTurn, type Row, range, type Stage } from "../row.ts";
import type { Shape } from "./client.ts";

export interface Toolbox {
  readonly server: Program;
  /** The command for a class of ZooKeeper. Absent on Rookery's side. */
  readonly java?: (main: string) => Command;
}

/** Relative to the bundle. Packages are resolved from there. */
const BENCH = fileURLToPath(new URL("..", import.meta.url));
const STORED_PATH = "/stored";
const STORED: Shape = { sizes: [10, 50_000], isLinear: true };
const OWN: Shape = { ...STORED, alone: "ZooKeeper has no such tool" };
const LIVE: Shape = { sizes: [10, 10_000], isLinear: true, given: children };

type Words = readonly string[];

export function programRows({ server, java }: Toolbox): readonly Row[] {
  const scratch = () => join(temporaryDirectory("bench-program-"), "out");
  const stored = memoized((size) => storeZnodes(server, size));
  const produced = (wordsOf: (dataDir: string, target: string) => Words) =>
    memoized(async (size) => {
      const target = scratch();
      await outputOf(rookeryCommand(wordsOf((await stored(size)).dataDir, target)));
      return target;
    });
  const backup = (dataDir: string, target: string) => ["backup", target, "--data-dir", dataDir];
  const exportTo = (dataDir: string, target: string) => ["export", target, "--data-dir", dataDir];
  const backedUp = produced(backup);
  const exported = produced(exportTo);
  const address = ({ port }: Stage) => `${HOST}:${port}`;
  const dataDirOf = async ({ size }: Stage) => (await stored(size)).dataDir;

  /** @param theirs - A class of ZooKeeper and its arguments. */
  const command = (
    name: string,
    shape: Shape,
    ours: (stage: Stage) => Promise<Words> | Words,
    theirs?: (stage: Stage) => Promise<Words> | Words,
  ): Row => ({
    name: `rookery ${name}`,
    ...shape,
    isUncounted: true,
    prepare(stage) {
      let next: Command;
      return {
        async before() {
          if (java === undefined || theirs === undefined) {
            next = rookeryCommand(await ours(stage));
            return;
          }
          const [main = "", ...words] = await theirs(stage);
          next = [...java(main), ...words];
        },
        run: inTurn(() => outputOf(next)),
      };
    },
  });

  return [
    {
      name: "rookery serve, to the first answer with # znodes",
      ...STORED,
      isUncounted: true,
      async prepare({ size }) {
        const stopped = await stored(size);
        return inTurn(async () => (await stopped.start().serving()).kill());
      },
    },
    command(
      "shell, one ls of #",
      LIVE,
      (stage) => ["shell", "-server", address(stage), "ls", stage.path],
      (stage) => ["ZooKeeperMain", "-server", address(stage), "ls", stage.path],
    ),
    command(
      "status, with # znodes",
      { ...LIVE, isLinear: false },
      (stage) => ["status", address(stage)],
      ({ port }) => ["client.FourLetterWordMain", HOST, `${port}`, "srvr"],
    ),
    command(
      "digest of # B",
      { sizes: [10, 10_000], isLinear: true, alone: "ZooKeeper's tool needs the jars of its admin server" },
      ({ size }) => ["digest", `ann:${"s".repeat(size)}`],
    ),
    command(
      "state of # znodes",
      { ...STORED, buys: "the state after a replay of the log, and not only a snapshot" },
      async (stage) => ["state", await dataDirOf(stage)],
      async (stage) => ["server.SnapshotFormatter", newest(await dataDirOf(stage), "snapshot")],
    ),
    command(
      "log of # creates",
      STORED,
      async (stage) => ["log", await dataDirOf(stage)],
      async (stage) => ["server.persistence.TxnLogToolkit", join(await dataDirOf(stage), "version-2/log.1")],
    ),
    command("backup of # znodes", OWN, async (stage) => backup(await dataDirOf(stage), scratch())),
    command("verify of # znodes", OWN, async ({ size }) => ["verify", await backedUp(size)]),
    command("restore of # znodes", OWN, async ({ size }) => ["restore", await backedUp(size), "--data-dir", scratch()]),
    command("restore-subtree of # znodes", { ...OWN, sizes: [10, 5000] }, async (stage) => {
      await stage.setup.deleteRecursive(STORED_PATH);
      return ["restore-subtree", await backedUp(stage.size), "--path", STORED_PATH, "--server", address(stage)];
    }),
    command("export of # znodes", OWN, async (stage) => exportTo(await dataDirOf(stage), scratch())),
    command("import of # znodes", OWN, async ({ size }) => {
      const source = await exported(size);
      return ["import", source, "--without-log", "--data-dir", scratch()];
    }),
    command("certs for # clients", { ...OWN, sizes: [1, 20] }, ({ size }) => [
      "certs",
      "--dir",
      scratch(),
      ...range(size).flatMap((at) => ["--client", `client${at}`]),
    ]),
    {
      name: "a Node program that loads the client and lists #",
      ...LIVE,
      isUncounted: true,
      prepare(stage) {
        const script = java === undefined ? OUR_PROGRAM : THEIR_PROGRAM;
        return inTurn(() => outputOf([process.execPath, "-e", script, address(stage), stage.path], { cwd: BENCH }));
      },
    },
  ];
}

const OUR_PROGRAM = `
  const [, address, path] = process.argv;
  import("@rookery/client").then(async ({ connect }) => {
    const zk = await connect(address);
    await zk.getChildren(path);
    await zk.close();
  });`;
const THEIR_PROGRAM = `
  const [, address, path] = process.argv;
  const zk = require("node-zookeeper-client").createClient(address, { spinDelay: 0 });
  zk.once("connected", () => zk.getChildren(path, () => zk.close())).connect();`;

/** A stopped server with so many znodes. It was started twice, since ZooKeeper writes a snapshot when it starts. */
async function storeZnodes(program: Program, size: number): Promise<Server> {
  const server = await startServer({ program });
  {
    await using setup = await openSetup(server.port);
    await children({ setup, size, path: STORED_PATH });
  }
  await server.stop();
  await (await server.start().serving()).stop();
  return server;
}

/** Of ZooKeeper's files of one kind, whose names end in a zxid. */
function newest(dataDir: string, kind: string): string {
  const directory = join(dataDir, "version-2");
  const zxidOf = (name: string) => Number.parseInt(name.slice(kind.length + 1), 16);
  const names = readdirSync(directory).filter((name) => name.startsWith(`${kind}.`));
  return join(directory, names.toSorted((a, b) => zxidOf(b) - zxidOf(a))[0] ?? kind);
}

function memoized<T>(make: (size: number) => Promise<T>): (size: number) => Promise<T> {
  const made = new Map<number, Promise<T>>();
  return (size) => {
    if (!made.has(size)) made.set(size, make(size));
    return made.get(size) as Promise<T>;
  };
}
