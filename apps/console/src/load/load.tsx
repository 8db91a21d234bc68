/** "Where does the load come from?": charts over one time range, and the busiest sessions and paths. */
import type { LoadAnswer, TopAnswer } from "@rookery/admin/internal/console";
import type { ComponentChildren } from "preact";
import { useMemo } from "preact/hooks";
import { type Address, go, hashOf, treeHash } from "../shared/address.ts";
import { Loading, Problem } from "../shared/notes.tsx";
import { usePoll } from "../shared/poll.ts";
import { get } from "../shared/server.ts";
import { bytes, clock, count, exact, millis, span } from "../shared/words.ts";
import { Chart } from "./chart.tsx";

const RANGES = [
  ["5 min", 300_000],
  ["15 min", 900_000],
  ["1 hour", 3_600_000],
  ["6 hours", 21_600_000],
  ["1 day", 86_400_000],
] as const;
const SHORTEST = RANGES[0];
const POLL_MS = 2000;
const TOP_MS = 3000;

export function LoadScreen({ address: { query } }: { readonly address: Address }) {
  const from = Number(query.get("from") ?? Number.NaN);
  const to = Number(query.get("to") ?? Number.NaN);
  const isFixed = from < to;
  const asked = RANGES.find(([name]) => name === query.get("range"));
  const [range, lengthMs] = asked ?? RANGES[1];
  const key = isFixed ? `load ${from} ${to}` : `load ${range}`;
  const {
    data: fetched,
    problem,
    isSlow,
  } = usePoll(key, isFixed ? 60_000 : POLL_MS, (signal) =>
    // By the server's clock, which may differ from this one's.
    get<LoadAnswer>("load", isFixed ? { from, to } : { last: lengthMs }, signal),
  );
  // Default to the shortest range if the server has just started and has too little data for the longer one.
  const isYoung =
    asked === undefined && !isFixed && fetched !== undefined && isEmptyBefore(fetched, fetched.now - SHORTEST[1]);
  const data = isYoung ? since(fetched, fetched.now - SHORTEST[1]) : fetched;
  const shown = isYoung ? SHORTEST[0] : range;
  const choose = (begin: number, end: number) =>
    go(hashOf("load", undefined, { from: String(Math.round(begin)), to: String(Math.round(end)) }));
  return (
    <main class="load">
      <header>
        <h1>Load of this server</h1>
        <nav aria-label="Time shown">
          {RANGES.map(([name]) => (
            <a key={name} href={hashOf("load", undefined, { range: name })} aria-current={!isFixed && name === shown}>
              {name}
            </a>
          ))}
          {isFixed && data !== undefined && (
            <span>
              {clock(from, data.now, to - from < 600_000)} to {clock(to, data.now, to - from < 600_000)}
            </span>
          )}
        </nav>
      </header>
      {data === undefined ? (
        problem === undefined ? (
          <Loading shown={isSlow} what="the load" />
        ) : (
          <Problem error={problem} />
        )
      ) : (
        <Charts {...data} onRange={choose} />
      )}
      <TopRankings />
    </main>
  );
}

/** Whether nothing was measured before that moment. */
function isEmptyBefore({ at, series }: LoadAnswer, moment: number): boolean {
  return series.memory.every((value, index) => value === null || (at[index] as number) >= moment);
}

function since(load: LoadAnswer, moment: number): LoadAnswer {
  const first = load.at.findIndex((at) => at >= moment);
  const series = Object.fromEntries(Object.entries(load.series).map(([name, values]) => [name, values.slice(first)]));
  return { ...load, at: load.at.slice(first), series: series as unknown as LoadAnswer["series"] };
}

function Charts({ at, series, onRange }: LoadAnswer & { onRange(from: number, to: number): void }) {
  const charts = useMemo(
    () => [
      {
        title: "Requests per second",
        isCount: true,
        format: axisNumber,
        lines: [
          { label: "reads", values: series.reads },
          { label: "writes", values: series.writes },
        ],
      },
      {
        title: "Latency p50 / p99 (ms)",
        isCount: false,
        format: axisNumber,
        lines: [
          { label: "p99", values: series.latencyP99 },
          { label: "p50", values: series.latencyP50 },
        ],
      },
      {
        title: "Fsync time (ms)",
        isCount: false,
        format: axisNumber,
        lines: [{ label: "average", values: series.flush }],
      },
      {
        title: "Event loop delay (ms)",
        isCount: false,
        format: axisNumber,
        lines: [{ label: "max", values: series.turn }],
      },
      {
        title: "Memory without page cache (MiB)",
        isCount: false,
        format: axisNumber,
        lines: [{ label: "used", values: series.memory.map((each) => (each === null ? null : each / 2 ** 20)) }],
      },
      {
        title: "Connections",
        isCount: true,
        format: axisNumber,
        lines: [{ label: "clients", values: series.connections }],
      },
    ],
    [series],
  );
  return (
    <section class="charts" aria-label="Charts">
      {charts.map(({ title, lines, isCount, format }) => (
        <Chart key={title} title={title} at={at} lines={lines} isCount={isCount} format={format} onRange={onRange} />
      ))}
      <p class="quiet">Drag over a chart to zoom in. The URL keeps the range.</p>
    </section>
  );
}

