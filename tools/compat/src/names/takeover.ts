/** The takeover commands in the manual's order, on an ensemble of one. The archives have ensembles of three. */
import { OpCode } from "@rookery/protocol/client";
import { fourLetterWord, untilServing } from "@rookery/testkit/server";
import type { Context } from "../context.ts";
import { createHosts, type Host } from "../data/host.ts";
import { create } from "../data/tree.ts";
import type { Names } from "./names.ts";
import { keysOf, keysOfWord, metricsIn, Routes } from "./shapes.ts";

export async function takeover(context: Context, names: Names): Promise<void> {
  const first = await context.ports(10);
  const adminPort = first + 2;
  const wordPort = first + 3;
  const observerPort = first + 5;
  const [host] = (await createHosts(context, first, [1], { standaloneEnabled: false })) as [Host];
  const exits = "with ZooKeeper, exit codes of takeover";
  const run = async (when: string, ...commands: string[]) => {
    for (const command of commands)
      names.add(exits, `${command}${when}: ${(await host.rookery("takeover", ...command.split(" ")).exit()).status}`);
  };
  await host.startZooKeeper().servedBy("ZooKeeper");
  await run("", "check");

  const observer = host.rookery(
    "takeover",
    "observe",
    "--myid=200",
    `--client-port=${observerPort}`,
    "--client-port-address=127.0.0.1",
  );
  await untilServing(observer, observerPort, { mode: "observer" });
  const through = await context.client(observerPort, { auth: null });
  const direct = await context.client(host.port);
  await create(through, "/through", "the observer");
  await direct.call(OpCode.sync, { path: "/" });
  const { data } = await direct.call(OpCode.getData, { path: "/through", watch: false });
  await Promise.all([through.close(), direct.close()]);
  observer.signal("SIGINT");
  names.add(
    "with ZooKeeper, an observer",
    `a write reaches ZooKeeper: ${data}`,
    `after SIGINT it ends with ${(await observer.exit()).status}`,
  );

  await host.serve(`--takeover-admin-port=${adminPort}`, `--takeover-word-port=${wordPort}`).ready();
  const section = "with ZooKeeper, while Rookery follows";
  const admin = new Routes(names, section, adminPort);
  const mntr = await fourLetterWord(wordPort, "mntr");
  names.add(
    section,
    `ruok says ${await fourLetterWord(wordPort, "ruok")}`,
    ...keysOfWord(mntr),
    ...(mntr.match(/.*server_state.*/) ?? []),
  );
  names.add(section, ...metricsIn(await admin.text("/metrics")).filter((line) => !/^(process|nodejs)_/.test(line)));
  for (const path of ["/livez", "/readyz", "/commands/mntr", "/console/api/state"]) {
    const response = await admin.fetch(path);
    const keys = path.endsWith("z") ? [] : keysOf(await response.json());
    names.add(section, `GET ${path} answers ${response.status}`, ...keys.map((key) => `GET ${path} has ${key}`));
  }
  await run(" while Rookery follows", "release", "finish --here");
  await run("", "go");
  await host.servedBy("Rookery");
  await run(" after go", "check", "release", "return --dry-run", "finish");
  await run(" after finish", "status");
  names.add(exits, `serve after SIGTERM: ${(await host.server?.stop())?.status}`);
  await run(" after finish", "return --here");
  names.add(exits, `serve after return: ${(await host.rookery("serve").exit()).status}`);
  await run(" after return", "finish --here");
}
