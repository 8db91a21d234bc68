/** "Who is connected, and which ephemerals and watches do they have?" */
import type { EndSessionRequest, SessionAnswer, SessionRow, SessionsAnswer } from "@rookery/admin/internal/console";
import { useState } from "preact/hooks";
import { type Address, go, hashOf, treeHash } from "../shared/address.ts";
import { useFocusReturn } from "../shared/focus.ts";
import { Empty, Loading, Problem } from "../shared/notes.tsx";
import { usePoll } from "../shared/poll.ts";
import { get, post } from "../shared/server.ts";
import { withLogin } from "../shared/user.tsx";
import { ago, count, counted, exact, span } from "../shared/words.ts";
import { Confirm, useChange } from "../tree/change.tsx";

const POLL_MS = 3000;

export function SessionsScreen({ address: { query } }: { readonly address: Address }) {
  const find = query.get("find") ?? "";
  const id = query.get("id") ?? undefined;
  const { data, problem, isSlow, again } = usePoll(`sessions ${find}`, POLL_MS, (signal) =>
    get<SessionsAnswer>("sessions", { find }, signal),
  );
  return (
    <main class={id === undefined ? "sessions" : "sessions has-open"}>
      <section class="sessions-list">
        <header>
          <h1>{data === undefined ? "Sessions" : summary(data)}</h1>
          <input
            type="search"
            id="path-box"
            aria-label="Find a session"
            placeholder="Find by address or id"
            value={find}
            onInput={(event) =>
              go(hashOf("sessions", undefined, { find: event.currentTarget.value || undefined, id }), true)
            }
          />
        </header>
        {data === undefined &&
          (problem === undefined ? <Loading shown={isSlow} what="the sessions" /> : <Problem error={problem} />)}
        {data !== undefined && data.sessions.length === 0 && <Empty>{nothingFound(data, find)}</Empty>}
        {data !== undefined && find !== "" && data.unsearched.length > 0 && (
          <p>
            Only a client's own server knows its address. Search also in the console of{" "}
            {data.unsearched.map(({ id, host }) => `server ${id} (${host})`).join(" and of ")}.
          </p>
        )}
        {data !== undefined && data.sessions.length > 0 && <Table {...data} open={id} find={find} />}
        {data?.sessions.some(({ address }) => address === undefined) === true && (
          <p class="quiet">Where a dash stands, only the console of the client's own server knows more.</p>
        )}
        {data !== undefined && data.found > data.sessions.length && (
          <p class="quiet">
            {counted(data.found - data.sessions.length, "more is", "more are")} not listed. Part of an address finds
            them.
          </p>
        )}
      </section>
      {id !== undefined && <SessionPanel key={id} id={id} find={find} onEnded={again} />}
    </main>
  );
}

function nothingFound({ unsearched }: SessionsAnswer, find: string): string {
  if (find === "") return "No client is connected.";
  return unsearched.length === 0
    ? `No session has “${find}” in its address or id.`
    : `No client of this server has “${find}” in its address or session id.`;
}

function summary({ total, sessions }: SessionsAnswer): string {
  const here = sessions.filter(({ address }) => address !== undefined).length;
  const all = counted(total, "session", "sessions");
  return here === total || sessions.length < total ? all : `${all}, ${count(here)} with this server`;
}

