import { spawn } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { join } from "node:path";
import { testDirectory } from "@rookery/testkit/vitest";
import { beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { setAwsEnvironment, withoutAwsSettings } from "../../../test/aws-environment.ts";
import { credentialsOf } from "./aws-credentials.ts";
import { readProfile } from "./aws-settings.ts";

withoutAwsSettings();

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
  return { command: `exec "${process.execPath}" "${script}"`, started };
}

const OWN = "[default]\ncredential_process = ";
const OF_SOURCE = "[default]\nrole_arn = arn:aws:iam::1:role/r\nsource_profile = a\n[profile a]\ncredential_process = ";

/** No test gets as far as STS, whose address is a closed port of this machine. */
async function credentialsWith(config: string, signal?: AbortSignal) {
  setAwsEnvironment({ AWS_ENDPOINT_URL: "http://127.0.0.1:1" }, { ".aws/config": config });
  return credentialsOf(await readProfile(), "eu-west-1", signal);
}

describe.skipIf(process.platform === "win32")("a credential_process", { timeout: 60_000 }, () => {
  it("a credential_process provides credentials with their expiry", async () => {
    const printed = { Version: 1, AccessKeyId: "k", SecretAccessKey: "s", Expiration: "2126-01-31T12:00:00Z" };
    expect(await credentialsWith(`${OWN}echo '${JSON.stringify(printed)}'`)).toMatchObject({
      accessKeyId: "k",
      secretAccessKey: "s",
      expiresMs: Date.UTC(2126, 0, 31, 12),
    });
  });

  it.each([
    ["echo SecretAccessKey=hidden", "returned invalid JSON"],
    ["echo hidden && echo sealed | tr s S >&2 && exit 3", "Command failed: credential_process: Sealed"],
    ["exec yes hidden", "maxBuffer"],
  ])("the failure of `%s` is reported without its command and output", async (command, reason) => {
    const { message } = await credentialsWith(OWN + command).then(
      () => new Error("it succeeded"),
      (error: Error) => error,
    );
    expect(message).toContain(reason);
    expect(message).not.toContain("hidden");
  });

  describe.each([
    ["of the profile", OWN],
    ["of a role's source profile", OF_SOURCE],
  ])("%s", (_, config) => {
    it("ends the search for credentials if it fails", async () => {
      await expect(credentialsWith(`${config}exit 3`)).rejects.toThrow("Command failed: credential_process");
    });

    it("is killed at the deadline, with an error that names it", async () => {
      const { command, started } = await hanging();
      const ended = credentialsWith(config + command);
      const { gone } = await started;
      // The deadline is longer at a terminal.
      vi.advanceTimersByTime(process.stdin.isTTY || process.stderr.isTTY ? 900_000 : 100_000);
      await expect(ended).rejects.toThrow(/no answer within [19]00 s.*credential_process/);
      await gone;
    });

    it("is killed when the command is interrupted, and no other child process is", async () => {
      const { command, started } = await hanging();
      const interrupt = new AbortController();
      const ended = credentialsWith(config + command, interrupt.signal);
      const { gone } = await started;
      const other = spawn("cat");
      interrupt.abort(new Error("interrupted"));
      await expect(ended).rejects.toThrow("interrupted");
      await gone;
      other.stdin.end();
      expect(await once(other, "exit")).toEqual([0, null]);
    });
  });
});

it("single sign-on is asked in its own region, and not in the bucket's", async () => {
  // This proxy refuses the request, so it never leaves the machine.
  let asked = "";
  const proxy = createServer((socket) =>
    socket.once("data", (request) => {
      asked = `${request}`;
      socket.end("HTTP/1.1 403 Forbidden\r\n\r\n");
    }),
  );
  onTestFinished(() => void proxy.close());
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  const start = "https://sso.example.org/start";
  const token = JSON.stringify({ accessToken: "ann", expiresAt: new Date(Date.now() + 3_600_000) });
  setAwsEnvironment(
    { HTTPS_PROXY: `127.0.0.1:${(proxy.address() as AddressInfo).port}`, AWS_MAX_ATTEMPTS: "1" },
    {
      ".aws/config": `[default]\nsso_start_url=${start}\nsso_region=us-west-2\nsso_account_id=1\nsso_role_name=backup\n`,
      [`.aws/sso/cache/${createHash("sha1").update(start).digest("hex")}.json`]: token,
    },
  );
  vi.useRealTimers();
  await expect(credentialsOf(await readProfile(), "eu-west-1")).rejects.toThrow("Proxy response (403)");
  expect(asked).toMatch(/^CONNECT portal\.sso\.us-west-2\./);
});
