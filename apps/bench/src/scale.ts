/** `scale`: whether time and memory grow faster than the work, from the usual size to ten times that. */

import { removeDirectory } from "@rookery/testkit/cleanup";
import { readFlags, someOf, text, whether, wholeNumber } from "@rookery/testkit/flags";
import { NotRun } from "@rookery/testkit/process";
import { amount, count, layOut, times } from "./comparison.ts";
import { settle } from "./connection.ts";
import { describeMachine, machine } from "./machine.ts";
import { makeDirectory } from "./processes.ts";
import { progress } from "./progress.ts";
import { residentAfterRest } from "./resident.ts";
import { rookery, type Server, type Subject, startStandalone, untilAnswered, zookeeper } from "./servers.ts";
import { connectionsMax, SESSION_TIMEOUT_MS, SIZES, type Size } from "./sizes.ts";

export const SCALE_FLAGS = {
  sizes: someOf("what gets large", Object.keys(SIZES)),
  percent: wholeNumber("percent of the full amounts, for a short run", 100, 1, 100),
  minutes: wholeNumber("minutes after which a server is given up with one amount", 10, 1, 1000),
  heap: text("ZooKeeper's -Xmx, or default for the JVM's own choice (default)", "size"),
  data: text("directory for the servers' data (the system's temporary directory)", "directory"),
  json: whether("print one JSON line instead of a table"),
};

/** One server with one amount. */
interface Measured {
  /** By their labels. */
  readonly figures: Record<string, number>;
  /** Why the results end early. */
  failure?: string;
}

export interface Grown {
  readonly unit: string;
  readonly amounts: readonly [usual: number, large: number];
  /** For each server, in the order of the amounts. */
  readonly measured: readonly (readonly Measured[])[];
}

export async function scale(words: readonly string[]): Promise<number> {
  const options = readFlags(words, SCALE_FLAGS);
  if (process.platform !== "linux") throw new NotRun("needs /proc");
  const subjects = [await zookeeper(options.heap ?? "default"), rookery()];
  const grown: Grown[] = [];
  for (const size of options.sizes.map((name) => SIZES[name] as Size)) {
    const large = (size.large * options.percent) / 100;
    const measured: Measured[][] = [];
    for (const subject of subjects) {
      const usual = await measure(subject, size, large / 10, options);
      measured.push([usual, await measure(subject, size, large, options)]);
    }
    grown.push({ unit: size.unit, amounts: [large / 10, large], measured });
  }
  const names = subjects.map(({ name }) => name);
  process.stdout.write(
    options.json
      ? `${JSON.stringify({ machine: machine(), names, grown })}\n`
      : `\n${scaleTable(names, grown)}At most ${count(connectionsMax())} sessions keep their connections.\n${describeMachine()}\n`,
  );
  return grown.some(({ measured }) => measured.at(-1)?.some(({ failure }) => failure !== undefined)) ? 1 : 0;
}

async function measure(
  subject: Subject,
  size: Size,
  many: number,
  { data, minutes }: { readonly data: string | undefined; readonly minutes: number },
): Promise<Measured> {
  progress(`${subject.name}: ${count(many)} ${size.unit}`);
  const directory = makeDirectory(data);
  const start = () => startStandalone(subject, directory, { maxSessionTimeout: SESSION_TIMEOUT_MS });
  const measured: Measured = { figures: {} };
  let server: Server = await start();
  const { promise: late, reject } = settle<never>();
  const timer = setTimeout(() => reject(new Error(`not done after ${minutes} min`)), minutes * 60_000);
  try {
    await untilAnswered(server, "/");
    const empty = await residentAfterRest(server);
    const bench = {
      name: subject.name,
      server,
      async time(label: string, work: () => Promise<unknown>) {
        const from = performance.now();
        await work();
        measured.figures[`${label}, s`] = (performance.now() - from) / 1000;
      },
      async weigh() {
        const { anonymous, file } = await residentAfterRest(server);
        measured.figures["anonymous memory, MiB"] = anonymous - empty.anonymous;
        measured.figures["with mapped files, MiB"] = anonymous + file - empty.anonymous - empty.file;
      },
      async restart(path: string) {
        await server.process.stop();
        server = await start();
        await bench.time("restart", () => untilAnswered(server, path));
      },
    };
    await Promise.race([size.measure(bench, many), late]);
  } catch (error) {
    if (error instanceof NotRun) throw error;
    measured.failure = (error as Error).message.split("\n")[0] ?? "";
  } finally {
    clearTimeout(timer);
    await server.process.kill();
    removeDirectory(directory);
  }
  return measured;
}

/** A figure that grows with the work has a growth of ten. */
export function scaleTable(names: readonly string[], grown: readonly Grown[]): string {
  const rows = [["", ...names.flatMap((name) => [`${name.split(" ")[0]}, usual`, "ten times", "growth"])]];
  const failures: string[] = [];
  for (const { unit, amounts, measured } of grown) {
    for (const label of new Set(measured.flat().flatMap(({ figures }) => Object.keys(figures)))) {
      const cells = measured.flatMap((both) => {
        const [usual, large] = both.map(({ figures }) => figures[label]);
        const growth = usual !== undefined && large !== undefined && usual > 0 ? large / usual : undefined;
        return [...[usual, large].map((value) => (value === undefined ? "–" : amount(value))), times(growth)];
      });
      rows.push([`${count(amounts[1])} ${unit}: ${label}`, ...cells]);
    }
    for (const [side, both] of measured.entries()) {
      for (const [i, { failure }] of both.entries()) {
        if (failure !== undefined) failures.push(`${names[side]}, ${count(amounts[i] ?? 0)} ${unit}: ${failure}\n`);
      }
    }
  }
  return `${layOut(rows)}\n${failures.join("")}${names.join(" and ")}. Memory is what the server has taken since its start.\n`;
}