/** As "12k": for an axis. */
function axisNumber(value: number): string {
  if (value >= 1e6) return `${Number((value / 1e6).toPrecision(3))}M`;
  if (value >= 1e4) return `${Number((value / 1e3).toPrecision(3))}k`;
  return value < 0.01 ? "0" : String(Number(value.toPrecision(value < 1 ? 2 : 3)));
}

function TopRankings() {
  const { data, problem } = usePoll("top", TOP_MS, (signal) => get<TopAnswer>("top", {}, signal));
  if (data === undefined) return problem === undefined ? null : <Problem error={problem} />;
  const { now, paths, slow, sessions, watched, heaviest, largest, heaviestAt } = data;
  const counted = heaviestAt === undefined || now - heaviestAt < 60_000 ? "" : `, ${span(now - heaviestAt)} ago`;
  return (
    <section class="most" aria-label="Top consumers">
      <Ranking title="Hottest znodes" unit="reads, writes in 10 min" none="Nothing was read or written lately.">
        {paths.map(({ path, reads, writes }) => (
          <li key={path}>
            <Path path={path} />
            <span class="figure">
              {count(reads)}, {count(writes)}
            </span>
          </li>
        ))}
      </Ranking>
      <Ranking title="Slowest requests" unit="in 10 min" none="No request was slow lately.">
        {slow.map(({ at, latencyMs, operation, path, session }) => (
          <li key={`${at} ${session} ${path}`} title={exact(at)}>
            <span>
              {OPERATIONS[operation] ?? operation}{" "}
              {path === undefined ? (
                <>
                  by session <a href={hashOf("sessions", undefined, { id: session })}>{session}</a>
                </>
              ) : (
                <Path path={path} />
              )}
            </span>
            <span class="figure">{millis(latencyMs)}</span>
          </li>
        ))}
      </Ranking>
      <Ranking title="Busiest sessions" unit="requests per second" none="No client is connected.">
        {sessions.map(({ id, address, perSecond }) => (
          <li key={id}>
            <a href={hashOf("sessions", undefined, { id })}>{address}</a>
            <span class="figure">{perSecond < 10 ? Number(perSecond.toPrecision(2)) : count(perSecond)}</span>
          </li>
        ))}
      </Ranking>
      <Ranking title="Most watched znodes" unit="sessions" none="There are no watches on this server.">
        {watched.map(({ path, count: sessions }) => (
          <li key={path}>
            <Path path={path} tab="who" />
            <span class="figure">{count(sessions)}</span>
          </li>
        ))}
      </Ranking>
      <Ranking
        title="Largest znodes"
        unit={`data${counted}`}
        none={largest === undefined ? "Looking …" : "No znode has data yet."}
      >
        {(largest ?? []).map(({ path, bytes: size }) => (
          <li key={path}>
            <Path path={path} />
            <span class="figure">{bytes(size)}</span>
          </li>
        ))}
      </Ranking>
      <Ranking
        title="Largest subtrees"
        unit={`data, znodes${counted}`}
        none={heaviest === undefined ? "Counting …" : "No znode has children yet."}
      >
        {(heaviest ?? []).map(({ path, znodes, bytes: size }) => (
          <li key={path}>
            <Path path={path} />
            <span class="figure">
              {bytes(size)}, {count(znodes)}
            </span>
          </li>
        ))}
      </Ranking>
    </section>
  );
}

/** Labels for the server's operation abbreviations. Others are shown as they are. */
const OPERATIONS: Readonly<Record<string, string>> = {
  CLOS: "closeSession",
  CREA: "create",
  DELE: "delete",
  EXIS: "exists",
  GETA: "getACL",
  GETC: "getChildren",
  GETD: "getData",
  MLTR: "multiRead",
  MULT: "multi",
  SESS: "createSession",
  SETA: "setACL",
  SETD: "setData",
  SYNC: "sync",
};

/** A long path is cut to two lines; the tooltip has all of it. */
function Path({ path, tab }: { readonly path: string; readonly tab?: string }) {
  return (
    <a href={treeHash(path, { tab })} title={path}>
      {path}
    </a>
  );
}

interface RankingProps {
  readonly title: string;
  readonly unit: string;
  readonly none: string;
  readonly children: readonly ComponentChildren[];
}

function Ranking({ title, unit, none, children }: RankingProps) {
  return (
    <div>
      <h2>{title}</h2>
      {children.length === 0 ? (
        <p class="quiet">{none}</p>
      ) : (
        <>
          <p class="quiet unit">{unit}</p>
          <ol>{children}</ol>
        </>
      )}
    </div>
  );
}
