import { describe, expect, it } from "vitest";
import { ask, run, startAdmin } from "../test/running.ts";
import { startMetricsServer } from "./server.ts";

describe("commands", () => {
  it("a command answers under each of its aliases, in ZooKeeper's format", async () => {
    const { ask } = await run();
    for (const name of ["is_read_only", "isro"]) {
      const { status, headers, text } = await ask(`/commands/${name}`);
      expect([status, headers["content-type"]]).toEqual([200, "application/json"]);
      expect(text).toBe('{\n  "read_only" : false,\n  "command" : "is_read_only",\n  "error" : null\n}');
    }
  });

  it("the commands report connections, watches and ephemerals", async () => {
    const { connect, command } = await run();
    const client = await connect();
    await client.create("/jobs");
    await client.create("/jobs/1", "mine", { mode: "ephemeral" });
    await client.get("/jobs", { watch: () => {} });
    const { connections } = await command("connections");
    expect(connections).toMatchObject([{ last_operation: "GETD", outstanding_requests: 0, session_timeout: 30_000 }]);
    expect(Object.values((await command("dump")).session_id_to_ephemeral_paths as object)).toEqual([["/jobs/1"]]);
    expect(Object.keys((await command("wchp")).path_to_session_ids as object)).toEqual(["/jobs"]);
    expect(await command("wchs")).toMatchObject({ num_connections: 1, num_paths: 1, num_total_watches: 1 });
    expect(await command("monitor")).toMatchObject({ ephemerals_count: 1, watch_count: 1, server_state: "standalone" });
  });

  it("an unknown command and a wrong HTTP method get errors that name them", async () => {
    const { ask, command } = await run();
    expect(await command("nosuch")).toEqual({ command: "nosuch", error: "Unknown command: nosuch" });
    expect(await command("finish_upgrade")).toMatchObject({ error: expect.stringContaining("was removed: stop") });
    expect((await ask("/commands/ruok", { method: "POST" })).status).toBe(405);
    expect((await ask("/nowhere")).text).toContain("/commands");
  });

  it("takes a trace mask of 64 bits and refuses anything else", async () => {
    const { command } = await run();
    expect(await command("stmk?traceMask=9007199254740993")).toMatchObject({ error: null });
    expect((await command("set_trace_mask?traceMask=9223372036854775808")).error).toContain("got 9223372036854775808");
    expect((await command("set_trace_mask")).error).toBe("setTraceMask requires long traceMask argument");
  });
});

describe("an admin port without a server", () => {
  it("reports the standby status and its health to the console", async () => {
    const admin = await startAdmin();
    const refusal = async () => JSON.parse((await ask(admin, "/console/api/state")).text);
    expect(await refusal()).toEqual({ code: "not serving", error: "This server is starting, or stops." });
    admin.standBy(() => ({ text: "It follows.", isWell: true, figures: {} }));
    expect(await refusal()).toEqual({ code: "not serving", error: "It follows.", isWell: true });
  });
});

describe("probes", () => {
  it("the probes report a server that starts, serves and has stopped", async () => {
    const admin = await startAdmin();
    expect(await ask(admin, "/livez")).toMatchObject({ status: 200, text: "ok\n" });
    expect(await ask(admin, "/readyz")).toMatchObject({
      status: 503,
      text: "[-]leader failed: the server is starting\nreadyz check failed\n",
    });
    expect((await ask(admin, "/commands/ruok")).text).toContain("not currently serving requests");
    const { server, admin: served, ask: asked } = await run();
    expect((await asked("/readyz?verbose")).text).toBe("[+]process ok\n[+]leader ok\n[+]fit ok\nreadyz check passed\n");
    await server.stop();
    expect(await asked("/readyz")).toMatchObject({ status: 503 });
    served.detach("the server has stopped");
    expect((await asked("/readyz")).text).toContain("the server has stopped");
  });
});

describe("a browser", () => {
  const page = { "accept-language": "en" };

  it("may read and reset by the port's own address, from its own page", async () => {
    const { ask } = await run();
    expect((await ask("/commands/srvr", { headers: { ...page, "sec-fetch-site": "none" } })).status).toBe(200);
    expect((await ask("/commands/srst", { headers: { ...page, "sec-fetch-site": "same-origin" } })).status).toBe(200);
  });

  it("is refused for cross-origin requests and for DNS rebinding", async () => {
    const { ask } = await run({}, { hosts: ["zk.example.org"] });
    const refused = async (path: string, headers: Record<string, string>) =>
      (await ask(path, { headers: { ...page, ...headers } })).status === 403;
    expect(await refused("/commands/srvr", { host: "evil.example.com" })).toBe(true);
    expect(await refused("/commands/srvr", { host: "zk.example.org:8080" })).toBe(false);
    expect(await refused("/commands/srvr", { origin: "http://evil.example.com" })).toBe(true);
    expect(await refused("/commands/srvr", { "sec-fetch-site": "cross-site", "sec-fetch-mode": "no-cors" })).toBe(true);
    expect(await refused("/commands/srst", { "sec-fetch-site": "cross-site", "sec-fetch-mode": "navigate" })).toBe(
      true,
    );
    expect(await refused("/commands/srst", {})).toBe(true);
  });

  it("Node's fetch is not treated as a browser", async () => {
    const { admin } = await run();
    const answer = await fetch(`http://127.0.0.1:${admin.address.port}/commands/stat_reset`);
    expect(answer.status).toBe(200);
  });

  it("gets a content security policy, while other clients may use any host name", async () => {
    const { ask } = await run();
    const { status, headers } = await ask("/commands/srvr", { headers: { host: "zk1.internal:8080" } });
    expect(status).toBe(200);
    expect(headers["content-security-policy"]).toContain("default-src 'none'");
    expect(headers["access-control-allow-origin"]).toBeUndefined();
  });
});

describe("/metrics", () => {
  it("uses ZooKeeper's metric names, and counts reads, writes and bytes below each top-level znode", async () => {
    const { ask, connect } = await run();
    const client = await connect();
    await client.create("/app", "x");
    await client.create("/app/node", "four");
    await client.get("/app");
    await client.getChildren("/app");
    const { text, headers } = await ask("/metrics");
    expect(headers["content-type"]).toMatch(/^text\/plain; version=0\.0\.4/);
    // ZooKeeper counts the path, the data, and 68 bytes for a Stat.
    expect(text).toContain('write_per_namespace_sum{key="app"} 18\n');
    expect(text).toContain('read_per_namespace_count{key="app"} 2\n');
    expect(text).toMatch(/^# TYPE readlatency summary\nreadlatency\{quantile="0\.5"\} \d+(\.\d+)?\n/m);
    expect(text).toMatch(/^updatelatency_count 3$/m);
    expect(text).toMatch(/^znode_count 7$/m);
    expect(text).toMatch(/^process_resident_memory_bytes \d+$/m);
    const names = [...text.matchAll(/^# TYPE (\S+)/gm)].map(([, name]) => name);
    expect(new Set(names).size).toBe(names.length);
  });

  it("the metrics port serves no other route", async () => {
    const metrics = await startMetricsServer({ address: "127.0.0.1", port: 0, exportProcess: false });
    try {
      expect((await ask(metrics, "/metrics")).text).toMatch(/serving 0\n$/);
      expect((await ask(metrics, "/commands/srvr")).status).toBe(404);
    } finally {
      await metrics.stop();
    }
  });
});
