/** The jobs of a queue: who runs which, why one has failed, and the buttons to pause, retry and remove. */
import type { JobRow, JobsAnswer, JobsRequest } from "@rookery/admin/internal/console";
import { useState } from "preact/hooks";
import { go, treeHash } from "../shared/address.ts";
import { Empty, Loading, Problem } from "../shared/notes.tsx";
import { usePoll } from "../shared/poll.ts";
import { get, post } from "../shared/server.ts";
import { withLogin } from "../shared/user.tsx";
import { count, counted, exact, span } from "../shared/words.ts";
import { Confirm, useChange } from "./change.tsx";

const STATES = ["active", "retrying", "waiting", "delayed", "failed"] as const satisfies JobRow["state"][];
const POLL_MS = 2000;

/** A change that waits for its confirmation. It concerns the job as it was shown. */
type Asked = { readonly action: "pause" | "resume" } | { readonly action: "retry" | "remove"; readonly job: JobRow };

export function JobsTab({ path, query }: { readonly path: string; readonly query: URLSearchParams }) {
  const [asked, setAsked] = useState<Asked>();
  const id = query.get("id") || undefined;
  const after = query.get("after") || undefined;
  const state = STATES.find((each) => each === query.get("state")) ?? "active";
  const selection = id !== undefined ? { id } : { state, ...(after !== undefined && { after }) };
  const { data, problem, isSlow, again } = usePoll(`jobs ${path} ${JSON.stringify(selection)}`, POLL_MS, (signal) =>
    get<JobsAnswer>("jobs", { path, ...selection }, signal),
  );
  const hash = (view: Record<string, string | undefined>) => treeHash(path, { tab: "jobs", ...view });
  const ask = (change: Asked) => withLogin(() => setAsked(change));
  const find = (event: SubmitEvent) => {
    event.preventDefault();
    go(hash({ id: String(new FormData(event.currentTarget as HTMLFormElement).get("id")) || undefined }));
  };
  return (
    <section class="jobs">
      <div class="actions">
        <nav class="states" aria-label="State of the jobs">
          {STATES.map((each) => (
            <a key={each} href={hash({ state: each })} aria-current={id === undefined && each === state}>
              {each}
            </a>
          ))}
        </nav>
        <form onSubmit={find}>
          <input key={id} name="id" type="search" defaultValue={id} placeholder="Find by id" aria-label="Job id" />
        </form>
        {data !== undefined && (
          <button type="button" onClick={() => ask({ action: data.isPaused ? "resume" : "pause" })}>
            {data.isPaused ? "Resume …" : "Pause …"}
          </button>
        )}
      </div>
      {data?.isPaused === true && (
        <p role="status">
          <span class="look">▲</span> This queue is paused: no job begins.
        </p>
      )}
      {asked !== undefined && (
        <ChangeForm
          key={JSON.stringify(asked)}
          path={path}
          asked={asked}
          onDone={() => again().then(() => setAsked(undefined))}
          onCancel={() => setAsked(undefined)}
        />
      )}
      {data === undefined ? (
        problem === undefined ? (
          <Loading shown={isSlow} what="the jobs" />
        ) : (
          <Problem error={problem} />
        )
      ) : data.jobs.length > 0 ? (
        <Table {...data} onAsk={ask} />
      ) : (
        <Empty>
          {id !== undefined
            ? "There is no job with this id. It may have been completed."
            : `No job is ${state}${after === undefined && data.next === undefined ? "" : " on this page"}.`}
        </Empty>
      )}
      <p class="actions">
        {after !== undefined && <a href={hash({ state })}>‹ First page</a>}
        {data?.next !== undefined && <a href={hash({ state, after: data.next })}>Next page ›</a>}
      </p>
    </section>
  );
}

