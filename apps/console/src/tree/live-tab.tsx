/** What changes at a znode and below it, as it happens, for as long as the tab can be seen. */
import type { LiveEvent } from "@rookery/admin/internal/console";
import { useEffect, useState } from "preact/hooks";
import { treeHash } from "../shared/address.ts";
import { Empty } from "../shared/notes.tsx";
import { clock, exact } from "../shared/words.ts";

const KEPT = 200;
const RETRY_MS = 3000;

const WORDS = {
  created: "created",
  changed: "changed",
  deleted: "deleted",
  missed: "changes may be missing here",
} as const;

type Listed = LiveEvent & { readonly id: number };

export function LiveTab({ path }: { readonly path: string }) {
  const [events, setEvents] = useState<readonly Listed[]>([]);
  const [isOn, setOn] = useState<boolean>();
  useEffect(() => {
    let source: EventSource | undefined;
    let last = 0;
    let retry: ReturnType<typeof setTimeout> | undefined;
    const open = () => {
      clearTimeout(retry);
      source?.close();
      if (document.hidden) return;
      source = new EventSource(`console/api/live?${new URLSearchParams({ path })}`);
      source.onopen = () => {
        setOn(true);
        const gap: Listed = { id: ++last, at: Date.now(), type: "missed", path };
        setEvents((before) => (before.length === 0 || before[0]?.type === "missed" ? before : [gap, ...before]));
      };
      // A browser does not try again after a refusal.
      source.onerror = () => {
        setOn(false);
        source?.close();
        retry = setTimeout(open, RETRY_MS);
      };
      source.onmessage = ({ data }: MessageEvent<string>) => {
        const fresh = (JSON.parse(data) as LiveEvent[]).map((event) => ({ ...event, id: ++last }));
        setEvents((before) => [...fresh.reverse(), ...before].slice(0, KEPT));
      };
    };
    open();
    document.addEventListener("visibilitychange", open);
    return () => {
      clearTimeout(retry);
      source?.close();
      document.removeEventListener("visibilitychange", open);
    };
  }, [path]);
  // Show nothing until the server has set the watch, since a change before that would be missed.
  if (isOn === undefined) return null;
  const pause = !isOn && <Empty>The server does not tell of changes at the moment. It is asked again by itself.</Empty>;
  if (events.length === 0)
    return pause || <Empty>Changes here and below show as they happen. None has come yet.</Empty>;
  const now = Date.now();
  return (
    <>
      {pause}
      <ol class="live">
        {events.map(({ id, at, type, path: where }) => (
          <li key={id}>
            <time title={exact(at)}>{clock(at, now, true)}</time>
            <span class={type === "missed" ? "look" : undefined}>{WORDS[type]}</span>
            {type !== "missed" && <a href={treeHash(where)}>{where}</a>}
          </li>
        ))}
      </ol>
    </>
  );
}
