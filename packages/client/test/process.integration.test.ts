/** Clients in processes of their own: nothing is left of them, neither memory nor what keeps a process from ending. */

import { startTestServer } from "@rookery/server/testing";
import { compile } from "@rookery/stage/compile";
import { FakeServer, type Script } from "@rookery/testkit/fake-server";
import { type Ended, start } from "@rookery/testkit/process";
import { checkRealTime } from "@rookery/testkit/real-time";
import { beforeAll, describe, expect, it, onTestFinished } from "vitest";

const programs = new Map<string, string>();

beforeAll(async () => {
  for (const name of ["exit-program", "leak-program"])
    programs.set(name, await compile(new URL(`${name}.ts`, import.meta.url)));
}, 30_000);

function run(name: string, args: readonly string[], flags: readonly string[] = []): Promise<Ended> {
  const child = start([process.execPath, ...flags, programs.get(name) as string, ...args]);
  onTestFinished(() => void child.kill());
  return child.ended;
}

const answers: Script = async (peer) => {
  await peer.grant();
  await peer.answerAll();
};
const silent: Script = async (peer) => {
  await peer.grant();
};
const oneThenSilence: Script = async (peer, index) => {
  if (index > 0) return;
  await peer.grant();
  peer.socket.end();
};
const readOnly: Script = async (peer) => {
  await peer.grant({ readOnly: true });
  await peer.answerAll();
};
const nonsense: Script = async (peer) => {
  await peer.grant();
  await peer.request();
  peer.reply(12_345);
};

describe("a process ends by itself", () => {
  it.each<[string, string, Script]>([
    ["after a close", "close", answers],
    ["after a close that a silent server does not answer", "close-silent", silent],
    ["after a close while suspended", "close-suspended", oneThenSilence],
    ["after a close while a server is being asked for the session", "close-connecting", oneThenSilence],
    ["after a close while a better server is looked for", "close-searching", readOnly],
    ["after unref, once its calls are answered", "unref", answers],
    ["after unref while suspended", "unref-suspended", oneThenSilence],
    ["with a lazy client that was never used", "unused", answers],
    ["after a detach", "detach", silent],
    ["after a connect that failed", "fail", () => {}],
    ["after a connect that was aborted", "abort", () => {}],
    ["after a server's nonsense", "nonsense", nonsense],
    ["without a warning of many calls with one signal", "signals", answers],
  ])("%s", { timeout: 20_000 }, async (_, what, script) => {
    await using server = await FakeServer.start(script);
    await using other = await FakeServer.start(() => {});
    const {
      code,
      stdout: out,
      stderr: errors,
    } = await run("exit-program", [what, server.connectString, other.connectString]);
    expect([code, errors]).toEqual([0, ""]);
    expect(out).toMatch(/^done\n\d+\n$/);
    checkRealTime("the wait before the exit", Number(out.split("\n")[1]), 700);
  });
});

describe("memory", () => {
  it("is flat over ten thousand watches, calls, clients and failures", { timeout: 900_000 }, async () => {
    await using server = await startTestServer();
    const { stdout: out, stderr: errors } = await run(
      "leak-program",
      [server.connectString, "127.0.0.1:1"],
      ["--expose-gc"],
    );
    expect(errors).toBe("");
    const grown = JSON.parse(out) as Record<string, number>;
    for (const [what, bytes] of Object.entries(grown)) expect(bytes, what).toBeLessThan(600_000);
    expect(Object.keys(grown)).toEqual(["watches", "calls", "clients", "failures", "waiting"]);
    expect(server.sessions).toEqual([]);
  });
});
