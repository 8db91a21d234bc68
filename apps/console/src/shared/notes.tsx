/** Placeholders for when there is nothing else to show: loading, empty, lost, refused. */
import type { ComponentChildren } from "preact";
import { Lost, Refused } from "./server.ts";
import { askForLogin, useUser } from "./user.tsx";

export function Loading({ shown, what }: { readonly shown: boolean; readonly what: string }) {
  return (
    <p class="note quiet" aria-live="polite">
      {shown && `Asking for ${what} …`}
    </p>
  );
}

export function Empty({ children }: { readonly children: ComponentChildren }) {
  return <p class="note quiet">{children}</p>;
}

const NEEDS_LOGIN: ReadonlySet<string> = new Set(["login", "not admitted", "denied"]);

export function Problem({ error }: { readonly error: Error }) {
  const user = useUser();
  // The banner at the top of the page already reports that the server does not answer.
  if (error instanceof Lost) return <p class="note quiet">There is nothing to show yet.</p>;
  if (error instanceof Refused && error.refusal.isWell === true)
    return (
      <p class="note" role="status">
        {error.message}
      </p>
    );
  const isLook = error instanceof Refused && error.refusal.code !== "failed";
  const code = error instanceof Refused ? error.refusal.code : "";
  return (
    <p class="note" role="alert">
      <span class={isLook ? "look" : "broken"}>{isLook ? "▲" : "■"}</span> {error.message}{" "}
      {NEEDS_LOGIN.has(code) && (
        <button type="button" onClick={askForLogin}>
          {user === undefined ? "Log in" : "Use other credentials"}
        </button>
      )}
    </p>
  );
}
