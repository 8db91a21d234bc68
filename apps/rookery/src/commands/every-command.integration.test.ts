/** Every command against one ensemble that has only TLS ports, a `dataLogDir`, ids from 0, and a frozen server. */
import { execFile } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, it } from "vitest";
import { ELECTION_TIMEOUT, freePorts, type Started, useRookery } from "../../test/processes.ts";

const MAIN = fileURLToPath(new URL("../../dist/main.js", import.meta.url));
/** Every command ends within this time, also on a busy machine. */
const DEADLINE_MS = 120_000;
/** For questions that a busy server may answer too late, or before an election has ended. */
const EVENTUALLY = { timeout: 2 * DEADLINE_MS, interval: 200 };
/** These commands use neither a server of Rookery nor its data. */
const UNAFFECTED = ["dev", "takeover", "settings", "completion", "help"];
const IDS = [0, 1, 2];
const TLS = "--client-configuration=certs/ops.properties";
const OPERATOR = "--auth-file=super.txt";

const rookery = useRookery();
const used = new Set(["serve"]);

/** Resolves to the exit code, followed by all that the command has printed. */
function run(...words: readonly string[]): Promise<string> {
  used.add(words[0] ?? "");
  const options = { cwd: rookery.directory, env: { NO_COLOR: "1" }, timeout: DEADLINE_MS, killSignal: 9 };
  return new Promise((resolve) => {
    const child = execFile(process.execPath, [MAIN, ...words], options, (_, out, problem) =>
      resolve(`exit ${child.exitCode}: ${out}${problem}`),
    );
  });
}

