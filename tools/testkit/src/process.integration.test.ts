import { once } from "node:events";
import { existsSync, readFileSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import { describe, expect, it, vi } from "vitest";
import { temporaryDirectory } from "./cleanup.mjs";
import { type Command, OUTPUT_CHARS_MAX, outputOf, run, start, until } from "./process.mjs";

const sh = (script: string): Command => ["sh", "-c", script];
const node = (script: string): Command => [process.execPath, "--input-type=module", "-e", script];
const sibling = (name: string) => JSON.stringify(new URL(name, import.meta.url));
/** Prints its port and listens for ever. */
const LISTENER = "const s = net.createServer().listen(0, '127.0.0.1', () => console.log(s.address().port))";

describe("a process", () => {
  it("reports its exit code and each stream", async () => {
    const ended = await run(sh("cat; echo b >&2; exit 3"), { input: "a" });
    expect(ended).toEqual({ code: 3, signal: null, status: 3, stdout: "a", stderr: "b\n" });
  });

  it("that must succeed fails with its output, or with why it could not start", async () => {
    await expect(outputOf(sh("echo $((6 * 7)) >&2; exit 1"))).rejects.toThrow(/ended with 1:\n42$/);
    await expect(outputOf(["/no/such/program"])).rejects.toThrow("ended with ENOENT");
  });

  it("inherits no configuration of a server, unless it is passed", async () => {
    vi.stubEnv("ROOKERY_A", "inherited");
    const printing = outputOf(sh('echo "$ROOKERY_A,$ROOKERY_B"'), { env: { ROOKERY_B: "passed" } });
    vi.unstubAllEnvs();
    expect(await printing).toBe(",passed\n");
  });

  it("is awaited match by match, until it ends", async () => {
    const child = start(sh("echo n=1 n=2; echo n=3; read x; printf n=$x"));
    const next = async () => (await child.waitFor(/n=(\d)/, { line: true }))[1];
    expect([await next(), await next()]).toEqual(["1", "3"]);
    child.write("4\n");
    expect(await next()).toBe("4");
    await expect(child.waitFor("n=.")).rejects.toThrow("ended with 0 and did not print n=.");
  });

  it("keeps only the end of long output, and all of it in its log file", async () => {
    const logFile = join(temporaryDirectory("rookery-testkit-"), "log");
    const { stdout } = await run(sh(`head -c ${OUTPUT_CHARS_MAX} /dev/zero; echo end`), { logFile });
    expect(stdout.length).toBeLessThan(OUTPUT_CHARS_MAX);
    expect(stdout.slice(-4)).toBe("end\n");
    expect(readFileSync(logFile).length).toBe(OUTPUT_CHARS_MAX + 4);
  });

  it("is killed when it does not end by the deadline", async () => {
    const child = start(["cat"]);
    await expect(child.waitFor("x", { timeoutMs: 1 })).rejects.toThrow("cat did not print x within 1 ms");
    await expect(child.exit({ timeoutMs: 1 })).rejects.toThrow("cat did not end within 1 ms");
    expect(child.status).toBe("SIGKILL");
  });

  it("is stopped while paused, and killed if it ignores SIGTERM", async () => {
    const paused = start(["cat"]);
    paused.signal("SIGSTOP");
    expect((await paused.stop()).status).toBe("SIGTERM");
    const deaf = start(sh("trap '' TERM; echo ready; read x"));
    await deaf.waitFor("ready");
    expect((await deaf.stop({ timeoutMs: 1 })).status).toBe("SIGKILL");
  });

  it("takes its group with it", async () => {
    const child = start(["sh", "-c", '"$0" -e "$1" & wait', process.execPath, LISTENER], { group: true });
    const closed = await watch(await child.waitFor(/\d+\n/));
    await child.kill();
    await expect(closed()).resolves.toBeUndefined();
  });

  it.each(["SIGTERM", "SIGKILL"] as const)("does not outlive a parent that gets %s", async (signal) => {
    const parent = start(
      node(`import { start } from ${sibling("process.mjs")};
        start([process.execPath, "-e", ${JSON.stringify(LISTENER)}]).child.stdout.pipe(process.stdout);`),
    );
    const closed = await watch(await parent.waitFor(/\d+\n/));
    parent.signal(signal);
    await expect(closed()).resolves.toBeUndefined();
  });
});

it("a program that exits on signals removes its temporary directories", async () => {
  const child = start(
    node(`import { exitOnSignals, temporaryDirectory } from ${sibling("cleanup.mjs")};
      exitOnSignals(); console.log(temporaryDirectory("rookery-testkit-")); process.stdin.resume();`),
  );
  const [, directory = ""] = await child.waitFor(/(.+)\n/);
  expect(existsSync(directory)).toBe(true);
  expect((await child.stop()).status).toBe(143);
  expect(existsSync(directory)).toBe(false);
});

it("polling ends with success, with the deadline or with a process", async () => {
  let checks = 0;
  await until("three checks", [], () => ++checks === 3);
  expect(checks).toBe(3);
  await expect(until("luck", [], () => false, { timeoutMs: 1 })).rejects.toThrow("waited 1 ms for luck");
  await expect(until("luck", [start(sh("exit 2"))], () => false)).rejects.toThrow(
    "ended with 2 while waiting for luck",
  );
});

/** Connects to a {@link LISTENER}. The connection closes when that process is gone. */
async function watch([port]: RegExpExecArray): Promise<() => Promise<void>> {
  const socket = connect(Number(port), "127.0.0.1").resume();
  const closed = new Promise<void>((resolve) => socket.on("error", () => {}).once("close", () => resolve()));
  await once(socket, "connect");
  return () => closed;
}
