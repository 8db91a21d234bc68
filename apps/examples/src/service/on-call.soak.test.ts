/** A night on call: the operator's tasks on three replicas and three servers, by the manual's commands, under load. */
import { readFileSync } from "node:fs";
import { hostname } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { JobQueue, jsonCodec, Locks, ServiceDiscovery } from "@rookery/recipes";
import { compile } from "@rookery/stage/compile";
import { outputOf, start } from "@rookery/testkit/process";
import { rookeryCommand, type Server } from "@rookery/testkit/server";
import { testDirectory } from "@rookery/testkit/vitest";
import { expect, it, onTestFailed, onTestFinished } from "vitest";
import { replaceFile, startSecuredEnsemble } from "./secured-ensemble.ts";

const ROOT = "/examples/service";
const NAMES = ["anna", "ben", "cleo"];
/** The longest that the servers allow, so that a busy machine ends no session. */
const SESSION_TIMEOUT_MS = 40_000;
const LOAD_PAUSE_MS = 50;
const WAIT = { timeout: 180_000, interval: 100 };

/** The arguments of a command that a page of the manual shows, with the reader's own values in place of the page's. */
function fromManual(page: string, command: string, own: Readonly<Record<string, string>>): string[] {
  expect(readFileSync(new URL(`../../../docs/pages/${page}`, import.meta.url), "utf8")).toContain(command);
  const [, ...words] = command.split(" ");
  return words.map((word) => own[word] ?? word);
}

/** The faults in the replicas' common output, whose lines are in the order in which they were written. */
function violationsIn(output: string, acknowledged: readonly number[]): string[] {
  const found: string[] = [];
  const holders = new Map<string, string>();
  const customers = new Map<string, string>();
  const completed = new Set<string>();
  for (const line of output.split("\n")) {
    const [, begun, customer = ""] = /works on job (\d+) of (\S+)\.$/.exec(line) ?? [];
    const [, done] = /completed job (\d+)\.$/.exec(line) ?? [];
    if (begun !== undefined) {
      if (customers.has(begun)) found.push(`job ${begun} ran twice`);
      if (holders.has(customer)) found.push(`jobs ${holders.get(customer)} and ${begun} both held ${customer}`);
      holders.set(customer, begun);
      customers.set(begun, customer);
    } else if (done !== undefined) {
      holders.delete(customers.get(done) ?? "");
      completed.add(done);
    } else if (/session expired|authentication failed/.test(line)) found.push(line);
  }
  const lost = acknowledged.filter((number) => !completed.has(String(number)));
  return [...found, ...lost.map((number) => `job ${number} was lost`)];
}

it("the checker notices a lost job, a repeated job and a second holder", () => {
  const lines = ["works on job 1 of a", "works on job 2 of a", "completed job 2", "works on job 2 of a"];
  expect(violationsIn(lines.map((line) => `anna ${line}.`).join("\n"), [1, 2])).toEqual([
    "jobs 1 and 2 both held a",
    "job 2 ran twice",
    "job 1 was lost",
  ]);
});

