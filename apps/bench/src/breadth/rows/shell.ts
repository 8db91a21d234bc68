/** The shell's commands, as lines of a script. zkCli gets the same lines. */
import { join } from "node:path";
import { JobQueue } from "@rookery/recipes";
import { temporaryDirectory } from "@rookery/testkit/cleanup";
import { HOST } from "@rookery/testkit/ports";
import { type Command, type Process, start } from "@rookery/testkit/process";
import { children, SESSION_TIMEOUT_MS, value } from "../fixtures.ts";
import { type Row, range, SMALL, type Stage, times } from "../row.ts";
import { deleting, type Shape } from "./client.ts";

/** What both shells print when a command fails. */
const FAILURE = /^.*(Exception|does not exist|already exists|not valid|Insufficient|not found|usage:|error).*$/im;

/** A shell for each port, which stays warm. `rookery shell` in the part `programs` shows what a start costs. */
export class Shells {
  readonly #command: Command;
  readonly #byPort = new Map<number, Process>();

  constructor(command: Command) {
    this.#command = command;
  }

  pids(): number[] {
    return [...this.#byPort.values()].map(({ pid }) => pid);
  }

  /** Resolves when the shell has run all lines. `version`, which sends no request, marks their end. */
  async run(port: number, lines: readonly string[]): Promise<void> {
    const options = ["-server", `${HOST}:${port}`, "-timeout", `${SESSION_TIMEOUT_MS}`];
    // Errors and results must come in their order.
    const shell = this.#byPort.get(port) ?? start(["sh", "-c", 'exec "$@" 2>&1', "sh", ...this.#command, ...options]);
    this.#byPort.set(port, shell);
    shell.write(`${[...lines, "version"].join("\n")}\n`);
    const { input } = await shell.waitFor(/ZooKeeper CLI version.*\n/);
    const [failure] = FAILURE.exec(input) ?? [];
    if (failure !== undefined) throw new Error(failure);
  }

  async close(): Promise<void> {
    await Promise.all([...this.#byPort.values()].map((shell) => shell.kill()));
  }
}

const VALUE: Shape = { sizes: [100, 100_000], isLinear: true, given: value };
const TREE: Shape = { sizes: [10, 2000], isLinear: true, given: children };
const AMONG: Shape = { ...TREE, isLinear: false };
const OWN: Shape = { ...TREE, alone: "zkCli has no such command" };

export function shellRows(shells: Pick<Shells, "run">): readonly Row[] {
  const script = (name: string, shape: Shape, linesOf: (stage: Stage) => readonly string[]): Row => ({
    name,
    ...shape,
    async prepare(stage) {
      await shells.run(stage.port, ["stat /"]);
      return async (repeats) => {
        await shells.run(
          stage.port,
          range(repeats).flatMap(() => linesOf(stage)),
        );
        return repeats;
      };
    },
  });
  const text = (size: number) => "v".repeat(size);
  let directory: string | undefined;
  const file = () => {
    directory ??= temporaryDirectory("bench-shell-");
    return join(directory, "copy.json");
  };
  return [
    script("get of # B", VALUE, ({ path }) => [`get ${path}`]),
    script("set of # B", VALUE, ({ path, size }) => [`set ${path} ${text(size)}`]),
    script("create and delete of # B", VALUE, ({ path, size }) => [
      `create ${path}/a ${text(size)}`,
      `delete ${path}/a`,
    ]),
    script("ls of #", TREE, ({ path }) => [`ls ${path}`]),
    script("ls -R of #", TREE, ({ path }) => [`ls -R ${path}`]),
    script("setAcl -R of #", TREE, ({ path }) => [`setAcl -R ${path} world:anyone:cdrwa`]),
    {
      name: "deleteall of #",
      sizes: TREE.sizes,
      isLinear: true,
      prepare: (stage) => deleting(stage, (path) => shells.run(stage.port, [`deleteall ${path}`])),
    },
    script("stat, sync, getAcl, whoami and config, among # znodes", AMONG, ({ path }) => [
      ...["stat", "sync", "getAcl"].map((command) => `${command} ${path}`),
      "whoami",
      "config",
    ]),
    script("getAllChildrenNumber and getEphemerals, among # znodes", AMONG, ({ path }) => [
      `getAllChildrenNumber ${path}`,
      `getEphemerals ${path}`,
    ]),
    script("addWatch and removewatches, among # znodes", AMONG, ({ path }) => [
      `addWatch ${path}`,
      `removewatches ${path} -a`,
    ]),
    script("setquota, listquota and delquota of # znodes", TREE, ({ path }) => [
      `setquota -n 1000000 ${path}`,
      `listquota ${path}`,
      `delquota ${path}`,
    ]),
    script("children of #", OWN, ({ path }) => [`children ${path}`]),
    script("tree of #", OWN, ({ path }) => [`tree ${path}`]),
    script("find among #", OWN, ({ path }) => [`find ${path} -name '*-7'`]),
    script("grep among #", OWN, ({ path }) => [`grep -l s ${path}`]),
    script("du of #", OWN, ({ path }) => [`du ${path}`]),
    script("cp of # to a new path", OWN, ({ path, fresh }) => [`cp ${path} ${fresh()}`]),
    script("cp of # to a file, and diff", OWN, ({ path }) => [
      `cp --overwrite ${path} ${file()}`,
      `diff ${file()} ${path}`,
    ]),
    script("limits, among # znodes", { ...OWN, isLinear: false }, () => ["limits"]),
    script(
      "jobs list of #",
      {
        ...OWN,
        sizes: [10, 1000],
        given({ setup, path, size }) {
          const queue = new JobQueue(setup, path);
          return times(size, () => queue.add(SMALL));
        },
      },
      ({ path }) => [`jobs list ${path}`],
    ),
  ];
}
