/** The four-letter words. Each connection beside them has an ephemeral and a watch. */
import { fourLetterWord } from "@rookery/testkit/server";
import { childOf, znode } from "../fixtures.ts";
import { inTurn, type Row, times } from "../row.ts";
import { create, FLAGS, get, type Request, send, sessionsOf } from "./requests.ts";

/** Words that have little to say share a row. `stmk` takes a mask of eight bytes, here ZooKeeper's default. */
const GROUPS = [
  ...["srvr", "stat", "mntr", "cons", "dump", "wchs"].map((word) => [word]),
  ["ruok", "isro"],
  ["conf", "envi", "dirs", "hash"],
  ["crst", "srst", "gtmk", "stmk\0\0\0\0\0\0\x01\x32"],
];

function wordRow(words: readonly string[]): Row {
  return {
    name: `${words.map((word) => word.slice(0, 4)).join(", ")} with # connections`,
    sizes: [10, 2000],
    isLinear: true,
    isUncounted: true,
    given: znode,
    async prepare(stage) {
      const { path, size, serverPort } = stage;
      const sessions = await sessionsOf({ ...stage, port: serverPort }, size);
      const own = (at: number) => [create(childOf(path, at), FLAGS.ephemeral), get(childOf(path, at), true)];
      await times(size, (at) => send(sessions[at] as (typeof sessions)[0], 2, (step) => own(at)[step] as Request), 20);
      return inTurn(async () => {
        for (const word of words) {
          if ((await fourLetterWord(serverPort, word)) === "") throw new Error(`${word} had no answer`);
        }
      });
    },
  };
}

export const WORD_ROWS: readonly Row[] = [
  ...GROUPS.map(wordRow),
  ...["wchc", "wchp"].map((word) => ({
    ...wordRow([word]),
    buys: "a report in chunks, which holds up no write and waits for its reader",
  })),
  { ...wordRow(["well"]), alone: "ZooKeeper lacks this word" },
];
