/** The page's routing. Every view has a URL that can be shared, and a znode's path appears in it unchanged. */
import { Store, useStore } from "./store.ts";
import { mayLeave } from "./unsaved.ts";

export type Screen = "ensemble" | "load" | "tree" | "sessions" | "limits" | "capacity";

const SCREENS: readonly Screen[] = ["ensemble", "load", "tree", "sessions", "limits", "capacity"];

export interface Address {
  readonly screen: Screen;
  /** The znode's path on the tree screen; undefined when no znode is open. */
  readonly path: string | undefined;
  readonly query: URLSearchParams;
}

function addressOf(hash: string): Address {
  const [place = "", query = ""] = split(hash.replace(/^#\/?/, ""), "?");
  const [name, rest] = split(place, "/");
  const screen = SCREENS.find((each) => each === name) ?? "ensemble";
  const path =
    screen === "tree" && place.length > name.length ? `/${rest.split("/").map(decoded).join("/")}` : undefined;
  return { screen, path, query: new URLSearchParams(query) };
}

export function hashOf(
  screen: Screen,
  path?: string,
  query: Readonly<Record<string, string | undefined>> = {},
): string {
  const place = path === undefined ? "" : path.split("/").map(encodeURIComponent).join("/");
  const pairs = Object.entries(query).filter((pair): pair is [string, string] => pair[1] !== undefined);
  const asked = new URLSearchParams(pairs).toString();
  return `#/${screen}${place}${asked === "" ? "" : `?${asked}`}`;
}

export function treeHash(path: string, query: Readonly<Record<string, string | undefined>> = {}): string {
  return hashOf("tree", path, query);
}

export function go(hash: string, replace = false): void {
  if (!replace) location.hash = hash;
  else {
    history.replaceState(null, "", hash);
    dispatchEvent(new HashChangeEvent("hashchange"));
  }
}

const shown = new Store(addressOf(location.hash));
let shownUrl = location.href;

addEventListener("hashchange", () => {
  if (location.href === shownUrl) return;
  if (!mayLeave()) return history.replaceState(null, "", shownUrl);
  shownUrl = location.href;
  shown.set(addressOf(location.hash));
});

export function useAddress(): Address {
  return useStore(shown);
}

function split(text: string, at: string): readonly [string, string] {
  const place = text.indexOf(at);
  return place < 0 ? [text, ""] : [text.slice(0, place), text.slice(place + 1)];
}

/** A typed URL may contain a per cent sign that is not part of an escape. */
function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}
