import { connect } from "@rookery/client";
import { startTestEnsemble, startTestServer } from "@rookery/server/testing";
import { describe, expect, it, vi } from "vitest";
import { type Programs, usePrograms } from "../support/processes.ts";
import { RateLimit } from "./rate-limit.ts";
import { PATH } from "./schema.ts";

describe("the example configuration", () => {
  const programs = usePrograms("configuration");

  it("the configuration example applies several new values atomically, without a restart", async () => {
    await using server = await startTestServer();
    const { service, url } = await serve(programs, server.connectString);
    expect(await (await fetch(url)).text()).toBe("Hello!\n");
    const args = ["set", "greeting=Good day!", 'headers={"x-colour":"green"}'];
    expect(await programs.start(server.connectString, ...args).ended).toMatchObject({ code: 0, problems: "" });
    await service.waitForLine('greeting was "Hello!", and is "Good day!" now.');
    const answer = await fetch(url);
    expect(await answer.text()).toBe("Good day!\n");
    expect(answer.headers.get("x-colour")).toBe("green");
    await programs.start(server.connectString, "set", "maintenance=true").ended;
    await service.waitForLine("maintenance was false, and is true now.");
    expect((await fetch(url)).status).toBe(503);
    await programs.start(server.connectString, "unset", "maintenance").ended;
    await service.waitForLine("maintenance was true, and is false now.");
    expect((await fetch(url)).status).toBe(200);
    expect(await service.end("SIGTERM")).toMatchObject({ code: 0, problems: "" });
  }, 120_000);

  it("the configuration example stores neither an invalid value nor the values set together with it", async () => {
    await using server = await startTestServer();
    const args = ["set", "greeting=Good day!", "requestsPerSecond=0"];
    const { code, problems } = await programs.start(server.connectString, ...args).ended;
    expect(code).toBe(1);
    expect(problems).toBe(
      "requestsPerSecond: 0 is less than 1; it must be an integer from 1 to 10000. Nothing was stored.\n",
    );
    await using client = await connect(server.connectString);
    expect(await client.exists(`${PATH}/greeting`)).toBeUndefined();
  });

  it("the configuration example reports an invalid value that another client stored, and keeps the last valid one", async () => {
    await using server = await startTestServer();
    const { service, url } = await serve(programs, server.connectString);
    await programs.start(server.connectString, "set", "requestsPerSecond=50").ended;
    await service.waitForLine("requestsPerSecond was 100, and is 50 now.");
    await programs.start(server.connectString, "store", "requestsPerSecond=plenty").ended;
    await service.waitForLine(`Rejected ${PATH}/requestsPerSecond: "plenty" is not an integer`);
    await service.waitForLine("50 remains in effect.");
    const status = JSON.parse(await (await fetch(`${url}/config`)).text());
    expect(status).toMatchObject({
      state: "live",
      values: { requestsPerSecond: 50 },
      problems: [{ name: "requestsPerSecond" }],
    });
    await programs.start(server.connectString, "set", "requestsPerSecond=60").ended;
    await service.waitForLine("requestsPerSecond was 50, and is 60 now.");
    expect(JSON.parse(await (await fetch(`${url}/config`)).text()).problems).toEqual([]);
  }, 120_000);

  it("the configuration example does not start while a stored value is invalid", async () => {
    await using server = await startTestServer();
    await programs.start(server.connectString, "store", "requestsPerSecond=plenty").ended;
    const refused = await programs.start(server.connectString, "serve", "--port", "0").ended;
    expect(refused).toMatchObject({ code: 1, problems: expect.stringContaining(`${PATH}/requestsPerSecond`) });
    await programs.start(server.connectString, "unset", "requestsPerSecond").ended;
    const { service, url } = await serve(programs, server.connectString);
    expect(service.output).toContain("requestsPerSecond is 100.");
    expect((await fetch(url)).status).toBe(200);
  });

  it("the configuration example serves its last known values without a quorum, and catches up afterwards", async () => {
    await using ensemble = await startTestEnsemble({ servers: 3 });
    const { service, url } = await serve(programs, ensemble.connectString);
    await programs.start(ensemble.connectString, "set", "greeting=Good day!").ended;
    await service.waitForLine("greeting was");
    const [first, second] = ensemble.servers;
    // Kill both at once, or the service could reconnect while there is still a quorum.
    await Promise.all([first?.kill(), second?.kill()]);
    await service.waitForLine("connection lost: reconnecting");
    expect(await (await fetch(url)).text()).toBe("Good day!\n");
    expect(JSON.parse(await (await fetch(`${url}/config`)).text()).state).toBe("stale");
    await first?.start();
    await using client = await connect(ensemble.connectString);
    await client.set(`${PATH}/greeting`, "Good night!");
    await service.waitForLine('greeting was "Good day!", and is "Good night!" now.');
    await vi.waitFor(async () =>
      expect(JSON.parse(await (await fetch(`${url}/config`)).text())).toMatchObject({ state: "live" }),
    );
  }, 120_000);

  it("the configuration example reads the changes that were made while it was down", async () => {
    await using server = await startTestServer();
    const { service } = await serve(programs, server.connectString);
    await service.end("SIGKILL");
    await programs.start(server.connectString, "set", "greeting=Good day!").ended;
    const { url } = await serve(programs, server.connectString);
    expect(await (await fetch(url)).text()).toBe("Good day!\n");
  });

  it("the configuration example rejects requests above the rate limit, and applies a new limit at once", () => {
    const limit = new RateLimit(2, 0);
    expect([limit.take(0), limit.take(0), limit.take(0)]).toEqual([true, true, false]);
    expect([limit.take(500), limit.take(500)]).toEqual([true, false]);
    limit.change(100, 500);
    expect([limit.take(510), limit.take(510)]).toEqual([true, false]);
    limit.change(1, 2000);
    expect([limit.take(2000), limit.take(2000)]).toEqual([true, false]);
  });
});

async function serve(programs: Programs, connectString: string) {
  const service = programs.start(connectString, "serve", "--port", "0");
  const [, url] = await service.waitForLine(/listens on (\S+)\./);
  return { service, url: url as string };
}