it("the operator's six tasks lose no job and no lock, and run no job twice", { timeout: 1_200_000 }, async () => {
  const directory = testDirectory();
  const program = await compile(new URL("./main.ts", import.meta.url));
  const ensemble = await startSecuredEnsemble(directory, 'user_service="first"');
  const { servers, addresses, certs } = ensemble;
  const rookery = (args: readonly string[]) => outputOf(rookeryCommand(args), { cwd: directory });
  const access = ["-server", addresses, "-client-configuration", "ops.properties"];
  const jobsCommand = (command: string, id = "") => {
    const own = { "/jobs/mail": `${ROOT}/jobs`, "order-17": id };
    const [shell = "", ...rest] = fromManual("jobs.md", `rookery shell -q jobs ${command}`, own);
    return rookery([shell, ...access, ...rest]);
  };
  const logged = (server: Server, code: string) =>
    server.process.stderr.split("\n").filter((line) => line.includes(`"code":"${code}"`));

  await using zk = await ensemble.connect({ sessionTimeoutMs: SESSION_TIMEOUT_MS });
  // The test is the producer, so that it knows which jobs were acknowledged.
  for (const [name, value] of Object.entries({ workers: 4, jobMs: 20, everyMs: 60_000 }))
    await zk.create(`${ROOT}/config/${name}`, String(value), { parents: true });
  const queue = new JobQueue(zk, `${ROOT}/jobs`, { codec: jsonCodec<{ number: number; customer: string | null }>() });
  const customers = new Locks(zk, `${ROOT}/customers`);
  await using discovery = new ServiceDiscovery(zk, `${ROOT}/discovery`);
  const registered = async () => (await discovery.query("workers")).map(({ id }) => id).sort();

  replaceFile(join(certs, "service-password"), "first\n");
  const outputFile = join(directory, "replicas.txt");
  replaceFile(outputFile, "");
  const output = () => readFileSync(outputFile, "utf8");
  const replicas = NAMES.map((name) => {
    const flags = ["--servers", addresses, "--secrets", certs, "--session-timeout-ms", String(SESSION_TIMEOUT_MS)];
    const child = start(["sh", "-c", 'exec "$@" >> "$0"', outputFile, process.execPath, program, name, ...flags]);
    onTestFinished(async () => void (await child.kill()));
    return { name, child, label: `${hostname()}:${child.pid}` };
  });
  let said = "";
  using _ = {
    // The directory is removed before a failure is reported.
    [Symbol.dispose]() {
      said = output().replace(/^.*(works on|completed|first attempt).*\n/gm, "");
    },
  };
  onTestFailed(() =>
    console.error(
      said,
      ...[...replicas.map(({ child }) => child), ...servers.map((each) => each.process)].map(({ stderr }) =>
        stderr.slice(-4000),
      ),
    ),
  );
  await expect.poll(registered, WAIT).toEqual(NAMES);

  const acknowledged: number[] = [];
  let lastNumber = 1_000_000;
  const add = async (customer: string | null, number = ++lastNumber) => {
    const id = (await queue.add({ number, customer }, { returnId: true })) as string;
    return { id, number };
  };
  const stopLoad = new AbortController();
  const load = (async () => {
    while (!stopLoad.signal.aborted) {
      acknowledged.push((await add(`customer-${lastNumber % 7}`)).number);
      await sleep(LOAD_PAUSE_MS);
    }
  })();
  load.catch(() => {});
  using _load = { [Symbol.dispose]: () => stopLoad.abort() };
  /** Each task is followed by work that was added after it. */
  const goesOn = async () => {
    const number = lastNumber + 5;
    await expect.poll(() => output().includes(`completed job ${number}.`), WAIT).toBe(true);
  };
  const active = async (id: string) => {
    await expect.poll(async () => (await queue.get(id))?.state, WAIT).toBe("active");
    return queue.get(id);
  };

  // This lock is held through all tasks. The jobs of its customer hang meanwhile.
  const held = await customers.get("blocked").acquire();
  const stuck = await add("blocked", 101);
  const doomed = await add("blocked", 102);
  const broken = await add(null, 103);

  // 1. Why is this job stuck?
  const first = await active(stuck.id);
  await active(doomed.id);
  expect(replicas.map(({ label }) => label)).toContain(first?.worker);
  expect(await jobsCommand("list --state active /jobs/mail")).toContain(
    `${stuck.id}  attempts=0  worker=${first?.worker}  started=`,
  );
  expect((await customers.get("blocked").contenders())[0]?.id).toBe(`${hostname()}:${process.pid}`);
  await expect.poll(async () => (await queue.get(broken.id))?.attempts, WAIT).toBeGreaterThan(0);
  await jobsCommand("pause /jobs/mail");
  const duringPause = lastNumber + 1;
  await expect.poll(async () => (await queue.counts()).active, WAIT).toBe(2);
  expect(await jobsCommand("get /jobs/mail order-17", broken.id)).toMatch(/^lastError = CoordinationError: /m);
  await jobsCommand("retry /jobs/mail order-17", broken.id);
  await jobsCommand("remove /jobs/mail order-17", broken.id);
  await jobsCommand("remove --force /jobs/mail order-17", doomed.id);
  await jobsCommand("retry --force /jobs/mail order-17", stuck.id);
  expect([await queue.get(broken.id), await queue.get(doomed.id)]).toEqual([undefined, undefined]);
  expect(await queue.get(stuck.id)).toMatchObject({ state: "waiting", attempts: 0 });
  await expect.poll(() => acknowledged.includes(duringPause), WAIT).toBe(true);
  expect(output()).not.toContain(`job ${duringPause} `);
  await jobsCommand("resume /jobs/mail");
  const second = await active(stuck.id);
  await goesOn();

  // 2. What happened at three o'clock?
  const states = await Promise.all(servers.map(ensemble.monitor));
  const leader = servers[states.findIndex((metrics) => metrics.server_state === "leader")] as Server;
  const survivors = servers.filter((server) => server !== leader);
  const known = survivors.map((server) => logged(server, "ROLE_CHANGED").length);
  await leader.kill();
  const roles = () =>
    survivors.map((server, at) => JSON.parse(logged(server, "ROLE_CHANGED").slice(known[at]).at(-1) ?? "{}").role);
  await expect.poll(() => roles().sort(), WAIT).toEqual(["following", "leading"]);
  await goesOn();
  leader.start();
  await ensemble.healthy();

  // 3. Rotate this password. The drains below make every replica authenticate again.
  for (const [step, entries] of [
    'user_service="second" old_password_service="first"',
    'user_service="second"',
  ].entries()) {
    ensemble.setPasswords(entries);
    await expect
      .poll(() => servers.map((server) => logged(server, "JAAS_RELOADED").length), WAIT)
      .toEqual(Array(3).fill(step + 1));
    const old = ensemble.connect({ sasl: { user: "service", password: "first" } }).then((client) => client.close());
    await (step === 0 ? old : expect(old).rejects.toMatchObject({ code: "AUTH_REQUIRED" }));
    replaceFile(join(certs, "service-password"), "second\n");
  }
  expect(servers.flatMap((server) => logged(server, "SASL_FAILED"))).not.toEqual([]);
  const acl = { $ops: "", "/shop": ROOT, "sasl:shop:cdrwa,sasl:ops:cdrwa": "sasl:service:cdrwa,sasl:ops:cdrwa" };
  await rookery([
    "shell",
    "-q",
    ...access,
    ...fromManual("secure-node-service.md", "$ops setAcl -R /shop sasl:shop:cdrwa,sasl:ops:cdrwa", acl),
  ]);

  // 4. Take this server out.
  const beforeDrains = output().length;
  for (const server of servers) {
    await rookery(fromManual("tasks.md", "rookery drain --data-dir data3", { data3: server.dataDir }));
    expect(await ensemble.isReady(server)).toBe(false);
    expect(await ensemble.monitor(server)).toMatchObject({ server_state: "follower", num_alive_connections: 0 });
    await goesOn();
    await rookery(fromManual("tasks.md", "rookery drain --undo --data-dir data3", { data3: server.dataDir }));
    await ensemble.healthy();
  }
  expect(
    new Set(
      output()
        .slice(beforeDrains)
        .match(/(?<=^\[connected to .*, session )\w+/gm),
    ).size,
  ).toBe(3);

  // 5. Bring that subtree back.
  const recovery = (command: string, own: Readonly<Record<string, string>> = {}, ...more: string[]) => {
    const here = { "/orders": `${ROOT}/config`, server2: leader.dataDir, "server2.cfg": leader.config, ...own };
    return rookery([...fromManual("disaster-recovery.md", command, here), ...more]);
  };
  const workersOfAll = (count: number) =>
    expect
      .poll(
        () =>
          NAMES.map((name) =>
            output()
              .match(new RegExp(`(?<=${name} has )\\d+`, "g"))
              ?.at(-1),
          ),
        WAIT,
      )
      .toEqual(Array(3).fill(String(count)));
  await recovery("rookery backup backups/ --data-dir server2");
  await rookery(["shell", "-q", ...access, "set", `${ROOT}/config/workers`, "5"]);
  await workersOfAll(5);
  await recovery("rookery backup backups/ --incremental --config server2.cfg");
  await rookery(["shell", "-q", ...access, "deleteall", `${ROOT}/config`]);
  await workersOfAll(2);
  await recovery("rookery backup backups/ --incremental --config server2.cfg");
  const mistake = (await recovery("rookery log backups/ --path /orders"))
    .split("\n")
    .find((line) => /\bdelete\b/.test(line));
  const before = new Date(Date.parse(mistake?.split(" ")[0] ?? "") - 1).toISOString();
  const restore = 'rookery restore-subtree backups/ --path /orders --to-time "$before" --server 127.0.0.1:2282';
  await recovery(
    restore,
    { '"$before"': before, "127.0.0.1:2282": addresses },
    "--client-configuration",
    "ops.properties",
  );
  await workersOfAll(5);
  expect((await zk.getAcl(`${ROOT}/config/workers`)).acl.map(({ id }) => id).sort()).toEqual(["ops", "service"]);
  await goesOn();

  // No lease was lost so far: not the leader's, not that of the stuck job, and not the test's.
  expect(output().match(/leads\.|no longer the leader/g)).toEqual(["leads."]);
  expect(await queue.get(stuck.id)).toMatchObject({ worker: second?.worker, startedMs: second?.startedMs });

  // 6. Stop this replica.
  const stopped = replicas.find(({ label }) => label === second?.worker) as (typeof replicas)[number];
  const others = replicas.filter((replica) => replica !== stopped);
  stopped.child.signal("SIGTERM");
  await expect.poll(registered, WAIT).toEqual(others.map(({ name }) => name));
  expect(await stopped.child.exit()).toMatchObject({ status: 0, stderr: "" });
  const third = await active(stuck.id);
  expect(third).toMatchObject({ attempts: 0, crashes: 0 });
  expect(others.map(({ label }) => label)).toContain(third?.worker);
  await goesOn();

  expect(held.signal.aborted).toBe(false);
  expect(output()).not.toContain("of blocked");
  await held.release();
  stopLoad.abort();
  await load;
  await expect.poll(() => queue.size(), WAIT).toBe(0);
  expect(violationsIn(output(), [...acknowledged, stuck.number])).toEqual([]);
  expect(output()).not.toContain(`job ${doomed.number} `);
  expect((await queue.counts()).failed).toBe(0);
  console.log(`${acknowledged.length} jobs ran once each`);
});
