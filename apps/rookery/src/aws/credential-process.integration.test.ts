import { exec } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { join } from "node:path";
import { promisify } from "node:util";
// The code under test imports this on demand, which would count against the first test's time.
import "@rookery/server/internal";
import { testDirectory } from "@rookery/testkit/vitest";
import { beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { runCredentialProcess, runProviders } from "./credential-process.ts";

const TIMEOUT_MS = 100_000;

beforeEach(() => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  return () => void vi.useRealTimers();
});

/** A command that never answers. It holds a connection to the test for as long as it lives. */
async function hanging() {
  const server = createServer().listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  const script = join(testDirectory(), "hang.cjs");
  writeFileSync(
    script,
    `require("node:net").connect(${(server.address() as AddressInfo).port}, "127.0.0.1").resume();`,
  );
  const started = once(server, "connection").then((sockets) => {
    const socket = sockets[0] as Socket;
    onTestFinished(() => void socket.destroy());
    return { gone: once(socket.resume(), "close") };
  });
  const program = `"${process.execPath}" "${script}"`;
  // With a command after it, the program is a child of the shell, and does not replace it.
  return { command: process.platform === "linux" ? `${program}; true` : `exec ${program}`, started };
}

describe.skipIf(process.platform === "win32")("a credential_process", { timeout: 60_000 }, () => {
  it("its output is returned, and its exit code is reported", async () => {
    expect(await runCredentialProcess("echo keys", undefined)).toBe("keys\n");
    await expect(runCredentialProcess("exit 3", undefined)).rejects.toThrow(/credential_process .* exited with 3/);
  });

  it("endless output stops it", async () => {
    await expect(runCredentialProcess("exec yes 2>&1", undefined)).rejects.toThrow("printed more than 1 MiB");
  });

  describe.each<[string, (command: string, signal?: AbortSignal) => Promise<unknown>]>([
    ["of the profile", (command, signal) => runCredentialProcess(command, signal, TIMEOUT_MS)],
    [
      "that a provider runs",
      (command, signal) => runProviders(() => promisify(exec)(command), "a", signal, TIMEOUT_MS),
    ],
  ])("%s", (_, run) => {
    it("is killed at the deadline, with an error that names it", async () => {
      const { command, started } = await hanging();
      const ended = run(command);
      const { gone } = await started;
      vi.advanceTimersByTime(TIMEOUT_MS);
      await expect(ended).rejects.toThrow(/credential_process.* 100 s| 100 s.*credential_process/);
      await gone;
    });

    it("is killed when the command is interrupted", async () => {
      const { command, started } = await hanging();
      const interrupt = new AbortController();
      const ended = run(command, interrupt.signal);
      const { gone } = await started;
      interrupt.abort(new Error("interrupted"));
      await expect(ended).rejects.toThrow("interrupted");
      await gone;
    });
  });
});
