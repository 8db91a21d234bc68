/** How close this server is to each of its limits, and the button that compacts its state. */
import type { CapacityAnswer, Trend } from "@rookery/admin/internal/console";
import { useMemo } from "preact/hooks";
import { Chart } from "../load/chart.tsx";
import { Loading, Problem } from "../shared/notes.tsx";
import { usePoll } from "../shared/poll.ts";
import { get, post } from "../shared/server.ts";
import { ago, bytes, exact, span } from "../shared/words.ts";
import { useChange } from "../tree/change.tsx";
import { diskUsage, memoryUsage, otherUsage, type Usage } from "./usage.ts";

const POLL_MS = 3000;
const DAY_MS = 86_400_000;

export function CapacityScreen() {
  const { data, problem, isSlow, again } = usePoll("capacity", POLL_MS, (signal) =>
    get<CapacityAnswer>("capacity", {}, signal),
  );
  if (data === undefined)
    return (
      <main>{problem === undefined ? <Loading shown={isSlow} what="the usage" /> : <Problem error={problem} />}</main>
    );
  const { gauges, trend } = data;
  return (
    <main class="capacity">
      <h1>Capacity of this server</h1>
      {gauges.disk_low === 1 && (
        <p role="alert">
          <span class="broken">■ This server refuses writes.</span> If the disk is full, delete znodes or add disk
          space. If the log has STATE_FILE_LOST, take a backup before the server stops.
        </p>
      )}
      {gauges.disk_free_bytes !== undefined && (
        <section aria-label="Disk">
          <Table title="Disk" rows={diskUsage(gauges)} />
          <Compact {...data} again={again} />
          <FreeSpace {...trend} />
        </section>
      )}
      <Table title="Memory" rows={memoryUsage(gauges)} />
      <Table title="Other limits" rows={otherUsage(gauges)} />
    </main>
  );
}

function Table({ title, rows }: { readonly title: string; readonly rows: readonly Usage[] }) {
  return (
    <table>
      <caption>
        <h2>{title}</h2>
      </caption>
      <tbody>
        {rows.map(({ name, hint, used, limit, share, isHigh }) => (
          <tr key={name}>
            <th scope="row">
              {name} <span class="quiet">{hint}</span>
            </th>
            <td class="figure">
              <span class={isHigh ? "look" : undefined}>
                {isHigh && "▲ "}
                {used}
              </span>
              {limit !== undefined && <span class="quiet"> of {limit}</span>}
            </td>
            <td class="bar">
              {share !== undefined && (
                <div class={isHigh ? "look" : undefined} title={`${Math.round(100 * share)} %`}>
                  <div style={{ width: `${100 * share}%` }} />
                </div>
              )}
            </td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}

function FreeSpace({ at, freeBytes, bytesPerHour, fullInMs }: Trend) {
  const lines = useMemo(() => [{ label: "free", values: freeBytes.map((each) => each / 2 ** 30) }], [freeBytes]);
  const isSoon = fullInMs !== undefined && fullInMs < DAY_MS;
  return (
    <>
      {at.length > 1 && <Chart title="Free disk space (GiB)" at={at} lines={lines} isCount={false} format={rounded} />}
      <p class={isSoon ? "look" : "quiet"}>
        {bytesPerHour === undefined
          ? "A forecast of the free space needs ten minutes of measurements."
          : fullInMs === undefined
            ? "The free space is not shrinking."
            : `${isSoon ? "▲ " : ""}At ${bytes(-bytesPerHour)} an hour, the disk is full in ${fullInMs > 365 * DAY_MS ? "more than a year" : span(fullInMs)}.`}
      </p>
    </>
  );
}

function rounded(value: number): string {
  return String(Number(value.toPrecision(4)));
}

function Compact({ now, gauges, compaction, again }: CapacityAnswer & { again(): void }) {
  const change = useChange();
  const isRunning = gauges.compacting === 1;
  const { endedAt, error } = compaction ?? {};
  const isWaiting = compaction !== undefined && endedAt === undefined;
  const compact = () =>
    void change.run(async () => {
      await post("compact");
      again();
    });
  const refusal = change.refusal?.error ?? (error && `Not compacted: ${error}.`);
  return (
    <p class="actions">
      <button type="button" disabled={change.isBusy || isRunning || isWaiting} onClick={compact}>
        Compact now
      </button>
      {isRunning || isWaiting ? (
        <span role="status">{isRunning ? "Compacting …" : "Waiting for this server's turn …"}</span>
      ) : refusal !== undefined ? (
        <span role="alert">
          <span class="look">▲</span> {refusal}
        </span>
      ) : endedAt === undefined ? (
        <span class="quiet">Releases the free pages. Reads and writes go on meanwhile.</span>
      ) : (
        <span role="status" title={exact(endedAt)}>
          Compacted {ago(now - endedAt)}.
        </span>
      )}
    </p>
  );
}