function Table({
  sessions,
  now,
  open,
  find,
}: SessionsAnswer & { readonly open: string | undefined; readonly find: string }) {
  return (
    <table>
      <thead>
        <tr>
          <th scope="col">Client</th>
          <th scope="col" title="The server that has its connection">
            Server
          </th>
          <th scope="col" title="When the server last answered it">
            Last seen
          </th>
          <th scope="col" class="figure" title="The session expires after this long without a request">
            Timeout
          </th>
          <th scope="col" class="figure" title="Znodes that go with the session">
            Ephemerals
          </th>
          <th scope="col" class="figure">
            Watches
          </th>
          <th scope="col" class="figure" title="Requests that wait for an answer">
            Outstanding
          </th>
        </tr>
      </thead>
      <tbody>
        {sessions.map((session) => (
          <tr key={session.id} class={session.id === open ? "selected" : undefined}>
            <td>
              <a
                href={hashOf("sessions", undefined, { find: find || undefined, id: session.id })}
                title={`Session ${session.id}`}
              >
                {session.address ?? `session ${session.id}`}
              </a>
              {session.console && <span class="quiet"> this console</span>}
            </td>
            <td data-name="Server">{session.server ?? <Elsewhere />}</td>
            <td data-name="Last seen">{session.heardAt === undefined ? <Elsewhere /> : ago(now - session.heardAt)}</td>
            <td data-name="Timeout" class="figure">
              {span(session.timeoutMs)}
            </td>
            <td data-name="Ephemerals" class="figure">
              {count(session.ephemerals)}
            </td>
            <td data-name="Watches" class="figure">
              {session.address === undefined ? <Elsewhere /> : count(session.watches)}
            </td>
            <td data-name="Outstanding" class="figure">
              {session.outstanding === undefined ? <Elsewhere /> : count(session.outstanding)}
            </td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}

function Elsewhere() {
  return (
    <span class="quiet" title="Only the server that has its connection knows">
      –
    </span>
  );
}

interface PanelProps {
  readonly id: string;
  readonly find: string;
  onEnded(): void;
}

function SessionPanel({ id, find, onEnded }: PanelProps) {
  const [isEnding, setEnding] = useState(false);
  const button = useFocusReturn(isEnding);
  const begin = () => withLogin(() => setEnding(true));
  const { data, problem, isSlow } = usePoll(`session ${id}`, POLL_MS, (signal) =>
    get<SessionAnswer>("session", { id }, signal),
  );
  const close = hashOf("sessions", undefined, { find: find || undefined });
  return (
    <article class="session-panel">
      <header class="crumbs">
        <a class="back" href={close}>
          ‹ Sessions
        </a>
        <h1>{data?.session.address ?? `Session ${id}`}</h1>
      </header>
      {data === undefined ? (
        problem === undefined ? (
          <Loading shown={isSlow} what="the session" />
        ) : (
          <Problem error={problem} />
        )
      ) : (
        <>
          <p>
            Session <code>{id}</code>
            {data.session.local && ", of this server alone"}.{" "}
            {data.session.heardAt !== undefined && (
              <span title={exact(data.session.heardAt)}>Last seen {ago(data.now - data.session.heardAt)}. </span>
            )}
            It expires after {span(data.session.timeoutMs)} without a request.
          </p>
          {isEnding ? (
            <EndForm
              session={data.session}
              onCancel={() => setEnding(false)}
              onDone={() => {
                onEnded();
                go(close);
              }}
            />
          ) : (
            <p class="actions">
              <button ref={button} type="button" onClick={begin}>
                End the session …
              </button>
            </p>
          )}
          <h2>
            {data.session.ephemerals === 0
              ? "No znode goes with it"
              : `${counted(data.session.ephemerals, "znode goes", "znodes go")} with it`}
          </h2>
          <Paths paths={data.ephemerals} total={data.session.ephemerals} />
          {data.session.address !== undefined && (
            <>
              <h2>{data.watches.length === 0 ? "It watches nothing" : "It watches"}</h2>
              <Paths paths={data.watches} total={data.watches.length} />
            </>
          )}
        </>
      )}
    </article>
  );
}

function Paths({ paths, total }: { readonly paths: readonly string[]; readonly total: number }) {
  return (
    <>
      <ul class="paths">
        {paths.map((path) => (
          <li key={path}>
            <a href={treeHash(path)}>{path}</a>
          </li>
        ))}
      </ul>
      {total > paths.length && <p class="quiet">{counted(total - paths.length, "more is", "more are")} not listed.</p>}
    </>
  );
}

interface EndProps {
  readonly session: SessionRow;
  onDone(): void;
  onCancel(): void;
}

function EndForm({ session: { id, address, ephemerals }, onDone, onCancel }: EndProps) {
  const change = useChange();
  const end = (event: SubmitEvent) => {
    event.preventDefault();
    const request: EndSessionRequest = { id };
    void change.run(async () => {
      await post("end-session", request);
      onDone();
    });
  };
  const goes =
    ephemerals === 0
      ? "No znode goes with it."
      : `${counted(ephemerals, "znode goes", "znodes go")} with it, and locks that it holds.`;
  return (
    <form onSubmit={end}>
      <Confirm change={change} label="End the session" onCancel={onCancel}>
        Ends the session of {address ?? id} as if it had expired. {goes}
      </Confirm>
    </form>
  );
}
