import { once } from "node:events";
import { mkdirSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { join } from "node:path";
import { PassThrough } from "node:stream";
import { startTestEnsemble, startTestServer } from "@rookery/server/testing";
import { Output, Shell } from "@rookery/shell/internal";
import { testDirectory } from "@rookery/testkit/vitest";
import { expect, it, onTestFinished, vi } from "vitest";
import { status } from "./status.ts";

/** What `rookery status` prints on standard output, and its exit code. */
async function statusOf(server: string | undefined, config?: string) {
  const out = vi.spyOn(process.stdout, "write").mockReturnValue(true);
  const err = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  try {
    const code = await status(server, config);
    return { code, out: out.mock.calls.map(([text]) => text).join("") };
  } finally {
    out.mockRestore();
    err.mockRestore();
  }
}

/** A shell in this process. `says` runs a line and returns what it printed on both streams. */
function openShell(servers: string, timeoutMs = 10_000) {
  const stream = new PassThrough({ encoding: "utf8" });
  const output = new Output({ out: stream, err: stream, outIsTerminal: false, errIsTerminal: false, colour: false });
  const shell = new Shell({
    servers,
    timeoutMs,
    output,
    version: "1.2.3",
    connectOptions: {},
    readOnly: false,
    keepsTrying: false,
    isInteractive: false,
    json: false,
    quiet: false,
  });
  const says = async (line: string): Promise<string> => {
    await shell.execute(line);
    return stream.read() ?? "";
  };
  const hasSaid = (text: string): Promise<void> => {
    let said = "";
    return vi.waitFor(() => {
      said += stream.read() ?? "";
      expect(said).toContain(text);
    });
  };
  return { shell, says, hasSaid, [Symbol.asyncDispose]: () => shell.close() };
}

it("status prints the mode last", async () => {
  const tolerance = "Failure tolerance: 1";
  const answer = `Zookeeper version: 3.9.5\nZxid: 0x1\nMode: leader\nNode count: 5\n${tolerance}\n`;
  const server = createServer((socket) => socket.once("data", () => socket.end(answer)));
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  const { out } = await statusOf(`127.0.0.1:${(server.address() as AddressInfo).port}`);
  expect(out.split("\n").slice(1)).toEqual([tolerance, "Mode: leader", ""]);
});

it("status finds the server by its configuration, as zkServer.sh does, and exits with 1 without an answer", async () => {
  const server = await startTestServer();
  const directory = testDirectory();
  onTestFinished(() => server.stop());
  const running = {
    code: 0,
    out: `Client port found: ${server.port}. Client address: 127.0.0.1. Client SSL: false.\nMode: standalone\n`,
  };
  expect(await statusOf(server.connectString)).toEqual(running);
  const config = join(directory, "zoo.cfg");
  writeFileSync(config, `clientPort=${server.port}\r\nclientPortAddress=127.0.0.1\r\n`);
  expect(await statusOf(undefined, config)).toEqual(running);
  mkdirSync(join(directory, "data"));
  writeFileSync(join(directory, "data", "myid"), "2\n");
  writeFileSync(join(directory, "zoo.dynamic"), `server.1=a:1:2;3\nserver.2=b:1:2;127.0.0.1:${server.port}\n`);
  writeFileSync(config, `dataDir=${join(directory, "data")}\ndynamicConfigFile=zoo.dynamic\n`);
  expect(await statusOf(undefined, config)).toEqual(running);
  expect(await statusOf("127.0.0.1:1")).toMatchObject({
    code: 1,
    out: expect.stringContaining("Error contacting service. It is probably not running."),
  });
});

it("status reports the failure tolerance before the mode, and why it has fallen", async () => {
  const ensemble = await startTestEnsemble();
  onTestFinished(() => ensemble.stop());
  const [one, , three] = ensemble.servers;
  const lines = async () => (await statusOf(one?.connectString)).out.split("\n").slice(1, -1);
  const mode = expect.stringMatching(/^Mode: (leader|follower)$/);
  await expect.poll(lines, { timeout: 30_000 }).toEqual(["Failure tolerance: 1", mode]);
  await three?.kill();
  await expect
    .poll(lines, { timeout: 30_000 })
    .toEqual([
      expect.stringMatching(/^Warning: Cannot connect to server 3 at 127\.0\.0\.1:\d+: the port is closed/),
      "Failure tolerance: 0 (should be 1)",
      mode,
    ]);
});

it("status and the shell report why a running server does not serve, as its log does", async () => {
  const ensemble = await startTestEnsemble();
  onTestFinished(() => ensemble.stop());
  const [one, two, three] = ensemble.servers;
  await using open = openShell(`${one?.connectString}`);
  await open.says("ls /");
  const killedMs = Math.floor(Date.now() / 1000) * 1000;
  await Promise.all([two?.kill(), three?.kill()]);
  const told =
    /^Client port found: .*\nError contacting service\. It is running, and does not serve clients\.\n(?<why>.*)\n$/;
  let why: string | undefined;
  // The server notices a moment later that the others are gone, and why.
  while (why === undefined || why.match(/the port is closed/g)?.length !== 2) {
    const { code, out } = await statusOf(one?.connectString);
    why = told.exec(out)?.groups?.why;
    expect(why === undefined ? 0 : 1).toBe(code);
  }
  expect(why).toMatch(
    /^There is no leader, so clients are not served\. There is no connection to server 2, 3\. .* Start/,
  );
  expect(Date.parse(/Server 3 has been missing since (\S+Z)/.exec(why)?.[1] ?? "")).toBeGreaterThanOrEqual(killedMs);

  await open.hasSaid("state:Disconnected");
  const waiting = open.says("ls /");
  await using heard = openShell(`${one?.connectString},${two?.connectString}`, 6000);
  const reason = `${one?.connectString} is running, and says: ${why}`;
  expect(await heard.says("get /")).toBe(
    `Waiting for a session. ${reason}\nKeeperErrorCode = ConnectionLoss for /\n${reason}\n`,
  );
  open.shell.interrupt();
  // A shell whose session has lost its server says it, too.
  expect(await waiting).toContain(`Waiting for a session. ${reason}\n`);
});
