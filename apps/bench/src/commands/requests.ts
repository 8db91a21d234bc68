/** `requests`: throughput, latency and CPU time of small requests, on one server and on three. */
import { readFlags, someOf, UsageError, whether } from "@rookery/testkit/flags";
import { CASES, measureCases } from "../load/cases.ts";
import { fromFreshStarts, PAIR_FLAGS } from "../measure/pairs.ts";
import { peersFlag, peersOf } from "../peers/peers.ts";
import { useTls } from "../peers/secure.ts";
import { printFigures } from "../report/table.ts";
import { DELAY_FLAG, withPeerDelay } from "../system/peer-delay.ts";

export const REQUESTS_FLAGS = {
  peers: peersFlag(),
  servers: someOf("sizes of the ensembles", ["1", "3"]),
  cases: someOf("which loads", Object.keys(CASES)),
  delay: DELAY_FLAG,
  tls: whether("clients use TLS"),
  ...PAIR_FLAGS,
};

export async function requests(words: readonly string[]): Promise<number> {
  const options = readFlags(words, REQUESTS_FLAGS);
  if (options.delay > 0 && options.servers.includes("1")) throw new UsageError("--delay needs --servers 3");
  if (options.tls) await useTls();
  const peers = await peersOf(options.peers);
  return withPeerDelay(options.delay, async (delayed) => {
    const figures = [];
    for (const servers of options.servers) {
      const measure = () => measureCases(peers.map(delayed), Number(servers), options.cases, options);
      figures.push(...(await fromFreshStarts(options.starts, measure)));
    }
    printFigures(peers, figures, options.json);
    return 0;
  });
}
