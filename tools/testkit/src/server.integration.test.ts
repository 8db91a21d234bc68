import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { fourLetterWord, modeOf, type Program, rookery, startEnsemble, startServer } from "./server.mjs";

/** Answers every word with the `mode` of its zoo.cfg. */
const STAND_IN = `const text = fs.readFileSync(process.argv[1], "utf8");
  const setting = (key) => RegExp("^" + key + "=(.*)", "m").exec(text)[1];
  net.createServer((socket) => socket.on("error", () => {}).once("data", () => socket.end("Mode: " + setting("mode") + "\\n")))
    .listen(Number(setting("clientPort")), "127.0.0.1");`;
const program: Program = (config) => [process.execPath, "-e", STAND_IN, config];

it("a server restarts on its port with new settings, and is discarded with its directory", async () => {
  const server = await startServer({ program, settings: { mode: "follower" } });
  await expect(server.serving({ mode: "leader", timeoutMs: 200 })).rejects.toThrow("waited 200 ms for leader");
  expect(() => server.start()).toThrow("already running");
  await server.stop();
  expect(await fourLetterWord(server.port, "srvr")).toBe("");
  server.configure({ mode: "leader" });
  await server.start().serving({ mode: "leader" });
  expect(await modeOf(server.port, 60_000)).toBe("leader");
  await server.discard();
  expect(existsSync(server.directory)).toBe(false);
});

it("the servers of an ensemble have their own ids and the same server lines", async () => {
  const servers = await startEnsemble(2, { program, settings: { mode: "follower" } });
  expect(servers.map(({ dataDir }) => readFileSync(join(dataDir, "myid"), "utf8"))).toEqual(["1\n", "2\n"]);
  const [first, second] = servers.map(({ config }) => readFileSync(config, "utf8").match(/^server\..*/gm));
  expect(first).toHaveLength(2);
  expect(second).toEqual(first);
  await Promise.all(servers.map((server) => server.discard()));
});

it("a server that cannot start fails with the reason", async () => {
  await expect(startServer({ program: () => ["sh", "-c", "echo $((6 * 7)); exit 78"] })).rejects.toThrow(/78.*\n42/);
  expect(() => rookery("/no/main.js")).toThrow("needs Rookery built");
});
