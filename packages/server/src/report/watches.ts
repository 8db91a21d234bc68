/**
 * The four-letter words `wchs`, `wchc` and `wchp`. They show data watches only, as in ZooKeeper. Source: WatchManager;
 * specification §10.1.
 */
import type { Watcher } from "@rookery/tree";
import type { Client } from "../member/clients/client.ts";
import type { Member } from "../member/member.ts";
import { inChunks, type Text } from "./chunks.ts";
import { publishedTextOf } from "./connections.ts";
import type { Report } from "./report.ts";

export function wchs({ member }: Report): string {
  const { watchers, paths, total } = member.base.tree.watches.summary();
  return `${watchers} connections watching ${paths} paths\nTotal watches:${total}\n`;
}

export function wchc({ member }: Report): Text {
  return inChunks(pathsByClient(member));
}

function* pathsByClient(member: Member): Generator<string> {
  const { tree } = member.base;
  for (const client of member.connections.clients) {
    let isFirst = true;
    for (const path of tree.watches.eachDataPathOf(client)) {
      if (isFirst) yield `${sessionOf(member, client)}\n`;
      isFirst = false;
      yield `\t${path}\n`;
    }
  }
  yield "\n";
}

export function wchp({ member }: Report): Text {
  return inChunks(clientsByPath(member));
}

function* clientsByPath(member: Member): Generator<string> {
  for (const [path, watchers] of member.base.tree.watches.dataWatches()) {
    yield `${path}\n`;
    for (const watcher of watchers) yield `\t${sessionOf(member, watcher)}\n`;
  }
  yield "\n";
}

/** The member registers only its clients as watchers. */
function sessionOf(member: Member, watcher: Watcher): string {
  return publishedTextOf(member, watcher as Client);
}
