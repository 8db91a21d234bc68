/** One znode: the recipe that it belongs to, its data, its ACL, and who watches it. */
import type { ZnodeAnswer } from "@rookery/admin/internal/console";
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { go, hashOf, treeHash } from "../shared/address.ts";
import { useFocusReturn } from "../shared/focus.ts";
import { Empty, Loading, Problem } from "../shared/notes.tsx";
import { get, Refused, usePoll } from "../shared/server.ts";
import { useLoggedIn, useUser } from "../shared/user.tsx";
import { ago, bytes, count, counted, exact, span } from "../shared/words.ts";
import { AclTab } from "./acl-tab.tsx";
import { nameOf, parentOf } from "./branches.ts";
import { CreateForm, DeleteForm } from "./create-delete.tsx";
import { DataTab } from "./data-tab.tsx";
import { LiveTab } from "./live-tab.tsx";

const TABS = ["data", "acl", "who", "live"] as const;
type Tab = (typeof TABS)[number];
const TAB_NAMES: Readonly<Record<Tab, string>> = { data: "Data", acl: "ACL", who: "Watchers", live: "Live" };
const POLL_MS = 3000;

export interface ZnodeProps {
  readonly path: string;
  readonly query: URLSearchParams;
  /** Incremented when the tree has seen a change of this znode. */
  readonly version: number;
  onChanged(path: string): void;
}

export function ZnodePanel({ path, query, version, onChanged }: ZnodeProps) {
  const user = useUser();
  const [act, setAct] = useState<"create" | "delete">();
  const key = `${path}\n${user ?? ""}\n${version}`;
  const { data, problem, isSlow, again } = useLastAnswer(path, key);
  const tab = TABS.find((each) => each === query.get("tab")) ?? "data";
  const done = (changed: string) => {
    setAct(undefined);
    again();
    onChanged(changed);
  };
  const beginCreate = useLoggedIn(`create below ${path}`, () => setAct("create"));
  const beginDelete = useLoggedIn(`delete ${path}`, () => setAct("delete"));
  const createButton = useFocusReturn(act === "create");
  const deleteButton = useFocusReturn(act === "delete");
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
          <Facts {...data} />
          <p class="actions">
            <button ref={createButton} type="button" onClick={beginCreate} disabled={data.kind === "ephemeral"}>
              Create a child …
            </button>
            <button ref={deleteButton} type="button" onClick={beginDelete} disabled={path === "/"}>
              Delete …
            </button>
          </p>
          {act === "create" && <CreateForm parent={path} onDone={done} onCancel={() => setAct(undefined)} />}
          {act === "delete" && (
            <DeleteForm
              znode={data}
              onDone={() => {
                setAct(undefined);
                onChanged(path);
                go(treeHash(parentOf(path)));
              }}
              onCancel={() => setAct(undefined)}
            />
          )}
          <nav class="tabs" aria-label="About this znode">
            {TABS.map((each) => (
              <a
                key={each}
                href={treeHash(path, { tab: each === "data" ? undefined : each })}
                aria-current={each === tab}
              >
                {TAB_NAMES[each]}
                {each === "who" &&
                  data.watchers.length > 0 &&
                  ` ${count(data.watchers.length)}${data.watchersMore ? "+" : ""}`}
              </a>
            ))}
          </nav>
          {tab === "data" && <DataTab key={path} znode={data} form={query.get("as")} onDone={done} />}
          {tab === "acl" && <AclTab key={path} znode={data} onDone={done} />}
          {tab === "who" && <WhoTab {...data} />}
          {tab === "live" && <LiveTab key={path} path={path} />}
        </>
      )}
    </article>
  );
}

/** The last answer about a path stays until the next one is there, so that nothing jumps. */
function useLastAnswer(path: string, key: string) {
  const polled = usePoll(key, POLL_MS, (signal) => get<ZnodeAnswer>("znode", { path }, signal));
  const [kept, setKept] = useState<ZnodeAnswer>();
  if (polled.data !== undefined && polled.data !== kept) setKept(polled.data);
  const isGone = polled.problem instanceof Refused && polled.data === undefined;
  const data = polled.data ?? (kept?.path === path && !isGone ? kept : undefined);
  return { ...polled, data };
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

function Gone({ path, problem }: { readonly path: string; readonly problem: Error }) {
  if (!(problem instanceof Refused) || problem.refusal.code !== "missing") return <Problem error={problem} />;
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
