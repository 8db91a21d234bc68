/** `pnpm simulate --tier 3`. */
import { planOf } from "./plan.ts";
import { SimulatedWorld } from "./world.ts";

export interface TakeoverOptions {
  readonly seeds: Iterable<number>;
  /** Whether one seed was named, whose transcript is then printed if it fails. */
  readonly isSingle: boolean;
  readonly twice: number;
  readonly lines: number;
  readonly transcript: boolean;
  readonly failuresMax: number;
}

/** Returns the exit code. */
export function takeoverCommand({ seeds, isSingle, twice, lines, transcript, failuresMax }: TakeoverOptions): number {
  const totals: Record<string, number> = { seeds: 0, events: 0 };
  let failures = 0;
  for (const seed of seeds) {
    const trace: string[] = [];
    const plan = planOf(seed);
    const { violation, events, ms, hash, counts } = new SimulatedWorld(
      plan,
      isSingle ? (line) => trace.push(line) : undefined,
    ).run();
    for (const [name, count] of Object.entries({ seeds: 1, events, ...counts }))
      totals[name] = (totals[name] ?? 0) + count;
    const differs = twice > 0 && seed % twice === 0 && new SimulatedWorld(plan).run().hash !== hash;
    const failure = violation
      ? `${violation.rule}: ${violation.message}`
      : differs
        ? "replay: two runs differ"
        : undefined;
    if (isSingle && lines > 0 && (transcript || failure !== undefined)) console.log(trace.slice(-lines).join("\n"));
    if (failure === undefined) continue;
    console.log(`seed ${seed} FAILED at ${ms} ms: ${failure}\nreplay: pnpm simulate --tier 3 --seed ${seed}`);
    if (++failures >= failuresMax) break;
  }
  console.log(
    Object.entries({ ...totals, failures })
      .map(([name, count]) => `${count} ${name}`)
      .join(", "),
  );
  return failures === 0 ? 0 : 1;
}
