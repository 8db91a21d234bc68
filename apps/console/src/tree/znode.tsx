/** One znode: the recipe that it belongs to, its data, its ACL, and who watches it. */
import type { ZnodeAnswer } from "@rookery/admin/internal/console";
import type { ComponentChildren } from "preact";
import { useLayoutEffect, useState } from "preact/hooks";
import { go, hashOf, treeHash } from "../shared/address.ts";
import { useFocusReturn } from "../shared/focus.ts";
import { Empty, Loading, Problem } from "../shared/notes.tsx";
import { usePoll } from "../shared/poll.ts";
import { get, Refused } from "../shared/server.ts";
import { withLogin } from "../shared/user.tsx";
import { ago, bytes, count, counted, exact, span } from "../shared/words.ts";
import { AclTab } from "./acl-tab.tsx";
import { nameOf, parentOf } from "./branches.ts";
import { CreateForm, DeleteForm } from "./create-delete.tsx";
import { DataTab } from "./data-tab.tsx";
import { JobsTab } from "./jobs-tab.tsx";
import { LiveTab } from "./live-tab.tsx";

const TABS = ["data", "jobs", "acl", "who", "live"] as const;
type Tab = (typeof TABS)[number];
const TAB_NAMES: Readonly<Record<Tab, string>> = {
  data: "Data",
  jobs: "Jobs",
  acl: "ACL",
  who: "Watchers",
  live: "Live",
};
const POLL_MS = 2000;

export interface ZnodeProps {
  readonly path: string;
  readonly query: URLSearchParams;
  onChanged(): void;
}

/** The forms with typed text stay when the znode is deleted, or can no longer be read. */
export function ZnodePanel({ path, query, onChanged }: ZnodeProps) {
  const [isCreating, setCreating] = useState(false);
  const [isDeleting, setDeleting] = useState(false);
  const { data, problem, isSlow, again } = usePoll(`znode ${path}`, POLL_MS, (signal) =>
    get<ZnodeAnswer>("znode", { path }, signal),
  );
  const tab = TABS.find((each) => each === query.get("tab")) ?? "data";
  const form = query.get("as");
  // Whoever has changed the view has agreed to discard what was typed.
  useLayoutEffect(() => setCreating(false), [tab, form]);
  // An editor closes only when its change is on the screen, so that the next edit begins from there.
  const done = () => {
    onChanged();
    return again();
  };
  const beginCreate = () => withLogin(() => setCreating(true));
  const beginDelete = () => withLogin(() => setDeleting(true));
  const createButton = useFocusReturn(isCreating);
  const deleteButton = useFocusReturn(isDeleting);
  return (
    <article class="znode-panel" aria-label={path}>
      <Crumbs path={path} />
      {data === undefined ? (
        problem === undefined ? (
          <Loading shown={isSlow} what={path} />
        ) : (
          <Gone path={path} problem={problem} />
        )
      ) : (
        <>
          {data.meaning !== undefined && (
            <p class="meaning">
              <b>{data.meaning.what === "place" ? "" : `${capital(data.meaning.what)}: `}</b>
              {data.meaning.what === "place" ? capital(data.meaning.text) : data.meaning.text}.{" "}
              {tab !== "who" && <a href={treeHash(path, { tab: "who" })}>Watchers</a>}
            </p>
          )}
          {data.isQueue && data.meaning === undefined && (
            <p class="meaning">
              <b>Job queue.</b> {tab !== "jobs" && <a href={treeHash(path, { tab: "jobs" })}>Show its jobs</a>}
            </p>
          )}
          <Facts {...data} />
          <p class="actions">
            <button ref={createButton} type="button" onClick={beginCreate} disabled={data.kind === "ephemeral"}>
              Create a child …
            </button>
            <button ref={deleteButton} type="button" onClick={beginDelete} disabled={path === "/"}>
              Delete …
            </button>
          </p>
        </>
      )}
      {isCreating && <CreateForm parent={path} onDone={onChanged} onClose={() => setCreating(false)} />}
      {isDeleting && (
        <DeleteForm
          znode={data}
          onDone={() => {
            setDeleting(false);
            onChanged();
            go(treeHash(parentOf(path)));
          }}
          onCancel={() => setDeleting(false)}
        />
      )}
      {data !== undefined && <Tabs {...data} tab={tab} />}
      {tab === "data" && <DataTab key={form} path={path} znode={data} form={form} onDone={done} />}
      {tab === "jobs" && data !== undefined && <JobsTab path={path} query={query} />}
      {tab === "acl" && <AclTab path={path} znode={data} onDone={done} />}
      {tab === "who" && data !== undefined && <WhoTab {...data} />}
      {tab === "live" && (data !== undefined || isMissing(problem)) && <LiveTab path={path} />}
    </article>
  );
}

function Tabs({ path, watchers, watchersMore, isQueue, tab }: ZnodeAnswer & { readonly tab: Tab }) {
  return (
    <nav class="tabs" aria-label="About this znode">
      {TABS.filter((each) => each !== "jobs" || isQueue || tab === each).map((each) => (
        <a key={each} href={treeHash(path, { tab: each === "data" ? undefined : each })} aria-current={each === tab}>
          {TAB_NAMES[each]}
          {each === "who" && watchers.length > 0 && ` ${count(watchers.length)}${watchersMore ? "+" : ""}`}
        </a>
      ))}
    </nav>
  );
}

