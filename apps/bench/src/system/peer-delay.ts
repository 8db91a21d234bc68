/**
 * A delay between the servers of an ensemble, as between availability zones. The benchmark runs in a network namespace
 * of its own, where all TCP packets on 127.0.0.1 pass `link/delay-line.c`, except those of the client ports. So every
 * kind of server gets the same delay, with its usual configuration.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { networkInterfaces } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { temporaryDirectory } from "@rookery/testkit/cleanup";
import { wholeNumber } from "@rookery/testkit/flags";
import { HOST } from "@rookery/testkit/ports";
import { NotRun, outputOf, start, succeeds } from "@rookery/testkit/process";
import type { Peer } from "../peers/peer.ts";
import { runWithLibrary } from "./interop.ts";

export const DELAY_FLAG = wholeNumber("milliseconds between servers, each way; needs Linux and root", 0, 0, 100);

const SOURCE = fileURLToPath(new URL("../link/delay-line.c", import.meta.url));
const MTU = 65_535;
/** Lets packets for 127.0.0.1 leave through one device and return through another. */
const SYSCTLS = ["route_localnet=1", "accept_local=1", "rp_filter=0"].flatMap((setting) => {
  const [name, value] = setting.split("=");
  return ["all", "default"].map((devices) => `echo ${value} > /proc/sys/net/ipv4/conf/${devices}/${name}`);
});
/** The lowest `pref` decides. Preference 1 is for the client ports. */
const ROUTES = [
  "link set lo up",
  `link set delay mtu ${MTU} txqueuelen 32000 up`,
  `link set late mtu ${MTU} up`,
  `route add ${HOST}/32 dev delay src ${HOST} table 100`,
  "rule add pref 2 iif lo ipproto tcp lookup 100",
  "rule add pref 3 lookup local",
  "rule del pref 0",
];

/**
 * Runs `measure` with this delay between servers. It must start its servers through `delayed`.
 *
 * With a delay, the whole command runs again in a new namespace, which cannot download anything. So call this when
 * the peers have been prepared.
 * @returns The exit code.
 * @throws NotRun
 */
export async function withPeerDelay(
  delayMs: number,
  measure: (delayed: (peer: Peer) => Peer) => Promise<number>,
): Promise<number> {
  if (delayMs === 0) return measure((peer) => peer);
  // Only a new namespace has no interface that is up. The routes of any other must not be touched.
  if (Object.keys(networkInterfaces()).length > 0) return runAgainInNamespace();
  const program = join(temporaryDirectory("rookery-delay-"), "delay-line");
  await outputOf(["cc", "-O2", "-o", program, SOURCE]);
  await outputOf(["sh", "-ec", SYSCTLS.join("\n")]);
  const delayLine = start([program, "--exact", `${delayMs}`, "late", "delay"]);
  try {
    await delayLine.waitFor("ready");
    await ip(ROUTES);
    return await measure(withDirectClients);
  } finally {
    await delayLine.kill();
  }
}

async function runAgainInNamespace(): Promise<number> {
  await runWithLibrary("need ip iproute2; need cc gcc");
  if (!succeeds("unshare", "--net", "sh", "-c", "test -w /dev/net/tun && ip rule add pref 1 dport 1 lookup local"))
    throw new NotRun("--delay needs Linux with TUN devices and policy routing, root, unshare, ip and cc");
  const child = spawn("unshare", ["--net", ...process.argv], { stdio: "inherit" });
  process.once("exit", () => child.kill());
  const [code] = (await once(child, "exit")) as [number | null];
  return code ?? 1;
}

function withDirectClients(peer: Peer): Peer {
  return {
    ...peer,
    async launch(directory, size) {
      const servers = await peer.launch(directory, size);
      const ends = servers.flatMap(({ address: { port } }) => [`dport ${port}`, `sport ${port}`]);
      await ip(ends.map((end) => `rule add pref 1 ${end} lookup local`));
      return servers;
    },
  };
}

function ip(lines: readonly string[]): Promise<string> {
  return outputOf(["ip", "-batch", "-"], { input: `${lines.join("\n")}\n` });
}
