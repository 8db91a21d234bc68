/** The ensemble's health: a sentence, the servers side by side, and what happened lately. */
import type { ServerState, StateAnswer } from "@rookery/admin/internal/console";
import type { ComponentChildren } from "preact";
import { Empty, Loading, Problem } from "../shared/notes.tsx";
import { usePoll } from "../shared/poll.ts";
import { get } from "../shared/server.ts";
import { useNarrow } from "../shared/use-narrow.ts";
import { ago, bytes, count, counted, exact, millis, span } from "../shared/words.ts";
import { Timeline } from "./timeline.tsx";
import { verdictOf } from "./verdict.ts";

const POLL_MS = 2000;

export function EnsembleScreen() {
  const { data, problem, isSlow } = usePoll("state", POLL_MS, (signal) => get<StateAnswer>("state", {}, signal));
  if (data === undefined)
    return (
      <main>{problem === undefined ? <Loading shown={isSlow} what="the servers" /> : <Problem error={problem} />}</main>
    );
  const { state, text, more } = verdictOf(data);
  return (
    <main class="ensemble">
      <header class="verdict">
        <h1 class={state}>
          {state !== "well" && <span class="state">{state === "broken" ? "■ Unavailable" : "▲ Warning"}</span>}
          {text}
        </h1>
        {more.map((each) => (
          <p key={each}>{each}</p>
        ))}
      </header>
      <Servers {...data} />
      <Timeline {...data} />
    </main>
  );
}

interface Row {
  readonly name: string;
  readonly hint: string;
  readonly render: (server: ServerState, answer: StateAnswer) => ComponentChildren;
}

/** An unknown value: a dash whose tooltip gives the reason. */
function Unknown({ why }: { readonly why: string }) {
  return (
    <span class="quiet" title={why}>
      –
    </span>
  );
}

const NO_MNTR = "This server does not allow mntr.";

const ROWS: readonly Row[] = [
  {
    name: "Role",
    hint: "What the server does in the ensemble",
    render: (server, { now }) => <RoleOf {...server} now={now} />,
  },
  {
    name: "Replication lag",
    hint: "Transactions that the leader has committed and this server does not show yet, and for how long",
    render: ({ figures, role }) => {
      if (figures === undefined) return <Unknown why="Not known" />;
      if (role === "no leader") return <Unknown why="There is no leader to compare it with" />;
      if (role === "not serving" || role === "read-only") return <Unknown why="Not known while it is out of sync" />;
      if (figures.behindMs === 0) return <span title={`Last change: zxid ${figures.zxid}`}>none</span>;
      const lag = <span class="look">▲ {span(figures.behindMs)}</span>;
      return figures.behind === 0 ? lag : [lag, `, ${counted(figures.behind, "transaction", "transactions")}`];
    },
  },
  {
    name: "Latency",
    hint: "From a request's arrival to its reply: the recent average, and the longest since the start",
    render: ({ figures }) =>
      figures === undefined ? (
        <Unknown why="Not known" />
      ) : (
        <span title={`Longest since the start: ${millis(figures.latencyMaxMs)}`}>{millis(figures.latencyMs)}</span>
      ),
  },
  {
    name: "Fsync time",
    hint: "How long the disk takes to make a batch of changes durable, on average",
    render: ({ figures }) => (figures?.flushMs === undefined ? <Unknown why={NO_MNTR} /> : millis(figures.flushMs)),
  },
  {
    name: "Free disk space",
    hint: "On the data directory's disk",
    render: ({ figures }) => (figures?.freeBytes === undefined ? <Unknown why={NO_MNTR} /> : bytes(figures.freeBytes)),
  },
  {
    name: "Connections",
    hint: "Open client connections",
    render: ({ figures }) => (figures === undefined ? <Unknown why="Not known" /> : count(figures.connections)),
  },
  {
    name: "Uptime",
    hint: "Since the server started",
    render: ({ figures, role }, { now }) => {
      if (role === undefined) return <Unknown why="This server does not answer." />;
      if (figures?.startedAt === undefined) return <Unknown why={NO_MNTR} />;
      return <span title={`Started ${exact(figures.startedAt)}`}>{span(now - figures.startedAt)}</span>;
    },
  },
];

function RoleOf({ role, silentSince, problem, figures, voter, now }: ServerState & { readonly now: number }) {
  if (role === undefined)
    return (
      <span class="broken" title={problem}>
        ■ no answer{silentSince === undefined ? "" : ` for ${span(now - silentSince)}`}
      </span>
    );
  if (role === "no leader" || role === "not serving" || role === "read-only")
    return (
      <span class="broken" title={problem}>
        ■ {role}
      </span>
    );
  const text = role === "leader" ? <b>leader</b> : role === "follower" && !voter ? "observer" : role;
  return figures?.unfit === undefined ? (
    text
  ) : (
    <>
      {text} <span class="look">▲ unhealthy</span>
    </>
  );
}

function NameOf({ id, host, port, isSelf }: ServerState & { readonly isSelf: boolean }) {
  return (
    <>
      <span class="name">
        Server {id}
        {isSelf && <span class="quiet"> (this one)</span>}
      </span>
      <code class="quiet">
        {host}
        {port === undefined ? "" : `:${port}`}
      </code>
    </>
  );
}

/** A column for each server or, where there is no space, a block for each. */
function Servers(answer: StateAnswer) {
  const { servers, self, now } = answer;
  const isNarrow = useNarrow(servers.length > 3 ? 1100 : 680);
  // A standalone server follows nobody.
  const rows = servers.length === 1 ? ROWS.filter(({ name }) => name !== "Role" && name !== "Replication lag") : ROWS;
  // The last values of a silent server are styled as stale.
  const classOf = ({ role }: ServerState) => (role === undefined ? "old" : undefined);
  const old = servers.flatMap(({ id, role, figures }) =>
    role !== undefined || figures === undefined
      ? []
      : [`The metrics of server ${id} are from ${ago(now - figures.at)}.`],
  );
  const troubled = servers.filter(({ role, problem }) => role !== undefined && problem !== undefined);
  const notes = [...old, ...new Set(troubled.map(({ problem }) => problem))].map((note) => {
    const ids = troubled.filter(({ problem }) => problem === note).map(({ id }) => id);
    return ids.length === 0 ? note : `Server ${ids.join(", ")}: ${note}.`;
  });
  return (
    <section aria-label="Servers">
      {isNarrow ? (
        servers.map((server) => (
          <dl key={server.id} class={`server ${classOf(server) ?? ""}`}>
            <div class="title">
              <NameOf {...server} isSelf={server.id === self} />
            </div>
            {rows.map(({ name, hint, render }) => (
              <div key={name} class={name === "Role" ? "wide" : undefined}>
                <dt title={hint}>{name}</dt>
                <dd>{render(server, answer)}</dd>
              </div>
            ))}
          </dl>
        ))
      ) : (
        <table class="servers">
          <thead>
            <tr>
              <th />
              {servers.map((server) => (
                <th key={server.id} scope="col">
                  <NameOf {...server} isSelf={server.id === self} />
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {rows.map(({ name, hint, render }) => (
              <tr key={name}>
                <th scope="row" title={hint}>
                  {name}
                </th>
                {servers.map((server) => (
                  <td key={server.id} class={name === "Role" ? undefined : classOf(server)}>
                    {render(server, answer)}
                  </td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      )}
      {notes.map((note) => (
        <p key={note} class="quiet">
          {note}
        </p>
      ))}
      {servers.length === 0 && <Empty>The configuration names no server.</Empty>}
    </section>
  );
}