function capital(text: string): string {
  return text.slice(0, 1).toUpperCase() + text.slice(1);
}

function Crumbs({ path }: { readonly path: string }) {
  const [copied, setCopied] = useState(false);
  const parts = path === "/" ? [] : path.split("/").slice(1);
  const copy = async () => {
    await navigator.clipboard.writeText(path);
    setCopied(true);
    setTimeout(() => setCopied(false), 2000);
  };
  return (
    <header class="crumbs">
      <a class="back" href={hashOf("tree")}>
        ‹ Tree
      </a>
      <h1>
        <a href={treeHash("/")}>/</a>
        {parts.map((part, at) => {
          const above = `/${parts.slice(0, at + 1).join("/")}`;
          return (
            <span key={above}>
              {at > 0 && "/"}
              {at === parts.length - 1 ? part : <a href={treeHash(above)}>{part}</a>}
            </span>
          );
        })}
      </h1>
      {navigator.clipboard !== undefined && (
        <button type="button" onClick={copy}>
          {copied ? "Copied" : "Copy path"}
        </button>
      )}
    </header>
  );
}

function isMissing(problem: Error | undefined): boolean {
  return problem instanceof Refused && problem.refusal.code === "missing";
}

function Gone({ path, problem }: { readonly path: string; readonly problem: Error }) {
  if (!isMissing(problem)) return <Problem error={problem} />;
  return (
    <Empty>
      There is no <code>{nameOf(path) || "/"}</code> here, or no longer.{" "}
      <a href={treeHash(parentOf(path))}>Go to {parentOf(path)}</a>
    </Empty>
  );
}

function Fact({ name, children }: { readonly name: string; readonly children: ComponentChildren }) {
  return (
    <div>
      <dt>{name}</dt>
      <dd>{children}</dd>
    </div>
  );
}

const KINDS = {
  persistent: "persistent",
  ephemeral: "ephemeral",
  container: "container: deleted after its last child",
  ttl: "with a time to live",
} as const;

function Facts({ kind, ttlMs, stat, now, ownerAddress }: ZnodeAnswer) {
  return (
    <dl class="facts">
      <Fact name="Changed">
        <span title={`${exact(stat.changedAt)}\nzxid ${stat.mzxid}`}>
          {stat.changedAt === 0 ? "at the beginning" : ago(now - stat.changedAt)}
        </span>
      </Fact>
      <Fact name="Created">
        <span title={`${exact(stat.createdAt)}\nzxid ${stat.czxid}`}>
          {stat.createdAt === 0 ? "at the beginning" : ago(now - stat.createdAt)}
        </span>
      </Fact>
      <Fact name="Version">
        <span title={`Data ${stat.version}, children ${stat.cversion}, ACL ${stat.aversion}`}>
          {count(stat.version)}
        </span>
      </Fact>
      <Fact name="Data">{bytes(stat.bytes)}</Fact>
      <Fact name="Children">{count(stat.children)}</Fact>
      <Fact name="Mode">
        {kind === "ephemeral" ? (
          <>
            ephemeral, of{" "}
            <a href={hashOf("sessions", undefined, { id: stat.owner })}>{ownerAddress ?? `session ${stat.owner}`}</a>
          </>
        ) : kind === "ttl" && ttlMs !== undefined ? (
          `goes when unchanged for ${span(ttlMs)}`
        ) : (
          KINDS[kind]
        )}
      </Fact>
    </dl>
  );
}

const WATCHES = {
  data: "once, its next change",
  children: "once, its children",
  persistent: "every change",
  recursive: "every change here and below",
} as const;

function WhoTab({ meaning, watchers, watchersMore, now }: ZnodeAnswer) {
  return (
    <section>
      {meaning !== undefined && (
        <>
          <h2>In line</h2>
          <ol class="line">
            {meaning.line.map(({ path, who, since, holds, session }) => (
              <li key={path}>
                <span class="turn">{holds ? <b>has it</b> : "waits"}</span>
                <a href={treeHash(path)} title={path}>
                  {who}
                </a>
                <span class="quiet" title={exact(since)}>
                  {span(now - since)}
                </span>
                {session !== undefined && <a href={hashOf("sessions", undefined, { id: session })}>session</a>}
              </li>
            ))}
          </ol>
          {meaning.waiting > meaning.line.length && (
            <p class="quiet">{counted(meaning.waiting, "waits", "wait")} in all.</p>
          )}
        </>
      )}
      <h2>Watched by</h2>
      {watchers.length === 0 ? (
        <Empty>No client of this server watches it. Clients of other servers are listed there.</Empty>
      ) : (
        <ul class="watchers">
          {watchers.map(({ session, address, kind, path }) => (
            <li key={`${session} ${kind} ${path}`}>
              <a href={hashOf("sessions", undefined, { id: session })}>{address}</a>
              <span>
                {WATCHES[kind]}
                {kind === "recursive" && (
                  <>
                    {" "}
                    (from <a href={treeHash(path)}>{path}</a>)
                  </>
                )}
              </span>
            </li>
          ))}
        </ul>
      )}
      {watchersMore && <p class="quiet">And more: only the first {watchers.length} are listed.</p>}
    </section>
  );
}