function Table({ jobs, now, onAsk }: JobsAnswer & { onAsk(change: Asked): void }) {
  return (
    <table>
      <thead>
        <tr>
          <th scope="col">Job</th>
          <th scope="col">State</th>
          <th scope="col">Worker</th>
          <th scope="col">Failed attempts</th>
          <td />
        </tr>
      </thead>
      {jobs.map((job) => (
        <tbody key={job.path}>
          <tr>
            <td>
              <a href={treeHash(job.path)} title={job.path}>
                {job.id}
              </a>
              {job.tickMs !== undefined && <div class="quiet">tick {new Date(job.tickMs).toJSON()}</div>}
            </td>
            <td>
              <State job={job} now={now} />
            </td>
            <td>{job.worker ?? <span class="quiet">{job.state === "active" ? "unknown" : "–"}</span>}</td>
            <td>
              {job.attempts === undefined ? <span class="quiet">hidden by its ACL</span> : count(job.attempts)}
              {job.crashes !== undefined && job.crashes > 0 && `, and ${counted(job.crashes, "crash", "crashes")}`}
            </td>
            <td class="buttons">
              {job.state !== "waiting" && job.state !== "delayed" && (
                <button type="button" aria-label={`Retry ${job.id}`} onClick={() => onAsk({ action: "retry", job })}>
                  Retry …
                </button>
              )}{" "}
              <button type="button" aria-label={`Remove ${job.id}`} onClick={() => onAsk({ action: "remove", job })}>
                Remove …
              </button>
            </td>
          </tr>
          {job.lastError !== undefined && (
            <tr>
              <td colSpan={5}>
                <details>
                  <summary>
                    <span class="quiet">Last error:</span> {job.lastError.split("\n", 1)[0]}
                  </summary>
                  <pre class="text">{job.lastError}</pre>
                </details>
              </td>
            </tr>
          )}
        </tbody>
      ))}
    </table>
  );
}

function State({ job, now }: { readonly job: JobRow; readonly now: number }) {
  const { state, startedMs, failedMs, dueMs, addedMs } = job;
  const [at, text] =
    dueMs !== undefined
      ? [dueMs, `, due in ${span(dueMs - now)}`]
      : failedMs !== undefined
        ? [failedMs, ` ${span(now - failedMs)} ago`]
        : startedMs !== undefined
          ? [startedMs, ` for ${span(now - startedMs)}`]
          : [addedMs, addedMs === undefined ? "" : `, added ${span(now - addedMs)} ago`];
  return <span title={at === undefined ? undefined : exact(at)}>{`${state}${text}`}</span>;
}

interface ChangeProps {
  readonly path: string;
  readonly asked: Asked;
  onDone(): Promise<void>;
  onCancel(): void;
}

const LABELS = { pause: "Pause", resume: "Resume", retry: "Retry", remove: "Remove" } as const;

function ChangeForm({ path, asked, onDone, onCancel }: ChangeProps) {
  const change = useChange();
  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    const request: JobsRequest =
      "job" in asked
        ? { path, action: asked.action, job: asked.job.path, force: asked.job.state === "active" }
        : { path, action: asked.action };
    void change.run(async () => {
      await post("jobs", request);
      await onDone();
    });
  };
  return (
    <form class="delete" onSubmit={submit} ref={reveal}>
      <Confirm change={change} label={LABELS[asked.action]} onCancel={onCancel}>
        {effectOf(asked)}
      </Confirm>
    </form>
  );
}

/** The form is above a table that may be long. */
function reveal(form: HTMLFormElement | null): void {
  form?.scrollIntoView({ block: "nearest" });
}

function effectOf(asked: Asked): string {
  if (!("job" in asked))
    return asked.action === "pause"
      ? "No job begins until the queue is resumed. Running jobs go on, and jobs are still added."
      : "The workers take jobs again.";
  const { id, state, worker = "its worker" } = asked.job;
  const first = state === "active" ? `Aborts the run on ${worker}. ` : "";
  return asked.action === "retry"
    ? `${first}Runs ${id} again as soon as a worker is free.`
    : `${first}Deletes ${id}. Nothing brings it back.`;
}
