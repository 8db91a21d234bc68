/**
 * The four-letter words: which words there are, who may ask them, and which report answers. Source: specification §2.7
 * and §10.1.
 */
import type { RecordedDigest } from "@rookery/tree";
import { hex64 } from "../java-text.ts";
import type { Client } from "../member/clients/client.ts";
import type { ServerOptions } from "../options.ts";
import type { Text } from "./chunks.ts";
import { conf, dirs } from "./conf.ts";
import { cons } from "./connections.ts";
import { envi } from "./environment.ts";
import { checksOf } from "./health.ts";
import { mntr } from "./mntr.ts";
import type { Report } from "./report.ts";
import { dump } from "./sessions.ts";
import { srvr, stat } from "./srvr.ts";
import { wchc, wchp, wchs } from "./watches.ts";
import type { FourLetterWord } from "./word-names.ts";

const NOT_SERVING = "This ZooKeeper instance is not currently serving requests";

type Answer = (report: Report, asker: Client, argument: Buffer) => Text;
type Answers = Readonly<Record<FourLetterWord, Answer>>;

/** These words are answered whether or not clients are served. */
const ALWAYS = {
  // Probes restart a server that answers anything else. `mntr` and `srvr` show whether it is healthy.
  ruok: () => "imok",
  isro: ({ member }) => (member.role.isReadOnly ? "ro" : member.role.serving ? "rw" : "null"),
  envi,
  gtmk: ({ traceMask }) => traceMask.toString(),
  stmk(report, _asker, argument) {
    report.traceMask = argument.readBigInt64BE(0);
    return report.traceMask.toString();
  },
  // Not a word of ZooKeeper. `rookery status` uses it to show why clients are not served.
  well: ({ member }) => `${checksOf(member).find(({ why }) => why !== undefined)?.why ?? "yes"}\n`,
  hash: ({ member }) => (member.role.serving ? hash(member.base.tree.digestLog) : NOT_SERVING),
} satisfies Partial<Answers>;

/** If a word has no answer here or above, this does not compile. */
const WHILE_SERVING: Omit<Answers, keyof typeof ALWAYS> = {
  srvr,
  stat,
  mntr,
  conf,
  cons,
  crst(report) {
    report.resetConnections();
    return "Connection stats reset.\n";
  },
  srst(report) {
    report.resetStatistics();
    return "Server stats reset.\n";
  },
  dirs,
  dump,
  wchs,
  wchc,
  wchp,
};

/** One line per digest. The zxid has no prefix. */
function hash(digests: readonly RecordedDigest[]): string {
  let text = "";
  for (const { epoch, counter, digest } of digests) text += `${hex64(epoch, counter)}: ${digest}\n`;
  return text;
}

/**
 * What telnet sends when it closes. The server recognises it, so that it is no malformed frame, and does not answer.
 */
const TELNET_CLOSE = "\xff\xf4\xff\xfd";

/** Every word as Latin-1, with the number of bytes that must follow it. A word that is refused needs none. */
export function wordArguments(options: ServerOptions): ReadonlyMap<string, number> {
  const words = [...Object.keys(ALWAYS), ...Object.keys(WHILE_SERVING), TELNET_CLOSE];
  return new Map(words.map((word) => [word, word === "stmk" && isAllowed(word, options) ? 8 : 0]));
}

/**
 * Returns the answer, or undefined if there is none. The caller is still among the member's clients and is counted
 * there.
 */
export function answerWord(word: string, argument: Buffer, asker: Client, report: Report): Text | undefined {
  const { stats } = report.member.base;
  asker.stats.countReceived();
  stats.metrics.packets_received++;
  stats.metrics.bytes_received_count += 4;
  if (word === TELNET_CLOSE) return undefined;
  const text = answer(word, argument, asker, report);
  if (text !== "") {
    asker.stats.countSent();
    stats.metrics.packets_sent++;
  }
  return text;
}

function answer(word: string, argument: Buffer, asker: Client, report: Report): Text {
  const { member } = report;
  if (!isAllowed(word, member.base.options)) return `${word} is not executed because it is not in the whitelist.\n`;
  const always = (ALWAYS as Readonly<Record<string, Answer>>)[word];
  if (always !== undefined) return always(report, asker, argument);
  if (!member.role.serving) return `${NOT_SERVING}\n`;
  return (WHILE_SERVING as Readonly<Record<string, Answer>>)[word]?.(report, asker, argument) ?? "";
}

/**
 * zkServer.sh needs srvr, and `rookery status` needs well. Clients that look for a server that takes writes need isro.
 */
function isAllowed(word: string, { fourLetterWords, ensemble }: ServerOptions): boolean {
  if (word === "srvr" || word === "well" || (word === "isro" && ensemble?.readOnly === true)) return true;
  return fourLetterWords === "*" || fourLetterWords.includes(word);
}
