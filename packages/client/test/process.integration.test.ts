/** Clients in processes of their own: nothing is left of them that keeps a process from ending. */

import { compile } from "@rookery/stage/compile";
import { FakeServer, type Script } from "@rookery/testkit/fake-server";
import { start } from "@rookery/testkit/process";
import { checkRealTime } from "@rookery/testkit/real-time";
import { describe, expect, it, onTestFinished } from "vitest";

const program = await compile(new URL("exit-program.ts", import.meta.url));

/** Tells the running program that it waits for a server. */
let onUnanswered = () => {};

const neverAnswers: Script = () => onUnanswered();
const answers: Script = async (peer) => {
  await peer.grant();
  await peer.answerAll();
};
const silent: Script = async (peer) => {
  await peer.grant();
};
const oneThenSilence: Script = async (peer, index) => {
  if (index > 0) return onUnanswered();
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
    ["after a connect that was aborted", "abort", neverAnswers],
    ["after a server's nonsense", "nonsense", nonsense],
    ["without a warning of many calls with one signal", "signals", answers],
  ])("a client's process exits by itself %s", { timeout: 20_000 }, async (_, what, script) => {
    await using server = await FakeServer.start(script);
    await using other = await FakeServer.start(neverAnswers);
    const child = start([process.execPath, program, what, server.connectString, other.connectString]);
    onUnanswered = () => void child.child.stdin.end();
    onTestFinished(() => void child.kill());
    const { code, stdout: out, stderr: errors } = await child.ended;
    expect([code, errors]).toEqual([0, ""]);
    expect(out).toMatch(/^done\n\d+\n$/);
    checkRealTime("the wait before the exit", Number(out.split("\n")[1]), 700);
  });
});
