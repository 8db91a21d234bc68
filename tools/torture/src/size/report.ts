/** What the size check prints, and how it fails. */
const REPORT_EVERY_MS = 30_000;
const missed: string[] = [];

/** Runs a step that needs no load, and prints its time. */
export async function timed<T>(name: string, work: () => Promise<T>): Promise<T> {
  const beganMs = performance.now();
  console.log(`  ${name}`);
  const result = await work();
  console.log(`    ${secondsText(performance.now() - beganMs)}`);
  return result;
}

/** Prints what `describe` returns, at intervals, while the work runs. */
export async function reporting<T>(describe: () => string, work: () => Promise<T>): Promise<T> {
  const beganMs = performance.now();
  const report = () => console.log(`    after ${secondsText(performance.now() - beganMs)}: ${describe()}`);
  const timer = setInterval(report, REPORT_EVERY_MS);
  return work().finally(() => clearInterval(timer));
}

/** A bound that is missed fails the check at its end, so that a run of hours still shows its other results. */
export function judge(holds: boolean, otherwise: string): void {
  if (holds) return;
  console.log(`    MISSED: ${otherwise}`);
  missed.push(otherwise);
}

export function demandAllBounds(): void {
  demand(missed.length === 0, missed.join("; "));
}

export function demand(holds: boolean, otherwise: string): asserts holds {
  if (!holds) throw new Error(otherwise);
}

export function secondsText(ms: number): string {
  return `${(ms / 1000).toFixed(1)} s`;
}