it("every command works, or names the cause, with TLS only, dataLogDir, ids from 0 and a frozen server", async () => {
  const base = await freePorts();
  const [client, admin] = [6, 9].map((offset) => (id: number) => `localhost:${base + offset + id}`) as [At, At];
  const line = (id: number) => `server.${id}=localhost:${base + id}:${base + 3 + id}`;
  const config = (id: number) => `--config=${id}.cfg`;
  writeFileSync(join(rookery.directory, "super.txt"), "super:secret");
  const [, digest] = (await run("digest", "super:secret")).trim().split("exit 0: ");
  const superUser = `--digest-authentication-provider-super-digest=${digest}`;
  const serve = (id: number) =>
    rookery.start(config(id), ELECTION_TIMEOUT, superUser, { ROOKERY_ADMIN_SERVER_PORT: `${base + 9 + id}` });
  const configure = (id: number, ids: readonly number[]) => {
    const stores = ["ssl", "ssl.quorum"].flatMap((prefix) =>
      readFileSync(join(rookery.directory, "certs/server.cfg"), "utf8")
        .match(/^ssl\.(key|trust)Store.*$/gm)
        ?.map((setting) => setting.replace("ssl", prefix)),
    );
    const ports = [`secureClientPort=${base + 6 + id}`, "sslQuorum=true", "admin.forceHttps=true"];
    const lines = [`dataDir=data${id}`, `dataLogDir=log${id}`, "admin.needClientAuth=true", "db.autocreate=false"];
    mkdirSync(join(rookery.directory, `data${id}`), { recursive: true });
    writeFileSync(join(rookery.directory, `data${id}/myid`), `${id}\n`);
    writeFileSync(join(rookery.directory, `${id}.cfg`), [...lines, ...ports, ...stores, ...ids.map(line)].join("\n"));
  };
  const kill = ({ child, ended }: Started) => child.kill("SIGKILL") && ended;
  const shell = (ids: readonly number[], ...words: string[]) =>
    run(
      "shell",
      "-q",
      "-waitforconnection",
      ...TLS.split("="),
      "-timeout",
      "15000",
      "-server",
      ids.map(client).join(),
      ...words,
    );
  const transfer = (to: number) => run("transfer-leadership", TLS, OPERATOR, `--to=${to}`, ...[2, 1, 0].map(admin));

  expect(await run("certs", "--dir=certs", "--client=ops")).toMatch(/^exit 0/);
  for (const id of IDS) configure(id, IDS);
  const [zero, one, two] = (await Promise.all(IDS.map(serve))) as [Started, Started, Started];
  expect(await run("bootstrap", TLS, "--timeout=100", ...IDS.map(admin))).toMatch(
    /^exit 0: The ensemble is bootstrapped/,
  );
  await expect.poll(() => transfer(1), EVENTUALLY).toBe("exit 0: server 1 is the leader\n");
  expect(await shell([1], "create", "/kept", "yes")).toMatch(/^exit 0/);
  await Promise.all([
    expect.poll(() => run("status", client(0)), EVENTUALLY).toMatch(/^exit 1: .*demands TLS.*trust store/s),
    expect.poll(() => run("compact", admin(1)), EVENTUALLY).toMatch(/^exit 1: .*TLS has failed.*trust store/),
    expect.poll(() => run("status", TLS, config(2)), EVENTUALLY).toMatch(/^exit 0: .*SSL: true.*Mode: follower/s),
  ]);

  await expect.poll(() => run("drain", config(2)), EVENTUALLY).toMatch(/^exit 0: The server is drained/);
  expect(await run("drain", config(0))).toMatch(/^exit 1: .*no quorum without this server.*Server 2 .*it is drained/);
  expect(await run("drain", "--undo", config(2))).toMatch(/^exit 0/);

  two.child.kill("SIGSTOP");
  const ofFrozen = Promise.all([
    run("backup", "frozen.backup", config(2)),
    run("status", TLS, client(2)),
    run("bootstrap", TLS, ...[2, 1, 0].map(admin)),
  ]);
  await expect.poll(() => transfer(0), EVENTUALLY).toBe("exit 0: server 0 is the leader\n");
  await expect
    .poll(() => run("compact", TLS, OPERATOR, admin(2), admin(0)), EVENTUALLY)
    .toMatch(/^exit 1: .*: compacted from .*\n.*: not compacted: no answer within 5000 ms/);
  await Promise.all([
    expect(shell([2, 1, 0], "get", "/kept")).resolves.toMatch(/^exit 0: yes/),
    expect(run("backup", "last.backup", config(0))).resolves.toMatch(/^exit 0/),
    expect(run("export", "zookeeper", config(0))).resolves.toMatch(/^exit 0/),
  ]);
  expect(await ofFrozen).toEqual([
    expect.stringMatching(/^exit 1: .*does not respond/),
    expect.stringMatching(/^exit 1: .*it is frozen/s),
    expect.stringMatching(/^exit 0: An ensemble exists already/),
  ]);

  await kill(two);
  await expect.poll(() => run("recover", config(2), "--dry-run"), EVENTUALLY).toMatch(/server 0, 1 is serving/);
  expect(await run("recover", "--data-dir=data2", "--dry-run")).toMatch(/Server 0, 1 did not answer.*pass --config/);
  expect(await run("recover", config(2))).toMatch(/^exit 1: .*has a quorum.*--force.*Nothing was changed/);
  expect(await run("recover", config(2), "--force")).toMatch(/^exit 0: Server 2 of ensemble/);

  one.child.kill("SIGSTOP");
  await expect
    .poll(() => run("status", TLS, client(0)), EVENTUALLY)
    .toMatch(/no connection to server 1, 2\..*"rookery recover" on server 0,.*dataLogDir/);
  await kill(zero);
  const inspect = async () => {
    expect(await run("verify", "data0", "last.backup")).toMatch(/^exit 0/);
    expect(await run("state", "data0")).toMatch(/^exit 0.*\/kept/s);
    expect(await run("log", "data0")).toMatch(/^exit 0.*\/kept/s);
  };
  await Promise.all([
    inspect(),
    expect(run("import", "zookeeper", "--without-log", "--data-dir=imported", "--myid=0")).resolves.toMatch(/^exit 0/),
    expect(run("restore", "last.backup", "--clone", "--data-dir=restored", "--myid=0")).resolves.toMatch(/^exit 0/),
  ]);
  for (const name of ["imported", "restored"])
    expect(readFileSync(join(rookery.directory, name, "myid"), "utf8")).toBe("0\n");
  configure(0, [0]);
  expect(await run("recover", config(0))).toMatch(/^exit 1: .*Server 1 did not answer, but is running/);
  await kill(one);
  expect(await run("recover", config(0))).toMatch(/^exit 0: Server 0 of ensemble/);
  await serve(0);
  await expect.poll(() => run("status", TLS, client(0)), EVENTUALLY).toMatch(/^exit 0: .*Mode: standalone/s);
  expect(await run("restore-subtree", "last.backup", "--path=/kept", TLS, `--server=${client(0)}`)).toMatch(
    /^exit 0: Restored \/kept .* 1 the same/,
  );
  expect(await shell([0], "get", "/kept")).toMatch(/^exit 0: yes/);

  const commands = (await run("help")).match(/(?<=^ {2})[a-z][a-z-]+(?= .* {2}| {2})/gm) ?? [];
  expect(commands.filter((name) => name !== "rookery").sort()).toEqual([...new Set([...used, ...UNAFFECTED])].sort());
}, 1_200_000);

type At = (id: number) => string;
