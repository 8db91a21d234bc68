/**
 * The leader history, with other events as marks. Each server has a line, which is thick while it led. Marks are shapes
 * with a letter. The list below describes the same events, and marks and list entries link to each other.
 */
import type { Mark, MarkKind, StateAnswer } from "@rookery/admin/internal/console";
import { useEffect, useRef, useState } from "preact/hooks";
import { hashOf, useAddress } from "../shared/address.ts";
import { ago, clock, counted, exact, span } from "../shared/words.ts";

/** Each range with its length and the interval of its axis labels. */
const RANGES = [
  ["5 min", 300_000, 60_000],
  ["15 min", 900_000, 300_000],
  ["1 hour", 3_600_000, 900_000],
  ["6 hours", 21_600_000, 7_200_000],
  ["1 day", 86_400_000, 21_600_000],
  ["1 week", 604_800_000, 172_800_000],
] as const;
const DAY = RANGES[4];

const SIGNS: Readonly<Record<MarkKind, { readonly sign: string; readonly state: "" | "look" | "broken" }>> = {
  start: { sign: "▸", state: "" },
  election: { sign: "◆", state: "" },
  lost: { sign: "■", state: "broken" },
  back: { sign: "□", state: "" },
  "slow disk": { sign: "▲", state: "look" },
  unfit: { sign: "▲", state: "look" },
  fit: { sign: "△", state: "" },
  refused: { sign: "✕", state: "look" },
};

const LISTED = 50;

export function Timeline({ servers, reigns, marks, since, now }: StateAnswer) {
  const { query } = useAddress();
  // The default range covers all that is known, up to a day.
  const whole = RANGES.find(([, ms]) => ms >= now - since) ?? DAY;
  const isWhole = query.get("range") === null;
  const [range, lengthMs, tickMs] = RANGES.find(([name]) => name === query.get("range")) ?? whole;
  const chosen = Number(query.get("at") ?? Number.NaN);
  const from = now - lengthMs;
  const place = (at: number) => `${Math.min(100, Math.max(0, ((at - from) / lengthMs) * 100))}%`;
  const shown = marks.filter(({ at }) => at >= from);
  const listed = shown.slice(-LISTED).reverse();
  const hash = (at: number | undefined, other: string | undefined = isWhole ? undefined : range) =>
    hashOf("ensemble", undefined, {
      range: other,
      at: at === undefined ? undefined : String(at),
    });
  return (
    <section class="timeline" aria-label="Leader history">
      <header>
        <h2>{servers.length === 1 ? "Events" : "Leader history"}</h2>
        <nav aria-label="Time shown">
          {RANGES.map(([name]) => (
            <a key={name} href={hash(undefined, name)} aria-current={name === range}>
              {name}
            </a>
          ))}
        </nav>
      </header>
      <div class="lanes">
        {servers.map(({ id }) => (
          <div key={id} class="lane">
            <span class="label">Server {id}</span>
            <div class="track">
              {since > from && (
                <span class="unknown" style={{ width: place(since) }} title="Not known: this server was not running" />
              )}
              {reigns
                .filter(({ leader, to }) => leader === id && (to ?? now) > from)
                .map((reign) => {
                  const end = reign.to ?? now;
                  const title = `This server saw server ${id} lead for ${span(end - reign.from)} from ${clock(reign.from, now, true)}, epoch ${reign.epoch}`;
                  return (
                    <span
                      key={reign.from}
                      class="reign"
                      title={title}
                      style={{ left: place(reign.from), right: `calc(100% - ${place(end)})` }}
                    />
                  );
                })}
              {shown
                .filter(({ server }) => server === id)
                .map((mark) => (
                  <MarkAt
                    key={`${mark.at}${mark.kind}`}
                    {...mark}
                    left={place(mark.at)}
                    now={now}
                    isChosen={mark.at === chosen}
                    href={hash(mark.at)}
                  />
                ))}
            </div>
          </div>
        ))}
        <div class="lane axis" aria-hidden="true">
          <span class="label" />
          <div class="track">
            {ticks(from, from + 0.88 * lengthMs, tickMs).map((at) => (
              <span key={at} style={{ left: place(at) }}>
                {tickText(at)}
              </span>
            ))}
            <span class="now">now</span>
          </div>
        </div>
      </div>
      {listed.length === 0 ? (
        <p class="quiet">Nothing happened in this time.</p>
      ) : (
        <ol class="marks">
          {listed.map((mark) => (
            <Line key={`${mark.at}${mark.kind}${mark.server}`} mark={mark} now={now} isChosen={mark.at === chosen} />
          ))}
        </ol>
      )}
      {since > from && <p class="quiet">The history begins with this server's start, {ago(now - since)}.</p>}
      {shown.length > LISTED && (
        <p class="quiet">{counted(shown.length - LISTED, "older event is", "older events are")} not listed.</p>
      )}
    </section>
  );
}

/** Ticks at round times in the visitor's time zone. */
function ticks(from: number, to: number, stepMs: number): readonly number[] {
  const zoneMs = new Date(from).getTimezoneOffset() * 60_000;
  const found: number[] = [];
  for (let at = Math.ceil((from - zoneMs) / stepMs) * stepMs + zoneMs; at < to; at += stepMs) found.push(at);
  return found;
}

/** The time of day; at midnight, the day. */
function tickText(at: number): string {
  const date = new Date(at);
  if (date.getHours() + date.getMinutes() === 0)
    return date.toLocaleDateString("en-GB", { day: "numeric", month: "short" });
  return clock(at, at);
}

interface MarkProps extends Mark {
  readonly left: string;
  readonly now: number;
  readonly isChosen: boolean;
  readonly href: string;
}

function MarkAt({ kind, text, at, left, now, isChosen, href }: MarkProps) {
  const { sign, state } = SIGNS[kind];
  const title = `${clock(at, now, true)} ${text}`;
  return (
    <a class={`mark ${state}`} style={{ left }} href={href} title={title} aria-label={title} aria-current={isChosen}>
      {sign}
    </a>
  );
}

function Line({ mark, now, isChosen }: { readonly mark: Mark; readonly now: number; readonly isChosen: boolean }) {
  const line = useRef<HTMLLIElement>(null);
  const [was, setWas] = useState(isChosen);
  useEffect(() => {
    if (isChosen && !was) line.current?.scrollIntoView({ block: "nearest" });
    setWas(isChosen);
  }, [isChosen, was]);
  const { sign, state } = SIGNS[mark.kind];
  return (
    <li ref={line} aria-current={isChosen}>
      <time title={exact(mark.at)}>{ago(now - mark.at)}</time>
      <span class={`sign ${state}`}>{sign}</span>
      <span>{mark.text}</span>
    </li>
  );
}
