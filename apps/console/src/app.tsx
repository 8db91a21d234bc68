/** What all screens share: the navigation, the logged-in user, and whether the server answers. */
import type { LoginAnswer } from "@rookery/admin/internal/console";
import { useEffect, useLayoutEffect, useState } from "preact/hooks";
import { CapacityScreen } from "./capacity/capacity.tsx";
import { EnsembleScreen } from "./ensemble/ensemble.tsx";
import { Keys } from "./keys.tsx";
import { LimitsScreen } from "./limits/limits.tsx";
import { LoadScreen } from "./load/load.tsx";
import { SessionsScreen } from "./sessions/sessions.tsx";
import { hashOf, type Screen, useAddress } from "./shared/address.ts";
import { type Staleness, usePoll, useStaleness } from "./shared/poll.ts";
import { get, Lost } from "./shared/server.ts";
import { Login, setUser } from "./shared/user.tsx";
import { exact, span } from "./shared/words.ts";
import { TreeScreen } from "./tree/tree.tsx";

const SCREENS: readonly (readonly [Screen, string])[] = [
  ["ensemble", "Ensemble"],
  ["load", "Load"],
  ["tree", "Tree"],
  ["sessions", "Sessions"],
  ["limits", "Limits"],
  ["capacity", "Capacity"],
];

const LOGIN_POLL_MS = 2000;

export function App() {
  const address = useAddress();
  const { screen, path } = address;
  const staleness = useStaleness();
  useEffect(() => {
    const name = SCREENS.find(([each]) => each === screen)?.[1];
    document.title = `${path ?? name} – Rookery ${location.host}`;
  }, [screen, path]);
  // Another tab may log in or out, and a login ends when the server restarts.
  const { data: login } = usePoll("login", LOGIN_POLL_MS, (signal) => get<LoginAnswer>("login", {}, signal));
  useLayoutEffect(() => {
    if (login !== undefined) setUser(login.user);
  }, [login]);
  return (
    <div class={staleness === undefined ? "app" : "app lost"}>
      <header class="top">
        <b title="The server whose console this is">Rookery</b>
        <nav aria-label="Screens">
          {SCREENS.map(([each, name]) => (
            <a key={each} href={hashOf(each)} aria-current={each === screen ? "page" : undefined}>
              {name}
            </a>
          ))}
        </nav>
        <span class="host quiet">{location.host}</span>
        <Keys />
        <Login />
      </header>
      {staleness !== undefined && <StaleBanner {...staleness} />}
      {screen === "ensemble" && <EnsembleScreen />}
      {screen === "load" && <LoadScreen address={address} />}
      {screen === "tree" && <TreeScreen address={address} />}
      {screen === "sessions" && <SessionsScreen address={address} />}
      {screen === "limits" && <LimitsScreen />}
      {screen === "capacity" && <CapacityScreen />}
    </div>
  );
}

function StaleBanner({ since, problem }: Staleness) {
  const [now, setNow] = useState(Date.now());
  useEffect(() => {
    const timer = setInterval(() => setNow(Date.now()), 1000);
    return () => clearInterval(timer);
  }, []);
  return (
    <p class="banner" role="alert">
      <span class="broken">■ {problem instanceof Lost ? "No answer" : "No current data"}</span> from {location.host}{" "}
      <time aria-live="off" title={`Since ${exact(since)}`}>
        for {span(now - since)}
      </time>
      . Retrying; the data below is stale. {problem instanceof Lost ? "" : problem.message}
    </p>
  );
}
