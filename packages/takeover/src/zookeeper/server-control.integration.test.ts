import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import type { Settings } from "../settings.ts";
import { oldServer } from "./server-control.ts";

/** A server that is known only by its port, as an embedded one is. */
async function running(stopCommand: string, startCommand?: string) {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  onTestFinished(() => void server.close());
  const clientPlace = { host: "127.0.0.1", port: (server.address() as AddressInfo).port };
  const dataDir = join(tmpdir(), `rookery-no-such-folder-${clientPlace.port}`);
  const settings: Partial<Settings> = { dataDir, members: [], clientPlace, stopCommand, startCommand };
  return {
    server,
    old: oldServer(
      () => settings as Settings,
      (name) => name.endsWith("password"),
    ),
  };
}

describe("a stop command that fails", () => {
  it("a failed stop command is reported with the end of its output while ZooKeeper keeps running", async () => {
    const { old } = await running(`echo ${"x".repeat(2000)} user NOT in sudoers >&2; exit 3`);
    await expect(old.stop(true)).rejects.toThrow(/stopCommand ended with code 3: x{1,300} user NOT in sudoers$/);
  });

  it("a failed stop command is harmless if ZooKeeper has stopped already", async () => {
    const { server, old } = await running("exit 1");
    await once(server.close(), "close");
    await expect(old.stop(true)).resolves.toBeUndefined();
  });
});

describe("a start command that fails", () => {
  async function failureOf(command: string): Promise<string | undefined> {
    const { old } = await running("true", command);
    let reported: string | undefined;
    await old.start(undefined, (why) => {
      reported = why;
    });
    return reported;
  }

  it("a failed start command is reported promptly with the end of its output, although its child keeps running", async () => {
    const why = await failureOf(`sleep 2 & echo ${"x".repeat(2000)} unit is masked >&2; exit 4`);
    expect(why).toMatch(/startCommand ended with code 4: x{1,300} unit is masked$/);
  });

  it("a truncated line of a command's output is not quoted, since the name of a secret may be missing", async () => {
    const line = `-Dkey.password=${"s".repeat(20)} -Dtrust.password=${"x".repeat(8160)}`;
    expect(await failureOf(`echo ${line} >&2; echo no >&2; exit 4`)).toMatch(/ended with code 4: no$/);
    const { old } = await running(`echo ${line} >&2; exit 3`);
    await expect(old.stop(true)).rejects.toThrow(/stopCommand ended with code 3\.$/);
  });

  it("a start command may open /dev/stderr, and its passwords are hidden", async () => {
    const why = await failureOf(
      "set -e; echo A=java -Dssl.keyStore.password=two words >>/dev/stderr; echo failed >&2; exit 4",
    );
    expect(why).toBe("takeover.startCommand ended with code 4: A=java -Dssl.keyStore.password=(hidden) failed");
  });
});

describe("a server that ran in a container", () => {
  it("a server that ran in a container needs a start command, since its command line is useless on this host", async () => {
    const launch = { command: ["java"], folder: "/", variables: {}, output: undefined, unit: undefined };
    const contained = { ...launch, isContained: true };
    expect((await running("true")).old.canStart(contained)).toBe(false);
    expect((await running("true", "true")).old.canStart(contained)).toBe(true);
  });
});
